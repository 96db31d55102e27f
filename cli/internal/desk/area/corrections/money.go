package corrections

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// bookedPayment is a deposit or a withdrawal. No query lists them, so they are read from the bank's own events.
type bookedPayment struct {
	key, party, reference      string
	withdrawal                 bool
	time                       tx.Instant
	height                     uint64
	first, amount, outstanding tx.Fen
	records                    []tx.CorrectionRecord
}

// bookedPayments returns the payments of a scope, newest first.
func bookedPayments(v *core.Visit, s entryScope) (all []*bookedPayment) {
	domain.EachOwnEvent(v, s.heights(v), func(e *api.Event) {
		if !e.Accepted || e.GetReceipt().GetParty() != v.Self.Id {
			return
		}
		start := len(all)
		for i, op := range e.Operations {
			if in, out := op.GetDeposit(), op.GetWithdraw(); in != nil || out != nil {
				amount := in.GetAmount() + out.GetAmount()
				all = append(all, &bookedPayment{key: fmt.Sprint(e.Number, "-", i), party: in.GetParty() + out.GetParty(),
					reference: e.Receipt.Reference, withdrawal: out != nil, time: e.Time, height: e.Height, first: amount, amount: amount})
			}
		}
		for _, r := range s.records[e.Receipt.Reference] {
			s.applyToPayment(r, all[start:])
		}
	})
	slices.Reverse(all)
	return all
}

// applyToPayment applies a record to the payment of a transaction that had the record's earlier values.
func (s entryScope) applyToPayment(r tx.CorrectionRecord, payments []*bookedPayment) {
	for _, p := range payments {
		changed := *p
		fits := r.Kind == domain.PaymentKind(p.withdrawal) && r.OriginalHeight == p.height &&
			(r.Party == p.party || r.Party == s.holderAt(p.party, r.Height))
		for _, c := range r.Changes {
			if value := map[string]*tx.Fen{"amount": &changed.amount, "outstanding": &changed.outstanding}[c.Name]; value != nil {
				after, err := strconv.ParseInt(c.After, 10, 64)
				fits = fits && err == nil && c.Before == fmt.Sprintf("%d", *value)
				*value = tx.Fen(after)
			}
		}
		if fits {
			changed.records = append(changed.records, r)
			*p = changed
			return
		}
	}
}

func paymentEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	for _, p := range bookedPayments(v, s) {
		e := bookedEntry{key: p.key, party: p.party, height: p.height, value: p.amount, records: p.records,
			note: core.TypedReference(p.reference),
			what: v.Show(p.time) + " " + domain.CorrectionTexts(v).Kind(domain.PaymentKind(p.withdrawal)),
			form: func() entryForm { return paymentForm(v, p) }}
		if p.first != p.amount {
			e.note = core.JoinNames(e.note, v.T("原登记%v", "first booked as %v", p.first))
		}
		if p.outstanding != 0 {
			e.state = v.T("待追回", "Outstanding")
			e.facts = page.Facts{{Label: e.state, Value: v.Show(p.outstanding),
				Note: v.T("再次填写同一正确金额，即可追回。", "To collect it, enter the same right amount again.")}}
		}
		if holder := s.holder(p.party); holder != p.party {
			e.facts = append(e.facts,
				page.Fact{Label: v.T("差额记入承继单位", "The difference goes to the successor"), Value: v.Name(holder)})
		}
		all = append(all, e)
	}
	return all
}

func paymentForm(v *core.Visit, p *bookedPayment) entryForm {
	o := &tx.CorrectPayment{Original: p.reference, Party: p.party, Withdrawal: p.withdrawal, Recorded: p.amount}
	again := &tx.Deposit{}
	account := entryForm{message: again, ask: "Party"}
	return entryForm{message: o, ask: "Amount Partial Document Reason",
		effect: v.T("差额将记入该单位的资金余额。"+
			"如账户有误，原记录将冲正为0，并按正确金额记入正确的账户。",
			"The difference is booked to the company's money. "+
				"If the account was wrong, the entry becomes 0 and the right account is booked."),
		adapt: func(f *core.Form) {
			f.Field("Amount").Hint = v.T("不是差额。填0即全额冲正。", "Not the difference. 0 reverses the entry.")
			other := account.open(v).Generated.Fields(v.Language)[0]
			if other.Control == page.Select {
				other.Options[0].Label = v.T("账户无误", "The account is right")
			}
			other.Label, other.Optional = v.T("账户有误时：正确的账户", "If the account was wrong: the right account"), true
			f.Inputs.Fields = append(f.Inputs.Fields, other)
		},
		finish: func(*core.Form) []any {
			if form.Optional[string](v.In, "Party") != "" {
				account.complete(account.open(v))
			}
			if again.Party == "" || again.Party == p.party {
				return []any{o}
			}
			if o.Amount <= 0 {
				v.In.Fail("Amount", "请填写应记入正确账户的金额。", "Enter the amount to book to the right account.")
			} else if p.amount == 0 {
				v.In.Fail("Party", "此记录已全额冲正。如尚未记入正确的账户，请在“资金”页面另行登记。",
					`This entry is reversed already. If the right account still lacks the payment, record it under "Money".`)
			}
			again.Amount, o.Amount = o.Amount, 0
			if p.withdrawal {
				return []any{o, &tx.Withdraw{Party: again.Party, Amount: again.Amount}}
			}
			return []any{o, again}
		}}
}

