// Package corrections serves the queries about amendments, corrections and their consequences. Clients call
// NewCorrectionsClient with api.Client.Conn.
package corrections

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/node/api"
	"carbonledger/tx"
)

type record = tx.CorrectionRecord

// View is what these queries read from the ledger.
type View interface {
	Party(id string) (tx.Party, bool, error)
	WithOrigins(party string) ([]string, error)
	PublicCorrections(keep func(*record) bool, after string, limit int) ([]record, int, string, error)
	Corrections(also []string, keep func(*record) bool, after string, limit int) ([]record, int, string, error)
	PreviewCorrections(raw []byte, reads func(party string) bool) ([]record, error)
	ObligationDetails(year tx.Year, entity, after string, limit int) ([]tx.ObligationDetail, int, string, error)
	ObligationCredits(entity, after string, limit int) ([]tx.ObligationCredit, int, string, error)
	AllocationCuts(year tx.Year, entity, after string, limit int) ([]tx.AllocationCut, int, string, error)
}

func init() {
	const own, part, all = api.ScopeOwn, api.ScopePart, api.ScopeAll
	confidential := api.Rights{Entity: own, Region: api.ScopeRegion, Registry: all, Exchange: own, Bank: own, CCER: own, Auditor: all}
	api.Register(api.Module{
		Service:  &_Corrections_serviceDesc,
		Handlers: func(s *api.Server) any { return handlers{s} },
		Methods: []api.Method{
			{Name: "ListCorrections", Route: "/v1/corrections", Read: api.Public()},
			{Name: "ListPartyCorrections", Route: "/v1/party-corrections", Read: confidential},
			{Name: "PreviewCorrections", Read: confidential},
			{Name: "ListObligationDetails", Route: "/v1/obligation-details", Read: api.Public()},
			{Name: "ListObligationCredits", Route: "/v1/obligation-credits", Read: confidential},
			{Name: "ListAllocationCuts", Route: "/v1/allocation-cuts", Read: api.Rights{
				Anonymous: part, Entity: part, Region: part, Registry: all, Exchange: part, Bank: part, CCER: part, Auditor: all,
				Validator: part,
			}},
		},
	})
}

// IsUnsupported reports whether an error came from a validator that is older than this service. Its ledger has no
// corrections.
func IsUnsupported(err error) bool { return status.Code(err) == codes.Unimplemented }

type handlers struct{ server *api.Server }

// filter is a request for records.
type filter interface {
	GetParty() string
	GetKind() string
	GetSubject() string
	GetYear() tx.Year
}

func checkOptionalYear(year tx.Year) error {
	if year == 0 {
		return nil
	}
	return api.CheckYear(year)
}

func checkFilter(f filter) error {
	const maxBytes = 256
	if len(f.GetKind()) > maxBytes || len(f.GetSubject()) > maxBytes {
		return api.BadRequest("kind and subject may each have at most %d bytes", maxBytes)
	}
	return checkOptionalYear(f.GetYear())
}

func matcher(v View, f filter) (func(*record) bool, error) {
	party, kinds, year := f.GetParty(), strings.Split(f.GetKind(), ","), f.GetYear()
	firms, err := v.WithOrigins(party)
	// A merged firm is the subject of its successors' records. Any other party could name a session after it.
	var successors []string
	for a := (tx.Party{Successor: party}); a.Successor != "" && err == nil; {
		a, _, err = v.Party(a.Successor)
		successors = append(successors, a.Id)
	}
	return func(r *record) bool {
		concerns := slices.Contains(firms, r.Party) || slices.Contains(firms, r.Subject) && slices.Contains(successors, r.Party)
		return (party == "" || r.Sender == party || concerns) &&
			(f.GetKind() == "" || slices.Contains(kinds, r.Kind)) &&
			(f.GetSubject() == "" || r.Subject == f.GetSubject()) &&
			(year == 0 || r.Year == year || r.BookedYear == year)
	}, err
}

func (h handlers) ListCorrections(ctx context.Context, in *ListCorrectionsRequest) (*ListCorrectionsResponse, error) {
	if err := checkFilter(in); err != nil {
		return nil, err
	}
	items, page, err := api.List(ctx, h.server, in, in.Party, func(v View, after string, limit int) ([]record, int, string, error) {
		matches, err := matcher(v, in)
		if err != nil {
			return nil, 0, "", err
		}
		return v.PublicCorrections(matches, after, limit)
	})
	return &ListCorrectionsResponse{Page: page, Corrections: items}, err
}

