package holding

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var transferRules = []*rule.Rule{
	{
		Operation: "Transfer", Chinese: "自由划转", English: "free transfer",
		Roles: rule.EntityOnly, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Final.Note("only the receiver can send the units back", "只有受让方可以转回"),
		Effects:     effect.GiveUnits,
		Audience:    rule.Audience{Parties: "To"},
		Says:        "transfer {Tonnes} of {Instrument} from {party} to {To}, without a payment",
		SaysChinese: "将{Instrument} {Tonnes}由{party}划转至{To}，不收付价款",
		Command: rule.Command{
			Use:     "transfer --to {To|ID of the receiving company} --instrument {Instrument} --tonnes {Tonnes}",
			Short:   "Transfer allowances without a trade, on a test network (company)",
			Long:    "Transfer allowances without a trade. This needs free_transfers = true in the genesis document, which is for tests only.",
			Example: "--to mill --instrument CEA22 --tonnes 10",
			By:      "plant", Heading: "Companies and traders",
		},
		Source:  "benchmark and test networks only: the law allows no free transfer (Trial Measures, Art. 23)",
		Promise: "Moves available units of the sender's registry holding to another company, without a trade.",
		Reasons: []tx.Reason{
			tx.TransfersNotFree, tx.UnknownInstrument, tx.AmountNotPositive, tx.SameParty, tx.UnknownCounterparty, tx.InsufficientHolding,
		},
		Run: rule.By((*tx.Operation).GetTransfer, transfer),
	},
}

// transfer moves units without a trade. The law knows no free transfer (Trial
// Measures, Art. 23): only bench and test chains allow it.
func transfer(x *rule.Tx, o *tx.Transfer) *tx.Rejection {
	if !x.Chain.FreeTransfers {
		return rule.No(tx.TransfersNotFree)
	}
	if _, n := book.InstrumentAmount(x, o.Instrument, o.Tonnes); n != nil {
		return n
	}
	if o.To == x.Asker.Id {
		return rule.About(tx.SameParty, o.To)
	}
	if _, n := x.Entity(o.To); n != nil {
		return n
	}
	_, from := book.HoldingOf(x, x.Asker.Id, o.Instrument)
	if have := from.Of[book.RegistryAvailable]; have < o.Tonnes {
		return rule.Counted(tx.InsufficientHolding, o.Instrument+" of "+x.Asker.Id, have, o.Tonnes)
	}
	// Past this point the transfer cannot fail.
	book.Change(x, x.Asker.Id, o.Instrument, book.RegistryAvailable, -o.Tonnes)
	book.Change(x, o.To, o.Instrument, book.RegistryAvailable, o.Tonnes)
	return nil
}
