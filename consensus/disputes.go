package consensus

import (
	"errors"
	"slices"

	"carbonledger/consensus/internal/dispute"
	"carbonledger/internal/warning"
	"carbonledger/tx"
)

// disputes holds the record of which validator signed which history, and the resulting decision whether to withhold
// receipts. Package dispute has the rules and the safety argument.
type disputes struct {
	cfg        *Config
	stores     *stores
	validators *validatorSet

	book *dispute.Book
	// changed is signalled when a dispute changes. It wakes the arbiter's loop before its next tick.
	changed chan struct{}
}

func newDisputes(cfg *Config, stores *stores, validators *validatorSet, saved dispute.Saved) *disputes {
	d := &disputes{cfg: cfg, stores: stores, validators: validators, changed: make(chan struct{}, 1)}
	d.book = dispute.Open(dispute.Replica{
		Domain: cfg.Founding.Hash, HashAt: stores.hashAt, Validator: validators.find, Voters: validators.voters,
		Recoveries: d.recoveries, Changed: func() { nudge(d.changed) },
	}, saved)
	return d
}

// withholdsReceipts reports whether this node must not return receipts, because a conflict between the validators'
// histories is unresolved.
func (d *disputes) withholdsReceipts() bool { return d.book.Verdict().Height != 0 }

// doubt logs a conflict with a peer's history, and withholds receipts until a majority of voters has attested the local
// history at height or above.
func (d *disputes) doubt(peer string, height uint64) {
	d.cfg.Logger.Error("consensus: replicas differ", "peer", peer, "height", height)
	d.book.Doubt(height)
}

// recoveries returns the forced recoveries (refoundings) that the local ledger records, and Config.Refounding, whose
// block this replica may not have executed yet.
func (d *disputes) recoveries() (all []tx.Refound, err error) {
	v, err := d.stores.ledger().LogView()
	if err != nil {
		return nil, err
	}
	recorded, err := v.Refoundings()
	for _, r := range recorded {
		all = append(all, r.Refound)
	}
	if r := d.cfg.Refounding; r != nil {
		all = append(all, *r)
	}
	return all, errors.Join(err, v.Close())
}

// doubleSigners returns the names of the validators for which this node holds a proof that they signed two histories.
func (d *disputes) doubleSigners() (names []string) {
	for _, p := range d.book.Proofs() {
		names = append(names, p.Validator())
	}
	return names
}

// warnings returns a warning for each proof of double signing, and a fork warning if receipts are withheld and no proof
// explains why. The fork warning accuses no validator, because that requires a proof.
func (d *disputes) warnings() (all []warning.Warning) {
	verdict := d.book.Verdict()
	explained := false
	for _, p := range d.book.Proofs() {
		v, _ := d.validators.find(p.Validator())
		disputed := verdict.Height != 0 && (slices.Contains(verdict.Excluded, v.Name) || d.book.Opposes(v))
		all = append(all, warning.DoubleSigned(p.Validator(), p.Height(), evidenceDir+"/"+p.FileName(), disputed))
		explained = explained || disputed
	}
	if verdict.Height != 0 && !explained {
		all = append(all, warning.Fork(d.cfg.Name, verdict.Height))
	}
	return all
}
