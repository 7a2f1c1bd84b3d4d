// Each schedule runs twice: with a bug in one server, and with correct servers. All of these tests pass.

package raft

import (
	"testing"
	"time"

	"raftlab/labrpc"
)

// Two candidates of one term ask server 2.
func splitVote(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, NoBug, bug)
	defer c.close()
	c.campaign(1)
	c.elect(0, 2)
	c.requestVotes(1, 2)
}

func TestBugVotesTwice(t *testing.T)    { splitVote(t, VotesTwice) }
func TestCorrectSplitVote(t *testing.T) { splitVote(t, NoBug) }

// Server 1 votes and then receives a heartbeat of that term.
func heartbeatAfterVote(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, bug, NoBug)
	defer c.close()
	c.elect(0, 1)
	c.replicate(0, 1, 2)
}

func TestBugForgetsVote(t *testing.T)            { heartbeatAfterVote(t, ForgetsVote) }
func TestCorrectHeartbeatAfterVote(t *testing.T) { heartbeatAfterVote(t, NoBug) }

func TestBugIgnoresSavedState(t *testing.T) {
	c := newCluster(t, IgnoresSavedState, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.agree("a", 0, 1)
	c.restart(0)
	c.campaign(0, 1)
}

// Server 2 campaigns without an entry that server 1 has acknowledged.
func outdatedCandidate(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, bug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.agree("a", 0, 1)
	c.campaign(2, 1)
}

func TestBugIgnoresCandidateLog(t *testing.T)   { outdatedCandidate(t, IgnoresCandidateLog) }
func TestCorrectOutdatedCandidate(t *testing.T) { outdatedCandidate(t, NoBug) }

// A vote of term 1 reaches server 2 during its campaign for term 2.
func lateVote(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, NoBug, bug)
	defer c.close()
	release := c.hold(labrpc.Reply, func() { c.campaign(2, 1) })
	c.lose(labrpc.Request)
	c.campaign(2, 0)
	release()
	c.replicate(2, 0, 1)
}

func TestBugCountsStaleVotes(t *testing.T) { lateVote(t, CountsStaleVotes) }
func TestCorrectLateVote(t *testing.T)     { lateVote(t, NoBug) }

// Server 1 leads term 2 and copies an entry of term 1 to a majority.
func inheritedEntry(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, bug, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2, 3, 4)
	c.propose(0, "a")
	c.replicate(0, 1)
	c.elect(1, 2, 3)
	for round := 0; round < 3; round++ {
		c.replicate(1, 0, 2)
	}
}

func TestBugCommitsEarlierTerm(t *testing.T) { inheritedEntry(t, CommitsEarlierTerm) }
func TestCorrectInheritedEntry(t *testing.T) { inheritedEntry(t, NoBug) }

// Leader 3 reaches only one of its four followers.
func minorityPartition(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, NoBug, NoBug, bug, NoBug)
	defer c.close()
	c.elect(3, 0, 1, 2, 4)
	c.partition(0, 0, 0, 1, 1)
	c.propose(3, "a")
	c.replicate(3, 0, 1, 2, 4)
	c.replicate(3, 0, 1, 2, 4)
}

func TestBugCommitsOnMinority(t *testing.T)     { minorityPartition(t, CommitsOnMinority) }
func TestCorrectMinorityPartition(t *testing.T) { minorityPartition(t, NoBug) }

// A request with one entry reaches server 1 after a request with two.
// With five servers the entries stay uncommitted, so a snapshot cannot explain the rejection that follows.
func lateRequest(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, bug, NoBug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.propose(0, "a")
	release := c.hold(labrpc.Request, func() { c.replicate(0, 1) })
	c.propose(0, "b")
	c.replicate(0, 1)
	release()
	c.replicate(0, 1)
}

func TestBugTruncatesOnLateRequest(t *testing.T) { lateRequest(t, TruncatesOnLateRequest) }
func TestCorrectLateRequest(t *testing.T)        { lateRequest(t, NoBug) }

// Server 1 restarts between the requests of two candidates.
func restartAfterVote(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, bug, NoBug)
	defer c.close()
	c.campaign(2)
	c.elect(0, 1)
	c.restart(1)
	c.requestVotes(2, 1)
}

func TestBugSkipsSavingVote(t *testing.T)      { restartAfterVote(t, SkipsSavingVote) }
func TestCorrectRestartAfterVote(t *testing.T) { restartAfterVote(t, NoBug) }

// Server 2 restarts after it has acknowledged an entry.
func restartAfterAppend(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, NoBug, bug)
	defer c.close()
	c.elect(0, 1, 2)
	c.agree("a", 0, 1, 2)
	c.restart(2)
	c.replicate(0, 1, 2)
}

func TestBugSkipsSavingEntries(t *testing.T)     { restartAfterAppend(t, SkipsSavingEntries) }
func TestCorrectRestartAfterAppend(t *testing.T) { restartAfterAppend(t, NoBug) }

// The leader of term 1 sends an entry to server 2, which has voted in term 2.
func deposedLeader(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, NoBug, bug)
	defer c.close()
	c.elect(0, 1, 2)
	c.elect(1, 2)
	c.propose(0, "a")
	c.replicate(0, 2)
}

func TestBugAcceptsOldTerm(t *testing.T)    { deposedLeader(t, AcceptsOldTerm) }
func TestCorrectDeposedLeader(t *testing.T) { deposedLeader(t, NoBug) }

// New leader 1 sends heartbeats to a follower that lacks an entry.
func laggingFollower(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, bug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.agree("a", 0, 1)
	c.elect(1, 0, 2)
	// The rule requires 15 rejections over at least 500 ms. A longer pause cannot change the result.
	for round := 0; round < 18 && c.servers[2].last() == 0; round++ {
		c.replicate(1, 2)
		if round == 2 {
			time.Sleep(510 * time.Millisecond)
		}
	}
}

func TestBugNeverBacksUp(t *testing.T)        { laggingFollower(t, NeverBacksUp) }
func TestCorrectLaggingFollower(t *testing.T) { laggingFollower(t, NoBug) }

// Server 2 receives a heartbeat whose previous entry it was never sent.
func missingPreviousEntry(t *testing.T, bug Bug) {
	c := newCluster(t, NoBug, NoBug, bug)
	defer c.close()
	c.elect(0, 1, 2)
	c.agree("a", 0, 1)
	c.elect(1, 0, 2)
	c.replicate(1, 2)
}

func TestBugSkipsConsistencyCheck(t *testing.T)    { missingPreviousEntry(t, SkipsConsistencyCheck) }
func TestCorrectMissingPreviousEntry(t *testing.T) { missingPreviousEntry(t, NoBug) }

// Leader 0 receives a command while an earlier one is not yet committed.
func pendingProposal(t *testing.T, bug Bug) {
	c := newCluster(t, bug, NoBug, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.propose(0, "a")
	c.lose(labrpc.Reply)
	c.replicate(0, 1)
	c.propose(0, "b")
	c.replicate(0, 2)
}

func TestBugOverwritesOwnEntry(t *testing.T)  { pendingProposal(t, OverwritesOwnEntry) }
func TestCorrectPendingProposal(t *testing.T) { pendingProposal(t, NoBug) }
