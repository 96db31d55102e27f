package holding

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var paymentRules = []*rule.Rule{
	{
		Operation: "CorrectPayment", Chinese: "更正出入金", English: "correction of a payment",
		Roles: rule.Bank, Right: tx.RightTreasury, Persons: 2, Since: 3, Preparable: true,
		WayOut:   wayout.Correct("CorrectPayment"),
		Effects:  effect.RecordDeposit | effect.RecordWithdrawal,
		Audience: rule.Audience{Parties: "Party"},
		Says: "correct the {Withdrawal?withdrawal|deposit} {Original} of {Party} from {Recorded} to {Amount}" +
			`{Partial?, and leave outstanding what is not free|}, by document {Document}, because {"Reason"}`,
		SaysChinese: "依据文件{Document}将{Party}的{Withdrawal?出金|入金}{Original}由{Recorded}更正为{Amount}" +
			`{Partial?，可用资金不足的部分记为待追回|}，理由：{"Reason"}`,
		Fields: map[string]rule.Field{
			"Original":   {Chinese: "原业务编号", English: "Reference of the original"},
			"Party":      {Chinese: "账户", English: "Account", Account: true},
			"Withdrawal": {Chinese: "原记录为出金", English: "It was a withdrawal"},
			"Recorded":   {Chinese: "已登记金额", English: "Recorded amount"},
			"Amount":     {Chinese: "正确金额", English: "Right amount"},
			"Partial":    {Chinese: "不足部分记为待追回", English: "Leave outstanding what is not free"},
			"Document":   {Chinese: "文件号", English: "Document"},
			"Reason":     {Chinese: "理由", English: "Reason"},
		},
		Command: rule.Command{
			Use: "payment correct {Original|REFERENCE} --of {Party|id of the account in the original entry} " +
				"[--withdrawal {Withdrawal|the entry is a withdrawal, not a deposit}] " +
				"--recorded {Recorded|its amount in yuan, after any earlier corrections} --yuan {Amount|the right amount; 0 reverses the entry} " +
				"[--partial {Partial|take the money that is free, and record the rest as outstanding}] " +
				"--document {Document|number of the bank's voucher} --reason {Reason|what was wrong}",
			Short: "Correct a deposit or a withdrawal (bank)",
			Long: `Correct the amount of a payment. REFERENCE is on the receipt of the transaction that booked
it; for a prepared payment that is the last approval. If the account was wrong, correct the
amount to 0 and record the payment again. To collect what --partial left outstanding, give
the right amount as both --recorded and --yuan.`,
			Example: `P-771 --of 91420000MA49 --recorded 1,250,000.00 --yuan 125,000.00 --document V-88 --reason "typing error" ` +
				"--cosign bank-2.key",
			By: "bank",
		},
		Source: "our assumption",
		Promise: "Books the difference to the party or its successor. It takes only free money, so orders stay covered and trades settle; " +
			"the rest can be left outstanding and collected later. For a payment from before version 3 the ledger checks only that the " +
			"bank's transaction was accepted, and the record says so.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.AmountNotPositive, tx.UnknownPayment, tx.PaymentDiffers, tx.UnknownCounterparty,
			tx.InsufficientMoney, tx.NothingChanged, tx.AmountOverflow,
		},
		Run: rule.By((*tx.Operation).GetCorrectPayment, correctPayment),
	},
}

// priceReceipt, in thousandths of a unit, is finding a receipt, which decodes an entry of the log twice.
const priceReceipt = 200_000

// findPayment returns the payment that a correction names, and its block. Among equal ones it prefers one with money
// outstanding.
func findPayment(x *rule.Tx, o *tx.CorrectPayment, kind string) (found payment, height uint64, _ *tx.Rejection) {
	unknown := rule.About(tx.UnknownPayment, kind+" "+o.Original+" of "+o.Party)
	x.Meter.Add(priceReceipt)
	id := x.At(rule.KeyOf2(x.Key(), rule.RangeReference, x.Asker.Id, o.Original))
	if !id.Exists() {
		return found, 0, unknown
	}
	receipt := x.ReceiptAt(x.IndexOf((*tx.ID)(id.Value)))
	list, recorded := paymentList{receipt.Height, o.Original}, int64(o.Recorded)
	all := list.of(x, kind, o.Party)
	if len(all) == 0 {
		if receipt.Reason != tx.Accepted || recorded == 0 || !unrecorded(x, receipt.Height) {
			return found, 0, unknown
		}
		return payment{right: recorded, booked: recorded}, receipt.Height, nil
	}
	for _, p := range all {
		if p.right == recorded && (found.page == nil || p.outstanding() > found.outstanding()) {
			found = p
		}
	}
	if found.page == nil {
		return found, 0, rule.Counted(tx.PaymentDiffers, kind+" "+o.Original, all[len(all)-1].right, recorded)
	}
	return found, receipt.Height, nil
}

func correctPayment(x *rule.Tx, o *tx.CorrectPayment) *tx.Rejection {
	if n := correction.Check(o.Document, o.Reason); n != nil {
		return n
	}
	if least := min(o.Recorded, o.Amount); least < 0 {
		return rule.Counted(tx.AmountNotPositive, "fen", 0, least)
	}
	supplyCell, supply := book.MoneySupplyOf(x)
	kind, total, sign, account := kindDeposit, &supply.Deposited, int64(1), x.Depositor
	if o.Withdrawal {
		kind, total, sign, account = kindWithdrawal, &supply.Withdrawn, -1, x.MoneyHolder
	}
	old, height, n := findPayment(x, o, kind)
	if n != nil {
		return n
	}
	if old.booked > *total { // only an amount that the bank states can be
		return rule.About(tx.UnknownPayment, kind+" "+o.Original+" of "+o.Party)
	}
	holder := x.Successor(o.Party)
	if _, n := account(holder); n != nil {
		return n
	}
	credit := sign * (int64(o.Amount) - old.booked)
	if free := int64(freeMoney(x, holder)); -credit > free {
		if !o.Partial {
			return rule.Counted(tx.InsufficientMoney, "money to take back from "+holder, free, -credit)
		}
		credit = -free
	}
	corrected := old
	corrected.right, corrected.booked = int64(o.Amount), old.booked+sign*credit
	switch {
	case corrected == old:
		return rule.About(tx.NothingChanged, o.Original)
	case !o.Withdrawal && !book.Fits(supply.BroughtForward, supply.Deposited, max(0, credit)):
		return rule.About(tx.AmountOverflow, "money of all parties")
	}
	// Past this point the payment is corrected.
	*total += sign * credit
	book.SetMoneySupply(x, supplyCell, supply)
	book.Pay(x, holder, tx.Fen(credit))
	book.Pay(x, o.Party, 0) // a merged firm's statement has the payment, so it gets the correction too
	changes := []tx.ValueChange{
		correction.Money("amount", o.Recorded, o.Amount), correction.Money("outstanding", old.outstanding(), corrected.outstanding()),
	}
	if old.page == nil {
		changes = append(changes, correction.Text("original", "", "account and amount as stated by the bank, not checked"))
		paymentList{height, o.Original}.add(x, kind, o.Party, corrected)
	} else {
		corrected.put(x)
	}
	correction.Record(x, tx.CorrectionRecord{
		Kind: kind, Party: holder, Subject: o.Original, OriginalHeight: height, Changes: changes, Document: o.Document, Reason: o.Reason,
	})
	return nil
}
