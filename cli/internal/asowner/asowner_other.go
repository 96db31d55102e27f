//go:build !unix

package asowner

// Do calls f. On this system new files inherit their access rights from the directory.
func Do(_ string, f func() error) error { return f() }

// Give does nothing, for the same reason.
func Give(_, _ string) error { return nil }
