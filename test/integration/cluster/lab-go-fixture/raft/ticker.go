package raft

// ApplyMsg has the fields of the course's type.
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotIndex int
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	index := rf.last() + 1
	if rf.bug != DropsCommand {
		rf.propose(command)
	}
	return index, rf.term, rf.isLeader
}

// tickElection counts one tick, and starts an election after a timeout that differs between the servers.
func (rf *Raft) tickElection() {
	if rf.isLeader || rf.isTimerStopped {
		return
	}
	if rf.idleTicks++; rf.idleTicks >= 6+2*rf.me {
		rf.idleTicks = 0
		rf.campaign()
		rf.callPeers(rf.requestVoteFrom)
	}
}

func (rf *Raft) tickHeartbeat() {
	if rf.isLeader {
		rf.callPeers(rf.replicateTo)
	}
}

// callPeers calls one peer after the other. It continues when a call has returned or its handler has deadlocked.
func (rf *Raft) callPeers(call func(peer int)) {
	for peer := range rf.peers {
		if peer != rf.me {
			go func(peer int) {
				call(peer)
				rf.callEnded <- struct{}{}
			}(peer)
			<-rf.callEnded
		}
	}
}

// deadlock blocks a handler forever and stops the server's timer, as a mutex that is never released does.
func (rf *Raft) deadlock() {
	rf.isTimerStopped = true
	rf.callEnded <- struct{}{}
	select {}
}

func (rf *Raft) applyCommitted() {
	if rf.applied < rf.base || (rf.bug == RedeliversSnapshot && rf.base > 0) {
		rf.applied = rf.base
		rf.deliverSnapshot()
	}
	last := rf.commit
	if rf.bug == SkipsLastApply {
		last--
	}
	for rf.applied < last {
		rf.applied++
		rf.applyCh <- ApplyMsg{CommandValid: true, Command: rf.log[rf.applied-rf.base].Command, CommandIndex: rf.applied}
	}
}
