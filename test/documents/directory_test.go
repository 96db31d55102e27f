//go:build unix

package documents

import (
	"os"
	"path/filepath"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/test/process"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

func TestDocumentsInDirectories(t *testing.T) {
	longtest.Slow(t)
	move := func(from, to string) func() {
		return func() {
			if err := os.Rename(from, to); err != nil {
				t.Error(err)
			}
		}
	}
	newStore := func() Store {
		dir := filepath.Join(t.TempDir(), "store")
		return Store{Address: dir, Dir: dir, Disconnect: move(dir, dir+".away"), Reconnect: move(dir+".away", dir)}
	}
	Run(t, newStore(), newStore(), nil)
}
