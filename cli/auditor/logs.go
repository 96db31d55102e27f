package auditor

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"carbonledger/cli/exit"
	"carbonledger/internal/textfile"
	"carbonledger/node/audit"
	"carbonledger/tx/proof"
)

// readKnown reads the files of --known. One that is not a receipt is taken as a checkpoint, which the audit verifies.
func readKnown(paths []string) (all []audit.Known, err error) {
	for _, path := range paths {
		b, err := textfile.ReadFile(path, proof.MaxReceiptBytes)
		if err != nil {
			return nil, fmt.Errorf("--known: %w", err)
		}
		known := audit.Known{Name: path, Checkpoint: textfile.Tidy(b)}
		if r, err := proof.ParseReceipt(known.Checkpoint); err == nil {
			known.Checkpoint = r.Checkpoint
		}
		all = append(all, known)
	}
	return all, nil
}

// copyOfLog checks that an argument which is no URL is a directory.
func copyOfLog(name string) error {
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s: there is no such directory, and the URL of a log begins with http:// or https://", name)
	case err != nil:
		return err
	case !info.IsDir():
		return exit.Usage(fmt.Errorf("%s is neither a directory nor the http:// or https:// URL of a log", name))
	}
	return nil
}
