package raft

type InstallSnapshotArgs struct {
	LeaderTerm        int
	LastIncludedIndex int
	LastIncludedTerm  int
	Data              []byte
}

type InstallSnapshotReply struct {
	Term int
}

// compact replaces the committed entries with a snapshot.
func (rf *Raft) compact() {
	rf.startLogAt(rf.commit, rf.termAt(rf.commit), []byte("snapshot"))
}

func (rf *Raft) startLogAt(index int, term int, snapshot []byte) {
	log := []Entry{{Term: term}}
	if index <= rf.last() && rf.termAt(index) == term {
		log = append(log, rf.log[index-rf.base+1:]...)
	}
	rf.log, rf.base, rf.commit, rf.snapshot = log, index, index, snapshot
	rf.persist()
}

func (rf *Raft) deliverSnapshot() {
	message := ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.base}
	if rf.bug == DeliversEmptySnapshot {
		message.Snapshot = nil
	}
	if rf.bug != SkipsSnapshotDelivery {
		rf.applyCh <- message
	}
}

func (rf *Raft) sendSnapshotTo(peer int) {
	args, reply := InstallSnapshotArgs{rf.term, rf.base, rf.termAt(rf.base), rf.snapshot}, InstallSnapshotReply{}
	if !rf.peers[peer].Call("Raft.InstallSnapshot", &args, &reply) {
		return
	}
	rf.observe(reply.Term)
	if args.LeaderTerm == rf.term && rf.bug != IgnoresSnapshotReply {
		rf.acknowledge(peer, args.LastIncludedIndex)
	}
}

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	if rf.follow(args.LeaderTerm) && args.LastIncludedIndex > rf.commit {
		rf.startLogAt(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)
	}
	reply.Term = rf.term
}
