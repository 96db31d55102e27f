package access

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
)

// noteOf reports a forced recovery once to each party that uses a genesis document.
func (g *Flags) noteOf(cmd *cobra.Command) func(number uint32, keptHeight uint64) {
	return func(number uint32, keptHeight uint64) {
		note := fmt.Sprintf(`the ledger continues after forced recovery %d: earlier receipts above height %d may be void; `+
			`see "carbonledger query voided"`, number, keptHeight)
		if _, said := g.warned.LoadOrStore(note, true); !said && !g.notedBefore(note) {
			fmt.Fprintln(cmd.ErrOrStderr(), "carbonledger: note:", note)
		}
	}
}

// notedBefore records a note in the user's cache directory, and reports whether it was there. If it cannot be recorded,
// every command prints it.
func (g *Flags) notedBefore(note string) bool {
	f, errGenesis := g.Founding()
	path, errPath := filepath.Abs(g.Genesis)
	cache, errCache := os.UserCacheDir()
	dir := filepath.Join(cache, "carbonledger", "notes")
	if errors.Join(errGenesis, errPath, errCache) != nil || os.MkdirAll(dir, 0o700) != nil {
		return false
	}
	name := sha256.Sum256(fmt.Appendln(nil, f.Hash, path, g.Party, note))
	return errors.Is(os.Mkdir(filepath.Join(dir, fmt.Sprintf("%x", name[:16])), 0o700), fs.ErrExist)
}
