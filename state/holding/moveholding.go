package holding

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var moveHoldingRules = []*rule.Rule{
	{
		Operation: "MoveHolding", Chinese: "持仓划转", English: "move between a holder's own holdings",
		Roles: rule.Traders, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Correct("MoveHolding"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "move {Tonnes} of {Instrument} of {party} into its {To}",
		SaysChinese: "将{party}的{Instrument} {Tonnes}转入{To}",
		Command: rule.Command{
			Use:     "holding move --instrument {Instrument} --tonnes {Tonnes} --to {To}",
			Short:   "Move units between registry holding and trading holding (holder)",
			Long:    "Move allowances between your registry holding, used for surrender, and your trading holding, used for selling.",
			Example: "--instrument CEA22 --tonnes 20,000 --to trading",
			By:      "plant",
		},
		Source:  "plan 国环规气候〔2024〕1号, annex 5: from trading holding to registry holding",
		Promise: "Moves available units between the sender's registry holding and trading holding.",
		Reasons: []tx.Reason{
			tx.UnknownInstrument, tx.AmountNotPositive, tx.BadSubBalance, tx.AccountRestricted, tx.InsufficientHolding,
		},
		Run: rule.By((*tx.Operation).GetMoveHolding, moveHolding),
	},
}

// moveHolding moves available units of the asking holder between its registry and
// its trading holding (plan 国环规气候〔2024〕1号, annex 5).
func moveHolding(x *rule.Tx, o *tx.MoveHolding) *tx.Rejection {
	if _, n := book.InstrumentAmount(x, o.Instrument, o.Tonnes); n != nil {
		return n
	}
	from, to := book.TradingAvailable, book.RegistryAvailable
	switch o.To {
	case tx.TradingAvailable:
		from, to = book.RegistryAvailable, book.TradingAvailable
	case tx.RegistryAvailable:
	default:
		return rule.About(tx.BadSubBalance, o.To.String())
	}
	if n := rule.Unrestricted(&x.Asker, tx.NoUse); n != nil {
		return n
	}
	_, h := book.HoldingOf(x, x.Asker.Id, o.Instrument)
	if h.Of[from] < o.Tonnes {
		return rule.Counted(tx.InsufficientHolding, o.Instrument+" of "+x.Asker.Id, h.Of[from], o.Tonnes)
	}
	// Past this point the move cannot fail.
	book.Shift(x, x.Asker.Id, o.Instrument, from, to, o.Tonnes)
	return nil
}
