//go:build unix

package canary

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// A preview assumes missing signatures, so an outsider can draft anybody's transaction. These tests let every outsider
// try amounts and names before and after a confidential act of the canary. Its answers must not change, while the
// auditor's must.

// guess is a transaction whose result depends on a secret.
type guess struct {
	sender string
	// messages get an amount of 1, then the one that the act makes too large, and then one that is always too large.
	messages func(amount int64) []any
	amount   int64
	// reference replaces the usual one.
	reference string
	// senderKnows is set if the sender's own persons may learn the result, and unnoticed if not even the auditor's changes.
	senderKnows, unnoticed bool
}

func byAmount(sender string, amount int64, message func(amount tx.Tonnes) any) guess {
	return guess{sender: sender, amount: amount,
		messages: func(amount int64) []any { return []any{message(tx.Tonnes(amount))} }}
}

func fixed(sender string, messages ...any) guess {
	return guess{sender: sender, messages: func(int64) []any { return messages }}
}

// outsider reads with a token, and signs dry runs with a key, which need not be of the same party.
type outsider struct {
	name, party, token string
	key                tx.PrivateKey
}

// outsiders are one person of a party with each set of rights, and others who have got hold of a court's first
// signature, or who read for the court without being able to sign for it.
func (n *network) outsiders(viewOnly tx.PrivateKey) (all []outsider) {
	for id := range strings.FieldsSeq("peer region region-far verifier bank court exchange ccer-exchange ccer-registry") {
		all = append(all, outsider{id, id, n.token(id), n.parties[id].Keys[0]})
	}
	judge := n.parties["court"].Keys[0]
	viewing, err := tx.NewToken(n.domain, "court", viewOnly, tx.Instant(time.Now().Add(time.Hour).UnixMilli()))
	must(n.t, err)
	return append(all,
		outsider{"anybody with a court's request", "", "", judge},
		outsider{"a validator with a court's request", "", n.token(validator), judge},
		outsider{"a company with a court's request", "", n.token(peer), judge},
		outsider{"a court's view-only key", "", "Bearer " + viewing, viewOnly},
		outsider{"a court's token", "", n.token("court"), n.parties[peer].Keys[0]})
}

// answer previews a draft, and removes what follows from the request or the height of the ledger.
func (n *network) answer(who outsider, body tx.Body) *preview.PreviewResponse {
	part := n.dryRun(body, who.key)
	out := n.preview(who.token, 1, part)
	var checked api.CheckResponse
	n.invoke(who.token, "/carbonledger.api.v1.Ledger/Check", &api.CheckRequest{Transaction: part.DryRun}, &checked)
	n.previewHeights = append(n.previewHeights, checked.Height)
	sameHeight := checked.Height == out.Height // or else atOneHeight repeats the question
	out.Height, out.ExplanationChinese = 0, "" // it says what the English one says
	for _, r := range []*tx.Receipt{&out.AsSigned, &checked.Receipt, out.Rejection} {
		if r != nil {
			r.Id, r.Height, r.Index = nil, 0, 0
		}
	}
	if r := &checked.Receipt; r.Reason == tx.NotSignedByParty { // Check names neither, but both are in the request
		r.Party, r.Reference = body.Party, body.Reference
	}
	if sameHeight && who.name != "auditor" && out.AsSigned.String() != checked.Receipt.String() {
		n.t.Errorf("%s reads %v as signed, but Check answers %v", who.name, &out.AsSigned, &checked.Receipt)
	}
	if who.party == body.Party { // a sender has always read these, and they follow the size of other parties' records
		out.AsSigned.Work, out.AsSigned.Stored = 0, 0
	}
	return out
}

