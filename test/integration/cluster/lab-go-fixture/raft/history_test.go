package raft

import "testing"

func TestProgressAppendsDuplicates(t *testing.T) {
	cfg := elected(t, NoBug, NoBug, AppendsDuplicates)
	cfg.one(101, 3, false)
	// The leader repeats its request, as it does after a lost reply.
	cfg.rafts[0].next[2], cfg.rafts[0].match[2] = 1, 0
	for cfg.rafts[0].match[2] == 0 {
		cfg.tick()
	}
	index, _, _ := cfg.rafts[0].Start(102)
	cfg.wait(index, 3, -1)
	if got, want := cfg.logs[2][index], cfg.logs[0][index]; got != want {
		t.Fatalf("apply error: commit index=%v server=2 %v != server=0 %v", index, got, want)
	}
}
