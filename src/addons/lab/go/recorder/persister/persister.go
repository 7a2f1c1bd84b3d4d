// Records the state of a Persister. overlay.ts replaces the package name and the import path.
package persister

import quorumlabgob "course/labgob"

type quorumlabDisk = quorumlabgob.QuorumlabDisk

// QuorumlabDiskID lets MakeService find the Persister of a server.
func (persister *Persister) QuorumlabDiskID() string {
	return persister.quorumlab.ID()
}

// ReadRaftState records the state with which a server starts.
func (persister *Persister) ReadRaftState() []byte {
	persister.quorumlab.Record("load", persister.quorumlabReadRaftState, persister)
	return persister.quorumlabReadRaftState()
}

// quorumlabSaved is deferred by every method that saves.
func (persister *Persister) quorumlabSaved() {
	persister.quorumlab.Record("save", persister.quorumlabReadRaftState, persister)
}
