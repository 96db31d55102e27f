package state

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"carbonledger/internal/previewing"
	"carbonledger/internal/readwork"
	"carbonledger/state/internal/figure"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/renewal"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	// maxPreviewWork limits the total work of all trial executions (attempts) in one preview.
	maxPreviewWork = 10 * meter.PerTransaction
	// priceAttempt is the fixed work charged for setting up one trial execution in a preview.
	priceAttempt = 50 * meter.Unit
)

// preview holds the state of one preview, which runs transactions in a simulated block that is never stored.
type preview struct {
	previewing.Result
	v      *View
	viewer figure.Viewer
	sender string
	// ledger reads the view's state after the time-driven work that is due. next supplies the Facts and Chain with
	// which the next transaction starts.
	ledger, next *rule.Tx
	store        *previewStore
	// perTransaction is the work limit of one attempt, and left is the work that remains for the whole preview.
	perTransaction, left meter.Work
	// byRole caches, for each role, the parties whose signature the preview can assume.
	byRole map[tx.Role][]string
	// exhausted is set when the work limit is reached, and withheld once the result would reveal confidential data.
	exhausted, withheld bool
}

// beginPreview sets up a preview of transactions whose encodings total size bytes.
func (v *View) beginPreview(reader previewing.Reader, size int) (*preview, error) {
	m := meterOf(v.store)
	if smallOnly(m) && size > smallDryRunBytes {
		return nil, m.CutOff()
	}
	x, b, err := v.beginDryRun()
	if err != nil {
		return nil, err
	}
	p := &preview{
		v: v, ledger: x, perTransaction: b.perTransaction, left: maxPreviewWork, byRole: map[tx.Role][]string{},
		viewer: figure.Viewer{Reader: reader, Ledger: x},
		store:  &previewStore{storeReader: withMeter(v.store, nil), writes: map[string][]byte{}, seen: map[string]bool{}},
	}
	if smallOnly(m) {
		p.left = b.perTransaction
	}
	p.keep(x)
	x.Meter.Reset()
	m.Include(func() readwork.Work { return readwork.Work(x.Meter.Used()) })
	return p, nil
}

func (p *preview) stopped() bool { return p.exhausted || p.withheld }

// spend charges w to both the preview's work limit and the query's meter.
func (p *preview) spend(w meter.Work) {
	meterOf(p.v.store).Add(readwork.Work(w))
	p.left -= w
	p.exhausted = p.exhausted || p.left < 0
}

// cutOff returns the error that makes the caller retry with the full work limit if the query runs under a reduced one
// (see smallOnly). Otherwise it returns nil.
func (p *preview) cutOff() error {
	if m := meterOf(p.v.store); smallOnly(m) {
		return m.CutOff()
	}
	return nil
}

// previewStore overlays the view's store with the writes of the due work and of accepted attempts. It records which
// keys are read.
type previewStore struct {
	storeReader
	// writes maps keys to values in their stored encoding. A nil value is a deleted record.
	writes map[string][]byte
	seen   map[string]bool
	// read lists the keys that have been read, in the order of their first read.
	read []string
	// hiddenReference is the key of the transaction's reference record, which Find then reports as absent. It is set if
	// the reader may not learn which references the sender has used.
	hiddenReference []byte
	// noSweeps hides the records through which rules find a party's orders to end them, so every party seems to have
	// none. skippedSweep is set once a rule has tried to read such a record.
	noSweeps, skippedSweep bool
}

func (s *previewStore) Read(into, key []byte, keep bool) ([]byte, bool, error) {
	if s.noSweeps && figure.OfSweep(string(key)) {
		s.skippedSweep = true
		return into, false, nil
	}
	if !s.seen[string(key)] {
		s.seen[string(key)], s.read = true, append(s.read, string(key))
	}
	if stored, written := s.writes[string(key)]; written {
		return append(into, stored...), stored != nil, nil
	}
	return s.storeReader.Read(into, key, keep)
}

func (s *previewStore) Find(key []byte) ([]uint64, error) {
	if bytes.Equal(key, s.hiddenReference) {
		return nil, nil
	}
	if s.hiddenReference != nil && key[0] == rule.RangeReference {
		s.read = append(s.read, string(key))
	}
	return s.storeReader.Find(key)
}

