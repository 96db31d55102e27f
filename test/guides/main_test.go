//go:build unix

// Package guides runs the commands of our documents as they are printed.
package guides

import (
	"os"
	"testing"

	"carbonledger/test/process"
)

// program is the file of the program, built once for all tests.
var program string

func TestMain(m *testing.M) {
	os.Exit(process.Main(m, &program))
}
