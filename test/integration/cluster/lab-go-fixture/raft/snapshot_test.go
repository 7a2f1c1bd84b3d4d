// One test for each check of snapshots. They are skipped unless RAFTLAB_PROGRESS is set.

package raft

import "testing"

// catchUp makes server 0 send a snapshot up to index 3 to server 2, which has applied index 1.
func catchUp(cfg *config) {
	cfg.one(101, 3, false)
	cfg.setConnected(2, false)
	cfg.rafts[0].Start(102)
	cfg.one(103, 2, false)
	cfg.rafts[0].compact()
	cfg.setConnected(2, true)
	cfg.tick()
}

func TestProgressSnapshotGoesBack(t *testing.T) {
	cfg := elected(t, NoBug, NoBug, RedeliversSnapshot)
	catchUp(cfg)
	cfg.one(104, 3, false)
	cfg.tick()
}

// Only the tester's error shows that the stale snapshot was installed.
func TestProgressStaleSnapshot(t *testing.T) {
	cfg := elected(t, NoBug, NoBug, NoBug)
	catchUp(cfg)
	cfg.one(104, 3, false)
	cfg.rafts[2].deliverSnapshot()
	cfg.one(105, 3, false)
	t.Fatal("apply error: server 2 apply out of order, expected index 4, got 5")
}

func TestProgressSnapshotDiffers(t *testing.T) {
	catchUp(elected(t, NoBug, NoBug, DeliversEmptySnapshot))
}

func TestProgressSnapshotNotDelivered(t *testing.T) {
	cfg := elected(t, NoBug, NoBug, SkipsSnapshotDelivery)
	catchUp(cfg)
	cfg.one(104, 3, false)
}

func TestProgressSnapshotRepeated(t *testing.T) {
	cfg := elected(t, IgnoresSnapshotReply, NoBug, NoBug)
	catchUp(cfg)
	for ticks := 0; ticks < 12; ticks++ {
		cfg.tick()
	}
}

func TestProgressSnapshotErased(t *testing.T) {
	requireProgress(t)
	c := newCluster(t, NoBug, SkipsReadingSnapshot, NoBug)
	defer c.close()
	c.elect(0, 1, 2)
	c.agree("a", 0, 1, 2)
	c.servers[1].compact()
	c.restart(1)
	c.agree("b", 0, 1, 2)
}