func (h handlers) ListPartyCorrections(ctx context.Context, in *ListPartyCorrectionsRequest) (*ListPartyCorrectionsResponse, error) {
	if err := checkFilter(in); err != nil {
		return nil, err
	}
	if len(in.Id) != 0 && len(in.Id) != len(tx.ID{}) {
		return nil, api.BadRequest("id must have %d bytes", len(tx.ID{}))
	}
	delegation := api.Delegation[View]{Party: in.Party, Covers: func(v View, reader string) (bool, error) {
		a, _, err := v.Party(reader)
		if err != nil || a.Role == tx.SettlementBank { // it gets the records that it sent
			return err == nil, err
		}
		return succeeds(v, reader, in.Party)
	}}
	items, page, err := api.ListDelegated(ctx, h.server, in, delegation,
		func(v View, delegate, after string, limit int) ([]record, int, string, error) {
			matches, e1 := matcher(v, in)
			origins, e2 := v.WithOrigins(delegate)
			if err := errors.Join(e1, e2); err != nil {
				return nil, 0, "", err
			}
			return v.Corrections(origins, func(r *record) bool {
				return matches(r) && (len(in.Id) == 0 || bytes.Equal(r.Transaction, in.Id)) && disclose(ctx, v, r)
			}, after, limit)
		})
	return &ListPartyCorrectionsResponse{Page: page, Corrections: items}, err
}

func (h handlers) PreviewCorrections(ctx context.Context, in *PreviewCorrectionsRequest) (*PreviewCorrectionsResponse, error) {
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*PreviewCorrectionsResponse, error) {
		all, err := v.PreviewCorrections(in.Transaction, func(party string) bool { return readsTransactions(ctx, party) })
		if no, refused := errors.AsType[*tx.Rejection](err); refused {
			return nil, api.BadRequest("the transaction cannot be previewed: %v", no)
		}
		out := &PreviewCorrectionsResponse{Height: height}
		for _, r := range all {
			if disclose(ctx, v, &r) {
				out.Corrections = append(out.Corrections, r)
			}
		}
		return out, err
	})
}

func (h handlers) ListObligationDetails(ctx context.Context, in *ListObligationDetailsRequest) (*ListObligationDetailsResponse, error) {
	if err := checkOptionalYear(in.Year); err != nil {
		return nil, err
	}
	items, page, err := api.List(ctx, h.server, in, in.Entity,
		func(v View, after string, limit int) ([]tx.ObligationDetail, int, string, error) {
			return v.ObligationDetails(in.Year, in.Entity, after, limit)
		})
	return &ListObligationDetailsResponse{Page: page, Details: items}, err
}

func (h handlers) ListObligationCredits(ctx context.Context, in *ListObligationCreditsRequest) (*ListObligationCreditsResponse, error) {
	items, page, err := api.List(ctx, h.server, in, in.Entity,
		func(v View, after string, limit int) ([]tx.ObligationCredit, int, string, error) {
			return v.ObligationCredits(in.Entity, after, limit)
		})
	return &ListObligationCreditsResponse{Page: page, Credits: items}, err
}

func (h handlers) ListAllocationCuts(ctx context.Context, in *ListAllocationCutsRequest) (*ListAllocationCutsResponse, error) {
	if err := checkOptionalYear(in.Year); err != nil {
		return nil, err
	}
	var hidden []string
	items, page, err := api.List(ctx, h.server, in, in.Entity,
		func(v View, after string, limit int) ([]tx.AllocationCut, int, string, error) {
			cuts, total, next, err := v.AllocationCuts(in.Year, in.Entity, after, limit)
			// The read log names one party for a request, so only a request for one entity shows its tonnes.
			if in.Entity == "" || !readsHoldings(ctx, v, in.Entity) {
				hidden = []string{"withheld"}
				for i := range cuts {
					cuts[i].Withheld = 0
				}
			}
			return cuts, total, next, err
		})
	page.Hidden = hidden
	return &ListAllocationCutsResponse{Page: page, Cuts: items}, err
}
