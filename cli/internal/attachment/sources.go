// Package attachment hashes the local files that operations name, and uploads them to the document service before the
// operations are signed. Commands and the desk share it.
package attachment

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"carbonledger/cli/exit"
	"carbonledger/internal/fileref"
	"carbonledger/tx"
)

// Sources has the paths of local files by their hexadecimal SHA-256.
type Sources map[string]string

// HashFile returns the SHA-256 of a file in hexadecimal.
func HashFile(path string) (string, error) {
	digest, err := Sources{}.hash(path)
	return hex.EncodeToString(digest.Sha256), err
}

// hash reads a file, and remembers its path if it can be read again, which a pipe cannot.
func (s Sources) hash(path string) (tx.FileDigest, error) {
	f, err := os.Open(path)
	if err != nil {
		return tx.FileDigest{}, err
	}
	defer f.Close()
	hash := sha256.New()
	size, err := io.Copy(hash, f)
	if err != nil {
		return tx.FileDigest{}, err
	}
	digest := tx.FileDigest{Name: filepath.Base(path), Sha256: hash.Sum(nil), Length: size}
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
		s[hex.EncodeToString(digest.Sha256)] = path
	}
	return digest, nil
}

// Digest hashes and remembers a file. The ledger gets its name without the directory.
func (s Sources) Digest(path string) (tx.FileDigest, error) {
	if info, err := os.Stat(path); err != nil {
		return tx.FileDigest{}, exit.Usage(err)
	} else if !info.Mode().IsRegular() || info.Size() == 0 {
		return tx.FileDigest{}, exit.Usage(fmt.Errorf("%s is empty or not a regular file", path))
	}
	digest, err := s.hash(path)
	if err != nil {
		return digest, exit.Usage(err)
	}
	return digest, nil
}

// Digests is Digest for several files.
func (s Sources) Digests(paths ...string) (all []tx.FileDigest, err error) {
	for _, path := range paths {
		digest, err := s.Digest(path)
		if err != nil {
			return nil, err
		}
		all = append(all, digest)
	}
	return all, nil
}

// Sum is Digest for a record that holds only a hash. It also accepts that hash in hexadecimal.
func (s Sources) Sum(pathOrHash string) ([]byte, error) {
	if sum, err := hex.DecodeString(pathOrHash); err == nil && len(sum) == sha256.Size {
		return sum, nil
	}
	digest, err := s.hash(pathOrHash)
	if err != nil {
		return nil, fmt.Errorf("%q is not 64 hexadecimal digits, and no file: %w", pathOrHash, err)
	}
	return digest.Sha256, nil
}

// File is a file that an operation names.
type File struct {
	fileref.Ref
	// Path is empty if only the hash is known.
	Path string
	// Content replaces Path for a file that came from a browser.
	Content *io.SectionReader
}

// Named returns the files that operations name, including prepared ones. Each content is listed once, with a public
// record if it has one.
func (s Sources) Named(sender string, operations []tx.Operation) (files []File) {
	index := map[string]int{}
	for _, outer := range operations {
		for _, op := range slices.Concat([]tx.Operation{outer}, outer.GetPrepare().GetOperations()) {
			for _, ref := range fileref.Named(sender, &op, nil) {
				if i, seen := index[ref.SHA256]; !seen {
					index[ref.SHA256] = len(files)
					files = append(files, File{Ref: ref, Path: s[ref.SHA256]})
				} else if ref.Folder.Public() {
					files[i].Ref = ref
				}
			}
		}
	}
	return files
}

// Local returns the files that have a path.
func Local(files []File) []File {
	return slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.Path == "" })
}
