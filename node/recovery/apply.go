package recovery

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"carbonledger/consensus/raftlog"
	"carbonledger/consensus/snapshots"
	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/node/internal/filetree"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/keyfile"
)

// Application says what is applied where.
type Application struct {
	Founding tx.Founding
	// Data is the directory of the validator that goes on. It does not run.
	Data       string
	Passphrase string
	// Refounding is the signed transaction.
	Refounding []byte
	// LogKey is the log's new key; nil where the network keeps no log. The directory gets it
	// under its own passphrase.
	LogKey *tx.PrivateKey
	// Step is told what comes next, before anything is written for it; nil for silence.
	Step func(string)
	// Signer holds the directory's external keys. It is nil if there are none.
	Signer keyfile.Signer
	// Archives supply the entries that the directory has deleted. Only a refounding that drops blocks reads them.
	Archives []Archive
	// Shown are the copies of the log. They supply the kept entries that the directory lacks.
	Shown []Shown
	// Earlier, if not nil, is a refounding that the plan executed again because no source has its log.
	Earlier *genesis.Refounding
	// AcceptLoss applies the refounding even if a copy has entries that the plan did not know.
	AcceptLoss bool
}

// The directories of an application, below the data directory: the new stores while they are
// made, and once they are whole.
const (
	makingDir = "refounding-making"
	madeDir   = "refounding-made"
)

// OldDir keeps what a refounding replaced, for evidence and for Salvage.
func OldDir(data string, number uint32) string {
	return filepath.Join(data, fmt.Sprintf("before-refounding-%d", number))
}

// Apply lets the register go on from a data directory: what it has is executed in a copy, up
// to the height that is kept, and the refounding behind it. Then the copy takes the place of
// what was there, which is kept beside it. A crash at any moment leaves a directory on which
// the same call goes on to the end, and on which no node starts before. Applied once, it does
// nothing more.
func Apply(a Application) (r *genesis.Refounding, err error) {
	if a.Step == nil {
		a.Step = func(string) {}
	}
	d, err := datadir.OpenWith(a.Data, a.Passphrase, a.Signer)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	f := a.Founding
	before, err := refounded(a.Data, &f)
	if err != nil {
		return nil, err
	}
	if r, err = genesis.DecodeRefounding(a.Refounding, f.Hash); err != nil {
		return nil, fmt.Errorf("recovery: %w", err)
	}
	if before != nil && before.ID == r.ID {
		if !there(OldDir(a.Data, r.Number)) {
			if err := a.checkApplied(r); err != nil {
				return nil, err
			}
		}
		return r, a.done()
	}
	begun, err := os.ReadFile(datadir.BegunFile(a.Data))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err := a.check(d, r); err != nil {
			return nil, err
		}
		a.Step("note that a refounding begins")
		// A crash behind this: no node starts here until the refounding is done.
		if err := durable.Replace(datadir.BegunFile(a.Data), a.Refounding, 0o600); err != nil {
			return nil, fmt.Errorf("recovery: %w", err)
		}
	case err != nil:
		return nil, fmt.Errorf("recovery: %w", err)
	case !bytes.Equal(begun, a.Refounding):
		return nil, fmt.Errorf("recovery: another refounding was started in %s: finish it with \"carbonledger recover apply\", or abandon it with \"carbonledger recover withdraw\"; its file is %s", a.Data, datadir.BegunFile(a.Data))
	}
	if _, err := os.Stat(filepath.Join(a.Data, madeDir)); errors.Is(err, fs.ErrNotExist) {
		if err := a.make(d, r); err != nil {
			return nil, errors.Join(err, a.giveUp())
		}
	}
	return r, a.install(r)
}

// checkApplied tells a refounding.tx that Apply installed from one that somebody copied into the directory.
func (a *Application) checkApplied(r *genesis.Refounding) (err error) {
	o, err := (&Planning{Founding: a.Founding}).read(a.Data)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(o.refoundings, func(own tx.Refounding) bool { return bytes.Equal(own.Id, r.ID[:]) }) {
		err = fmt.Errorf("recovery: %s was copied there but not applied: move it out of the data directory and run this command again", datadir.RefoundingFile(a.Data))
	}
	return errors.Join(err, o.close())
}

