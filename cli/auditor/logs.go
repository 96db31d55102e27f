package auditor

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"carbonledger/cli/exit"
	"carbonledger/internal/backuplayout"
	"carbonledger/internal/textfile"
	"carbonledger/node/audit"
	"carbonledger/node/datadir"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// readKnown reads the files of --known. One that is not a receipt is taken as a checkpoint, which the audit verifies.
func readKnown(paths []string) (all []audit.Known, err error) {
	for _, path := range paths {
		b, err := textfile.ReadFile(path, proof.MaxReceiptBytes)
		if err != nil {
			return nil, fmt.Errorf("--known: %w", err)
		}
		known := audit.Known{Name: path, Checkpoint: textfile.Tidy(b)}
		if len(bytes.TrimSpace(known.Checkpoint)) == 0 {
			return nil, fmt.Errorf("--known: %s is empty: give a file with a receipt or a checkpoint", path)
		}
		if r, err := proof.ParseReceipt(known.Checkpoint); err == nil {
			known.Checkpoint = r.Checkpoint
		}
		all = append(all, known)
	}
	return all, nil
}

// copyOfLog checks that an argument which is no URL is a directory, and not a validator's.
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
	_, notData := datadir.ReadLine(name)
	_, noTiles := os.Stat(filepath.Join(name, "tile"))
	if notData == nil && noTiles != nil {
		return fmt.Errorf("%s is a validator's data directory, not a copy of the log: give the URL of its --http-listen", name)
	}
	return nil
}

// isBackup reports whether a directory is the root of a registry backup.
func isBackup(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, backuplayout.Marker))
	return dir != "" && err == nil
}

// checkTarget refuses to write a copy of the log into a registry backup. It warns if the copy in the directory has lost
// its checkpoint, or never had one.
func checkTarget(cmd *cobra.Command, dir string) error {
	if isBackup(dir) {
		return exit.Usage(fmt.Errorf("%s is a registry backup: continue it with --private-to, or use another directory", dir))
	}
	if _, err := audit.Directory(dir).Get(cmd.Context(), proof.CheckpointPath); dir != "" && errors.As(err, new(*audit.DamageError)) {
		fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: warning: %s has tiles but no checkpoint: "+
			"its files are compared with the log, and the copy is completed\n", dir)
	}
	return nil
}
