package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// mostForecast bounds the operations for which one page queries the present state.
const mostForecast = 100

// referent is a record that an operation names only by its number. It is a node's word, and is not signed.
type referent struct {
	*lookup
	// title is empty if the operation refers to no record, and facts if the record cannot be read.
	title string
	facts page.Facts
	// holder owns the allowances, where that is not the sender.
	holder, instrument string
	side               tx.Side
	// tonnes is set if the operation has no quantity of its own.
	tonnes tx.Tonnes
}

// fact adds a value of the record, unless it is empty.
func (r *referent) fact(zh, en string, value any) {
	if shown := r.v.Show(value); shown != "" && shown != page.None {
		r.facts = append(r.facts, page.Fact{Label: r.v.T(zh, en), Value: shown})
	}
}

// vintage adds the record's instrument.
func (r *referent) vintage(instrument string) {
	r.instrument = instrument
	r.fact("品种", "Vintage", instrument)
}

// referent reads the record that an operation refers to, if there is one.
func (l *lookup) referent(op *tx.Operation) *referent {
	r := &referent{lookup: l}
	if describe := l.v.catalog.Of(op).Referent; describe != nil {
		describe(r, op)
	}
	return r
}

// referents shows the records that operations refer to, as they stand now.
func (l *lookup) referents(operations []tx.Operation) (blocks []page.Block) {
	shown := 0
	for i := range operations {
		r := l.referent(&operations[i])
		if r.title == "" {
			continue
		} else if shown++; shown > mostForecast {
			return append(blocks, page.Paragraph(l.v.T("仅显示前%v项所涉记录。", "Only the first %v records are shown.", mostForecast)))
		}
		var content page.Block = r.facts
		if r.facts == nil {
			content = page.Paragraph(l.v.T("未能读取该记录：它不存在、已结束，或您目前无法查看。",
				"The record could not be read: it does not exist, has ended, or is not available to you now."))
		}
		blocks = append(blocks, page.Heading(r.title), content)
	}
	return blocks
}

func (v *visit) tradingDay() tx.Day { return cmp.Or(v.head.OpenDay, v.head.Day) }

// find returns the first match, or the zero value.
func find[T any](all []T, matches func(T) bool) (found T) {
	if i := slices.IndexFunc(all, matches); i >= 0 {
		return all[i]
	}
	return found
}
