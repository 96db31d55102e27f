package corrections

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// bookedTransfer is what one transaction moved by law between two parties. Its tonnes are those not moved back.
type bookedTransfer struct {
	tx.TransferByLaw
	key     string
	id      []byte
	time    tx.Instant
	height  uint64
	history []string
}

// bookedTransfers returns the transfers of a scope, newest first. Their corrections are among the later events.
func bookedTransfers(v *core.Visit, s entryScope) (all []*bookedTransfer) {
	r, known := s.heights(v), map[[4]string]*bookedTransfer{}
	domain.EachOwnEvent(v, domain.HeightRange{After: r.After, Until: v.Head.Height}, func(e *api.Event) {
		for i, op := range e.Operations {
			o := op.GetTransferByLaw()
			if o == nil || !e.Accepted {
				continue
			}
			if t := known[[4]string{string(o.Corrects), o.To, o.From, o.Instrument}]; t != nil && o.Kind == tx.Correction {
				t.history = append(t.history,
					v.T("%v：%v → %v，文号%v", "%v: %v → %v, document %v", e.Time.Day(), t.Tonnes, t.Tonnes-o.Tonnes, o.Document))
				t.Tonnes -= o.Tonnes
			}
			if key := [4]string{string(e.Id), o.From, o.To, o.Instrument}; known[key] != nil {
				known[key].Tonnes += o.Tonnes
			} else if e.Height <= r.Until && o.Kind != tx.Release { // a release is final
				known[key] = &bookedTransfer{TransferByLaw: *o, key: fmt.Sprint(e.Number, "-", i), id: e.Id, time: e.Time,
					height: e.Height}
				all = append(all, known[key])
			}
		}
	})
	slices.Reverse(all)
	return all
}

func transferEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	for _, t := range bookedTransfers(v, s) {
		e := bookedEntry{key: t.key, party: t.From, receiver: t.To, height: t.height, value: t.Tonnes, history: t.history,
			what: v.T("%v过户至%v", "%v to %v", t.Instrument, v.Name(t.To)),
			note: core.JoinNames(v.Show(t.time), v.Label(t.Kind), t.Document)}
		if t.Tonnes == 0 {
			e.obstacle = v.T("已全部退回。", "All of it has been moved back.")
		} else if s.holder(t.From) != t.From || s.holder(t.To) != t.To {
			e.obstacle = v.T("一方已被合并，请与其承继单位另行办理过户。",
				"One side has been merged. Make a new transfer with its successor.")
			e.elsewhere = v.ActionLink("TransferByLaw", "From", s.holder(t.To), "To", s.holder(t.From), "Instrument", t.Instrument)
		}
		e.form = func() entryForm {
			o := &tx.TransferByLaw{Kind: tx.Correction, From: t.To, To: t.From, Instrument: t.Instrument, Corrects: t.id}
			return entryForm{message: o, ask: "Tonnes Document", adapt: askForTotal,
				effect: v.T("多过户的部分将从受让方的登记持仓退回。受让方有误时请填0，再重新过户。",
					"The excess moves back from the receiver's registry holding. For a wrong receiver enter 0, and then transfer again."),
				finish: func(*core.Form) []any {
					checkRightValue(v, "Tonnes", o.Tonnes, t.Tonnes)
					if o.Tonnes > t.Tonnes {
						v.In.Fail("Tonnes", "更正只能退回。不足的部分请另行过户。",
							"A correction only moves units back. Make a new transfer for the rest.")
					}
					o.Tonnes = t.Tonnes - o.Tonnes
					return []any{o}
				}}
		}
		all = append(all, e)
	}
	return all
}

func freezeEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	for _, f := range domain.Freezes(v) {
		e := bookedEntry{key: f.Document, party: f.Party, what: f.Document, note: f.Instrument, value: f.Tonnes}
		for _, l := range f.Lifts {
			e.state = v.T("部分解除", "Partly lifted")
			e.history = append(e.history, v.T("%v：解除%v", "%v: %v lifted", l.Day, l.Tonnes))
		}
		if f.Sold > 0 {
			e.facts = page.Facts{{Label: v.T("已卖出未冻结", "Already sold, not frozen"), Value: v.Show(f.Sold)}}
		}
		if f.Tonnes == 0 {
			e.state = v.T("已结束", "Ended")
		}
		e.form = func() entryForm {
			o := &tx.Freeze{Party: s.holder(f.Party), Instrument: f.Instrument}
			return entryForm{message: o, ask: "Tonnes", freeze: f.Document, adapt: adaptFreeze,
				effect: v.T("多冻结的部分将解除；不足的部分凭新文号另行冻结。已终止的申报不会恢复。",
					"An excess is lifted, and a lack is frozen under a new document. Ended orders are not restored."),
				finish: func(*core.Form) []any {
					checkRightValue(v, "Tonnes", o.Tonnes, f.Tonnes)
					if o.Tonnes <= f.Tonnes {
						return []any{&tx.Unfreeze{Freeze: f.Document, Tonnes: f.Tonnes - o.Tonnes}}
					}
					o.Tonnes, o.Document = o.Tonnes-f.Tonnes, form.Optional[string](v.In, "Document")
					if o.Document == "" || o.Document == f.Document {
						v.In.Fail("Document", "追加冻结须填写新的文号。", "A further freeze needs a new document.")
					}
					return []any{o}
				}}
		}
		all = append(all, e)
	}
	return all
}

func adaptFreeze(f *core.Form) {
	askForTotal(f)
	f.Inputs.Fields = append(f.Inputs.Fields, page.Field{Name: "Document", Optional: true,
		Label: f.T("追加冻结的文号", "Document of a further freeze")})
}

func pledgeEntries(v *core.Visit, _ entryScope) (all []bookedEntry) {
	for _, p := range domain.Pledges(v) {
		e := bookedEntry{key: p.Registration, party: p.Pledgor, what: p.Registration, note: p.Instrument, value: p.Tonnes}
		if p.Released {
			e.state = v.T("已解除", "Released")
			e.obstacle = v.T("质押已解除，只有出质人可以重新办理质押。",
				"The pledge is released. Only the holder can pledge the units again.")
		}
		e.form = func() entryForm {
			return entryForm{message: &tx.ReleasePledge{Registration: p.Registration},
				effect: v.T("质押将全部解除，再由出质人重新办理。在此期间，本单位没有担保。",
					"The whole pledge is released, and the holder then makes the right one. Until then you have no security.")}
		}
		all = append(all, e)
	}
	return all
}

func instrumentEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	for _, l := range slices.Backward(domain.Instruments(v)) {
		e := bookedEntry{key: l.Instrument, what: l.Instrument, value: l.From, records: s.records[l.Instrument]}
		if l.From <= v.Head.Day {
			e.obstacle = v.T("该品种已开始交易，不能再修改。", "The vintage is open for trading, so it can no longer be amended.")
		}
		e.form = func() entryForm {
			o := &tx.AmendInstrument{Instrument: l.Instrument}
			var facts page.Facts
			if price := announcedPrice(v, l.Instrument); price != 0 {
				facts = page.Facts{{Label: v.T("每吨价格", "Price per tonne"), Value: v.Show(price)}}
			}
			return entryForm{message: o, ask: "Price From Document Reason", facts: facts,
				effect: v.T("只填写有误的一项即可。须生态环境部会签。", "Enter only what was wrong. The ministry signs too.")}
		}
		all = append(all, e)
	}
	return all
}

// announcedPrice returns the price that the registry has set for an instrument in the last twelve months, or 0. No query
// has it before the first trading day.
func announcedPrice(v *core.Visit, instrument string) (price tx.Fen) {
	domain.EachOwnEvent(v, domain.HeightsOf(v, domain.Period{From: v.DaysAgo(366)}), func(e *api.Event) {
		for _, op := range e.Operations {
			created, amended := op.GetCreateInstrument(), op.GetAmendInstrument()
			if e.Accepted && cmp.Or(created.GetInstrument(), amended.GetInstrument()) == instrument {
				price = cmp.Or(created.GetPrice(), amended.GetPrice(), price)
			}
		}
	})
	return price
}
