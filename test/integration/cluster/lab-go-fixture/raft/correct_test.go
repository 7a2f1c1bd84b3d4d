// Correct servers under faults that can make them look wrong.

package raft

import (
	"testing"

	"raftlab/labrpc"
)

func TestCorrectFigure8(t *testing.T) {
	c := newCluster(t, NoBug, NoBug, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2, 3, 4)
	c.agree("a", 0, 1, 2, 3, 4)
	c.propose(0, "overwritten")
	c.replicate(0, 1)
	c.crash(0)
	c.elect(4, 2, 3)
	c.propose(4, "b")
	c.crash(4)
	c.restart(0)
	c.campaign(0, 2)
	c.elect(0, 1, 2)
	c.replicate(0, 1, 2, 2, 2)
	c.crash(0)
	c.restart(4)
	c.campaign(4, 1)
	c.elect(4, 1, 2, 3)
	c.restart(0)
	c.agree("c", 4, 0, 1, 2, 3)
}

func TestCorrectRestartOfAll(t *testing.T) {
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.agree("a", 0, 1, 2)
	c.agree("b", 0, 1)
	for server := range c.servers {
		c.restart(server)
	}
	c.campaign(2, 0, 1)
	c.elect(1, 0, 2)
	c.agree("c", 1, 0, 2)
}

func TestCorrectSnapshot(t *testing.T) {
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.propose(0, "a", "b")
	release := c.hold(labrpc.Request, func() { c.replicate(0, 1) })
	c.partition(0, 0, 1)
	c.agree("c", 0, 1)
	c.servers[0].compact()
	c.servers[1].compact()
	// Server 1 rejects the late request, whose entries it has acknowledged and compacted.
	release()
	c.partition(0, 0, 0)
	c.agree("d", 0, 1, 2)
	c.restart(2)
	c.elect(2, 0, 1)
	c.agree("e", 2, 0, 1)
}

func TestCorrectPartition(t *testing.T) {
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.agree("a", 0, 1, 2)
	c.partition(1, 0, 0)
	c.propose(0, "overwritten", "overwritten too")
	c.replicate(0, 1, 2)
	c.elect(1, 0, 2)
	c.agree("b", 1, 2)
	c.partition(0, 0, 0)
	c.replicate(0, 2)
	c.agree("c", 1, 0, 2)
}

func TestCorrectLostAndLateReplies(t *testing.T) {
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.lose(labrpc.Reply)
	c.elect(0, 1, 1)
	c.propose(0, "a")
	release := c.hold(labrpc.Reply, func() { c.replicate(0, 1) })
	c.lose(labrpc.Reply)
	c.replicate(0, 2)
	c.agree("b", 0, 1, 2)
	c.elect(1, 0, 2)
	release()
	c.agree("c", 1, 0, 2)
}

// A crashed server keeps running in the test process. Its vote for itself in term 2 does not count.
func TestCorrectCrashedServerKeepsRunning(t *testing.T) {
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.agree("a", 0, 1, 2)
	crashed := c.crash(1)
	c.restart(1)
	crashed.campaign()
	crashed.requestVoteFrom(0)
	c.elect(2, 1)
	c.agree("b", 2, 0, 1)
}

var leaderOfPreviousTest *Raft

func TestCorrectLeavesLeaderRunning(t *testing.T) {
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	leaderOfPreviousTest = c.servers[0]
}

// Server 0 of the previous test still leads term 1, which server 1 leads in this test.
func TestCorrectAfterPreviousTest(t *testing.T) {
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(1, 0, 2)
	if leaderOfPreviousTest != nil {
		leaderOfPreviousTest.propose("stale")
		leaderOfPreviousTest.replicateTo(2)
	}
	c.agree("a", 1, 0, 2)
}

// This test fails, although no server breaks a rule.
func TestFailsWithoutQuorum(t *testing.T) {
	c := newCluster(t, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.partition(0, 1, 2)
	c.agree("unreachable", 0, 1, 2)
}
