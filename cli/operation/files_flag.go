package operation

import (
	"os"
	"path/filepath"

	"carbonledger/tx"
)

// filesFlag adds the digest of a file each time that it is given.
type filesFlag struct{ to *[]tx.FileDigest }

func (f filesFlag) Type() string   { return "file" }
func (f filesFlag) String() string { return "" }

func (f filesFlag) Set(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	sum, err := sha256Of(path)
	*f.to = append(*f.to, tx.FileDigest{Name: filepath.Base(path), Sha256: sum, Length: info.Size()})
	return err
}
