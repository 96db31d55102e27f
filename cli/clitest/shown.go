package clitest

import "carbonledger/cli/internal/pagetest"

// These check HTML pages. Package pagetest documents them.
var (
	ShownIn      = pagetest.ShownIn
	RequireShown = pagetest.RequireShown
	RefuseShown  = pagetest.RefuseShown
)
