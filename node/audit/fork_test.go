package audit_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// deposits is a copy of a history with a block for each of count deposits of an amount.
func deposits(t *testing.T, count int, amount int64) audit.Directory {
	t.Helper()
	h := &history{f: founding()}
	ledger, err := state.Open("ledger", h.f, tx.NewVerifier(h.f.Hash), state.Options{FS: vfs.NewMem()})
	must(t, err)
	for i := range count {
		extend(t, ledger, [][]byte{h.sign(t, "bank", fmt.Sprint(i), deposit(amount))})
	}
	h.read(t, ledger)
	must(t, ledger.Close())
	log, _ := h.upTo(t, count)
	day := filepath.Join(log.Name(), proof.KeptCheckpointPath(20240102))
	must(t, os.Mkdir(filepath.Dir(day), 0o700), os.WriteFile(day, h.checkpoint("n1", "n2"), 0o600))
	return log.(audit.Directory)
}

// TestForkIsCalledAFork covers everything that continues from kept state, with a fork of each length.
func TestForkIsCalledAFork(t *testing.T) {
	longtest.Slow(t)
	options := func(dir, save string) audit.Options {
		return audit.Options{Founding: founding(), Policy: policy(t), Dir: dir, Save: save, Patience: time.Millisecond}
	}
	commands := map[string]func(logs []audit.Log, dir string) error{
		"audit": func(logs []audit.Log, dir string) error {
			_, err := audit.Run(t.Context(), logs, options(dir, ""))
			return err
		},
		"interrupted audit": func(logs []audit.Log, dir string) error {
			must(t, os.RemoveAll(filepath.Join(dir, proof.CheckpointPath)))
			_, err := audit.Run(t.Context(), logs, options(dir, ""))
			return err
		},
		"audit --save": func(logs []audit.Log, dir string) error {
			_, err := audit.Run(t.Context(), logs, options("", dir))
			return err
		},
		"archive": func(logs []audit.Log, dir string) error {
			_, err := audit.Archive(t.Context(), logs, audit.ArchiveOptions{Policy: policy(t), Until: 20240102, Dir: dir})
			return err
		},
		"backup": func(logs []audit.Log, dir string) error {
			to, err := audit.NewDirectory(dir)
			must(t, err)
			_, err = (&audit.Follower{Policy: policy(t), Logs: logs, To: to}).Round(t.Context())
			return err
		},
	}
	kept, longer := deposits(t, 4, 1), deposits(t, 6, 1)
	for _, size := range []int{2, 4, 6} {
		fork := deposits(t, size, 2)
		for name, command := range commands {
			dir := t.TempDir()
			must(t, command([]audit.Log{kept}, dir))
			if err := command([]audit.Log{fork}, dir); err == nil || !strings.Contains(err.Error(), "the log has forked") {
				t.Errorf("%s, a fork of %d blocks after 4: %v", name, size, err)
			}
			if err := command([]audit.Log{longer}, dir); err != nil {
				t.Errorf("%s, the same history: %v", name, err)
			}
		}
	}
}

