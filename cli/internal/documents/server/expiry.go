package server

import (
	"context"

	"carbonledger/cli/internal/expiry"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// keyEnd reads when the service's own key expires.
func (s *Server) keyEnd(ctx context.Context) (tx.Instant, error) {
	answer, err := s.ledger.GetParty(ctx, &api.GetPartyRequest{Id: s.config.Ledger.Party})
	if err != nil {
		return 0, err
	}
	own := s.config.Ledger.Key.Public()
	for _, k := range answer.Party.Keys {
		if k.Key.Equal(&own) {
			return k.ValidUntil, nil
		}
	}
	return 0, expiry.ErrKeyNotShown
}
