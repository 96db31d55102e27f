// Package movements serves the movements of accounts, and the annexes of statements. Clients call NewMovementsClient
// with api.Client.Conn.
package movements

import (
	"context"
	"math"

	"carbonledger/internal/movement"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/node/internal/statement"
	"carbonledger/tx"
)

// View is what these queries read from the ledger.
type View interface {
	statement.Ledger
	Founded() tx.Instant
	HasInstrument(code string) bool
	HasBatch(code string) (bool, error)
	HeightAt(at tx.Instant) (uint64, error)
	Parties(role tx.Role, region, after string, limit int) ([]tx.Party, int, string, error)
}

func init() {
	const own, all = api.ScopeOwn, api.ScopeAll
	// As for ListStatement.
	read := api.Rights{Entity: own, Region: own, Registry: all, Exchange: own, Bank: own, CCER: own, Auditor: all}
	api.Register(api.Module{
		Service:  &_Movements_serviceDesc,
		Handlers: func(s *api.Server) any { return handlers{s} },
		Methods: []api.Method{
			{Name: "ListMovements", Route: "/v1/movements", Read: read},
			{Name: "GetStatementAnnex", Read: read},
		},
	})
}

type handlers struct{ server *api.Server }

func (in *ListMovementsRequest) check() error {
	for _, day := range []tx.Day{in.From, in.To} {
		if day != 0 && !day.Valid() {
			return api.BadRequest("from, to: %d is no day: give YYYYMMDD", int32(day))
		}
	}
	if in.To != 0 && in.To < in.From {
		return api.BadRequest("from %s is after to %s", in.From, in.To)
	}
	if in.Kind != "" && movement.Chinese[in.Kind] == "" {
		return api.BadRequest("kind %.64q is unknown: use one such as purchase or surrender, or list without it to see the kinds", in.Kind)
	}
	return nil
}

// checkInstrument keeps a mistyped code from passing for one without movements.
func checkInstrument(v View, code string) error {
	if code == "" || v.HasInstrument(code) {
		return nil
	}
	found, err := v.HasBatch(code)
	if err == nil && !found {
		return api.NotFound(v.Head().Height, "there is no instrument or batch %.64q", code)
	}
	return err
}

func (h handlers) ListMovements(ctx context.Context, in *ListMovementsRequest) (*ListMovementsResponse, error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	p := &page{in: in, meter: readwork.FromContext(ctx)}
	items, header, err := api.List(ctx, h.server, in, in.Party,
		func(v View, after string, limit int) ([]tx.Movement, int, string, error) {
			if err := checkInstrument(v, in.Instrument); err != nil {
				return nil, 0, "", err
			}
			caller := api.RightsOfCaller(ctx)
			everybody, _ := caller.Reads("ListMovements", "", "")
			p.view, p.limit, p.party = v, limit, in.Party
			p.source = statement.Source{Ledger: v, Own: !everybody, Meter: p.meter}
			if !everybody {
				p.party = caller.Party()
			}
			start := p.meter.Resume("movements", after)
			next, err := p.fill(start.After)
			if next != "" && len(p.items) < limit {
				next = start.Suspend(next, next)
			}
			return p.items, -1, next, err
		})
	return &ListMovementsResponse{Page: header, Movements: items, Opening: p.opening}, err
}

// Each calls take with every movement of some parties in a local ledger: party by party, and oldest first. With own,
// the movements show only what each party itself may read.
func Each(v View, parties []string, own bool, take func(tx.Movement) error) error {
	source := &statement.Source{Ledger: v, Own: own}
	for _, party := range parties {
		size, _, err := v.StatementAt(v.Head().Height, party, math.MaxUint64, 0)
		if err != nil {
			return err
		}
		r, err := source.Open(party, 0, size)
		for err == nil && r.More() {
			var all []tx.Movement
			all, err = r.Next()
			for i := 0; err == nil && i < len(all); i++ {
				err = take(all[i])
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (h handlers) GetStatementAnnex(ctx context.Context, in *GetStatementAnnexRequest) (*GetStatementAnnexResponse, error) {
	if in.Party == "" {
		return nil, api.BadRequest("party: name the account")
	}
	annex, err := api.Query(ctx, h.server, in, in.Party, func(v View, height uint64) (*tx.Extract, error) {
		size, _, err := v.StatementAt(height, in.Party, math.MaxUint64, 0)
		if err != nil {
			return nil, err
		}
		if in.Until == 0 || in.After > in.Until || in.Until > size {
			return nil, api.BadRequest("after %d, until %d: name entries among the %d of the statement", in.After, in.Until, size)
		}
		return statement.Annex(v, in.Party, in.After, in.Until, readwork.FromContext(ctx))
	})
	if err != nil {
		return nil, err
	}
	signed, err := h.server.SignExtract(ctx, annex)
	return &GetStatementAnnexResponse{Annex: signed, Until: in.After + uint64(len(annex.Annex.Entries))}, err
}
