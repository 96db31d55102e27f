// Package upgrade runs the previous release and this build as real processes in one network.
//
// Its tests build the previous release from git history, so they need a full clone and a build tag:
//
//	go test -tags upgrade ./test/upgrade
package upgrade