// unguessed fails if an act changes the answer to a guess for any outsider but the insiders. Each outsider also sends
// the guess in its own name.
func (n *network) unguessed(secret string, outsiders []outsider, insiders string, guesses []guess, act func()) {
	n.t.Helper()
	auditor := outsider{"auditor", "auditor", n.token("auditor"), n.parties["auditor"].Keys[0]}
	type question struct {
		guess          int
		reader, sender string
		amount         int64
	}
	ask := func() map[question]*preview.PreviewResponse {
		answers := map[question]*preview.PreviewResponse{}
		for i, g := range guesses {
			for _, who := range append(slices.Clone(outsiders), auditor) {
				for _, sender := range slices.Compact([]string{g.sender, who.party}) {
					if sender == "" || slices.Contains(strings.Fields(insiders), who.name) || g.senderKnows &&
						who.party == g.sender {
						continue
					}
					for _, amount := range slices.Compact([]int64{min(1, g.amount), g.amount, 100 * g.amount}) {
						body := draft(sender, g.messages(amount)...)
						if g.reference != "" {
							body.Reference = g.reference
						}
						answers[question{i, who.name, sender, amount}] = n.answer(who, body)
					}
				}
			}
		}
		return answers
	}
	var before, after map[question]*preview.PreviewResponse
	n.atOneHeight(func() { before = ask() })
	act()
	n.atOneHeight(func() { after = ask() })
	reported := map[int]bool{}
	for q, was := range before {
		g := guesses[q.guess]
		what := fmt.Sprintf("%s: %T of %s with %d", secret, g.messages(1)[0], q.sender, q.amount)
		same, other := was.String() == after[q].String(), before[question{q.guess, q.reader, q.sender, g.amount}]
		switch {
		case q.reader == "auditor":
			if same && q.sender == g.sender && q.amount == g.amount && !g.unnoticed {
				n.t.Errorf("%s tests nothing: the auditor always reads %v", what, was)
			}
		case reported[q.guess]:
		case !same:
			reported[q.guess] = true
			n.t.Errorf("%s: %s notices the act:\n%.700v\n%.700v", what, q.reader, was, after[q])
		case q.reader != q.sender && was.String() != other.String():
			reported[q.guess] = true
			n.t.Errorf("%s: the answer to %s depends on the amount:\n%.700v\n%.700v", what, q.reader, was, other)
		}
	}
}

// The canary's money pays for one bid of bidTonnes, but not for two.
const bidTonnes, bidMoney = 100_000, 150_000 * 80_00

// guessing plays on an open day with a session of the partner. The peer is in another province.
func guessing(n *network) {
	openBooks(n)
	n.send(canary, &tx.RepayReceivable{Instrument: instrument, Tonnes: receivable})
	n.send(peer, &tx.RepayReceivable{Instrument: instrument, Tonnes: 17})
	allocations(n)
	n.send("registry+region+"+otherRegion, &tx.ChangeAccount{Party: peer, Region: otherRegion, Document: "MV-1"})
	money, err := n.client.ListMoney(n.t.Context(), &api.ListMoneyRequest{Party: canary})
	must(n.t, err)
	n.send("bank", &tx.Withdraw{Party: canary, Amount: money.Money[0].Amount - bidMoney})
	viewOnly := mustKey(n, 3)
	n.send("court", n.newKey("court", viewOnly, tx.RightView))
	openSession(n)

	outsiders := n.outsiders(viewOnly)
	checkReadLog(n)
	guessHoldings(n, outsiders)
	guessOrders(n, outsiders)
	guessNames(n, outsiders)
	guessAccount(n, outsiders)
	guessTraders(n)
	guessBooking(n)
	shortForcedSurrender(n)
}

func (n *network) newKey(party string, key tx.PrivateKey, rights tx.Right) *tx.AddKey {
	proven, err := tx.ProveKey(n.domain, party, key)
	must(n.t, err)
	proven.Rights, proven.Person = uint32(rights), "new person"
	return &tx.AddKey{Key: proven}
}

