// Package retries checks that a request which is made twice is booked once, and that every answer is true. Commands,
// tables, the inbox, Python and Go retry as the manual says, while the test loses answers, kills callers and leaders,
// breaks their output and moves the book. ".ci/run retries" runs it. By hand, it needs a Python that has clients/python:
//
//	go test -tags retries ./test/retries -python "$VENV/bin/python"
//	go test -tags retries ./test/retries -python "$VENV/bin/python" -v -timeout 1h -intentions 2000 -seed $RANDOM
//
// The seed fixes the intentions and their faults, but not how the callers interleave.
//
// The ledger never trades on a Saturday or Sunday in Beijing. On those days, and with -script-clock, the network has a
// script clock that the test advances at the speed of the wall clock. Shortly before midnight, the test waits for the
// new day.
package retries
