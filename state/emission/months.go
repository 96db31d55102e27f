package emission

import (
	"carbonledger/state/internal/skim"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// evidence returns a whole month, or nil. If the caller knows that it is absent, the read is charged but the store
// is not searched.
func (f *firm) evidence(year tx.Year, facility string, month uint32, absent bool) *tx.Evidence {
	at := key(rangeEvidence, year, f.Entity, facility, monthName(month))
	if absent {
		f.x.Fresh(at)
	}
	return get[tx.Evidence](f.x, at)
}

// monthValues returns the values of a month's evidence or summary, or nil. It leaves out facts, files and flags.
func (f *firm) monthValues(r byte, facility string, month uint32) *tx.Evidence {
	return skim.Evidence(encoded(f.x, f.key(r, facility, monthName(month))))
}

// monthToVerify returns what a verifier needs to compute a month again, or nil. That includes facts and files only if
// another edition accepted them, because the present one may allow them on fewer fields.
func (f *firm) monthToVerify(facility string, month uint32) *tx.Evidence {
	b := encoded(f.x, f.key(rangeEvidence, facility, monthName(month)))
	e := skim.Evidence(b)
	if e != nil && e.Edition != f.number {
		e.Reset()
		rule.Decode(b, e)
	}
	return e
}
