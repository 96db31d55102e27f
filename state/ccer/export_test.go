package ccer

// The functions that the rules call, for the vectors.
var (
	LastCommentDay = lastCommentDay
	CheckBuilt     = checkBuilt
	CheckProduced  = checkProduced
)
