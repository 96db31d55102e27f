// Package txfiles saves the transactions that a forced recovery voided, as files for "submit".
package txfiles

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"carbonledger/cli/operation"
	"carbonledger/tx/durable"
)

// Unknown is the subdirectory for transactions with an unknown outcome. "submit" does not read it: one of them may have
// been rejected, or may be what crashed the validators.
const Unknown = "unknown"

// Save creates a file, and its directory if needed. "submit" sends the files in the order of their numbers.
func Save(dir string, number int, party string, raw []byte) (file string, err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	file = filepath.Join(dir, fmt.Sprintf("%06d-%s%s", number, plainName(party), operation.FileSuffix))
	return file, durable.Create(file, raw, 0o600)
}

// plainName makes a party's ID safe for a file's name, because it may come from a forged disk.
func plainName(id string) string {
	return strings.Map(func(c rune) rune {
		if c == '-' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' {
			return c
		}
		return '_'
	}, id[:min(len(id), 24)])
}
