package desk

import (
	"slices"
	"strconv"

	"carbonledger/tx"
)

// correctedEntry adds the balances that follow from a correction. The amounts are those of the ledger's preview, which
// knows about mergers, earlier corrections and what is left outstanding.
func (f *forecast) correctedEntry(message any) {
	switch o := message.(type) {
	case *tx.CorrectPayment:
		r := f.takePreviewed(paymentKind(o.Withdrawal), o.Original)
		credit := recordedChange(&r, "amount")
		if r.Kind == "" && o.Partial {
			return
		} else if r.Kind == "" { // it would be refused: show by how much the money falls short
			r.Party, credit = f.successorOf(o.Party), int64(o.Amount-o.Recorded)
		}
		if o.Withdrawal {
			credit = -credit
		}
		f.add(balance{party: r.Party, measure: moneyHeld}, credit+recordedChange(&r, "outstanding"))
	case *tx.ReverseSurrender:
		r := f.takePreviewed("surrender", applicationKey(o.Applicant, o.Application))
		if a := f.application(o.Applicant, o.Application); a != nil {
			returned := tx.Tonnes(-recordedChange(&r, "surrendered"))
			f.units(f.successorOf(a.Applicant), unitsHeld, a.Instrument, returned)
			f.obligation(f.successorOf(a.Beneficiary), tonnesCovered, a.Year, -returned)
		}
	}
}

// takePreviewed returns the next record of the draft's preview with a kind and a subject, if there is one.
func (f *forecast) takePreviewed(kind, subject string) (r tx.CorrectionRecord) {
	records := remembered(f.lookup, "preview", func() (all []tx.CorrectionRecord, _ error) {
		for i := range f.parts {
			records, err := f.v.consequencesOf(&f.parts[i], false)
			if err != nil {
				return nil, err
			}
			all = append(all, records...)
		}
		return all, nil
	})
	if i := slices.IndexFunc(records, func(r tx.CorrectionRecord) bool { return r.Kind == kind && r.Subject == subject }); i >= 0 {
		r, records[i] = records[i], r
	}
	return r
}

// recordedChange is by how much a record raises a number, or 0 if it leaves it as it is.
func recordedChange(r *tx.CorrectionRecord, name string) int64 {
	c := find(r.Changes, func(c tx.ValueChange) bool { return c.Name == name })
	before, _ := strconv.ParseInt(c.Before, 10, 64)
	after, _ := strconv.ParseInt(c.After, 10, 64)
	return after - before
}

// successorOf returns the account that has a party's assets today.
func (l *lookup) successorOf(party string) string {
	for seen := map[string]bool{}; !seen[party] && l.record(party).Successor != ""; party = l.record(party).Successor {
		seen[party] = true
	}
	return party
}
