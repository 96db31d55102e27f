package ccer

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var rules = []*rule.Rule{
	{
		Operation: "RegisterReduction", Chinese: "减排量登记", English: "registration of CCER",
		Roles: rule.CCERRegistry, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut: wayout.Final.Note("only the holder can cancel an excess", "多登记的部分只能由持有人注销").Before(batchOrdersSince).
			Or(wayout.Correct("OrderCompensation").Since(batchOrdersSince).
				Note("the recipient then owes the excess", "由接收方等量注销多登记的部分")),
		Effects:     effect.IssueUnits,
		Audience:    rule.Audience{Parties: "To"},
		Says:        "issue {Tonnes} of CCER as batch {Batch} of the project {\"Project\"} to {To} by document {Document}{Old?, filed before 2017-03-14|}",
		SaysChinese: "依据文件{Document}向{To}登记项目{\"Project\"}的CCER批次{Batch}，{Tonnes}{Old?，2017-03-14前备案|}",
		Command: rule.Command{
			Use: "ccer register {Batch} --project {Project|name of the project} --to {To|id of the owner, a company or other " +
				"institution} --tonnes {Tonnes} --document {Document|number of the registration document} [--old {Old|filed before " +
				"2017-03-14: for national offsets only until the day of the parameter ccer.old.until}]",
			Short:   "Issue a batch of CCER to its owner (CCER registry)",
			Example: "CCER-0017-2024 --project 'Wind farm' --to plant --tonnes 10,000 --document R-17 --cosign ccer-registry-2.key",
			By:      "ccer-registry", Heading: "Verification bodies and the CCER registry",
		},
		Source:  "Measures Order 31",
		Promise: "Issues a batch of CCER to a trading party.",
		Reasons: []tx.Reason{
			tx.BadBatch, tx.BatchExists, tx.AmountNotPositive, tx.BadDocument, tx.UnknownCounterparty, tx.AmountOverflow,
		},
		Run: rule.By((*tx.Operation).GetRegisterReduction, registerReduction),
	},
	{
		Operation: "TradeCCER", Chinese: "CCER成交", English: "trade of CCER",
		Roles: rule.CCERExchange, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Trade | effect.RecordTrade,
		Audience:    rule.Audience{Parties: "Seller Buyer"},
		Says:        "hand {Tonnes} of CCER of batch {Batch} from {Seller} to {Buyer} at {Price} a tonne",
		SaysChinese: "{Seller}向{Buyer}转让CCER批次{Batch} {Tonnes}，每吨{Price}",
		Command: rule.Command{
			Use:   "ccer trade {Batch} --seller {Seller|id of the seller} --buyer {Buyer|id of the buyer} --tonnes {Tonnes} --price {Price|price in yuan a tonne}",
			Short: "Record a block trade; record-trade also records listed ones (CCER exchange)",
			Long: `Record a CCER trade. Seller and buyer both sign, each with a key that has the trade right
(--cosign, or "cosign" on their own machines). The CCER exchange settles the money.`,
			Example: "CCER-0017-2024 --seller plant --buyer mill --tonnes 500 --price 85.00 --cosign plant.key --cosign mill.key",
			By:      "ccer-exchange", Heading: "CCER exchange",
		},
		Source: "Measures Order 31",
		Promise: "Moves units of a batch from seller to buyer. Both sign with the trade right, and the CCER exchange settles the " +
			"money. For a product it is a block trade, as in RecordCCERTrade.",
		Reasons: tradeReasons,
		Run:     rule.By((*tx.Operation).GetTradeCCER, tradeCCER),
	},
	{
		Operation: "CancelCCER", Chinese: "CCER注销", English: "cancellation of CCER",
		Roles: holders, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      cancellationWayOut,
		Effects:     effect.CancelUnits,
		Audience:    rule.SenderOnly,
		Says:        "cancel {Tonnes} of CCER of batch {Batch} of {party} for ever, for {Kind}, as cancellation {Cancellation}",
		SaysChinese: "永久注销{party}的CCER批次{Batch} {Tonnes}，用于{Kind}，注销编号{Cancellation}",
		Command: rule.Command{
			Use: "ccer cancel {Cancellation|NUMBER} --batch {Batch|name of the batch} --tonnes {Tonnes} " +
				"--for {Kind|local-offset, event, corporate or voluntary}",
			Short: "Cancel CCER (holder)",
			Long: `Cancel CCER. NUMBER identifies the cancellation and can be used once. To cover
your own obligation, use "offset apply", which cancels only what counts towards it. Only
"ccer reverse" undoes a cancellation, within its limits.`,
			Example: "CCER-2024-88 --batch CCER-0017-2024 --tonnes 4,000 --for event",
			By:      "plant", Heading: "Holders and the public",
		},
		Source: "Measures Order 31; domain of cancellations",
		Promise: "Cancels units of a batch for a stated use. Each cancellation number can be used once. To cover an " +
			"obligation, use Offset.",
		Reasons: []tx.Reason{
			tx.UnknownBatch, tx.AmountNotPositive, tx.BadCancellation, tx.CancellationUsed, tx.InsufficientHolding, tx.AccountRestricted,
			tx.CompensationOwed, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetCancelCCER, cancelCCER),
	},
}

