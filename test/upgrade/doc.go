// Package upgrade runs earlier releases beside this build: as a validator in one network, and as a company's client.
//
// Its tests build the releases from git history, so they need a full clone and a build tag:
//
//	go test -tags upgrade ./test/upgrade                  # the oldest and the newest release
//	go test -tags upgrade ./test/upgrade -all-releases
package upgrade
