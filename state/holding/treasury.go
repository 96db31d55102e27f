package holding

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var moneyRules = []*rule.Rule{
	{
		Operation: "Deposit", Chinese: "入金", English: "deposit of money",
		Roles: rule.Bank, Right: tx.RightTreasury, Persons: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Correct("Withdraw").Before(3).Or(wayout.Correct("CorrectPayment")),
		Effects:     effect.RecordDeposit,
		Audience:    rule.Audience{Parties: "Party"},
		Says:        "record a deposit of {Amount} into the account of {Party}",
		SaysChinese: "登记{Party}入金{Amount}",
		Command: rule.Command{
			Use:     "deposit --to {Party|id of the company whose money it is} --yuan {Amount}",
			Short:   "Record money that reached the settlement account (bank)",
			Example: "--to 91420000MA49 --yuan 1,250,000.00 --reference SLIP-20417 --cosign bank-2.key",
			By:      "bank", Heading: "Exchanges and banks",
		},
		Source:  "Settlement Rules: a sub-ledger for each company's money",
		Promise: "Credits a party with money that reached the settlement account.",
		Reasons: []tx.Reason{
			tx.AmountNotPositive, tx.UnknownCounterparty, tx.AmountOverflow,
		},
		Run: rule.By((*tx.Operation).GetDeposit, deposit),
	},
	{
		Operation: "Withdraw", Chinese: "出金", English: "withdrawal of money",
		Roles: rule.Bank, Right: tx.RightTreasury, Persons: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Correct("Deposit").Before(3).Or(wayout.Correct("CorrectPayment")),
		Effects:     effect.RecordWithdrawal,
		Audience:    rule.Audience{Parties: "Party"},
		Says:        "record a withdrawal of {Amount} from the account of {Party}",
		SaysChinese: "登记{Party}出金{Amount}",
		Command: rule.Command{
			Use:   "withdraw --from {Party|id of the company whose money it was} --yuan {Amount}",
			Short: "Record money paid out of the settlement account (bank)",
			Long: `Record money paid out of the settlement account. Pay only after the receipt: a dry run checks
the balance, but not what orders lock, because that would reveal sealed bids.`,
			Example: "--from 91420000MA49 --yuan 80,000.00 --reference SLIP-20418 --cosign bank-2.key",
			By:      "bank", Heading: "Exchanges and banks",
		},
		Source: "Settlement Rules: as Deposit",
		Promise: "Records money paid out. Money locked for buy orders and unsettled purchases, and the proceeds of unsettled sales, " +
			"cannot be withdrawn. From version 2 on, the ministry's auction proceeds are paid out the same way, and from version 3 " +
			"on the exchanges' fees.",
		Reasons: []tx.Reason{
			tx.AmountNotPositive, tx.UnknownCounterparty, tx.InsufficientMoney,
		},
		Run: rule.By((*tx.Operation).GetWithdraw, withdraw),
	},
}

// deposit records money that reached the settlement account (Settlement Rules:
// each entity's money stands in a sub-ledger of its own).
func deposit(x *rule.Tx, o *tx.Deposit) *tx.Rejection {
	if o.Amount <= 0 {
		return rule.Counted(tx.AmountNotPositive, "fen", 0, o.Amount)
	}
	if _, n := x.Depositor(o.Party); n != nil {
		return n
	}
	c, s := book.MoneySupplyOf(x)
	if !book.Fits(s.BroughtForward, s.Deposited, int64(o.Amount)) {
		return rule.About(tx.AmountOverflow, "money of all parties")
	}
	// Past this point the deposit cannot fail.
	s.Deposited += int64(o.Amount)
	book.SetMoneySupply(x, c, s)
	book.Pay(x, o.Party, o.Amount)
	notePayment(x, kindDeposit, o.Party, o.Amount)
	return nil
}

// withdraw records money paid out of the settlement account.
func withdraw(x *rule.Tx, o *tx.Withdraw) *tx.Rejection {
	if o.Amount <= 0 {
		return rule.Counted(tx.AmountNotPositive, "fen", 0, o.Amount)
	}
	if _, n := x.MoneyHolder(o.Party); n != nil {
		return n
	}
	if have := freeMoney(x, o.Party); have < o.Amount {
		return rule.Counted(tx.InsufficientMoney, "money of "+o.Party, have, o.Amount)
	}
	// Past this point the withdrawal cannot fail.
	c, s := book.MoneySupplyOf(x)
	s.Withdrawn += int64(o.Amount)
	book.SetMoneySupply(x, c, s)
	book.Pay(x, o.Party, -o.Amount)
	notePayment(x, kindWithdrawal, o.Party, o.Amount)
	return nil
}

// freeMoney is what the bank can take from a party.
func freeMoney(x *rule.Tx, party string) tx.Fen {
	m := book.MoneyOf(x, party)
	if x.DryRun { // trying amounts would show the bank what a sealed bid locks
		m.Locked = 0
	}
	return m.Free()
}
