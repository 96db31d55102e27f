package state

import (
	"bytes"
	"cmp"
	"slices"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/previewing"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/figure"
	"carbonledger/state/internal/meter"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Preview says what transactions would do in the next block if everybody signed them, or what they did if they are
// booked. Nothing is written. since is the height at which they were drafted, or 0.
//
// The reader's own colleagues are assumed freely once one of them has signed: the party could learn the same with Check.
// With any other stand-in, the rules may read only what the reader may read. Otherwise the result is withheld. Whether
// that happens depends only on the records before the first confidential one, so it reveals nothing either.
func (v *View) Preview(parts []previewing.Part, since uint64, reader previewing.Reader) (_ *previewing.Result, err error) {
	defer rule.Recover(&err)
	size := 0
	for _, part := range parts {
		size += len(part.DryRun) + len(part.Signed)
	}
	p, err := v.beginPreview(reader, size)
	if err != nil {
		return nil, err
	}
	s := series{preview: p, since: since, references: map[string]bool{}}
	account, _ := p.ledger.Account(reader.Party())
	s.supervises = account.Role == tx.RegionDepartment || account.Role == tx.CCERRegistry
	p.Booked = true
	for i := 0; i < len(parts) && p.Rejection == nil && !p.stopped(); i++ {
		s.add(i, parts[i])
	}
	switch {
	case p.exhausted && p.cutOff() != nil:
		return nil, p.cutOff()
	case p.stopped():
		p.Booked, p.Rejection, p.Orders, p.Note = false, nil, nil, noteWithheld
		if !p.withheld {
			p.Note = noteTooLarge
		}
	default:
		p.Checked = true
		s.report()
	}
	p.Disclosed = p.viewer.Disclosed
	return &p.Result, nil
}

var (
	noteWithheld = bilingual.Pair("结果取决于您无权查阅的记录：其他单位签齐后才能预览",
		"the result depends on records that you may not read: it is shown once the other parties have signed")
	noteTooLarge = bilingual.Pair("工作量超出预览的上限：请分批预览",
		"this needs more work than a preview may use: preview fewer operations at a time")
	noteForgotten = bilingual.Pair("此验证节点已不再保留这笔登记的前后数值：请查看对账单",
		"this validator no longer has the figures of this booking: see the statement")
	noteContinues = bilingual.Pair("业务量较大，其余部分在随后的区块中办理，未计入所列数值",
		"the ledger does the rest of this in the following blocks, which the figures leave out")
	noteLockedMoney = bilingual.Pair("预览不检查资金是否被申报锁定：取得回执后再付款",
		"a preview does not check whether orders lock the money: pay out only after the receipt")
)

// series previews transactions in order.
type series struct {
	*preview
	since      uint64
	references map[string]bool
	// changes are those of all parts so far, in order. A record can occur several times.
	changes []written
	// restricted is set from the first stand-in on that limits what the rules may read. So many reads were checked.
	restricted bool
	checked    int
	// supervises is set for a reader that cosigns sanctions, which end orders that it may not read. A restricted attempt
	// then leaves the orders out. locked is set once the rules have read a holding with locked units.
	supervises, locked bool
}

// add previews the next part.
func (s *series) add(i int, part previewing.Part) {
	t, n := s.admit(part)
	if n == nil && s.references[t.Body().Reference] {
		n = rule.No(tx.ReferenceReused)
	}
	if n != nil {
		s.Booked = false
		r := tx.Receipt{Height: s.ledger.Height, Time: s.ledger.Facts.Time, ScriptClock: s.ledger.Chain.ScriptClock}
		refuse(&r, n)
		s.conclude(i, r, r)
		return
	}
	s.references[t.Body().Reference] = true
	s.store.hiddenReference = nil
	if !s.readsSender() && !signedBy(t.signers, s.sender) {
		s.store.hiddenReference = rule.KeyOf2(nil, rule.RangeReference, s.sender, t.Body().Reference)
	}
	if s.addBooked(i, t) {
		return
	}
	if s.Booked { // the parts that are booked already are part of the present
		s.Booked, s.changes, s.Orders, s.Note = false, nil, nil, bilingual.Text{}
	}
	var asSigned *tx.Receipt
	run := func(standIns []standIn) *attempt {
		a := s.try(standIns, func(a *attempt) {
			s.store.noSweeps = s.supervises && (s.restricted || s.restricts(a, t))
			s.execute(a, t)
			s.conceal(a)
			asSigned = cmp.Or(asSigned, new(a.receipt))
			if a.receipt.Reason == tx.Accepted {
				s.within(a, func() *tx.Rejection { return s.carryOut(a, t) })
				s.conceal(a)
			}
		})
		if a.receipt.Reason == tx.WorkLimit && (s.cutOffEarly() || s.ledger.Version < WorkLimitsSince) {
			s.exhausted = true
		}
		return a
	}
	a := s.complete(run, func(a *attempt) bool {
		return (s.restricted || s.restricts(a, t)) && s.readsConfidential(t)
	})
	if s.restricted && s.withheld {
		asSigned = &s.AsSigned // this part began on the result of assumed signatures
	}
	s.restricted = s.restricted || s.restricts(a, t)
	s.noteMissing(a.standIns, slices.Concat(t.signers, a.approvers))
	s.conclude(i, *asSigned, a.receipt)
	for _, o := range t.Body().Operations {
		if id := o.GetApprove().GetPrepared(); len(id) == len(tx.ID{}) && s.since == 0 && s.readsSender() {
			r, _, err := s.v.Receipt(tx.ID(id))
			must(err)
			s.since = r.Height
		}
	}
	if a.receipt.Reason == tx.Accepted {
		s.changes, s.Orders = changesOf(s.changes, a.x, 0), append(s.Orders, a.x.Orders...)
		s.keep(a.x)
		for _, u := range a.x.Undo {
			if figure.Unfinished(u.Cell.Key, u.Cell.Value) {
				s.Note = noteContinues
			}
		}
	}
}

// readsSender reports whether the reader may read the sender's transactions.
func (s *series) readsSender() bool {
	whole, _ := s.viewer.Reader.Reads("GetTransaction", s.sender, "")
	return whole
}

func must(err error) {
	if err != nil {
		panic(rule.Failure{Err: err})
	}
}

// cutOffEarly reports whether attempts have less work than a transaction has.
func (p *preview) cutOffEarly() bool { return p.perTransaction < meter.PerTransaction }

// addBooked adds a part that has a receipt, and reports whether it has one.
func (s *series) addBooked(i int, t partial) bool {
	r, booked, err := s.v.Receipt(t.ID())
	must(err)
	if !booked || r.Reason != tx.Accepted && s.store.hiddenReference != nil { // the body alone gives no right to the reason
		return false
	}
	s.conclude(i, r, r)
	if !s.Booked {
		return true
	}
	changes, known := s.v.ledger.recent.of(r.Index)
	if !known {
		s.Note = noteForgotten
	}
	s.changes, s.Orders = append(s.changes, changes...), append(s.Orders, r.Orders...)
	return true
}

// conclude enters a part's answer to its present signatures, and that to all.
func (s *series) conclude(i int, asSigned, complete tx.Receipt) {
	if s.AsSigned.Reason == tx.Accepted {
		s.AsSigned, s.AsSignedPart = asSigned, i
	}
	if complete.Reason != tx.Accepted {
		s.Rejection, s.RejectedPart = &complete, i
	}
}

// conceal hides the orders that the sender may not read, as Check does.
func (s *series) conceal(a *attempt) {
	a.receipt.Orders = nil
	if a.x.DryRun {
		market.Data{X: a.x}.ConcealOrder(&a.receipt)
	}
}

// restricts reports whether an attempt assumes a signature that the reader cannot get from its own colleagues.
func (s *series) restricts(a *attempt, t partial) bool {
	reader := s.viewer.Reader.Party()
	return !s.viewer.ReadsAll() && slices.ContainsFunc(a.standIns, func(k standIn) bool {
		return k.Party != reader || !signedBy(t.signers, reader)
	})
}

// accountEffects are those of the operations whose rules read keys, policies or contacts. Others use only the public
// part of an account.
const accountEffects = effect.ChangeSigners | effect.ChangeAccount | effect.CloseAccount | effect.SetRules

// readsConfidential reports whether an attempt so far has read something that the reader may not read.
func (s *series) readsConfidential(t partial) bool {
	for _, outer := range t.Body().Operations {
		if outer.GetApprove() != nil && !s.readsSender() {
			return true
		}
		for _, o := range s.unwrap(outer) {
			if rule.For(&o).Effects&accountEffects != 0 || o.GetRecoverKeys() != nil || o.GetStopRecovery() != nil {
				return true
			}
		}
	}
	for ; s.checked < len(s.store.read); s.checked++ {
		key := s.store.read[s.checked]
		s.spend(meter.Unit)
		value := s.ledger.Uncharged([]byte(key))
		if !s.viewer.Reads(key, value) {
			return true
		}
		s.locked = s.locked || figure.LocksUnits(key, value)
	}
	return s.locked && s.store.skippedSweep // ending the orders could free units that the rule would take
}

// Limits of an answer.
const (
	maxPreviewFigures     = 4000
	maxPreviewRecordBytes = 2 << 20
	// priceComparison is for listing the figures of a record twice, besides its bytes.
	priceComparison = 10 * meter.Unit
)

// report adds the figures that the reader may read.
func (s *series) report() {
	if !s.Booked && s.Rejection != nil || s.Note == noteForgotten {
		s.changes = nil
	}
	if !s.Booked && s.Rejection != nil || !s.readsSender() {
		s.Orders = nil
	}
	if !s.Booked && !s.viewer.ReadsAll() {
		for i := range s.Orders {
			s.Orders[i].Number = 0 // it would count the sealed bids
		}
	}
	room := maxPreviewRecordBytes
	for _, c := range merged(s.changes) {
		s.Changes = s.appendFigures(s.Changes, s.figures(c))
		r, shown := s.viewer.Record(c)
		if size := len(r.Before) + len(r.After); shown && size <= room {
			s.Records, room = append(s.Records, r), room-size
		} else if shown {
			s.Omitted++
		}
	}
	if s.Booked {
		return
	}
	if sender, _ := s.ledger.Account(s.sender); sender.Role == tx.SettlementBank && !s.viewer.ReadsAll() &&
		slices.ContainsFunc(s.changes, written.LowersMoney) {
		s.Note = noteLockedMoney
	}
	s.reportOutdated()
	s.reportComputation(merged(s.changes))
}

// merged returns one change for each record, from its first value to its last.
func merged(changes []written) (all []figure.Change) {
	at := map[string]int{}
	for _, c := range changes {
		if i, earlier := at[c.Key]; earlier {
			all[i].After = c.After
		} else {
			at[c.Key], all = len(all), append(all, c.Change)
		}
	}
	return all
}

func (s *series) figures(c figure.Change) []previewing.Figure {
	if bytes.Equal(c.Before, c.After) {
		return nil
	}
	s.spend(priceComparison + 4*meter.ReadByte*meter.Work(len(c.Before)+len(c.After)))
	return s.viewer.Figures(c)
}

func (s *series) appendFigures(all, more []previewing.Figure) []previewing.Figure {
	room := min(len(more), maxPreviewFigures-len(all))
	s.Omitted += len(more) - room
	return append(all, more[:room]...)
}

// reportOutdated compares the records that the rules have read with what they were when the request was made.
func (s *series) reportOutdated() {
	if s.since == 0 || s.since > s.v.at.height {
		return
	}
	from, to, err := replacedSpan(s.v.store)
	must(err)
	if s.since == s.v.at.height || from <= s.since && to == s.v.at.height {
		s.Since = s.since
	}
	compared, replaced := map[string]bool{}, map[[4]string]bool{}
	for _, f := range s.Changes {
		replaced[[4]string{f.Kind, f.Name, f.Party, f.Subject}] = true
	}
	for _, key := range s.store.read {
		key = figure.Source(key)
		if kind := figure.Of(key); !kind.Shown() || kind.Transient || compared[key] || s.since == s.v.at.height {
			continue
		}
		compared[key] = true
		c, err := s.v.valueAt(key, s.since)
		must(err)
		figures := s.figures(c)
		if key[0] == rule.RangeParty { // every rule reads accounts, so only what it replaces counts
			figures = slices.DeleteFunc(figures, func(f previewing.Figure) bool {
				return !replaced[[4]string{f.Kind, f.Name, f.Party, f.Subject}]
			})
		}
		s.Outdated = s.appendFigures(s.Outdated, figures)
	}
}
