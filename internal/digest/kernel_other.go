//go:build !amd64 || purego

package digest

// fastest is nil here: the standard library hashes one message after another.
var fastest kernel