// check refuses before anything is written.
func (a *Application) check(d *datadir.Dir, r *genesis.Refounding) error {
	own := d.Validator()
	if voter, _ := r.Voter(); voter.Name != own.Name || !bytes.Equal(voter.IncarnationSha256, own.IncarnationSha256) {
		return fmt.Errorf("recovery: the refounding goes on with %s, but %s is the directory of %s: apply it there", cmp.Or(voter.Name, "nobody"), a.Data, own.Name)
	}
	if datadir.Withdrawn(a.Data, r.ID) {
		return fmt.Errorf("recovery: this refounding was withdrawn in %s: make a new plan", a.Data)
	}
	t, err := tx.Decode(r.Raw)
	if err != nil {
		return fmt.Errorf("recovery: %w", err)
	}
	// The ledger checks this too, but a script network's time stands still.
	if expiry := t.Body.Expiry; expiry != 0 && expiry < tx.Instant(time.Now().UnixMilli()) {
		return fmt.Errorf("recovery: this refounding expired at %s: make a new plan", expiry)
	}
	if err := checkLogKey(r, a.LogKey); err != nil {
		return err
	}
	return a.checkLayout(r)
}

// giveUp undoes a beginning that failed before anything was replaced: the directory is as it
// was, and the validator may run again.
func (a *Application) giveUp() error {
	return errors.Join(os.RemoveAll(filepath.Join(a.Data, makingDir)), os.Remove(datadir.BegunFile(a.Data)))
}

// make executes what the directory has, in a copy, and the refounding behind it. A crash
// leaves a copy that the next call makes anew.
func (a *Application) make(d *datadir.Dir, r *genesis.Refounding) (err error) {
	work, copied := filepath.Join(a.Data, makingDir), filepath.Join(a.Data, makingDir, "copy")
	a.Step("copy the stores")
	if err := errors.Join(os.RemoveAll(work), os.MkdirAll(copied, 0o700)); err != nil {
		return fmt.Errorf("recovery: %w", err)
	}
	histories, err := historiesOf(&a.Founding, a.Shown)
	if err != nil {
		return err
	}
	s, err := a.openKept(d, copied, r, histories)
	if err != nil {
		return err
	}
	a.Step("write the refounding")
	link, err := newLinking(s.Ledger(), &a.Founding, a.Data, append(notesOf(histories), plannedNotes(a.Data)...))
	if err == nil {
		err = a.write(s, work, r)
	}
	if err == nil {
		err = link.write(work, r, d.Keys())
	}
	if err != nil {
		return errors.Join(err, s.close())
	}
	if err := s.close(); err != nil {
		return err
	}
	if err := errors.Join(os.Rename(filepath.Join(s.dir, stateDir), filepath.Join(work, stateDir)), os.RemoveAll(copied), filetree.Sync(work)); err != nil {
		return fmt.Errorf("recovery: %w", err)
	}
	a.Step("mark the new stores complete")
	if err := errors.Join(os.Rename(work, filepath.Join(a.Data, madeDir)), durable.SyncDirectory(a.Data)); err != nil {
		return fmt.Errorf("recovery: %w", err)
	}
	return nil
}

// write makes the new stores and files, all but the state, which is the survivor's.
func (a *Application) write(s *survivor, work string, r *genesis.Refounding) error {
	log, err := raftlog.Open(filepath.Join(work, raftDir), raftlog.Options{OnFailure: func(error) {}})
	if err != nil {
		return err
	}
	kept, err := snapshots.Open(nil, filepath.Join(work, snapshotsDir))
	if err == nil {
		err = s.Refound(r.Raw, log, kept)
	}
	if err = errors.Join(err, log.Close()); err != nil {
		var no *tx.Rejection
		if errors.As(err, &no) {
			return fmt.Errorf("recovery: %w; nothing was changed: add the missing signatures, or make a new plan", err)
		}
		return fmt.Errorf("recovery: %w", err)
	}
	err = errors.Join(
		durable.Create(filepath.Join(work, "signer"), []byte(datadir.NewSigner), 0o600),
		durable.Create(filepath.Join(work, "refounding.tx"), r.Raw, 0o600),
	)
	if a.LogKey != nil {
		err = errors.Join(err, keyfile.Write(filepath.Join(work, "origin.key"), *a.LogKey, a.Passphrase, keyfile.Options{Unprotected: a.Passphrase == ""}))
	}
	if err != nil {
		return fmt.Errorf("recovery: %w", err)
	}
	return nil
}

// done removes what is left of the work. A crash between its steps: the next call finds the
// refounding in its place, and comes here again.
func (a *Application) done() error {
	for _, name := range []string{makingDir, madeDir, PlannedDir, filepath.Base(datadir.BegunFile(a.Data))} {
		if path := filepath.Join(a.Data, name); there(path) {
			a.Step("remove " + name)
			if err := errors.Join(os.RemoveAll(path), durable.SyncDirectory(a.Data)); err != nil {
				return fmt.Errorf("recovery: %w", err)
			}
		}
	}
	return nil
}