func guessHoldings(n *network, outsiders []outsider) {
	const amount = 10_000_000_000
	transfer := func(t tx.Tonnes) any { return &tx.Transfer{To: partner, Instrument: instrument, Tonnes: t} }
	freeze := func(instrument string, amount int64) guess {
		g := byAmount("court", amount, func(t tx.Tonnes) any {
			return &tx.Freeze{Party: canary, Instrument: instrument, Tonnes: t, Document: "F"}
		})
		g.senderKnows = true
		return g
	}
	n.unguessed("the holding", outsiders, region, []guess{
		byAmount(canary, amount, transfer),
		byAmount(canary, amount,
			func(t tx.Tonnes) any { return &tx.Prepare{Operations: []tx.Operation{operation(transfer(t))}} }),
		byAmount(canary, amount, func(t tx.Tonnes) any {
			return &tx.Pledge{Pledgee: "bank", Instrument: instrument, Tonnes: t, Registration: "P"}
		}),
		byAmount("registry", amount, func(t tx.Tonnes) any {
			return &tx.TransferByLaw{Kind: tx.Division, From: canary, To: peer, Instrument: instrument, Tonnes: t,
				Document: "L"}
		}),
		freeze(instrument, amount),
		fixed("registry", &tx.MergeAccounts{From: canary, To: peer, Document: "M"}),
		fixed("registry", &tx.ForceSurrender{Entity: canary, Year: year, Document: "E"}),
	}, func() {
		n.send(canary, &tx.Transfer{To: partner, Instrument: instrument, Tonnes: 12_000_000_000})
		n.send(canary, &tx.Pledge{Pledgee: partner, Instrument: scarce, Tonnes: 1000, Registration: "P-1"})
	})

	// The sum of all trading holdings is public only after a settlement.
	n.unguessed("a move into trading", outsiders, region+" exchange", []guess{
		fixed("timekeeper", &tx.SetClock{Time: firstDay.At(16 * 60)}),
	}, func() {
		n.send(canary, &tx.MoveHolding{Instrument: instrument, Tonnes: 12_345, To: tx.TradingAvailable})
	})

	const credits = 250_000_000
	trade := func(t tx.Tonnes) any {
		return &tx.TradeCCER{Batch: "B-0", Seller: canary, Buyer: partner, Tonnes: t, Price: 1}
	}
	n.unguessed("the CCER", outsiders, region+" ccer-registry",
		[]guess{byAmount("ccer-exchange", credits, trade), freeze("B-0", credits)}, func() {
			n.send(canary, &tx.Pledge{Pledgee: partner, Instrument: "B-0", Tonnes: 1, Registration: "P-2"})
			n.send("court", &tx.Freeze{Party: canary, Instrument: "B-0", Tonnes: credits, Document: "F-2"})
		})
}

// guessOrders tries the money that a sealed bid locks, and the bid's number.
func guessOrders(n *network, outsiders []outsider) {
	bid := func(t tx.Tonnes) any { return &tx.Bid{Reference: "G", Session: "S-1", Price: 80_00, Tonnes: t} }
	take := fixed(peer, &tx.TakeOrders{
		Reference: "G", Day: firstDay, Instrument: scarce, Side: tx.Sell,
		Picks: []tx.Pick{{Order: 1, Price: 80_00, Tonnes: 1}},
	})
	take.unnoticed = true
	n.unguessed("a sealed bid", outsiders, "", []guess{
		byAmount("bank", bidMoney, func(t tx.Tonnes) any { return &tx.Withdraw{Party: canary, Amount: tx.Fen(t)} }),
		fixed(canary, &tx.PlaceOrder{Reference: "G", Day: firstDay, Instrument: scarce, Side: tx.Buy, Price: 80_00,
			Tonnes: 90_000}),
		fixed(canary, bid(bidTonnes)),
		take,
	}, func() { n.send(canary, &tx.Bid{Reference: "B-1", Session: "S-1", Price: 80_00, Tonnes: bidTonnes}) })

	withdrawal := fixed(canary, &tx.WithdrawOrder{Reference: "K-1"})
	n.unguessed("an addressed offer", outsiders, "exchange "+region,
		[]guess{withdrawal, fixed(canary, &tx.WithdrawAllOrders{})}, func() {
			n.send(canary, &tx.OfferBlock{
				Reference: "K-1", Day: firstDay, Instrument: instrument, Side: tx.Sell, Price: 80_00, Tonnes: 314_159,
				To: partner,
			})
		})
}

// toNobody is refused for a public reason, so outsiders get a verdict.
var toNobody = &tx.Transfer{To: "nobody", Instrument: instrument, Tonnes: 1}

