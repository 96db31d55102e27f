//go:build !unix

package signer

import (
	"os"
	"os/exec"
)

// Only validators use process groups, and they do not run on these systems.

func ownGroup(*exec.Cmd) {}

func killGroup(*os.Process) {}

// terminate does nothing: without SIGTERM, the end of its input is what asks a program to exit.
func terminate(*os.Process) {}
