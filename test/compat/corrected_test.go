//go:build unix

package compat

// correction is an answer of a release that was wrong and has been corrected on purpose.
type correction struct {
	release  string
	question string // its line in questions.txt
	path     string // within the answer, as a failure prints it
	now      string // what is there now, as a failure prints it
	reason   string
}

// corrections must each be needed: an entry that matches no difference fails the test.
var corrections = []correction{
	{"e3f1a5c", "query refoundings", ".json.complete", "true", "the list is always whole, but was reported as incomplete"},
}
