package recovery

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/proof"
)

// Rehearsal is a network of its own in which a refounding is practised. Its genesis document
// names one new validator, none of the register's, and throw-away keys: so what is signed
// there is good nowhere else, and nobody else can be reached.
type Rehearsal struct {
	Founding tx.Founding
	// Signers are a ministry, a registry and an auditor, each with as many persons as any rule
	// can ask for.
	Signers []Signer
}

// Signer is a party with its keys.
type Signer struct {
	Party string
	Keys  []tx.PrivateKey
}

// persons is the most that a policy asks for.
const persons = 16

// Rehearse makes a drill's network of what a stopped data directory has: the history is executed
// as it is, by the register's own rules and signatures. It ends in data, a new directory, which
// may be source itself where "rebuild" made that.
func Rehearse(f tx.Founding, source, data string) (r *Rehearsal, err error) {
	lock, err := datadir.Inspect(source)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	own, err := datadir.ReadLine(data)
	if err != nil {
		return nil, err
	}
	work := filepath.Join(data, "rehearsal")
	if err := os.Mkdir(work, 0o700); err != nil {
		return nil, fmt.Errorf("recovery: %w", err)
	}
	s, err := openSurvivor(source, work, f, own, tx.PrivateKey{})
	if err != nil {
		return nil, err
	}
	r, err = newRehearsal(&f, own, s.Ledger(), filepath.Join(data, "genesis.toml"))
	if err == nil {
		err = errors.Join(s.Ledger().Rehearse(&r.Founding), s.Ledger().MarkRebuilt())
	}
	if err = errors.Join(err, s.close()); err != nil {
		return nil, err
	}
	// The checkpoint is of the register's log. The drill's has another name.
	err = errors.Join(os.RemoveAll(filepath.Join(data, stateDir)), os.RemoveAll(filepath.Join(data, proof.CheckpointPath)),
		os.Rename(filepath.Join(work, stateDir), filepath.Join(data, stateDir)), os.RemoveAll(work))
	if err != nil {
		return nil, fmt.Errorf("recovery: %w", err)
	}
	return r, nil
}

func newRehearsal(f *tx.Founding, own tx.Validator, l *state.Ledger, document string) (*Rehearsal, error) {
	r, drill := &Rehearsal{}, *f
	prefix := ""
	if f.ScriptClock {
		prefix = genesis.ScriptPrefix
	}
	drill.ChainID = prefix + "drill-" + strings.TrimPrefix(f.ChainID, prefix)
	drill.ChainID = drill.ChainID[:min(len(drill.ChainID), 64)]
	if f.LogOrigin != "" {
		drill.LogOrigin += "/drill"
	}
	own.Voter = true
	drill.Validators, drill.Parties = []tx.Validator{own}, nil
	roles := []tx.Role{tx.Ministry, tx.Registry, tx.Auditor}
	if f.ScriptClock {
		roles = append(roles, tx.Timekeeper)
	}
	v, err := l.View()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	for _, role := range roles {
		all, _, _, err := v.Parties(role, "", "", 1000)
		if err != nil {
			return nil, err
		}
		at := slices.IndexFunc(all, func(p tx.Party) bool { return p.ClosedHeight == 0 })
		if at < 0 {
			return nil, fmt.Errorf("recovery: the ledger has no open account with the role %s, so no refounding could be signed: open one", role)
		}
		o, s := tx.OpenAccount{Id: all[at].Id, Role: role, Name: all[at].Name}, Signer{Party: all[at].Id}
		for range persons {
			key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
			if err != nil {
				return nil, err
			}
			o.Keys, s.Keys = append(o.Keys, tx.ProvenKey{Key: key.Public()}), append(s.Keys, key)
		}
		drill.Parties, r.Signers = append(drill.Parties, o), append(r.Signers, s)
	}
	text, err := genesis.Encode(&drill)
	if err != nil {
		return nil, err
	}
	d, err := genesis.Parse(text)
	if err != nil {
		return nil, err
	}
	r.Founding = d.Founding()
	return r, durable.Create(document, text, 0o600)
}

// Sign signs a refounding as its three institutions do.
func (r *Rehearsal) Sign(o *tx.Refound) ([]byte, error) {
	var keys []tx.PrivateKey
	for _, s := range r.Signers[:3] {
		keys = append(keys, s.Keys...)
	}
	return r.transaction(r.Signers[0].Party, "refounding", tx.Operation{Operation: &tx.Operation_Refound{Refound: o}}, keys)
}

// First is a transaction that the ledger surely accepts, and that changes nothing.
func (r *Rehearsal) First() ([]byte, error) {
	registry := &r.Signers[1]
	o := &tx.SetPolicy{Operation: "TakeStateRoot", Persons: 1}
	return r.transaction(registry.Party, "first", tx.Operation{Operation: &tx.Operation_SetPolicy{SetPolicy: o}}, registry.Keys)
}

func (r *Rehearsal) transaction(party, reference string, o tx.Operation, keys []tx.PrivateKey) ([]byte, error) {
	b := &tx.Body{ChainId: r.Founding.ChainID, Party: party, Reference: newReference("drill-" + reference), Operations: []tx.Operation{o}}
	return tx.NewTransaction(r.Founding.Hash, b, keys...)
}