func totalsEntries(v *core.Visit, _ entryScope) (all []bookedEntry) {
	for _, d := range slices.CompactFunc(domain.MarketDays(v), func(a, b domain.MarketDay) bool { return a.Day == b.Day }) {
		stated, final := domain.OwnTotals(v, &d)
		if stated == nil {
			continue
		}
		e := bookedEntry{key: d.Day.String(), what: v.T("%v的对账单", "Statement for %v", d.Day), value: v.T("一致", "Agrees"),
			form: func() entryForm { return totalsForm(v, &d, stated) }}
		for _, t := range domain.StatedTotals(v, &d) {
			if !v.Is(t.By) {
				continue
			}
			fact := page.Fact{Label: t.Name, Value: v.Show(t.Stated)}
			if t.Differs() {
				e.value, fact.Note = v.T("不符", "Differs"), v.T("账本为%v", "The ledger has %v", t.Ledger)
			}
			e.facts = append(e.facts, fact)
		}
		if final {
			e.obstacle = v.T("该日已完成对账，对账单不能再更正。", "The day is reconciled, so its statement is final.")
		}
		all = append(all, e)
	}
	return all
}

// totalsForm has its own inputs, because every figure is required and the day's instruments are known.
func totalsForm(v *core.Visit, day *domain.MarketDay, stated *tx.StateTotals) entryForm {
	o := &tx.StateTotals{Day: day.Day}
	c := entryForm{message: o,
		effect: v.T("请按本机构的账簿填写。新的对账单取代原对账单，之后由注册登记机构重新对账。",
			"Enter the figures of your own books. They replace the statement, and the registry then reconciles the day again.")}
	label := core.FieldLabel[tx.StateTotals]
	if v.Is(tx.SettlementBank) {
		c.adapt = func(f *core.Form) { addFigure(f, "Money", label(v, "Money"), stated.Money) }
		c.finish = func(*core.Form) []any {
			o.Money = form.Get[tx.Fen](v.In, "Money")
			checkRightValue(v, "Money", o.Money, stated.Money)
			return []any{o}
		}
		return c
	}
	c.adapt = func(f *core.Form) {
		addFigure(f, "Trades", label(v, "Trades"), stated.Trades)
		addFigure(f, "Tonnes", label(v, "Tonnes"), stated.Tonnes)
		addFigure(f, "Amount", label(v, "Amount"), stated.Amount)
		for _, t := range day.Tradable {
			held := core.Find(stated.Tradable, func(s tx.InstrumentTotal) bool { return s.Instrument == t.Instrument })
			addFigure(f, "held-"+t.Instrument, v.T("%v交易持仓", "%v in trading holdings", t.Instrument), held.Tonnes)
		}
	}
	c.finish = func(*core.Form) []any {
		o.Trades = form.Get[int64](v.In, "Trades")
		o.Tonnes, o.Amount = form.Get[tx.Tonnes](v.In, "Tonnes"), form.Get[tx.Fen](v.In, "Amount")
		for _, t := range day.Tradable {
			held := form.Get[tx.Tonnes](v.In, "held-"+t.Instrument)
			o.Tradable = append(o.Tradable, tx.InstrumentTotal{Instrument: t.Instrument, Tonnes: held})
		}
		if o.String() == stated.String() {
			failUnchanged(v, "")
		}
		return []any{o}
	}
	return c
}

// addFigure adds an input that is filled in with a number.
func addFigure[T ~int64](f *core.Form, name, label string, value T) {
	field := form.Field[T](f.Language, name, label)
	field.Value = strings.Fields(page.English.Show(value))[0] // without the unit
	f.Inputs.Fields = append(f.Inputs.Fields, field)
}

// paymentOutcome reports a correction that leaves money outstanding, or that only collects such money.
func paymentOutcome(b *core.Booking, op *tx.Operation) string {
	v := b.Visit
	o := op.GetCorrectPayment()
	matches := func(r *tx.CorrectionRecord) bool {
		return r.Subject == o.Original && r.Document == o.Document &&
			(r.Party == o.Party || r.Party == b.Record(o.Party).Successor)
	}
	before, after := domain.CorrectedValue(b, domain.PaymentKind(o.Withdrawal), "outstanding", matches)
	switch {
	case o.Amount == o.Recorded && before > after:
		return v.T("已收回%v（此前尚欠%v）", "recovered %v of the outstanding %v", tx.Fen(before-after), tx.Fen(before))
	case after > 0:
		return v.T("仅部分更正：%v尚未收回", "corrected only in part: %v not yet recovered", tx.Fen(after))
	}
	return ""
}
