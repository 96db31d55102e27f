package recovery

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/durable"
)

// Withdrawal lists what Withdraw undid, besides barring the refounding from the directory.
type Withdrawal struct {
	// Reinstated: the validator had retired on this refounding without proof that it was applied.
	Reinstated bool
	// AlarmCleared: the validator had raised the fork alarm because of this refounding.
	AlarmCleared bool
	// Abandoned: an interrupted Apply, which had replaced nothing yet, was rolled back.
	Abandoned bool
}

// Withdraw records in a stopped validator's directory that a refounding does not count: it can no longer be
// applied there, and raises no fork alarm there. It cannot undo a refounding that was applied to the directory,
// nor a retirement for which the validator holds proof.
func Withdraw(f tx.Founding, data string, raw []byte) (w Withdrawal, err error) {
	t, err := tx.DecodeUnsigned(raw)
	if err != nil || len(t.Body.Operations) != 1 || t.Body.Operations[0].GetRefound() == nil {
		return w, errors.New("recovery: the file is not a refounding: give the one that \"carbonledger recover plan\" wrote, signed or not")
	}
	id, err := tx.BodyID(f.Hash, &t.Body)
	if err != nil {
		return w, err
	}
	d, err := datadir.Hold(data)
	if err != nil {
		return w, err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	var own, begun, retiredBy, conflict *genesis.Refounding
	for path, into := range map[string]**genesis.Refounding{
		datadir.RefoundingFile(data): &own, datadir.BegunFile(data): &begun, datadir.SupersededFile(data): &retiredBy, datadir.ConflictFile(data): &conflict,
	} {
		r, err := genesis.ReadRefounding(path, f.Hash)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return w, fmt.Errorf("recovery: %w", err)
		}
		if r != nil && r.ID == id {
			*into = r
		}
	}
	switch {
	case own != nil:
		return w, fmt.Errorf("recovery: %s follows this refounding, which cannot be undone: if it is the wrong side of a fork, keep this validator stopped and see \"carbonledger recover salvage\"", data)
	case begun != nil && there(filepath.Join(data, madeDir)):
		return w, fmt.Errorf("recovery: this refounding is partly installed in %s: finish it with \"carbonledger recover apply\"", data)
	case retiredBy != nil && retiredBy.Applied != nil:
		return w, fmt.Errorf("recovery: this validator holds proof that refounding %d was applied, and stays retired: if its successors are lost too, run \"carbonledger recover plan\" on this directory", retiredBy.Number)
	}
	record := datadir.WithdrawnFile(data, id)
	if err := errors.Join(os.MkdirAll(filepath.Dir(record), 0o700), durable.Replace(record, raw, 0o600), durable.SyncDirectory(data)); err != nil {
		return w, fmt.Errorf("recovery: record the withdrawal: %w", err)
	}
	w = Withdrawal{Reinstated: retiredBy != nil, AlarmCleared: conflict != nil, Abandoned: begun != nil}
	if w.Reinstated {
		err = os.Remove(datadir.SupersededFile(data))
	}
	if w.AlarmCleared {
		err = errors.Join(err, os.Remove(datadir.ConflictFile(data)), genesis.WriteApplied(datadir.ConflictFile(data), nil, 0))
	}
	if w.Abandoned {
		err = errors.Join(err, (&Application{Data: data}).giveUp())
	}
	if err = errors.Join(err, os.RemoveAll(filepath.Join(data, PlannedDir)), durable.SyncDirectory(data)); err != nil {
		return w, fmt.Errorf("recovery: %w", err)
	}
	return w, nil
}