// registerReduction issues a batch of CCER (Measures Order 31).
func registerReduction(x *rule.Tx, o *tx.RegisterReduction) *tx.Rejection {
	if !rule.ValidID(o.Batch) || !rule.PrintableText(o.Project, rule.MaxDocument) {
		return rule.About(tx.BadBatch, o.Batch)
	}
	c, _ := book.ReductionNamed(x, o.Batch)
	if c.Exists() || x.Version >= 3 && x.Chain.HasInstrument(o.Batch) {
		return rule.About(tx.BatchExists, o.Batch)
	}
	if o.Tonnes <= 0 {
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, o.Tonnes)
	}
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	batch := tx.Reduction{Batch: o.Batch, Project: o.Project, Document: o.Document, Old: o.Old}
	if n := issueManually(x, c, batch, o.To, o.Tonnes); n != nil {
		return n
	}
	noteRecipient(x, o)
	return nil
}

// issueManually adds tonnes to the supply, to a holding, and to a batch, which it stores in c.
func issueManually(x *rule.Tx, c *rule.Cell, batch tx.Reduction, to string, tonnes tx.Tonnes) *tx.Rejection {
	if _, n := x.CCERHolder(to); n != nil {
		return n
	}
	supplyCell, s := book.ReductionSupplyOf(x)
	if !book.Fits(s.Registered, int64(tonnes)) {
		return rule.About(tx.AmountOverflow, "CCER of all parties")
	}
	// Past this point the tonnes are issued.
	s.Registered += int64(tonnes)
	book.SetReductionSupply(x, supplyCell, s)
	batch.Tonnes += tonnes
	x.SetMessage(c, &batch)
	book.ChangeReduction(x, to, batch.Batch, tonnes)
	return nil
}

// batchAmount checks a batch and an amount of it.
func batchAmount(x *rule.Tx, batch string, t tx.Tonnes) *tx.Rejection {
	if c, _ := book.ReductionNamed(x, batch); !c.Exists() {
		return rule.About(tx.UnknownBatch, batch)
	}
	if t <= 0 {
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, t)
	}
	return nil
}

// tradeCCER is a block trade.
func tradeCCER(x *rule.Tx, o *tx.TradeCCER) *tx.Rejection {
	block := &tx.RecordCCERTrade{Batch: o.Batch, Seller: o.Seller, Buyer: o.Buyer, Tonnes: o.Tonnes, Price: o.Price, Method: tx.BlockTrade}
	return trade(x, block, "TradeCCER")
}

// checkTrade checks what every trade of CCER needs.
func checkTrade(x *rule.Tx, o *tx.RecordCCERTrade, operation string) *tx.Rejection {
	if n := batchAmount(x, o.Batch, o.Tonnes); n != nil {
		return n
	}
	if o.Price <= 0 {
		return rule.Counted(tx.AmountNotPositive, "price", 0, o.Price)
	}
	if o.Seller == o.Buyer {
		return rule.About(tx.SameParty, o.Seller)
	}
	seller, n1 := x.CCERHolder(o.Seller)
	buyer, n2 := x.CCERHolder(o.Buyer)
	if n1 != nil {
		return rule.About(tx.NotTrader, o.Seller)
	}
	if n2 != nil {
		return rule.About(tx.NotTrader, o.Buyer)
	}
	for _, party := range []*rule.Account{&seller, &buyer} {
		if n := x.Agrees(party.Id, operation, tx.RightTrade); n != nil {
			return n
		}
	}
	for _, party := range []*rule.Account{&seller, &buyer} {
		if n := party.CheckMayTrade(tx.CCERExchange); n != nil {
			return n
		}
	}
	if have := book.ReductionFree(x, o.Seller, o.Batch); have < o.Tonnes {
		return rule.Counted(tx.InsufficientHolding, o.Batch+" of "+o.Seller, have, int64(o.Tonnes))
	}
	return nil
}

// cancelCCER cancels CCER of the asking holder.
func cancelCCER(x *rule.Tx, o *tx.CancelCCER) *tx.Rejection {
	k := &tx.Cancellation{Cancellation: o.Cancellation, Owner: x.Asker.Id, Batch: o.Batch, Tonnes: o.Tonnes, Kind: o.Kind}
	if n := checkCancellation(x, k, o.Kind != tx.Compensation && o.Kind != tx.TransferAbroad); n != nil {
		return n
	}
	if n := book.CheckNoCompensation(x, k.Owner); n != nil {
		return n
	}
	if n := countCancellation(x); n != nil {
		return n
	}
	// Past this point the units are cancelled.
	book.ChangeReduction(x, x.Asker.Id, o.Batch, -o.Tonnes)
	book.RetireReduction(x, k, tx.SerialRange{ReversibleUntil: reversibleUntil(x, o.Kind)})
	return nil
}
