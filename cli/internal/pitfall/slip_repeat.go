package pitfall

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/parse"
	"carbonledger/internal/movement"
	"carbonledger/node/api"
	"carbonledger/node/api/corrections"
	"carbonledger/node/api/movements"
	"carbonledger/tx"
)

// The ledger recognizes a repeated adjustment or release only by its document number.

// repeatedAdjustment finds an earlier adjustment of the same company, vintage and tonnes under another document. That
// is gross if the table is the same, or if the numbers differ only in their punctuation.
func (f *slipFinder) repeatedAdjustment(o *tx.IssueAllowances) {
	company := cmp.Or(o.Beneficiary, o.To)
	var document string
	var gross bool
	earlier := f.adjustmentLots(company, o.Instrument)
	var signed map[adjustment]tx.Tonnes
	if len(earlier) > 0 {
		signed = f.signedAdjustments(f.listing(o.Instrument).Vintage)
	}
	for _, l := range append(earlier, f.adjustments[company]...) {
		if l.Instrument != o.Instrument || l.Document == o.Document {
			continue
		}
		// A lot has fewer tonnes than were signed if the allocation is cut.
		if cmp.Or(signed[adjustment{l.Height, company, l.Document}], l.Tonnes) != o.Tonnes {
			continue
		}
		document = l.Document
		gross = bytes.Equal(l.TableSha256, o.TableSha256) || withoutPunctuation(l.Document) == withoutPunctuation(o.Document)
		if gross {
			break
		}
	}
	if document != "" {
		f.repeats(textf("Adjustment of %s for %s", "%[2]s的%[1]s调整量", o.Instrument, company), o.Tonnes, document, gross)
	}
	f.adjustments[company] = append(f.adjustments[company], tx.Lot{Instrument: o.Instrument, Tonnes: o.Tonnes,
		Document: o.Document, TableSha256: o.TableSha256})
}

func withoutPunctuation(document string) string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return strings.Join(strings.FieldsFunc(parse.Key(document), isSeparator), "")
}

// repeatedRelease finds an equal release to the company. One before the company's last issue counts only under the same
// number with other punctuation, because a pre-allocation is often exactly half of the whole.
//
// Scripts release instalments one by one, and must not be stopped. So an equal amount alone is gross only in a table.
func (f *slipFinder) repeatedRelease(o *tx.TransferByLaw, inTable bool) {
	if o.GetKind() != tx.Release {
		return
	}
	issuedSince := false
	for _, m := range slices.Backward(f.movements(o.From, o.Instrument)) {
		if m.Kind == movement.Allocation && (m.Counterparty == o.To || m.Counterparty == "") { // a table names no company
			issuedSince = true
		}
		equal := m.Kind == movement.Release && m.Counterparty == o.To && -m.Tonnes == o.Tonnes && m.Document != o.Document
		sameNumber := equal && withoutPunctuation(m.Document) == withoutPunctuation(o.Document)
		if sameNumber || (equal && !issuedSince) {
			name := textf("Release of %s to %s", "向%[2]s释放%[1]s的数量", o.Instrument, o.To)
			f.repeats(name, o.Tonnes, m.Document, sameNumber || inTable)
			return
		}
	}
}

func (f *slipFinder) repeats(name Text, tonnes tx.Tonnes, document string, gross bool) {
	digits := tx.Grouped(int64(tonnes))
	f.slips = append(f.slips, Slip{Value: digits, Gross: gross, Text: Text{
		EN: fmt.Sprintf("%s: %s t repeats that of document %s.", name.EN, digits, document),
		ZH: fmt.Sprintf("%s为%s吨，与文号%s重复。", name.ZH, digits, document),
	}})
}

// adjustmentLots returns a company's adjustments. One query serves all rows of a table.
func (l *ledger) adjustmentLots(company, instrument string) (own []tx.Lot) {
	if !l.mayRead(company, tx.RegionDepartment) {
		return nil
	}
	all := list(l, instrument, func(cursor string) ([]tx.Lot, api.Page, error) {
		out, err := l.client.ListLots(l.ctx, &api.ListLotsRequest{Instrument: instrument, Cursor: cursor})
		return out.GetLots(), out.GetPage(), err
	})
	for _, lot := range all {
		// A lot without a table comes from a cut or a correction.
		if lot.Stage == tx.Adjustment && len(lot.TableSha256) > 0 && cmp.Or(lot.Beneficiary, lot.To) == company {
			own = append(own, lot)
		}
	}
	return own
}

type adjustment struct {
	height            uint64
	company, document string
}

// signedAdjustments returns by how much each correction has changed a year's allocations, before any cut.
func (l *ledger) signedAdjustments(year tx.Year) map[adjustment]tx.Tonnes {
	return get(l, year, func() (map[adjustment]tx.Tonnes, error) {
		in := corrections.ListPartyCorrectionsRequest{Kind: "allocation", Year: year}
		records, err := corrected.OfParty(l.ctx, l.client, in)
		all := map[adjustment]tx.Tonnes{}
		for _, r := range records {
			change := find(r.Changes, func(c tx.ValueChange) bool { return c.Name == "allocation" })
			before, e1 := strconv.ParseInt(change.Before, 10, 64)
			after, e2 := strconv.ParseInt(change.After, 10, 64)
			if e1 == nil && e2 == nil {
				all[adjustment{r.Height, r.Subject, r.Document}] = tx.Tonnes(after - before)
			}
		}
		return all, err
	})
}

func (l *ledger) movements(party, instrument string) []tx.Movement {
	if !l.mayRead(party) {
		return nil
	}
	return list(l, []any{party, instrument}, func(cursor string) ([]tx.Movement, api.Page, error) {
		in := &movements.ListMovementsRequest{Party: party, Instrument: instrument, Cursor: cursor}
		out, err := movements.NewMovementsClient(l.client.Conn()).ListMovements(l.ctx, in)
		return out.GetMovements(), out.GetPage(), err
	})
}
