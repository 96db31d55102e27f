// Package state is the ledger's execution engine. It runs the transactions of a block against the records in Pebble,
// and writes the result in one atomic commit. The market's rules are defined in the subpackages, each of which is one
// module (a "subject"); subjects.go lists them.
//
// Execution is a deterministic function of the genesis document and the blocks. It uses no clock, randomness, map
// order, floating point or goroutines of its own. DESIGN.md lists what that requires of the code.
//
// There are three kinds of failure. A rejection is a *tx.Rejection: an outcome on the ledger, on which all replicas
// agree. A fault of this machine is an error. A bug is a panic.
package state
