// Package compat checks that this build keeps the promises of earlier releases. What any release stored still opens,
// and questions about it get the same answers. Of the newest release, no documented command, flag, method, field, route
// or metric is gone.
//
// Each directory below testdata is the frozen set of one release:
//
//	stored.tar.zst  what the release stored: three stopped validators, keys, archives, receipts and proofs.
//	                All keys are practice keys.
//	history         the script that produced it
//	questions.txt   the steps and questions; its first lines explain the syntax
//	answers.json    what the release answered
//	surface/        in the newest set only: the names that its manual shows
//	corrections     optional: changes on purpose, as lines "QUESTION | DIFFERENCE | REASON"
//
// Additions pass. Anything missing or changed fails, except for sentences meant for people. The stored files never
// change, so fix the program. Add a correction, with the difference as the test prints it, only if the old answer was
// wrong, or if users gain from another form, another exit code or a removed name. Its reason then names the upgrade step
// in the changelog. No correction may excuse stored data that does not open, or whose meaning has changed. If a question
// needs other words to go on testing that data, change them in questions.txt and answers.json, and keep the answer.
//
// To freeze a new release, adapt history, questions.txt and surface/web.txt of the newest set in a new directory, and
// run history with the release's program. Then, while the code is still the release's, run
//
//	go test ./test/compat -run TestReleases -record NAME
//
// Delete the lines of surface/ that docs/reference does not name, and the surface/ of the set before. Add the set's open
// business to activation_test.go. docs/extending.md lists what else a release freezes. The Go API is checked by
// .ci/steps/apidiff.
package compat
