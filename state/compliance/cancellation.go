package compliance

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/reversal"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var cancellationRules = []*rule.Rule{
	{
		Operation: "CancelVoluntarily", Chinese: "自愿注销申请", English: "application for voluntary cancellation",
		Roles: rule.Traders, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut: wayout.Withdraw("WithdrawApplication").Note("until the decision", "限于决定作出前").
			Or(wayout.Correct("ReverseSurrender").Since(reversal.Since).
				Note("publicly, within 10 days of the approval", "限于批准后10日内，并予公开")),
		Effects:     effect.CancelUnits,
		Audience:    rule.SenderOnly,
		Says:        "apply to cancel {Tonnes} of {Instrument} of {party} for ever, for {\"Purpose\"}, which is published (application {Application})",
		SaysChinese: "申请永久注销{party}的{Instrument} {Tonnes}，用途{\"Purpose\"}（将予公开；申请号{Application}）",
		Command: rule.Command{
			Use:   "cancel --instrument {Instrument} --tonnes {Tonnes} --purpose {Purpose|purpose, which is published} --application {Application}",
			Short: "Apply to cancel allowances voluntarily (holder)",
			Long: `Apply to cancel allowances from the registry holding for the public benefit.
The registry decides. Cancellations are published with their purpose.`,
			Example: "--instrument CEA22 --tonnes 100 --purpose 'Carbon neutral meeting' --application C-1",
			By:      "plant", Heading: "Companies and traders",
		},
		Source: "Trial Measures, Art. 19",
		Promise: "Applies to cancel available units of the registry holding for the public benefit. The registry decides, and the " +
			"cancellation is published.",
		Reasons: []tx.Reason{
			tx.UnknownInstrument, tx.AmountNotPositive, tx.BadPurpose, tx.BadApplication, tx.ApplicationExists, tx.AccountRestricted,
			tx.ReceivableOutstanding, tx.InsufficientHolding, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetCancelVoluntarily, cancelVoluntarily),
	},
}

// cancelVoluntarily applies to cancel allowances for the public benefit (Trial
// Measures, Art. 19).
func cancelVoluntarily(x *rule.Tx, o *tx.CancelVoluntarily) *tx.Rejection {
	if _, n := book.InstrumentAmount(x, o.Instrument, o.Tonnes); n != nil {
		return n
	}
	if !rule.PrintableText(o.Purpose, rule.MaxName) {
		return rule.About(tx.BadPurpose, o.Purpose)
	}
	if n := checkApplication(x, o.Application); n != nil {
		return n
	}
	if n := book.MayLeave(x); n != nil {
		return n
	}
	if _, h := book.HoldingOf(x, x.Asker.Id, o.Instrument); h.Of[book.RegistryAvailable] < o.Tonnes {
		return rule.Counted(tx.InsufficientHolding, o.Instrument+" of "+x.Asker.Id, h.Of[book.RegistryAvailable], o.Tonnes)
	}
	// Past this point only the limit of open applications can refuse.
	return putApplication(x, &tx.Application{
		Application: o.Application, Kind: tx.CancellationApplication, Instrument: o.Instrument, Tonnes: o.Tonnes, Purpose: o.Purpose,
	})
}

// finishCancellation takes approved units out of the supply; the pending
// units are the caller's matter.
func finishCancellation(x *rule.Tx, a *tx.Application, approved bool) {
	if !approved {
		return
	}
	c, s := book.SupplyOf(x, a.Instrument)
	s.Cancelled += int64(a.Tonnes)
	book.SetSupply(x, c, s)
	if x.Version >= reversal.Since {
		x.Set(reversibleCancellation(x, a), rule.Mark)
	}
}
