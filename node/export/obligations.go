package export

import (
	"fmt"

	"carbonledger/tx"
)

// obligation is what an entity owes for a year, and what it surrendered.
type obligation struct {
	Party    string  `parquet:"party"`
	Name     string  `parquet:"name"`
	USCC     string  `parquet:"uscc"`
	Province string  `parquet:"province,dict"`
	Sector   string  `parquet:"sector,dict"`
	Year     ordinal `parquet:"year"`
	// Due is covered by Surrendered, of which Forced is a part, and Offset.
	Due         tx.Tonnes `parquet:"due"`
	Surrendered tx.Tonnes `parquet:"surrendered"`
	Offset      tx.Tonnes `parquet:"offset"`
	Submitted   tx.Tonnes `parquet:"submitted"`
	Forced      tx.Tonnes `parquet:"forced"`
	State       string    `parquet:"state,dict"`
	// Completed is the day on which nothing was missing any more.
	Completed *int32 `parquet:"completed,optional,date"`
}

var obligationStates = map[tx.ObligationState]string{
	tx.ObligationOpen: "open", tx.ObligationPartly: "partly", tx.ObligationComplete: "complete", tx.ObligationIncomplete: "incomplete",
	tx.ObligationSubmitted: "submitted", tx.ObligationForced: "forced", tx.ObligationLate: "late", tx.ObligationNoDuty: "no duty",
}

// obligations writes those of every year that has any.
func (e *export) obligations() error {
	years, of, err := e.years()
	if err != nil {
		return fmt.Errorf("obligations: %w", err)
	}
	return writeTable(e, "obligations", of, func(take func(obligation) error) error {
		for _, year := range years {
			err := e.obligationsOf(year).each(func(o *tx.Obligation) error {
				p := e.named[o.Entity]
				e.lookAtObligation(o)
				return take(obligation{
					Party: o.Entity, Name: p.Name, USCC: p.USCC, Province: e.named[o.Region].Name, Sector: p.Sector, Year: ordinal(o.Year),
					Due: o.Due, Surrendered: o.Surrendered, Offset: o.Offset, Submitted: o.Submitted, Forced: o.Forced,
					State: obligationStates[o.State], Completed: dateOf(o.Completed),
				})
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (e *export) obligationsOf(year tx.Year) list[tx.Obligation] {
	return func(after string, limit int) ([]tx.Obligation, int, string, error) {
		return e.v.Obligations(year, "", "", after, limit)
	}
}

// years are those with obligations, and how many these are. Emissions are owed for a
// year that is over, at the founding for earlier ones too.
func (e *export) years() (years []tx.Year, obligations uint64, err error) {
	const first = 2013 // of the pilots, before any allowance of this market
	for year := tx.Year(first); year <= e.v.Head().Day.Year(); year++ {
		total := 0
		err := e.obligationsOf(year).each(func(*tx.Obligation) error { total++; return nil })
		if err != nil {
			return nil, 0, err
		}
		if total > 0 {
			years, obligations = append(years, year), obligations+uint64(total)
		}
	}
	return years, obligations, nil
}
