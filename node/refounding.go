package node

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync/atomic"

	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/prometheus/client_golang/prometheus"
)

// ErrSuperseded reports that a refounding was applied without this node, which has recorded that. Start the
// node again: it then takes no part in consensus, and passes the refounding on to peers and clients.
var ErrSuperseded = errors.New("the ledger continued without this validator")

// recoveryState is what a node knows about forced recoveries, besides its own and the one that retired it.
type recoveryState struct {
	founding tx.Founding
	// checked is set, under Node.recoveryMu, once the files have been compared with the ledger.
	checked bool
	// applied proves the node's own refounding. It is nil until the ledger has that refounding.
	applied atomic.Pointer[[]byte]
	// conflict is another applied refounding with the same number as the node's own.
	conflict atomic.Pointer[genesis.Refounding]
	// warned is set after the first warning about news that was ignored, since anybody can send news.
	warned atomic.Bool
}

// readRefounding reads the data directory's files about forced recoveries.
func (n *Node) readRefounding(f *tx.Founding) (err error) {
	dir := n.dir.Path()
	if _, err := os.Stat(datadir.BegunFile(dir)); err == nil {
		return fmt.Errorf("node: a refounding was started in %s and is not finished: run \"carbonledger recover apply %s --data %s\"",
			dir, datadir.BegunFile(dir), dir)
	}
	n.recovery.founding = *f
	var retiredBy, conflict *genesis.Refounding
	for _, r := range []struct {
		path string
		into **genesis.Refounding
	}{{datadir.RefoundingFile(dir), &n.refounding}, {datadir.SupersededFile(dir), &retiredBy}, {datadir.ConflictFile(dir), &conflict}} {
		if *r.into, err = genesis.ReadRefounding(r.path, f.Hash); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("node: %w", err)
		}
	}
	own := n.refounding
	// Only a later refounding retires a node. Earlier releases left the file of one that is no longer later.
	if retiredBy != nil && (own == nil || retiredBy.Number > own.Number) {
		n.superseded.Store(retiredBy)
		return nil
	}
	if conflict != nil && own != nil && conflict.Number == own.Number && conflict.ID != own.ID {
		n.recovery.conflict.Store(conflict)
	}
	return n.checkLogKey(own.At(*f).LogKey)
}

// checkLogKey refuses a log key that belongs to another period of the log than refounding.tx does.
func (n *Node) checkLogKey(want ed25519.PublicKey) error {
	key, dir := n.dir.Keys().Origin.Signer(), n.dir.Path()
	switch {
	case key == nil || len(want) == 0 || want.Equal(key.Public()):
		return nil
	case n.refounding == nil:
		return fmt.Errorf("node: origin.key in the data directory is not the log's key of the genesis document: use that key, or move a rotated key out and install it with \"carbonledger init log-key\", or, after a forced recovery, add the missing %s: %s",
			datadir.RefoundingFile(dir), joinRemedy(dir))
	}
	return fmt.Errorf("node: %s is not the log key that %s names (refounding %d): %s",
		datadir.OriginKeyFile(dir), datadir.RefoundingFile(dir), n.refounding.Number, joinRemedy(dir))
}

func joinRemedy(dir string) string {
	return fmt.Sprintf("get the file with \"carbonledger query refoundings --out FILE\", run \"carbonledger recover join FILE --data %s --log-key KEYFILE\", and start the node again", dir)
}

// ledgerStanding is how this node's ledger relates to forced recoveries.
type ledgerStanding struct {
	height      uint64
	refoundings []tx.Refounding
	// listed reports whether the ledger lists this data directory as a validator.
	listed bool
}

func (n *Node) standing(v *state.View) (s ledgerStanding, err error) {
	validators, err := v.Validators()
	if err != nil {
		return s, err
	}
	s.height = v.Head().Height
	s.listed = slices.ContainsFunc(validators, n.isThisNode)
	s.refoundings, err = v.Refoundings()
	return s, err
}

func (n *Node) isThisNode(v tx.Validator) bool {
	return bytes.Equal(v.IncarnationSha256, n.dir.Validator().IncarnationSha256)
}

func (s ledgerStanding) has(r *genesis.Refounding) bool {
	return slices.ContainsFunc(s.refoundings, func(o tx.Refounding) bool { return bytes.Equal(o.Id, r.ID[:]) })
}

