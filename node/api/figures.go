package api

import (
	"context"
	"strings"

	"carbonledger/tx"
)

// thirdParty splits the subject of a refusal whose figures may be those of a party other than the sender, such as
// "money of e01" or "CEA22 of e01". owner is empty for any other receipt.
func thirdParty(r *tx.Receipt) (what, owner string) {
	const of = " of "
	subject := strings.Replace(r.Subject, " to take back from ", of, 1) // the words of a corrected payment
	i := strings.LastIndex(subject, of)
	if i < 0 || r.Have == 0 && r.Want == 0 {
		return "", ""
	}
	what = subject[:i]
	if owner, _, _ = strings.Cut(subject[i+len(of):], " "); owner == r.Party { // an explanation may follow the id
		return "", ""
	}
	if _, inner, prepared := strings.Cut(what, ": "); prepared { // "prepared operation 0: CEA22"
		what = inner
	}
	return what, owner
}

// figures returns whose figures a refusal holds, and whether the reader may read them if it may read the receipt.
// raw is the transaction, or nil to look it up.
func (a *access) figures(r *tx.Receipt, raw []byte) (owner string, readable bool, err error) {
	what, owner := thirdParty(r)
	if owner == "" {
		return r.Party, true, nil
	}
	if _, isParty, err := a.view.Party(owner); err != nil || !isParty {
		return r.Party, err == nil, err
	}
	method := "ListHoldings"
	switch {
	case strings.Contains(what, "money"):
		method = "ListMoney"
	case r.Reason == tx.InsufficientHolding && !a.view.HasInstrument(what):
		method = "ListReductionHoldings"
	}
	if readable, err = a.sees(method, owner); readable || err != nil || rights[method][a.column]&part == 0 {
		return owner, readable, err
	}
	if method == "ListMoney" {
		return owner, a.isBalance(r, owner), nil
	}
	return owner, r.Reason != tx.InsufficientHolding || isTradingHolding(a.view, r, raw), nil
}

// isBalance reports whether a refusal shows the owner's balance, and not the balance less what orders lock.
func (a *access) isBalance(r *tx.Receipt, owner string) bool {
	a.unfiltered = true
	money, _, _, err := a.view.MoneyAt(min(r.Height, a.view.Head().Height), owner, "", 1)
	a.unfiltered = false
	var balance tx.Fen
	if len(money) > 0 {
		balance = money[0].Amount
	}
	return err == nil && int64(balance) == r.Have
}

// isTradingHolding reports whether a refusal for a lack of units counts the trading holding alone.
func isTradingHolding(v View, r *tx.Receipt, raw []byte) bool {
	if raw == nil {
		raw, _, _ = v.Transaction(tx.ID(r.Id)) // without it, the figures are withheld
	}
	d, err := tx.Decode(raw)
	return err == nil && int(r.Operation) < len(d.Body.Operations) && d.Body.Operations[r.Operation].GetRegisterOrder() != nil
}

// clearFigures also clears the work and storage used, which depend on the records that the transaction read.
func clearFigures(r *tx.Receipt) { r.Have, r.Want, r.Work, r.Stored, r.Orders = 0, 0, 0, 0, nil }

// withhold clears the figures of a refusal that the reader may not read.
func (a *access) withhold(r *tx.Receipt) error {
	_, readable, err := a.figures(r, nil)
	if !readable {
		clearFigures(r)
	}
	return err
}

// withholdFromSenders is withhold for the answer to a submission, whose readers are the senders of the transactions.
// The transactions are committed, so a failure withholds the figures instead of failing the answer.
func (s *Server) withholdFromSenders(ctx context.Context, receipts []tx.Receipt) {
	var v View
	for i := range receipts {
		r := &receipts[i]
		if _, owner := thirdParty(r); owner == "" {
			continue
		}
		if v == nil {
			if opened, err := s.backend.View(ctx, 0); err == nil {
				v = opened
				defer v.Close()
			}
		}
		if v == nil || withholdFromSender(v, r) != nil {
			clearFigures(r)
		}
	}
}

func withholdFromSender(v View, r *tx.Receipt) error {
	sender, _, err := v.Party(r.Party)
	if err != nil {
		return err
	}
	a := access{reader: reader{party: r.Party}, view: v, column: columnOf(sender.Role), region: map[string]bool{}}
	return a.withhold(r)
}
