// One test that fails for each link of the diagnosis, and one that passes. They are skipped unless RAFTLAB_PROGRESS is set.

package raft

import (
	"os"
	"testing"
)

func requireProgress(t *testing.T) {
	if os.Getenv("RAFTLAB_PROGRESS") == "" {
		t.Skip("RAFTLAB_PROGRESS is not set")
	}
}

// elected returns three servers, of which server 0 is the leader.
func elected(t *testing.T, bug0 Bug, bug1 Bug, bug2 Bug) *config {
	requireProgress(t)
	t.Parallel()
	cfg := makeConfig(t, bug0, bug1, bug2)
	t.Cleanup(cfg.cleanup)
	cfg.checkOneLeader()
	return cfg
}

func TestProgressWithSnapshot(t *testing.T) {
	cfg := elected(t, NoBug, NoBug, NoBug)
	cfg.setConnected(2, false)
	cfg.one(101, 2, false)
	cfg.rafts[0].compact()
	cfg.setConnected(2, true)
	index, _, _ := cfg.rafts[0].Start("last")
	cfg.wait(index, 3, -1)
}

func TestProgressNoMajority(t *testing.T) {
	cfg := elected(t, NoBug, NoBug, NoBug)
	cfg.setConnected(1, false)
	cfg.setConnected(2, false)
	cfg.one(101, 2, true)
}

func TestProgressDeadlocksOnEntries(t *testing.T) {
	elected(t, NoBug, NoBug, DeadlocksOnEntries).one(101, 3, true)
}

func TestProgressStopsTimer(t *testing.T) {
	cfg := elected(t, NoBug, StopsTimer, StopsTimer)
	cfg.setConnected(0, false)
	cfg.checkOneLeader()
}

func TestProgressKeepsVoteInNewTerm(t *testing.T) {
	cfg := elected(t, NoBug, KeepsVoteInNewTerm, KeepsVoteInNewTerm)
	cfg.setConnected(0, false)
	cfg.checkOneLeader()
}

func TestProgressSendsWrongLastTerm(t *testing.T) {
	cfg := elected(t, NoBug, SendsWrongLastTerm, SendsWrongLastTerm)
	cfg.one(101, 3, false)
	cfg.setConnected(0, false)
	cfg.checkOneLeader()
}

func TestProgressIgnoresHeartbeats(t *testing.T) {
	cfg := elected(t, IgnoresHeartbeats, IgnoresHeartbeats, IgnoresHeartbeats)
	// The command arrives one tick before server 1 times out.
	for cfg.rafts[1].idleTicks < 7 {
		cfg.tick()
	}
	cfg.one(101, 3, false)
}

func TestProgressDropsCommand(t *testing.T) {
	elected(t, DropsCommand, NoBug, NoBug).one(101, 3, true)
}

func TestProgressNeverBacksUp(t *testing.T) {
	cfg := elected(t, NoBug, NeverBacksUp, NoBug)
	cfg.setConnected(2, false)
	cfg.one(101, 2, false)
	cfg.setConnected(0, false)
	cfg.setConnected(2, true)
	cfg.checkOneLeader()
	cfg.one(102, 2, true)
}

func TestProgressCountsOnlyFollowers(t *testing.T) {
	cfg := elected(t, CountsOnlyFollowers, NoBug, NoBug)
	cfg.one(101, 3, false)
	cfg.setConnected(2, false)
	cfg.one(102, 2, true)
}

func TestProgressOmitsCommitInHeartbeats(t *testing.T) {
	elected(t, OmitsCommitInHeartbeats, NoBug, NoBug).one(101, 3, false)
}

func TestProgressSkipsLastApply(t *testing.T) {
	cfg := elected(t, NoBug, NoBug, SkipsLastApply)
	cfg.one(101, 2, false)
	index, _, _ := cfg.rafts[0].Start(102)
	cfg.wait(index, 3, -1)
}