// guessNames tries a transaction's reference, the name of an application, and what is prepared.
func guessNames(n *network, outsiders []outsider) {
	reused := fixed(canary, toNobody)
	reused.reference = fmt.Sprint("r-", len(n.sent))
	n.unguessed("a reference", outsiders, region, []guess{
		reused,
		fixed(canary, &tx.WithdrawApplication{Application: "V-1"}),
	}, func() {
		n.send(canary, &tx.CancelVoluntarily{Instrument: instrument, Tonnes: 3, Purpose: "p", Application: "V-1"})
	})

	n.unguessed("an application for a session", outsiders, "exchange",
		[]guess{fixed(canary, &tx.WithdrawBidding{Session: "S-2"})}, func() {
			n.send(canary, &tx.ApplyBidding{Session: "S-2", Instrument: instrument, Tonnes: 123_457, Mode: tx.UniformPrice})
		})

	body := draft(canary,
		&tx.Prepare{Operations: []tx.Operation{operation(&tx.ChangeAccount{Party: canary, Contact: "c"})}})
	body.Reference = "prepared"
	raw, err := tx.NewTransaction(n.domain, &body, n.parties[canary].Keys[0])
	must(n.t, err)
	id, err := tx.TransactionID(n.domain, raw)
	must(n.t, err)
	unreached := fixed(canary, toNobody, &tx.Approve{Prepared: id[:]})
	unreached.unnoticed = true
	n.unguessed("a prepared transaction", outsiders, "", []guess{fixed(canary, &tx.Approve{Prepared: id[:]}), unreached},
		func() {
			receipts, err := n.client.Submit(n.t.Context(), [][]byte{raw})
			if err != nil || receipts[0].Reason != tx.Accepted {
				n.t.Fatal(receipts, err)
			}
		})
}

// guessAccount tries keys, policies and the contact.
func guessAccount(n *network, outsiders []outsider) {
	key := n.newKey(canary, mustKey(n, 4), tx.RightApprove|tx.RightPrepare)
	n.unguessed("keys and policies", outsiders, region, []guess{
		fixed(canary, toNobody),
		fixed(canary, key),
		fixed(canary, &tx.RevokeKey{Key: key.Key.Key}),
		fixed(canary, &tx.SetKeyLimit{Key: key.Key.Key, Tonnes: 5}),
		fixed(canary, &tx.SetPolicy{Operation: "Transfer", Persons: 2}),
		fixed(canary, &tx.ChangeAccount{Party: canary, Contact: "new contact"}),
	}, func() {
		n.send(canary, key, &tx.ChangeAccount{Party: canary, Contact: "new contact"},
			&tx.SetPolicy{Operation: "Transfer", Persons: 2})
	})
}

// guessTraders looks for the owner of a listed order, and the seller of a session.
func guessTraders(n *network) {
	for _, trader := range []string{canary, peer} {
		n.send("registry+region+"+otherRegion,
			&tx.IssueAllowances{To: trader, Instrument: scarce, Tonnes: 50, Document: "A-4", Stage: tx.Adjustment,
				TableSha256: someHash})
		n.send(trader, &tx.MoveHolding{Instrument: scarce, Tonnes: 50, To: tx.TradingAvailable})
	}
	for side, price := range map[tx.Side]tx.Fen{tx.Sell: 81_00, tx.Buy: 79_00} {
		placed := n.send(canary,
			&tx.PlaceOrder{Reference: side.String(), Day: firstDay, Instrument: scarce, Side: side, Price: price,
				Tonnes: 9})
		order, err := n.client.GetOrder(n.t.Context(), &api.GetOrderRequest{Party: canary, Reference: side.String()})
		must(n.t, err)
		take := &tx.TakeOrders{
			Reference: "G", Day: firstDay, Instrument: scarce, Side: side.Opposite(),
			Picks: []tx.Pick{{Order: order.Order.Number, Price: price, Tonnes: 1}},
		}
		out := n.preview(n.token(peer), 1, n.dryRun(draft(peer, take), n.parties[peer].Keys...))
		if out.Verdict != preview.Accepted || len(out.Orders) != 1 || out.Orders[0].Filled != 1 ||
			out.Orders[0].Number != 0 {
			n.t.Errorf("the taking of %v: %v", placed, out)
		}
		n.checkNamesNobodyElse("a taking", peer, out)
	}

	freeze := n.dryRun(draft("court", &tx.Freeze{Party: partner, Instrument: scarce, Tonnes: 100_000, Document: "F"}),
		n.parties["court"].Keys[0])
	for reader, want := range map[string]bool{"auditor": true, "court": false} {
		out := n.preview(n.token(reader), 1, freeze)
		if out.Verdict != preview.Accepted || strings.Contains(out.String(), "S-1") != want {
			n.t.Errorf("%s reads whether a freeze ends the partner's session: %v", reader, out)
		}
	}
}

