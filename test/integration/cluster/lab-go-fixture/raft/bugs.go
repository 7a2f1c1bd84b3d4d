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
	NeverBacksUp
	SkipsConsistencyCheck
	OverwritesOwnEntry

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
