// Package upgrade runs the newest release beside this build: as a validator in one network, and as a client. Older
// networks upgrade through that release, and test/compat opens what they stored.
//
// The tests build the release from git history, so they need a full clone and a build tag:
//
//	go test -tags upgrade ./test/upgrade
package upgrade
