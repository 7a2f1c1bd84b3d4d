package raft

// Bug selects the mistake that one server makes.
type Bug int

const (
	NoBug Bug = iota
	VotesTwice
	ForgetsVote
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
)
