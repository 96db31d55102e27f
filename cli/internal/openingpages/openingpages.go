// Package openingpages cuts the rows of an opening position into pages.
package openingpages

import (
	"fmt"
	"reflect"
	"slices"

	"carbonledger/state"
	"carbonledger/tx"
)

// An interrupted opening resumes by cutting the same rows again, so these never change for a protocol version.
const (
	// maxBytes keeps a page's transaction within the size limit.
	maxBytes = 55_000
	// maxRows keeps it within the work limit, unless its accounts have unusually many keys.
	maxRows = 700
)

// Cut returns the encoded pages for a network whose genesis document has a protocol version. Unlike the version in
// force, that one is known offline and cannot change during an opening.
func Cut(all *tx.OpeningPage, genesisVersion uint32) ([][]byte, error) {
	var pages [][]byte
	var page tx.OpeningPage
	size, count := 0, 0
	flush := func() error {
		raw, err := page.Marshal()
		if err != nil {
			return fmt.Errorf("position: encode page %d: %w", len(pages)+1, err)
		}
		pages, page, size, count = append(pages, raw), tx.OpeningPage{}, 0, 0
		return nil
	}
	from, to := reflect.ValueOf(all).Elem(), reflect.ValueOf(&page).Elem()
	for _, i := range fieldOrder(all) {
		rows := from.Field(i)
		for k := range rows.Len() {
			more := rows.Index(k).Addr().Interface().(interface{ Size() int }).Size() + 5 // tag and length
			if size+more > maxBytes || count == maxRows && genesisVersion >= state.WorkLimitsSince {
				if err := flush(); err != nil {
					return nil, err
				}
			}
			to.Field(i).Set(reflect.Append(to.Field(i), rows.Index(k)))
			size, count = size+more, count+1
		}
	}
	if size == 0 {
		return pages, nil
	}
	err := flush()
	return pages, err
}

// fieldOrder is the order in which the fields are cut. Pledges and freezes go last if one of them is of CCER, because
// they must follow the holdings that they encumber.
func fieldOrder(all *tx.OpeningPage) []int {
	batches := map[string]bool{}
	for _, h := range all.CcerHoldings {
		batches[h.Batch] = true
	}
	for _, h := range all.Holdings { // an instrument wins over a batch of the same name
		delete(batches, h.Instrument)
	}
	ofCCER := slices.ContainsFunc(all.Pledges, func(r tx.PledgeRecord) bool { return batches[r.Instrument] }) ||
		slices.ContainsFunc(all.Freezes, func(r tx.FreezeRecord) bool { return batches[r.Instrument] })
	var first, last []int
	for i, field := range reflect.VisibleFields(reflect.TypeFor[tx.OpeningPage]()) {
		if ofCCER && (field.Name == "Pledges" || field.Name == "Freezes") {
			last = append(last, i)
		} else {
			first = append(first, i)
		}
	}
	return append(first, last...)
}
