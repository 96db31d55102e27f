// Package campaign breaks real networks: validators are processes of the program, their
// peers reach them through lines that delay and can be cut, and clients note all that they
// are told. Afterwards that is compared with what the survivors have.
//
// "go test ./test/campaign" is the short form. The long ones repeat it, or go on for so long,
// and print a table (docs/design/reliability.md has the figures):
//
//	go test ./test/campaign -v -timeout 2h -runs 20
//	go test ./test/campaign -v -timeout 2h -run Faults -duration 1h
package campaign