// guessBooking has the body of a refused transaction, but no signature of its sender. GetReceipt would not give the reason.
func guessBooking(n *network) {
	n.try(partner, &tx.Transfer{To: peer, Instrument: scarce, Tonnes: 1 << 40})
	refused := n.sent[len(n.sent)-1]
	decoded, err := tx.Decode(refused.raw)
	must(n.t, err)
	own := n.dryRun(decoded.Body, n.parties[peer].Keys[0])
	if out := n.preview(n.token(peer), 0, own); strings.Contains(out.String(), scarce) ||
		out.Verdict != preview.NotChecked {
		n.t.Errorf("without the sender's signature: %v", out)
	}
	for reader, part := range map[string]preview.Part{peer: {Signed: refused.raw}, "auditor": own} {
		out := n.preview(n.token(reader), 0, part)
		if !out.Booked || out.Rejection.GetReason() != tx.InsufficientHolding ||
			(out.Rejection.Want != 0) != (reader == "auditor") {
			n.t.Errorf("%s reads the booking as %v", reader, out)
		}
	}
}

// checkReadLog compares the lines that previews leave about a company with what they show of it.
func checkReadLog(n *network) {
	freeze := func(party string, tonnes tx.Tonnes) tx.Body {
		return draft("court", &tx.Freeze{Party: party, Instrument: instrument, Tonnes: tonnes, Document: "F"})
	}
	transfer := func(from, to string) tx.Body {
		return draft(from, &tx.Transfer{To: to, Instrument: instrument, Tonnes: 1})
	}
	for _, c := range []struct {
		what, reader string
		body         tx.Body
		want         string
	}{
		{"a holding", region, draft(canary, &tx.MoveHolding{Instrument: instrument, Tonnes: 1, To: tx.TradingAvailable}),
			canary},
		{"the persons who must sign", region, draft(partner, toNobody), partner},
		{"two holdings", region, transfer(canary, partner), region + "/*"},
		{"two holdings", "registry", transfer(canary, partner), "*"},
		{"a balance", "bank", draft("bank", &tx.Deposit{Party: canary, Amount: 1}), canary},
		{"its own holding", peer, transfer(peer, canary), peer},
		{"nothing", otherRegion, transfer(canary, partner), ""},
	} {
		before := n.previewsRead(c.reader)
		n.preview(n.token(c.reader), 0, n.dryRun(c.body, n.parties[c.reader].Keys[0]))
		if got := strings.Join(n.previewsRead(c.reader)[len(before):], " "); got != c.want {
			n.t.Errorf("%s previews %s, and the read log names %q; want %q", c.reader, c.what, got, c.want)
		}
	}
	// A company reads its own log, and must not be warned of a freeze, whether that is refused or accepted.
	for _, body := range []tx.Body{freeze(canary, 1<<40), freeze(partner, 1)} {
		n.preview(n.token("court"), 0, n.dryRun(body, n.parties["court"].Keys[0]))
	}
	if got := slices.Compact(n.previewsRead("court")); !slices.Equal(got, []string{"court"}) {
		n.t.Errorf("the court's previews are logged under %q", got)
	}
}

// previewsRead returns the subjects of a reader's previews in the read log.
func (n *network) previewsRead(reader string) (subjects []string) {
	day := func(d time.Duration) tx.Day { return tx.Instant(time.Now().Add(d).UnixMilli()).Day() }
	out, err := n.client.ListReads(n.t.Context(),
		&api.ListReadsRequest{Reader: reader, From: day(-time.Hour), To: day(time.Hour)})
	must(n.t, err)
	for _, r := range out.Reads {
		if r.Method == "Preview" {
			subjects = append(subjects, r.Subject)
		}
	}
	return subjects
}
