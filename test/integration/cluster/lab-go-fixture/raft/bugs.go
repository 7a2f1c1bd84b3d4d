package raft

// Bug selects the mistake that one server makes.
type Bug int

const (
	NoBug Bug = iota
	VotesTwice
	ForgetsVote
	IgnoresSavedState
	IgnoresCandidateLog
	CountsStaleVotes
	CommitsEarlierTerm
	CommitsOnMinority
	TruncatesOnLateRequest
	SkipsSavingVote
	SkipsSavingEntries
	AcceptsOldTerm
	AppendsDuplicates
	NeverBacksUp
	SkipsConsistencyCheck
	OverwritesOwnEntry

	// These bugs concern snapshots.
	RedeliversSnapshot
	DeliversEmptySnapshot
	SkipsSnapshotDelivery
	IgnoresSnapshotReply
	SkipsReadingSnapshot

	// These bugs prevent progress.
	DeadlocksOnEntries
	StopsTimer
	SendsWrongLastTerm
	KeepsVoteInNewTerm
	IgnoresHeartbeats
	DropsCommand
	CountsOnlyFollowers
	OmitsCommitInHeartbeats
	SkipsLastApply
)