// keep makes x's writes visible to later attempts. It omits prepared transactions, because approving one needs its log
// entry, which a preview does not have.
func (p *preview) keep(x *rule.Tx) {
	for _, c := range x.Written() {
		switch {
		case c.Key[0] == rule.RangeOf[tx.Prepared]():
		case c.Exists() || rule.Versioned(c.Key[0]):
			p.store.writes[c.Key] = c.AppendStored([]byte{})
		default:
			p.store.writes[c.Key] = nil
		}
	}
	p.next = x
}

// partial is a transaction whose signatures are valid, but may not include all the required ones.
type partial struct {
	tx.Verified
	signers []rule.KeyFacts
}

// admit verifies one transaction of a preview, and looks up the owners of its signing keys. Like Check, it checks the
// keys before it spends work on any signature.
func (p *preview) admit(part previewing.Part) (t partial, n *tx.Rejection) {
	var keys []tx.PublicKey
	for _, given := range []struct {
		raw    []byte
		verify func([]byte) (tx.Verified, error)
	}{{part.Signed, p.v.verifySigned}, {part.DryRun, p.v.ledger.verifier.EnterDry}} {
		if len(given.raw) == 0 {
			continue
		}
		g, err := tx.Glance(given.raw)
		if err != nil {
			return t, rejectionOf(err)
		}
		for _, k := range g.Signers {
			if !slices.ContainsFunc(keys, func(o tx.PublicKey) bool { return o.Equal(&k) }) {
				keys = append(keys, k)
			}
		}
		n := admitBy(p.ledger, g.ChainID, g.Party, keys)
		// A booked transaction may have revoked its own keys.
		if n != nil && n.Reason != tx.NotSignedByParty && !p.isBooked(given.raw) {
			return t, n
		}
		verified, err := given.verify(given.raw)
		if err != nil {
			p.spend(failedVerificationWork(&g, given.raw))
			return t, rejectionOf(err)
		}
		p.spend(verificationWork(verified))
		if t.Raw() != nil && t.ID() != verified.ID() || p.sender != "" && p.sender != g.Party {
			return t, rule.About(tx.Malformed, "the parts of a preview need one sender, and each of them one body")
		}
		t.Verified, p.sender = verified, g.Party
	}
	t.signers = slices.Concat(p.ledger.Own, p.ledger.Others)
	return t, nil
}

func (p *preview) isBooked(raw []byte) bool {
	id, err := tx.TransactionID(p.ledger.Chain.Hash, raw)
	if err != nil {
		return false
	}
	_, booked, err := p.v.Receipt(id)
	must(err)
	return booked
}

// verifySigned verifies a client's transaction that is signed for submission, not as a dry run.
func (v *View) verifySigned(raw []byte) (tx.Verified, error) {
	all, _, err := v.ledger.verifier.Enter([][]byte{raw}, func(int) error { return nil })
	if err != nil {
		return tx.Verified{}, err
	}
	return all[0], nil
}

// try calls execute with a new attempt on the state that the preview's accepted transactions have left, charges its
// work, and returns it.
func (p *preview) try(standIns []standIn, execute func(*attempt)) *attempt {
	x := newTx(p.next.Chain, p.store, p.next.Facts)
	x.Height, x.LogSize, x.DryRun = p.ledger.Height, p.ledger.LogSize, !p.viewer.ReadsAll()
	a := &attempt{x: x, standIns: standIns}
	execute(a)
	p.spend(priceAttempt + x.Meter.Used())
	return a
}

// sign sets the attempt's signers to keys plus its stand-ins (assumed signers), split into the sender's and the
// others'.
func (a *attempt) sign(sender string, keys []rule.KeyFacts) {
	x := a.x
	x.Own, x.Others, keys = nil, nil, slices.Clone(keys)
	for _, s := range a.standIns {
		keys = append(keys, s.KeyFacts)
	}
	for _, k := range keys {
		if k.Party == sender {
			x.Own = append(x.Own, k)
		} else {
			x.Others = append(x.Others, k)
		}
	}
}

