// Package attachment validates the digests of the files that operations name.
package attachment

import (
	"crypto/sha256"
	"fmt"

	"carbonledger/tx"
)

const maxFiles = 10

// Check refuses a digest that is incomplete, and too many of them. The rejection's subject begins with of.
func Check(of string, files ...tx.FileDigest) *tx.Rejection {
	if len(files) > maxFiles {
		return &tx.Rejection{Reason: tx.BadValue, Subject: fmt.Sprintf("%s: at most %d files", of, maxFiles)}
	}
	for _, f := range files {
		if len(f.Sha256) != sha256.Size || f.Name == "" || f.Length <= 0 {
			return &tx.Rejection{Reason: tx.FileMissing, Subject: of + ": a file needs its name, SHA-256 and size"}
		}
	}
	return nil
}

// CheckOptional is Check for a file that may be absent.
func CheckOptional(of string, file *tx.FileDigest) *tx.Rejection {
	if file == nil {
		return nil
	}
	return Check(of, *file)
}
