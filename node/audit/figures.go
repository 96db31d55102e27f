package audit

import (
	"fmt"
	"math"

	"carbonledger/tx"
)

// epochs of a ledger, each with the entry that states its root: the first one
// behind the block.
func epochs(v *View) (all []Epoch, err error) {
	found, err := v.Epochs(0, math.MaxInt)
	for _, e := range found {
		next, err := v.SizeAt(e.Height)
		if err != nil {
			return nil, err
		}
		if next >= v.LogSize() {
			next = 0
		}
		past, err := v.At(e.Height)
		if err != nil {
			return nil, err
		}
		all = append(all, Epoch{Epoch: e, Entry: next, Time: past.Time()})
	}
	return all, err
}

// addYears reads the sums of every year, the recovery drills and the outages, which re-execution gave.
func (r *Report) addYears(v *View) error {
	const first = 2013 // of the pilots: no obligation is older
	for year := tx.Year(first); year <= v.Head().Day.Year(); year++ {
		trading, traded, err := v.YearTotals(year)
		if err != nil {
			return fmt.Errorf("the trading of %d: %w", year, err)
		}
		owed, due, err := v.YearObligation(year)
		if err != nil {
			return fmt.Errorf("the obligations of %d: %w", year, err)
		}
		if traded {
			r.Trading = append(r.Trading, trading)
		}
		if due {
			r.Obligations = append(r.Obligations, owed)
		}
	}
	var err error
	if r.CCERTrading, err = ccerTrades(v); err != nil {
		return fmt.Errorf("the trading of CCER: %w", err)
	}
	if r.Fees, err = feeTotals(v); err != nil {
		return fmt.Errorf("the fees: %w", err)
	}
	if r.Corrections, err = correctionTotals(v); err != nil {
		return fmt.Errorf("the corrections: %w", err)
	}
	if r.Drills, _, _, err = v.Drills("", math.MaxInt); err != nil {
		return fmt.Errorf("the drills: %w", err)
	}
	if r.Outages, _, _, err = v.Outages("", math.MaxInt); err != nil {
		return fmt.Errorf("the outages: %w", err)
	}
	return nil
}
