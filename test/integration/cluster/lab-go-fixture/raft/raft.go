// Package raft is a small Raft with injected bugs for the tests of `quorumlab lab`.
// It has no timers or locks: a test calls each step or tick, and only one goroutine runs at a time.
// Several fields deliberately differ from the names in the paper.
package raft

import (
	"bytes"
	"os"

	"raftlab/labgob"
	"raftlab/labrpc"
)

const nobody = -1

// savesNothing imitates a solution that does not have persistence yet.
var savesNothing = os.Getenv("RAFTLAB_NO_PERSISTENCE") != ""

// savesFirstIndex selects a valid layout that saves the index of the first entry, which is 1 in a new log.
var savesFirstIndex = false

type Entry struct {
	Term    int
	Command interface{}
}

type Raft struct {
	peers     []*labrpc.ClientEnd
	persister *Persister
	me        int
	bug       Bug

	term     int
	votedFor int
	// log[0] represents the last entry of the snapshot, whose index is base.
	log      []Entry
	base     int
	snapshot []byte

	commit   int
	isLeader bool
	votes    map[int]bool
	next     []int
	match    []int

	// Only the tests that run on ticks use these fields.
	applyCh        chan ApplyMsg
	applied        int
	idleTicks      int
	isTimerStopped bool
	callEnded      chan struct{}
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg, bug Bug) *Raft {
	rf := &Raft{peers: peers, persister: persister, me: me, applyCh: applyCh, bug: bug, votedFor: nobody, log: []Entry{{}}}
	if state := persister.ReadRaftState(); len(state) > 0 && bug != IgnoresSavedState {
		decoder := labgob.NewDecoder(bytes.NewReader(state))
		for _, field := range []interface{}{&rf.votedFor, &rf.base, &rf.term, &rf.log} {
			must(decoder.Decode(field))
		}
		rf.snapshot, rf.commit = persister.snapshot, rf.base
		if bug == SkipsReadingSnapshot {
			rf.snapshot = nil
		}
	}
	return rf
}

func (rf *Raft) persist() {
	if savesNothing {
		return
	}
	buffer := new(bytes.Buffer)
	encoder := labgob.NewEncoder(buffer)
	fields := []interface{}{rf.votedFor, rf.base, rf.term, rf.log}
	if savesFirstIndex {
		fields = []interface{}{rf.term, rf.votedFor, rf.base + 1, rf.log[1:]}
	}
	for _, field := range fields {
		must(encoder.Encode(field))
	}
	rf.persister.Save(buffer.Bytes(), rf.snapshot)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (rf *Raft) last() int { return rf.base + len(rf.log) - 1 }

func (rf *Raft) termAt(index int) int { return rf.log[index-rf.base].Term }

func (rf *Raft) majority() int { return len(rf.peers)/2 + 1 }

// observe makes the server a follower if the term is newer than its own.
func (rf *Raft) observe(term int) {
	if term > rf.term {
		rf.term, rf.isLeader, rf.votes = term, false, nil
		if rf.bug != KeepsVoteInNewTerm {
			rf.votedFor = nobody
		}
		rf.persist()
	}
}
