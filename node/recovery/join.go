package recovery

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/keyfile"
)

// Joining describes a new validator that joins the cluster after a refounding.
type Joining struct {
	Founding tx.Founding
	// Data is a directory that "init node" created. Its node must be stopped.
	Data       string
	Passphrase string
	Refounding *genesis.Refounding
	// LogKey is the log's key after the refounding; nil if the ledger publishes no log.
	LogKey *tx.PrivateKey
}

// Join stores the refounding and the log key in a new validator's directory. It can be repeated, and corrects a
// missing or wrong file.
func Join(j Joining) (err error) {
	d, err := datadir.Hold(j.Data)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	r := j.Refounding
	if err := checkLogKey(r, j.LogKey); err != nil && (j.LogKey != nil || !datadir.HasAddedLogKey(j.Data)) {
		return fmt.Errorf(`%w; if it was rotated since, run "carbonledger init log-key" first, and leave --log-key out`, err)
	}
	if err := datadir.CheckPassphrase(j.Data, j.Passphrase); err != nil {
		return err // all keys of a directory share one passphrase
	}
	if err := j.checkNew(d.Validator()); err != nil {
		return err
	}
	if j.LogKey != nil {
		temporary := filepath.Join(j.Data, ".origin.key-new")
		err := os.RemoveAll(temporary)
		if err == nil {
			err = keyfile.Write(temporary, *j.LogKey, j.Passphrase, keyfile.Options{Unprotected: j.Passphrase == ""})
		}
		if err == nil {
			err = errors.Join(os.Rename(temporary, datadir.OriginKeyFile(j.Data)), durable.SyncDirectory(j.Data))
		}
		if err != nil {
			return fmt.Errorf("recovery: store the log key: %w", err)
		}
	}
	if err := r.Write(datadir.RefoundingFile(j.Data)); err != nil {
		return fmt.Errorf("recovery: store the refounding: %w", err)
	}
	return nil
}

// checkNew refuses a directory that was a validator before the refounding, or follows another one.
func (j *Joining) checkNew(own tx.Validator) (err error) {
	r := j.Refounding
	o, err := (&Planning{Founding: j.Founding}).read(j.Data)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, o.close()) }()
	if n := len(o.refoundings); n == int(r.Number) && bytes.Equal(o.refoundings[n-1].Id, r.ID[:]) {
		return nil // it has joined already
	} else if n >= int(r.Number) {
		return fmt.Errorf("recovery: the ledger in %s follows another refounding (number %d, %s): give the file of that one, or use a new directory", j.Data, n, o.refoundings[n-1].Refound.Document)
	}
	if voter, _ := r.Voter(); bytes.Equal(voter.IncarnationSha256, own.IncarnationSha256) {
		return fmt.Errorf("recovery: the refounding continues on %s itself: run \"carbonledger recover apply\" here", own.Name)
	}
	if o.lists(own) || o.Head.Height > r.Kept.Height {
		return fmt.Errorf("recovery: %s is from before refounding %d and cannot join: keep it for \"carbonledger recover salvage\", and create a new directory under a new name (\"carbonledger init node\")", j.Data, r.Number)
	}
	return nil
}

func checkLogKey(r *genesis.Refounding, key *tx.PrivateKey) error {
	if len(r.LogKey) > 0 && (key == nil || !bytes.Equal(key.Public().Key, r.LogKey)) {
		return errors.New("recovery: the refounding names another key of the log: give the key file with which the plan was made (--log-key)")
	}
	return nil
}
