package state

import (
	"cmp"
	"slices"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/previewing"
	"carbonledger/state/internal/figure"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Preview reports what transactions would do in the next block if everybody signed them, or what they did if they are
// already booked (recorded). It writes nothing. since is the height at which they were drafted, or 0.
//
// Missing signatures are supplied by stand-ins (assumed signers). Once a person of the reader's party has signed,
// stand-ins from that party are unrestricted, because the party could learn the same with Check. With any other
// stand-in, the rules may read only the records that the reader may read; otherwise the result is withheld. Whether
// that happens depends only on the records read before the first confidential one, so it reveals nothing either.
// asCosigner is the one exception.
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
	if reader.Party() == "" && (p.Checked || p.withheld) {
		caveat := p.Note
		p.Note, p.Since = noteAnonymous, 0
		if p.Checked && caveat.String() != "" {
			p.Note = bilingual.New("%v；%v", "%v; %v", caveat, noteAnonymous)
		}
	}
	p.Disclosed = p.viewer.Disclosed
	return &p.Result, nil
}

var (
	noteWithheld = bilingual.Pair("结果取决于您无权查阅的记录：其他单位签齐后才能预览",
		"the result depends on records that you may not read: it is shown once the other parties have signed")
	noteAnonymous = bilingual.Pair("非公开的数值既不显示，也未核对是否变更：请指明您所在的单位，并使用其具有查询权限的密钥",
		"confidential figures are neither shown nor compared: name your own party, and use its key that may view")
	noteTooLarge = bilingual.Pair("工作量超出预览的上限：请分批预览",
		"this needs more work than a preview may use: preview fewer operations at a time")
	noteForgotten = bilingual.Pair("此验证节点已不再保留这笔登记的前后数值：请查看对账单",
		"this validator no longer has the figures of this booking: see the statement")
	noteContinues = bilingual.Pair("业务量较大，其余部分在随后的区块中办理，未计入所列数值",
		"the ledger does the rest of this in the following blocks, which the figures leave out")
	noteLockedMoney = bilingual.Pair("预览不检查资金是否被申报锁定，实际可能被拒绝或少扣：取得回执后再付款",
		"a preview does not check whether orders lock the money, so the ledger may refuse this or take less: "+
			"pay out only after the receipt")
)

// series is a preview of several transactions (its parts), each of which runs on the result of the ones before.
type series struct {
	*preview
	// since is the drafting height that the caller gave. made is the earliest drafting height that the parts themselves
	// name. 0 means unknown.
	since, made uint64
	references  map[string]bool
	// asSigned is the receipt that the newest part gets with only its actual signatures.
	asSigned *tx.Receipt
	// changes lists the record changes of all parts so far, in order. A record can occur several times.
	changes []recordChange
	// restricted is set once an assumed signature limits the rules to the records that the reader may read. checked is
	// how many keys of store.read have passed that check.
	restricted bool
	checked    int
	// supervises is set if the reader cosigns sanctions, which end orders that it may not read. A restricted attempt
	// then skips those orders. locked is set once the rules have read a holding with locked units.
	supervises, locked bool
	// cosigns is true while asCosigner runs its attempts, which do not skip any orders.
	cosigns bool
}

// add previews part i of the series, and adds its outcome to the result.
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
	if s.Booked { // the changes of the booked parts are already in the current state
		s.Booked, s.changes, s.Orders, s.Note = false, nil, nil, bilingual.Text{}
	}
	s.asSigned = nil
	a := s.complete(s.attempts(t), func(a *attempt) bool {
		return (s.restricted || s.restricts(a, t)) && s.readsConfidential(t)
	})
	if s.restricted && s.withheld {
		s.asSigned = &s.AsSigned // this part began on the result of assumed signatures
	} else if s.withheld {
		a = cmp.Or(s.asCosigner(t), a)
	} else {
		s.restricted = s.restricted || s.restricts(a, t)
	}
	s.noteMissing(a.standIns, slices.Concat(t.signers, a.approvers))
	s.conclude(i, *s.asSigned, a.receipt)
	s.noteHeight(t)
	if a.receipt.Reason == tx.Accepted {
		s.changes = changesOf(s.changes, a.x, 0, previewed)
		s.Orders = append(s.Orders, a.x.Orders...)
		s.keep(a.x)
		for _, u := range a.x.Undo {
			if figure.Unfinished(u.Cell.Key, u.Cell.Value) {
				s.Note = noteContinues
			}
		}
	}
}

// attempts returns a function that runs t once with the given stand-ins (assumed signers), including the operations
// that t prepares or approves.
func (s *series) attempts(t partial) func([]standIn) *attempt {
	return func(standIns []standIn) *attempt {
		a := s.try(standIns, func(a *attempt) {
			s.store.noSweeps = s.supervises && !s.cosigns && (s.restricted || s.restricts(a, t))
			s.execute(a, t)
			s.conceal(a)
			s.asSigned = cmp.Or(s.asSigned, new(a.receipt))
			if a.receipt.Reason == tx.Accepted {
				s.within(a, func() *tx.Rejection { return s.carryOut(a, t) })
				s.conceal(a)
			}
		})
		if a.receipt.Reason == tx.WorkLimit &&
			(s.perTransaction < meter.PerTransaction || s.ledger.Version < WorkLimitsSince) {
			s.exhausted = true
		}
		return a
	}
}

// readsSender reports whether the reader may read the sender's transactions.
func (s *series) readsSender() bool { return s.viewer.ReadsWhole("GetTransaction", s.sender) }

func must(err error) {
	if err != nil {
		panic(rule.Failure{Err: err})
	}
}

// addBooked adds part i to the result from its stored receipt. It returns false if the part has no receipt, or has a
// rejection that the reader may not see.
func (s *series) addBooked(i int, t partial) bool {
	r, booked, err := s.v.Receipt(t.ID())
	must(err)
	// Knowing a transaction's body does not entitle the reader to the reason for its rejection.
	if !booked || r.Reason != tx.Accepted && s.store.hiddenReference != nil {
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

// conclude records the receipts of part i in the result: asSigned is the one with its actual signatures, and complete
// the one with all required signatures.
func (s *series) conclude(i int, asSigned, complete tx.Receipt) {
	if s.AsSigned.Reason == tx.Accepted {
		s.AsSigned, s.AsSignedPart = asSigned, i
	}
	if complete.Reason != tx.Accepted {
		s.Rejection, s.RejectedPart = &complete, i
	}
}
