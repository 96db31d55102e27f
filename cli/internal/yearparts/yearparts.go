// Package yearparts divides the steps of a data year into transactions that stay within the work limit. The commands
// and the desk share it.
package yearparts

import (
	"context"
	"crypto/sha256"
	"slices"

	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/state/emission"
	"carbonledger/tx"
)

// Before returns the transactions that must precede a firm's verification, or with nil its annual report. It returns
// none if the ledger would refuse the operation as a whole and say why. evidence is the firm's, if the caller has read it.
func Before(ctx context.Context, c emissions.EmissionsClient, firm string, year tx.Year, verification *tx.SubmitVerification,
	evidence []tx.Evidence,
) ([][]tx.Operation, error) {
	y, err := c.GetEmissionYear(ctx, &emissions.GetEmissionYearRequest{Year: year, Party: firm})
	if err != nil {
		return nil, unlessUnreadable(err)
	}
	if !slices.ContainsFunc(y.Firm.Months, func(m tx.FacilityMonths) bool { return verification != nil || m.Filed != m.Summarized }) {
		return nil, nil
	}
	published, err := c.GetEdition(ctx, &emissions.GetEditionRequest{Year: year, MinHeight: y.Height})
	if err != nil {
		return nil, err
	}
	e, err := edition.Decode(published.Content)
	if err == nil && evidence == nil {
		evidence, err = paging.List(ctx, c.ListEvidence,
			&emissions.ListEvidenceRequest{Year: year, Party: firm, MinHeight: y.Height},
			(*emissions.ListEvidenceResponse).GetEvidence)
	}
	if err != nil {
		return nil, err
	}
	parts, no := emission.PlanParts(e, published.Edition.Number, &y.Firm, evidence, verification)
	if no != nil {
		return nil, &no.Rejection
	}
	return parts, nil
}

// unlessUnreadable drops an error that must not stop an operation: the ledger gives the better reason for refusing it,
// and a key may sign without the right to read.
func unlessUnreadable(err error) error {
	if api.IsNotFound(err) || api.IsDenied(err) {
		return nil
	}
	return err
}

// IsPart reports whether a transaction only computes in advance of a report or a verification.
func IsPart(operations []tx.Operation) bool {
	return !slices.ContainsFunc(operations, func(o tx.Operation) bool {
		return o.GetSummarizeMonth() == nil && o.GetVerifyFacility() == nil
	})
}

// Estimates for a table, in units of work. The ledger allows 100 rows and 30,000 units.
const (
	tableRows, tableWork  = 100, 27_000
	rowWork, facilityWork = 50, 70
	bytesPerUnit          = 100
)

// Tables divides a table by the size of its firms. Without a client it counts only the rows.
func Tables(ctx context.Context, c emissions.EmissionsClient, o *tx.DrawTable) (tables []*tx.DrawTable, err error) {
	size := map[string]int{}
	if c != nil && len(o.Entries) > 1 {
		in := emissions.ListEmissionResultsRequest{Year: o.Year}
		if o.Stage == tx.PreAllocation {
			in.Year--
		}
		if err := unlessUnreadable(paging.Each(func(cursor string) (api.Page, error) {
			in.Cursor = cursor
			out, err := c.ListEmissionResults(ctx, &in)
			for _, v := range out.GetResults() {
				size[v.Entity] = facilityWork*len(v.Results) + v.Size()/bytesPerUnit
			}
			return out.GetPage(), err
		})); err != nil {
			return nil, err
		}
	}
	for _, entries := range chunk(o.Entries, tableWork, func(e tx.TableEntry) int {
		return max(rowWork+size[e.Entity], tableWork/tableRows)
	}) {
		table := *o
		table.Entries = entries
		tables = append(tables, &table)
	}
	return tables, nil
}

// Confirmations of the largest verifications fit the work limit of one transaction.
const Confirmations = 20

// Split divides operations that fit one transaction by size, but may not by work: filings, confirmations and tables.
func Split(operations []tx.Operation) [][]tx.Operation {
	// In values of a month. A filing costs some more, because it also reads other months.
	const transaction, filing = 500, 40
	return chunk(operations, transaction, func(o tx.Operation) int {
		switch {
		case o.GetFileEvidence() != nil:
			return filing + len(o.GetFileEvidence().Readings)
		case o.GetConfirmVerification() != nil:
			return transaction / Confirmations
		case o.GetDrawTable() != nil:
			return transaction
		}
		return 0
	})
}

// chunk divides items into runs of at most a weight, or of a single item. No items give one empty run.
func chunk[T any](items []T, most int, weight func(T) int) (runs [][]T) {
	from, sum := 0, 0
	for i, item := range items {
		if sum += weight(item); sum > most && i > from {
			runs, from, sum = append(runs, items[from:i:i]), i, weight(item)
		}
	}
	return append(runs, items[from:])
}

// HashTable recomputes the hash by which IssueTable names a table.
func HashTable(t tx.AllocationTable) []byte {
	t.Sha256, t.Drawn, t.Issued = nil, 0, 0
	raw, _ := t.Marshal() // it was decoded from these bytes
	sum := sha256.Sum256(raw)
	return sum[:]
}