// within calls execute under the work limit of one transaction, and stores any rejection in the attempt's receipt.
func (p *preview) within(a *attempt, execute func() *tx.Rejection) {
	n := rule.No(tx.WorkLimit)
	a.x.Meter.Within(p.perTransaction, func() { n = execute() })
	if n != nil {
		refuse(&a.receipt, n)
	}
}

// execute runs t as a block would, but with the attempt's assumed signers added. It sets a.receipt.
func (p *preview) execute(a *attempt, t partial) {
	b := &budget{perTransaction: p.perTransaction, left: meter.Unlimited, admit: func() *tx.Rejection {
		n := admit(a.x, t.Verified)
		a.sign(p.sender, t.signers)
		// Signatures count towards the limit of work, also those that the transaction does not have yet.
		absent := len(a.x.Own) + len(a.x.Others) - len(t.Signers())
		a.x.Meter.Add(meter.Work(absent) * signatureWork(len(t.Raw())))
		if n != nil && n.Reason == tx.NotSignedByParty && len(a.x.Own) > 0 {
			return nil
		}
		return n
	}}
	a.receipt, _ = run(a.x, t.Verified, nil, t.Raw(), 0, a.x.Facts.Time, b)
}

// signatureWork returns the work that one more Ed25519 signature adds to verifying a transaction of size bytes.
func signatureWork(size int) meter.Work {
	return meter.Signature + priceTransactionByte*bytesPerSignature + priceSignedByte*meter.Work(size)
}

// waiting returns the prepared transaction that operation op of t created or approved, if it still awaits approval.
// Otherwise it returns nil.
func waiting(x *rule.Tx, t partial, op int) *tx.Prepared {
	o, id := &t.Body().Operations[op], t.ID()
	if o.GetPrepare() == nil && o.GetApprove() == nil {
		return nil
	}
	key := id[:]
	if o.GetApprove() != nil {
		key = o.GetApprove().Prepared
	}
	if _, prepared := rule.Read[tx.Prepared](x, preparedKey(key)); prepared.State == tx.PreparedWaiting {
		return prepared
	}
	return nil
}

func preparedKey(id []byte) []byte { return append([]byte{rule.RangeOf[tx.Prepared]()}, id...) }

// carryOut simulates the final approval of every prepared transaction that the accepted attempt a leaves waiting, and
// runs their operations. It returns the first rejection.
func (p *preview) carryOut(a *attempt, t partial) (n *tx.Rejection) {
	x, approved := a.x, slices.ContainsFunc(a.standIns, func(s standIn) bool { return s.Party == p.sender })
	for x.Op = range t.Body().Operations {
		prepared := waiting(x, t, x.Op)
		if prepared == nil {
			continue
		}
		approvers := party.Approvers(x, prepared)
		a.approvers = append(a.approvers, approvers...)
		a.sign(p.sender, slices.Concat(t.signers, approvers))
		if !approved {
			n = rule.No(tx.MissingSecondPerson)
		}
		for i := 0; i < len(prepared.Operations) && n == nil; i++ {
			if n = x.Operation(&prepared.Operations[i]); n != nil {
				n.Subject = inPrepared + strconv.Itoa(i) + ": " + n.Subject
			}
		}
		if n = cmp.Or(n, renewal.CheckTransaction(x)); n != nil {
			n.Operation = uint32(x.Op)
			return n
		}
	}
	return nil
}

// unwrap returns the operations that o prepares or approves, or otherwise o itself.
func (p *preview) unwrap(o tx.Operation) []tx.Operation {
	if prepare := o.GetPrepare(); prepare != nil {
		return prepare.Operations
	}
	if approve := o.GetApprove(); approve != nil {
		c, prepared := rule.Read[tx.Prepared](p.ledger, preparedKey(approve.Prepared))
		p.spend(meter.ReadByte*meter.Work(len(c.Value)) + meter.Unit*meter.Work(len(prepared.Operations)))
		if prepared.Party == p.sender && prepared.State == tx.PreparedWaiting && prepared.Lapses >= p.ledger.Facts.Time {
			return prepared.Operations
		}
	}
	return []tx.Operation{o}
}
