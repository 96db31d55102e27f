// Package compat checks that this build keeps the promises of earlier releases: what they stored still opens,
// questions get the same answers, and no command, flag, method, field, route or metric is gone.
//
// Each directory below testdata is the frozen set of one release:
//
//	stored.tar.zst  what the release stored: three stopped validators, keys, archives, receipts and proofs.
//	                All keys are practice keys.
//	history         the script that produced it
//	questions.txt   the steps and questions; its first lines explain the syntax
//	answers.json    what the release answered
//	surface/        its commands and flags, gRPC methods, protobuf fields, routes and metrics
//	corrections     optional: answers that were wrong, as lines "QUESTION | DIFFERENCE | REASON"
//
// Additions pass. Anything missing or changed fails, except for sentences meant for people. A set never changes:
// fix the program, or, where the old answer was wrong, add a correction with the difference as the test prints it.
//
// To freeze a new release, adapt history, questions.txt and surface/web.txt of the newest set in a new directory, and
// run history with the release's program. Then, while the code is still the release's, run
//
//	go test ./test/compat -run TestReleases -record NAME
//
// and add the set's open business to activation_test.go. docs/extending.md lists what else a release freezes.
// The Go API is checked by .ci/steps/apidiff.
package compat
