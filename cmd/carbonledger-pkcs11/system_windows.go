package main

import "os"

const terminalPath = "CONIN$"

func takeStdout() (*os.File, error) { return os.Stdout, nil }

// openToAll cannot tell on Windows, where a file's mode does not show its access list.
func openToAll(os.FileInfo) bool { return false }
