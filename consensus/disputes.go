package consensus

import (
	"errors"
	"slices"

	"carbonledger/consensus/internal/dispute"
	"carbonledger/internal/warning"
	"carbonledger/tx"
)

// disputes holds the record of who signed which history, and with it the decision to withhold receipts. Package dispute
// has the rules and the safety argument.
type disputes struct {
	cfg        *Config
	stores     *stores
	validators *validatorSet

	book *dispute.Book
	// changed wakes the arbiter before its next tick.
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

// withholdsReceipts reports whether receipts are withheld.
func (d *disputes) withholdsReceipts() bool { return d.book.Verdict().Height != 0 }

// doubt withholds receipts after a conflict with a peer, until a majority has signed this history at the height.
func (d *disputes) doubt(peer string, height uint64) {
	d.cfg.Logger.Error("consensus: replicas differ", "peer", peer, "height", height)
	d.book.Doubt(height)
}

// recoveries are those in the ledger, and the one that this replica may not have reached yet.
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

// doubleSigners are the validators against which this node holds a proof.
func (d *disputes) doubleSigners() (names []string) {
	for _, p := range d.book.Proofs() {
		names = append(names, p.Validator())
	}
	return names
}

// warnings name a validator only by a proof. A dispute without one is reported without a name.
func (d *disputes) warnings() (all []warning.Warning) {
	verdict, explained := d.book.Verdict(), false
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
