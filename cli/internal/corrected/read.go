// Package corrected reads corrections and their consequences for commands, the desk and the site. A validator that is
// older than these queries has none, which is not an error.
package corrected

import (
	"cmp"
	"context"
	"slices"

	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/corrections"
	"carbonledger/tx"
)

// Since is the first protocol version with corrections.
const Since = 3

// Client returns the service's client.
func Client(c *api.Client) corrections.CorrectionsClient {
	return corrections.NewCorrectionsClient(c.Conn())
}

// supported treats a list that the validator does not have as empty.
func supported[T any](items []T, err error) ([]T, error) {
	if corrections.IsUnsupported(err) {
		return nil, nil
	}
	return items, err
}

// Public returns public records, oldest first.
func Public(ctx context.Context, c *api.Client, in corrections.ListCorrectionsRequest) ([]tx.CorrectionRecord, error) {
	records, err := supported(paging.List(ctx, Client(c).ListCorrections, &in,
		(*corrections.ListCorrectionsResponse).GetCorrections))
	slices.Reverse(records)
	return records, err
}

// OfParty returns the records that the client's party may read, oldest first.
func OfParty(ctx context.Context, c *api.Client, in corrections.ListPartyCorrectionsRequest) ([]tx.CorrectionRecord, error) {
	records, err := supported(paging.List(ctx, Client(c).ListPartyCorrections, &in,
		(*corrections.ListPartyCorrectionsResponse).GetCorrections))
	slices.SortStableFunc(records, func(a, b tx.CorrectionRecord) int { return cmp.Compare(a.Height, b.Height) })
	return WithoutCopies(records), err
}

// WithoutCopies drops the copies of a record that the ledger keeps for the statements of further parties.
func WithoutCopies(records []tx.CorrectionRecord) []tx.CorrectionRecord {
	holder := map[string]string{}
	return slices.DeleteFunc(records, func(r tx.CorrectionRecord) bool {
		party := r.Party
		if r.Kind == "deposit" || r.Kind == "withdrawal" { // one reference can have equal payments of several parties
			return false
		}
		r.Number, r.Public, r.Party = 0, false, ""
		content := r.String()
		holder[content] = cmp.Or(holder[content], party)
		return holder[content] != party
	})
}

// OfReceipt returns the records that a transaction wrote.
func OfReceipt(ctx context.Context, c *api.Client, r *tx.Receipt) ([]tx.CorrectionRecord, error) {
	return OfParty(ctx, c, corrections.ListPartyCorrectionsRequest{Id: r.Id, MinHeight: r.Height})
}

// Preview returns the records that a dry run would write once everybody has signed.
func Preview(ctx context.Context, c *api.Client, dryRun []byte) ([]tx.CorrectionRecord, error) {
	out, err := Client(c).PreviewCorrections(ctx, &corrections.PreviewCorrectionsRequest{Transaction: dryRun})
	if corrections.IsUnsupported(err) {
		return nil, nil
	}
	return WithoutCopies(out.GetCorrections()), err
}

// Details returns the details of obligations. Zero values do not filter.
func Details(ctx context.Context, c *api.Client, entity string, year tx.Year) ([]tx.ObligationDetail, error) {
	return supported(paging.List(ctx, Client(c).ListObligationDetails,
		&corrections.ListObligationDetailsRequest{Entity: entity, Year: year},
		(*corrections.ListObligationDetailsResponse).GetDetails))
}

// Cuts returns the cuts in force. Zero values do not filter.
func Cuts(ctx context.Context, c *api.Client, entity string, year tx.Year) ([]tx.AllocationCut, error) {
	return supported(paging.List(ctx, Client(c).ListAllocationCuts,
		&corrections.ListAllocationCutsRequest{Entity: entity, Year: year},
		(*corrections.ListAllocationCutsResponse).GetCuts))
}

// Credit returns an entity's unused credit.
func Credit(ctx context.Context, c *api.Client, entity string) (tx.Tonnes, error) {
	credits, err := supported(paging.List(ctx, Client(c).ListObligationCredits,
		&corrections.ListObligationCreditsRequest{Entity: entity},
		(*corrections.ListObligationCreditsResponse).GetCredits))
	if len(credits) == 0 {
		return 0, err
	}
	return credits[0].Tonnes, nil
}
