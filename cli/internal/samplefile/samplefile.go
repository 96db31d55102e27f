// Package samplefile makes the synthetic files that the demo's records name.
package samplefile

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"carbonledger/tx"
)

const banner = "模拟文件，仅供演示，内容均属虚构。\nSYNTHETIC FILE, made for a demonstration. Its content is invented.\n\n"

// Set holds the contents of files by their hexadecimal SHA-256.
type Set map[string][]byte

// Add keeps a file and returns its digest.
func (s Set) Add(name string, content []byte) tx.FileDigest {
	sum := sha256.Sum256(content)
	s[hex.EncodeToString(sum[:])] = content
	return tx.FileDigest{Name: name, Sha256: sum[:], Length: int64(len(content))}
}

// Text adds a UTF-8 text that is marked as synthetic.
func (s Set) Text(name string, lines ...string) tx.FileDigest {
	return s.Add(name, []byte(banner+strings.Join(lines, "\n")+"\n"))
}

// Hash is Text for a record that holds only a file's hash.
func (s Set) Hash(lines ...string) []byte { return s.Text("", lines...).Sha256 }
