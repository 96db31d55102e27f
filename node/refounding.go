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

// ErrSuperseded reports that the network has had a forced recovery without this node, which has recorded that on disk.
// After a restart the node takes no part in consensus, and passes the recovery on to peers and clients.
var ErrSuperseded = errors.New("the ledger continued without this validator")

// recoveryState holds a node's state about forced recoveries, other than Node.refounding and Node.superseded.
type recoveryState struct {
	founding tx.Founding
	// checked is set, under Node.recoveryMu, once the data directory's recovery files have been found to match the
	// ledger.
	checked bool
	// applied is the signed proof that the forced recovery which this node follows was applied. It is nil until the
	// local ledger contains that recovery.
	applied atomic.Pointer[[]byte]
	// conflict is a different applied forced recovery with the same number as the one that this node follows, which
	// means that the ledger has forked. It is nil if none is known.
	conflict atomic.Pointer[genesis.Refounding]
	// warned is set after the first warning about an ignored report of a forced recovery. Later ones cause no warning,
	// because anybody can send such reports.
	warned atomic.Bool
}

// readRefounding loads the forced recoveries that the data directory records: the one that the node follows, one that
// retired it, and a conflicting one. It fails if a recovery is half applied, or if the log key does not match.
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
	// Only a later recovery retires a node. Earlier releases left the file even when its recovery was no longer later
	// than the node's own.
	if retiredBy != nil && (own == nil || retiredBy.Number > own.Number) {
		n.superseded.Store(retiredBy)
		return nil
	}
	if conflict != nil && own != nil && conflict.Number == own.Number && conflict.ID != own.ID {
		n.recovery.conflict.Store(conflict)
	}
	return n.checkLogKey(own.At(*f).LogKey)
}

// checkLogKey returns an error if the data directory has a log key whose public key is not want, the key that the
// latest forced recovery or else the genesis document names.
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

// ledgerStanding holds the facts from the local ledger that decide how a forced recovery affects this node.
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

// canJoin reports whether this data directory can join the network after the forced recovery r: its ledger does not
// list it as a validator, and has no block that r discarded. Such a directory needs r's file, and is not retired by r.
func (s ledgerStanding) canJoin(r *genesis.Refounding) bool {
	return !s.listed && s.height <= r.Kept.Height
}

// viewLedger calls f with a view of the ledger and the recovery facts read from that view, and then closes the view.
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

// checkRefounding returns an error if the data directory's forced-recovery files disagree with the ledger. It changes
// no file, so the node starts once the files are corrected. The caller must hold n.recoveryMu.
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

// needsFile returns the error for a data directory that lacks the file of the forced recovery with the given number.
func (n *Node) needsFile(number uint32) error {
	what := "is missing"
	if n.refounding != nil {
		what = "holds a different one"
	}
	return fmt.Errorf("node: the ledger continues under refounding %d, but %s %s: %s",
		number, datadir.RefoundingFile(n.dir.Path()), what, joinRemedy(n.dir.Path()))
}

// announce signs the proof that the node's forced recovery was applied, and starts passing both to peers and clients.
// The caller must have found the recovery in the ledger.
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

// networkID returns the ID of the network in p2p: that of the forced recovery r, or the genesis hash if r is nil.
// Validators from before a recovery therefore cannot open streams.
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

// superseded returns the message that tells operators and clients that the forced recovery r has retired this
// validator.
func superseded(r *genesis.Refounding) string {
	voter, _ := r.Voter()
	text := fmt.Sprintf("the ledger continued without this validator: refounding %d (%s) kept height %d and continues on %s; anything here above that height is void: "+
		"ask for the new addresses, and see \"carbonledger recover salvage\"", r.Number, r.Document, r.Kept.Height, voter.Name)
	if r.Applied == nil {
		text += "; if that refounding was never applied, see \"carbonledger recover withdraw\""
	}
	return text
}
