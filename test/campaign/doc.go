// Package campaign breaks real networks. The validators are processes, and reach each other through links that delay
// traffic and can be cut. Clients record every answer, which is then compared with the survivors' disks.
//
// The tests of packet loss and of a validator that runs twice use network namespaces instead, and are skipped without
// root: see wires_test.go.
//
// No test of correct validators may end with a ban or a divergence, and TestFaults and TestStalls bound the time
// without a receipt: see invariants_test.go. With -duration or -fault, TestFaults has a primary site.
//
// The tests run only with -long or -run. Flags repeat or prolong them; docs/design/reliability.md has the results:
//
//	go test ./test/campaign -long
//	go test ./test/campaign -long -v -timeout 2h -runs 20
//	go test ./test/campaign -v -timeout 2h -run Faults -duration 1h -lease 400ms
package campaign
