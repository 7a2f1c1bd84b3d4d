package raft

type RequestVoteArgs struct {
	CandidateTerm int
	CandidateId   int
	LastLogIndex  int
	LastLogTerm   int
}

type RequestVoteReply struct {
	Term      int
	VoteGrant bool
}

// campaign starts a new term, as an election timeout does.
func (rf *Raft) campaign() {
	rf.term++
	rf.votedFor, rf.isLeader, rf.votes = rf.me, false, map[int]bool{rf.me: true}
	rf.persist()
}

func (rf *Raft) requestVoteFrom(peer int) {
	if rf.votes == nil {
		return
	}
	args, reply := RequestVoteArgs{rf.term, rf.me, rf.last(), rf.termAt(rf.last())}, RequestVoteReply{}
	if rf.bug == SendsWrongLastTerm && rf.last() == 1 {
		args.LastLogTerm = -1
	}
	if !rf.peers[peer].Call("Raft.RequestVote", &args, &reply) {
		return
	}
	rf.observe(reply.Term)
	isCurrent := args.CandidateTerm == rf.term || rf.bug == CountsStaleVotes
	if !reply.VoteGrant || !isCurrent || rf.votes == nil {
		return
	}
	rf.votes[peer] = true
	if len(rf.votes) == rf.majority() && !rf.isLeader {
		rf.isLeader = true
		rf.next, rf.match = make([]int, len(rf.peers)), make([]int, len(rf.peers))
		for i := range rf.next {
			rf.next[i] = rf.last() + 1
		}
	}
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.observe(args.CandidateTerm)
	reply.Term = rf.term
	lastTerm := rf.termAt(rf.last())
	isUpToDate := args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= rf.last()
	hasVote := rf.votedFor == nobody || rf.votedFor == args.CandidateId || rf.bug == VotesTwice
	if args.CandidateTerm < rf.term || !hasVote || !(isUpToDate || rf.bug == IgnoresCandidateLog) {
		return
	}
	rf.votedFor, reply.VoteGrant, rf.idleTicks = args.CandidateId, true, 0
	if rf.bug != SkipsSavingVote {
		rf.persist()
	}
}
