package accounts

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/movement"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// movementKind names the kind of a movement, also one of a later release.
func movementKind(v *core.Visit, m *tx.Movement) string {
	english := term.Capitalize(strings.ReplaceAll(m.Kind, "_", " "))
	return text(cmp.Or(movement.Chinese[m.Kind], english), english).In(v.Language)
}

// movementDetails says what moved, at which price, with whom, and under which document.
func movementDetails(v *core.Visit, m *tx.Movement) string {
	parts := []string{m.Instrument}
	if m.Tonnes != 0 {
		parts = append(parts, v.T("%v", "%v", max(m.Tonnes, -m.Tonnes)))
	}
	if m.Price != 0 {
		parts = append(parts, v.T("每吨%v", "at %v", m.Price))
	}
	if m.Fee != 0 {
		parts = append(parts, v.T("手续费%v", "fee %v", m.Fee))
	}
	if m.Counterparty != "" {
		parts = append(parts, v.Name(m.Counterparty))
	}
	return core.JoinSet(v.T("，", ", "), append(parts, m.Document)...)
}

func movementLine(v *core.Visit, m *tx.Movement) string {
	return core.JoinSet(v.T("，", ", "), movementKind(v, m), movementDetails(v, m), signedBy(v, m.Signers))
}

// signerNames has the persons of the own account, and other parties with the persons that the reader may see.
func signerNames(v *core.Visit, signers []tx.Signatory) string {
	var names []string
	for _, s := range signers {
		switch {
		case s.Person == "":
			names = append(names, v.Name(s.Party))
		case s.Party == v.Self.Id:
			names = append(names, movement.Person(s))
		default:
			names = append(names, v.T("%v（%v）", "%v (%v)", v.Name(s.Party), movement.Person(s)))
		}
	}
	return strings.Join(names, v.T("、", ", "))
}

func signedBy(v *core.Visit, signers []tx.Signatory) string {
	if len(signers) == 0 {
		return ""
	}
	return v.T("签署人：%v", "signed by %v", signerNames(v, signers))
}

// otherEntry words an entry whose operations the account may not read: by its movements, or else by the trades that
// were matched at its time.
func otherEntry(v *core.Visit, known *core.Lookup, e *api.Event, moved []tx.Movement) (title string, lines []string) {
	for i := range moved {
		lines = append(lines, movementLine(v, &moved[i]))
	}
	switch {
	case len(moved) > 0 && moved[0].TradeDay != 0:
		return v.T("交收", "Settlement"), lines
	case len(moved) > 0:
		return movementKind(v, &moved[0]), lines
	}
	for _, t := range domain.FindTrades(known, e.Time.Day()) {
		side := tx.Sell
		if t.Buy.Party == v.Self.Id {
			side = tx.Buy
		}
		if e.Accepted && t.Time == e.Time {
			lines = append(lines, v.T("%v，%v，%v，每吨%v", "%v, %v, %v, at %v", v.Label(side), t.Instrument, t.Tonnes, t.Price))
		}
	}
	switch len(lines) {
	case 0:
		return v.T("日终处理，或其他单位的业务", "End of the day, or another party's action"), nil
	case 1:
		return v.T("成交", "Trade"), lines
	}
	return v.T("成交（列出同一时刻的全部成交）", "Trade (all trades of this moment are listed)"), lines
}
