//go:build unix

// Package guides runs the commands of the manual as they are printed.
//
// Each page runs alone, in a new shell and an empty directory:
//
//	go test ./test/guides -run TestGuides/operators/deploy
//
// A block marked sh is run. An output block right after it must match what it prints, where "..." matches anything.
// A command that is meant to fail ends with the comment "# exit code N". A block marked bash is only shown, because it
// needs root or other machines; TestDocumentedCommands in cli still checks its commands. Ports of 127.0.0.1 are
// replaced by free ones. After each block the test waits until the running validators are ready and have caught up, if
// they are a majority. Several validators get a long lease, and "kill -9" returns only when its targets are gone.
//
// What a test needs and a reader does not goes into testdata/PAGE.sh, in sections that begin with one of these lines:
//
//	#- setup          runs before the page
//	#- before: TEXT   runs before the one block of the page that contains TEXT
//	#- after: TEXT    runs after it
//	#- end            runs after the page
//	#- output         begins the expected output of the section above it
//
// These sections share the page's shell, and may call the functions in testdata/lib.sh.
package guides

import (
	"os"
	"testing"

	"carbonledger/test/process"
)

func TestMain(m *testing.M) {
	os.Exit(process.MainWithSmoke(m, ""))
}
