// Package migration founds a network with release f66bc66, plays that release's guide for institutions, migrates
// the ledger with cmd/migrate, and compares the two networks. It builds the old release from git history, so it
// runs only on request (.ci/steps/migration):
//
//	go test ./test/migration -old-release
package migration
