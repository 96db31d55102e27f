//go:build !amd64 || purego

package digest

// available returns nil here: the standard library hashes one message after another.
func available() kernel { return nil }
