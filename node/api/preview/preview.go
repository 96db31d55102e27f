// Package preview serves what transactions would do once everybody has signed them. Go programs call Check or Ask.
package preview

import (
	"context"

	"carbonledger/internal/previewing"
	"carbonledger/internal/refusal"
	"carbonledger/node/api"
)

// View is what the service needs of the ledger.
type View interface {
	Preview(parts []previewing.Part, since uint64, reader previewing.Reader) (*previewing.Result, error)
}

func init() {
	const part, all = api.ScopePart, api.ScopeAll
	api.Register(api.Module{
		Service:  &_Previews_serviceDesc,
		Handlers: func(s *api.Server) any { return handlers{s} },
		Methods: []api.Method{{Name: "Preview", Read: api.Rights{
			Anonymous: part, Entity: part, Region: part, Registry: all, Exchange: part, Bank: part, CCER: part, Auditor: all,
			Validator: part,
		}}},
	})
}

type handlers struct{ server *api.Server }

func (h handlers) Preview(ctx context.Context, in *PreviewRequest) (*PreviewResponse, error) {
	if n := len(in.Parts); n == 0 || n > previewing.MaxParts {
		return nil, api.BadRequest("parts: give from 1 to %d transactions, not %d", previewing.MaxParts, n)
	}
	parts := make([]previewing.Part, len(in.Parts))
	for i, part := range in.Parts {
		parts[i] = previewing.Part(part)
		if len(part.transaction()) == 0 {
			return nil, api.BadRequest("part %d is empty: give dry_run, signed or both", i)
		}
	}
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*PreviewResponse, error) {
		caller := api.RightsOfCaller(ctx)
		r, err := v.Preview(parts, in.SinceHeight, caller)
		if err != nil {
			return nil, err
		}
		r.Disclosed = append(r.Disclosed, caller.Conceal(&r.AsSigned, in.Parts[r.AsSignedPart].transaction()))
		if r.Rejection != nil {
			r.Rejection.Work, r.Rejection.Stored = 0, 0
			r.Disclosed = append(r.Disclosed, caller.Conceal(r.Rejection, in.Parts[r.RejectedPart].transaction()))
			r.Note = refusal.Sentence(r.Rejection.Rejection())
		}
		caller.Log(r.Disclosed)
		return response(r, height), nil
	})
}

func (p *Part) transaction() []byte {
	if len(p.DryRun) > 0 {
		return p.DryRun
	}
	return p.Signed
}

func response(r *previewing.Result, height uint64) *PreviewResponse {
	out := &PreviewResponse{
		Height: height, Booked: r.Booked, Rejection: r.Rejection, AsSigned: r.AsSigned, Orders: r.Orders,
		Explanation: r.Note.String(), ExplanationChinese: r.Note.Chinese(), SinceHeight: r.Since, Omitted: uint32(r.Omitted),
	}
	if r.Rejection != nil {
		out.Verdict, out.RejectedPart = Rejected, uint32(r.RejectedPart)
	} else if r.Checked {
		out.Verdict = Accepted
	}
	for _, s := range r.Missing {
		out.Missing = append(out.Missing, Signer(s))
	}
	for _, f := range r.Changes {
		out.Changes = append(out.Changes, Figure(f))
	}
	for _, f := range r.Outdated {
		out.Outdated = append(out.Outdated, Figure(f))
	}
	for _, record := range r.Records {
		out.Records = append(out.Records, Record(record))
	}
	return out
}
