// Other message shapes, and a process pause. Each test needs its own run, with RAFTLAB_VARIANT set.

package raft

import (
	"os"
	"os/exec"
	"testing"
)

type SingleEntryArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entry                                         Entry
}

func (rf *Raft) AppendEntry(args *SingleEntryArgs, reply *AppendEntriesReply) {
	rf.AppendEntries(&AppendEntriesArgs{args.Term, args.PrevLogIndex, args.PrevLogTerm, []Entry{args.Entry}, 0}, reply)
}

// Heartbeat ignores the entries of the request.
func (rf *Raft) Heartbeat(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	args.Logs = nil
	rf.AppendEntries(args, reply)
}

func requireVariant(t *testing.T) {
	if os.Getenv("RAFTLAB_VARIANT") == "" {
		t.Skip("RAFTLAB_VARIANT is not set")
	}
}

func TestVariantPlaceholder(t *testing.T) {
	requireVariant(t)
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.agree(101, 0, 1, 2)
	c.servers[0].peers[1].Call("Raft.Heartbeat", &AppendEntriesArgs{1, 1, 1, []Entry{{-1, nil}}, 1}, &AppendEntriesReply{})
	c.restart(1)
	c.elect(1, 0, 2)
}

func TestVariantSingleEntry(t *testing.T) {
	requireVariant(t)
	c := newCluster(t, NoBug, SkipsSavingEntries, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.propose(0, 101)
	c.servers[0].peers[1].Call("Raft.AppendEntry", &SingleEntryArgs{Term: 1, Entry: Entry{1, 101}}, &AppendEntriesReply{})
}

// TestVariantPause suspends its own process until the tester's deadline has passed.
func TestVariantPause(t *testing.T) {
	requireVariant(t)
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.replicate(0, 1, 2)
	must(exec.Command("sh", "-c", "kill -STOP $PPID; sleep 1; kill -CONT $PPID").Run())
	c.elect(1, 0, 2)
	t.Fatalf("one(101) failed to reach agreement")
}
