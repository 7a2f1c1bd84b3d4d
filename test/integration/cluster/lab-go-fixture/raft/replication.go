package raft

type AppendEntriesArgs struct {
	LeaderTerm   int
	PrevLogIndex int
	PrevLogTerm  int
	Logs         []Entry
	LeaderCommit int
}

type AppendEntriesReply struct {
	ConflictTerm int
	Term         int
	Success      bool
}

func (rf *Raft) propose(command interface{}) {
	if !rf.isLeader {
		return
	}
	if rf.bug == OverwritesOwnEntry && rf.last() > rf.commit {
		rf.log = rf.log[:len(rf.log)-1]
	}
	rf.log = append(rf.log, Entry{rf.term, command})
	rf.persist()
}

// replicateTo sends one request to a follower, as a heartbeat timer does.
func (rf *Raft) replicateTo(peer int) {
	if !rf.isLeader {
		return
	}
	prev := rf.next[peer] - 1
	if prev < rf.base {
		rf.sendSnapshotTo(peer)
		return
	}
	entries := append([]Entry(nil), rf.log[prev-rf.base+1:]...)
	args, reply := AppendEntriesArgs{rf.term, prev, rf.termAt(prev), entries, rf.commit}, AppendEntriesReply{}
	if len(entries) == 0 && rf.bug == OmitsCommitInHeartbeats {
		args.LeaderCommit = 0
	}
	if !rf.peers[peer].Call("Raft.AppendEntries", &args, &reply) {
		return
	}
	rf.observe(reply.Term)
	switch {
	case args.LeaderTerm != rf.term:
	case reply.Success:
		rf.acknowledge(peer, prev+len(entries))
	case prev > rf.match[peer] && rf.bug != NeverBacksUp:
		rf.next[peer] = prev
	}
}

// acknowledge records that a follower has the log up to an index, and advances the commit index.
func (rf *Raft) acknowledge(peer int, index int) {
	if index > rf.match[peer] {
		rf.match[peer], rf.next[peer] = index, index+1
	}
	quorum := rf.majority()
	if rf.bug == CommitsOnMinority {
		quorum--
	} else if rf.bug == CountsOnlyFollowers {
		quorum++
	}
	for candidate := rf.commit + 1; candidate <= rf.last(); candidate++ {
		copies := 1
		for _, match := range rf.match {
			if match >= candidate {
				copies++
			}
		}
		if copies >= quorum && (rf.termAt(candidate) == rf.term || rf.bug == CommitsEarlierTerm) {
			rf.commit = candidate
		}
	}
}

// follow reports whether the server accepts the sender of a request as its leader.
func (rf *Raft) follow(term int) bool {
	rf.observe(term)
	if term < rf.term && rf.bug != AcceptsOldTerm {
		return false
	}
	rf.votes, rf.isTimerStopped = nil, rf.bug == StopsTimer
	if rf.bug != IgnoresHeartbeats {
		rf.idleTicks = 0
	}
	if rf.bug == ForgetsVote {
		rf.votedFor = nobody
		rf.persist()
	}
	return true
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	if len(args.Logs) > 0 && rf.bug == DeadlocksOnEntries {
		rf.deadlock()
	}
	isFromLeader := rf.follow(args.LeaderTerm)
	reply.Term = rf.term
	prev := args.PrevLogIndex
	// A request that starts inside the snapshot cannot be compared, so the server rejects it.
	if !isFromLeader || prev < rf.base {
		return
	}
	if prev > rf.last() {
		reply.Success = rf.bug == SkipsConsistencyCheck
		return
	}
	if rf.termAt(prev) != args.PrevLogTerm {
		reply.ConflictTerm = rf.termAt(prev)
		return
	}
	if rf.bug == TruncatesOnLateRequest {
		rf.log = rf.log[:prev-rf.base+1]
	}
	for offset, entry := range args.Logs {
		if index := prev + 1 + offset; index > rf.last() || rf.termAt(index) != entry.Term {
			rf.log = append(rf.log[:index-rf.base], entry)
		} else if rf.bug == AppendsDuplicates {
			rf.log = append(rf.log, entry)
		}
	}
	if len(args.Logs) > 0 && rf.bug != SkipsSavingEntries {
		rf.persist()
	}
	for rf.commit < args.LeaderCommit && rf.commit < prev+len(args.Logs) {
		rf.commit++
	}
	reply.Success = true
}
