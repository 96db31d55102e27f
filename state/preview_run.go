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
	// maxPreviewWork bounds all attempts of one preview together.
	maxPreviewWork = 10 * meter.PerTransaction
	// priceAttempt is for setting an attempt up.
	priceAttempt = 50 * meter.Unit
)

// preview runs transactions on a block that is never stored.
type preview struct {
	previewing.Result
	v      *View
	viewer figure.Viewer
	sender string
	// ledger reads the view as it is after the due work. next has the facts and the chain for the next transaction.
	ledger, next *rule.Tx
	store        *previewStore
	// perTransaction is the limit of one attempt, and left what remains for all.
	perTransaction, left meter.Work
	// byRole has the parties that can stand in for a role.
	byRole map[tx.Role][]string
	// exhausted is set at the limit of work, and withheld once the result would be confidential.
	exhausted, withheld bool
}

// beginPreview prepares a preview of transactions that have so many bytes together.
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

// spend counts work against the preview's limit and the reader's.
func (p *preview) spend(w meter.Work) {
	meterOf(p.v.store).Add(readwork.Work(w))
	p.left -= w
	p.exhausted = p.exhausted || p.left < 0
}

// cutOff returns the error with which a small query asks to be repeated with the full limit, or nil for any other.
func (p *preview) cutOff() error {
	if m := meterOf(p.v.store); smallOnly(m) {
		return m.CutOff()
	}
	return nil
}

// previewStore is the view's store with the writes of the due work and of accepted attempts. It lists what is read.
type previewStore struct {
	storeReader
	// writes are encoded as in the store; nil stands for a removed record.
	writes map[string][]byte
	seen   map[string]bool
	// read has the keys of seen, in order.
	read []string
	// hiddenReference is the key of the transaction's reference, if the reader may not learn which ones are used.
	hiddenReference []byte
	// With noSweeps the rules find no orders to end, whether a party has any or not. skippedSweep says that they looked.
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

// keep lets later attempts begin where x has ended. Nothing is prepared for them, because the log would lack it.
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

// partial is a transaction whose signatures hold, although they may not suffice.
type partial struct {
	tx.Verified
	signers []rule.KeyFacts
}

// admit verifies a part, and finds whose keys have signed. As in Check, the keys are looked at before any signature.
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
		if n != nil && n.Reason != tx.NotSignedByParty && !p.isBooked(given.raw) { // it may have revoked its own keys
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

// verifySigned verifies a transaction with real signatures that comes from outside.
func (v *View) verifySigned(raw []byte) (tx.Verified, error) {
	all, _, err := v.ledger.verifier.Enter([][]byte{raw}, func(int) error { return nil })
	if err != nil {
		return tx.Verified{}, err
	}
	return all[0], nil
}

// try makes an attempt on the records that earlier ones have left.
func (p *preview) try(standIns []standIn, execute func(*attempt)) *attempt {
	x := newTx(p.next.Chain, p.store, p.next.Facts)
	x.Height, x.LogSize, x.DryRun = p.ledger.Height, p.ledger.LogSize, !p.viewer.ReadsAll()
	a := &attempt{x: x, standIns: standIns}
	execute(a)
	p.spend(priceAttempt + x.Meter.Used())
	return a
}

// sign makes the keys and the stand-ins the signers of an attempt.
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

// within runs a part of an attempt under the limit of a transaction, and enters its refusal.
func (p *preview) within(a *attempt, execute func() *tx.Rejection) {
	n := rule.No(tx.WorkLimit)
	a.x.Meter.Within(p.perTransaction, func() { n = execute() })
	if n != nil {
		refuse(&a.receipt, n)
	}
}

// execute runs a transaction as a block would.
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

// signatureWork is what one more Ed25519 signature adds to the verification of a transaction of so many bytes.
func signatureWork(size int) meter.Work {
	return meter.Signature + priceTransactionByte*bytesPerSignature + priceSignedByte*meter.Work(size)
}

// waiting returns what an operation of an accepted transaction has prepared or approved, unless it is carried out.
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

// carryOut continues an accepted attempt with the last approval of everything that it leaves waiting.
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

// unwrap returns what an operation prepares or approves, or else itself.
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
