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

type SnapshotWithEntriesArgs struct {
	Term, LastIncludedIndex, LastIncludedTerm int
	Data                                      []byte
	Entries                                   []Entry
}

// InstallSnapshotAndLog is a valid design that also stores the entries after the snapshot.
func (rf *Raft) InstallSnapshotAndLog(args *SnapshotWithEntriesArgs, reply *InstallSnapshotReply) {
	rf.InstallSnapshot(&InstallSnapshotArgs{args.Term, args.LastIncludedIndex, args.LastIncludedTerm, args.Data}, reply)
	rf.log = append(rf.log[:1], args.Entries...)
	rf.persist()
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

func TestVariantSnapshotWithEntries(t *testing.T) {
	requireVariant(t)
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	leader := c.servers[0]
	c.elect(0, 1, 2)
	c.agree(101, 0, 1, 2)
	c.agree(102, 0, 1)
	leader.compact()
	c.propose(0, 103, 104)
	args := SnapshotWithEntriesArgs{1, leader.base, 1, leader.snapshot, leader.log[1:]}
	leader.peers[2].Call("Raft.InstallSnapshotAndLog", &args, &InstallSnapshotReply{})
	leader.acknowledge(2, leader.last())
	c.replicate(0, 2)
	c.agree(105, 0, 1, 2)
}

// In term 1 and before the snapshot, the saved term and the saved first index are both 1.
func TestVariantFirstIndex(t *testing.T) {
	requireVariant(t)
	savesFirstIndex = true
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	for command := 101; command < 106; command++ {
		c.agree(command, 0, 1, 2)
	}
	c.servers[0].compact()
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
