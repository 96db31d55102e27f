package state_test

import (
	"fmt"
	"strings"

	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// storedRecords returns all records of a message's range.
func storedRecords[M any, P interface {
	*M
	rule.Message
}](v *state.View) (all []M) {
	v.Source().Scan([]byte{rule.RangeOf[M]()}, nil, func(value []byte) bool {
		var m M
		rule.Decode(value, P(&m))
		all = append(all, m)
		return true
	})
	return all
}

// showPosition shows what an entity holds and owes, and what the newest block corrected for it.
func showPosition(v *state.View, entity string) string {
	var out strings.Builder
	line := func(of string, item any) {
		if of == entity {
			fmt.Fprintln(&out, strings.NewReplacer(`entity:"`+of+`" `, "", "OBLIGATION_STATE_", "").Replace(strings.TrimSpace(fmt.Sprint(item))))
		}
	}
	for _, h := range simList(v.Holdings(entity, "", "", simPage)) {
		line(entity, fmt.Sprintf("%s: holds %d, owes %d", h.Instrument, h.Tonnes, h.Receivable))
	}
	for year := rule.FirstYear; year <= v.Head().Day.Year(); year++ {
		for _, o := range simFilter(simList(v.Obligations(year, "", entity, "", 1)), func(o *tx.Obligation) bool { return o.Due > 0 }) {
			o.Region, o.HandedIn = "", 0
			line(entity, &o)
		}
	}
	for _, d := range storedRecords[tx.ObligationDetail](v) {
		line(d.Entity, "detail "+d.String())
	}
	for _, c := range storedRecords[tx.ObligationCredit](v) {
		line(c.Entity, fmt.Sprint("credit ", int64(c.Tonnes)))
	}
	for _, c := range storedRecords[tx.AllocationCut](v) {
		line(c.Entity, "cut "+c.String())
	}
	for _, c := range storedRecords[tx.CorrectionRecord](v) {
		text := fmt.Sprintf("%s of %s for %d, booked %d, by %q (%s):", c.Kind, c.Subject, c.Year, c.BookedYear, c.Document, c.Reason)
		for _, change := range c.Changes {
			text += fmt.Sprintf(" %s %s>%s", change.Name, change.Before, change.After)
		}
		if c.Height == v.Head().Height {
			line(c.Party, text)
		}
	}
	return out.String()
}
