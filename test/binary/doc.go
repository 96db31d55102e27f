// Package binary tests the real program as its users meet it: commands, exit codes, signals, files and TLS. The
// harness is test/process. Without -long or -run only the smoke tests run, and they start at most one validator.
package binary
