package raft

// Persister is the disk of one server. It has the declarations that the recorder wraps.
type Persister struct {
	state    []byte
	snapshot []byte
}

func (ps *Persister) ReadRaftState() []byte {
	return ps.state
}

func (ps *Persister) SnapshotSize() int {
	return len(ps.snapshot)
}

func (ps *Persister) Save(raftstate []byte, snapshot []byte) {
	ps.state, ps.snapshot = raftstate, snapshot
}