// TestWrongEffect: every receipt is right, but the running hash after a block is not. The
// audit names that block, also if an earlier audit ended with it.
func TestWrongEffect(t *testing.T) {
	h := &history{f: founding()}
	ledger, err := state.Open("ledger", h.f, tx.NewVerifier(h.f.Hash), state.Options{FS: vfs.NewMem()})
	must(t, err)
	extend(t, ledger, [][]byte{h.sign(t, "registry", "i", issue(100, "1"))})
	extend(t, ledger, [][]byte{h.sign(t, "e0", "t", transfer(7)), h.sign(t, "e0", "r", transfer(1000))})
	extend(t, ledger, [][]byte{h.sign(t, "bank", "innocent", deposit(1))})
	h.read(t, ledger)
	must(t, ledger.Close())
	before, _ := h.upTo(t, 3)
	last, err := tx.DecodeRecord(h.entries[4])
	must(t, err)
	last.PreviousHash[0] ^= 1
	last.Head.AppliedHash = last.PreviousHash
	h.entries[4], err = last.Marshal()
	must(t, err)
	h.note = h.checkpoint("n1", "n2")
	for _, resumed := range []bool{false, true} {
		o := audit.Options{Founding: h.f, Policy: policy(t), Dir: t.TempDir()}
		if resumed {
			_, err := audit.Run(t.Context(), []audit.Log{before}, o)
			must(t, err)
		}
		r, err := audit.Run(t.Context(), []audit.Log{h}, o)
		d, ok := errors.AsType[*audit.Difference](err)
		if !ok || d.Height != 2 || d.Entry != 2 || d.ID != "" || r.EffectsHeight != 1 {
			t.Fatalf("resumed is %t: %v", resumed, err)
		}
		if !strings.Contains(d.What, "executed Transfer by e0, Transfer by e0 (rejected);") || !strings.Contains(d.What, "carbonledger diverge") {
			t.Errorf("resumed is %t: %v", resumed, err)
		}
	}
}

// TestRunningBackupNoticesDamage: a backup that keeps running finds later damage, still copies new entries, and is up
// to date again after the repair.
func TestRunningBackupNoticesDamage(t *testing.T) {
	longtest.Slow(t)
	h := long(t, 400)
	early, _ := h.upTo(t, 290)
	late, size := h.upTo(t, len(h.entries)-1)
	for _, name := range []string{"tile/entries/000", "tile/0/000", "tile/1/000.p/1"} {
		dir := t.TempDir()
		synctest.Test(t, func(t *testing.T) {
			to, err := audit.NewDirectory(dir)
			must(t, err)
			f := &audit.Follower{Policy: policy(t), To: to, Logs: []audit.Log{early}}
			afterADay := func() (audit.Followed, error) {
				synctest.Wait()
				_, _ = f.Round(t.Context()) // collects a pass from before
				time.Sleep(24 * time.Hour)
				_, _ = f.Round(t.Context()) // starts one
				synctest.Wait()
				done, err := f.Round(t.Context())
				synctest.Wait()
				return done, err
			}
			_, err = afterADay()
			must(t, err)
			path := filepath.Join(dir, name)
			must(t, os.Rename(path, path+".away"))
			if _, err := afterADay(); err == nil || !strings.Contains(err.Error(), name) {
				t.Errorf("without %s: %v", name, err)
			}
			f.Logs = []audit.Log{late}
			if done, err := f.Round(t.Context()); err == nil || done.Size != size {
				t.Errorf("new entries without %s: %+v, %v", name, done, err)
			}
			must(t, os.Rename(path+".away", path))
			_, err = afterADay()
			must(t, err)
		})
	}
}

// TestBackupComparesAllSources: a fork is reported also if another source is longer, wherever the copy ends.
func TestBackupComparesAllSources(t *testing.T) {
	longtest.Slow(t)
	short, fork, longer := deposits(t, 2, 1), deposits(t, 4, 2), deposits(t, 6, 1)
	for _, start := range []audit.Log{nil, short, longer} {
		dir := t.TempDir()
		synctest.Test(t, func(t *testing.T) {
			to, err := audit.NewDirectory(dir)
			must(t, err)
			f := &audit.Follower{Policy: policy(t), To: to}
			round := func(logs ...audit.Log) error {
				f.Logs = logs
				_, err := f.Round(t.Context())
				synctest.Wait()
				return err
			}
			if start != nil {
				must(t, round(start))
			}
			if err := round(fork, longer); !errors.Is(err, audit.ErrFork) {
				t.Errorf("a copy of %v: %v", start, err)
			}
			for range 2 { // a source may trail for a moment, and later again
				must(t, round(short, longer), round(short))
				time.Sleep(time.Minute)
			}
			if err := round(short); !errors.Is(err, audit.ErrBehind) {
				t.Errorf("a source that stays behind: %v", err)
			}
			must(t, round(longer))
		})
	}
}