// canJoin reports whether the directory is new as far as r is concerned: it was no validator before r, and
// holds nothing that r discarded. Such a directory needs r's file, and is not retired by it.
func (s ledgerStanding) canJoin(r *genesis.Refounding) bool {
	return !s.listed && s.height <= r.Kept.Height
}

// viewLedger calls f with a view of the ledger and its standing.
func (n *Node) viewLedger(f func(*state.View, ledgerStanding) error) error {
	v, err := n.consensus.Ledger().View()
	if err != nil {
		return err
	}
	s, err := n.standing(v)
	if err == nil {
		err = f(v, s)
	}
	return errors.Join(err, v.Close())
}

// checkRefounding refuses to start where the files and the ledger disagree. It changes nothing, so the node
// starts once the files are corrected. The caller holds n.recoveryMu.
func (n *Node) checkRefounding() error {
	n.metrics.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "carbonledger_refounding_conflict",
		Help: "1 if this node has seen another applied refounding with the same number as its own: the ledger has forked.",
	}, func() float64 {
		if n.recovery.conflict.Load() != nil {
			return 1
		}
		return 0
	}))
	err := n.viewLedger(func(_ *state.View, s ledgerStanding) error {
		own, dir := n.refounding, n.dir.Path()
		switch by := n.superseded.Load(); {
		case by != nil && s.canJoin(by):
			return n.needsFile(by.Number)
		case by != nil:
			n.host.SetNews(by.Raw, by.Applied)
		case own != nil && s.has(own) && int(own.Number) == len(s.refoundings):
			n.announce()
		case len(s.refoundings) > 0 && (own == nil || int(own.Number) <= len(s.refoundings)):
			return n.needsFile(uint32(len(s.refoundings)))
		case own != nil && slices.ContainsFunc(own.Validators, func(v tx.Validator) bool { return v.Voter && n.isThisNode(v) }):
			return fmt.Errorf("node: %s was copied here but not applied: move it out of the data directory and run \"carbonledger recover apply\" with it",
				datadir.RefoundingFile(dir))
		case own != nil && s.listed:
			return fmt.Errorf("node: %s belongs to a validator from before refounding %d and cannot join after it: remove %s, keep the directory for \"carbonledger recover salvage\", and create a new one with \"carbonledger init node\"",
				dir, own.Number, datadir.RefoundingFile(dir))
		}
		return nil
	})
	n.recovery.checked = err == nil
	return err
}

// needsFile is the error of a directory that lacks the file of the ledger's current refounding.
func (n *Node) needsFile(number uint32) error {
	what := "is missing"
	if n.refounding != nil {
		what = "holds a different one"
	}
	return fmt.Errorf("node: the ledger continues under refounding %d, but %s %s: %s",
		number, datadir.RefoundingFile(n.dir.Path()), what, joinRemedy(n.dir.Path()))
}

// announce starts telling peers and clients that the node's own refounding was applied. The caller has
// found it in the ledger.
func (n *Node) announce() {
	proof, err := n.refounding.SignAppliedWith(n.nodeKey(), n.dir.Keys().Origin)
	if err != nil {
		n.log.Warn("cannot sign the proof that the forced recovery was applied: restart the node once its signer works", "error", err)
	}
	if proof == nil {
		proof = n.refounding.Applied
	}
	n.recovery.applied.Store(&proof)
	n.host.SetNews(n.refounding.Raw, proof)
}

// networkID identifies the network to its peers, so that validators from before a refounding cannot open streams.
func networkID(f *tx.Founding, r *genesis.Refounding) [32]byte {
	if r != nil {
		return r.ID
	}
	return f.Hash
}

func (n *Node) supersededBy() string {
	if r := n.superseded.Load(); r != nil {
		return superseded(r)
	}
	return ""
}

// superseded explains a retirement to operators and clients.
func superseded(r *genesis.Refounding) string {
	voter, _ := r.Voter()
	text := fmt.Sprintf("the ledger continued without this validator: refounding %d (%s) kept height %d and continues on %s; anything here above that height is void: "+
		"ask for the new addresses, and see \"carbonledger recover salvage\"", r.Number, r.Document, r.Kept.Height, voter.Name)
	if r.Applied == nil {
		text += "; if that refounding was never applied, see \"carbonledger recover withdraw\""
	}
	return text
}
