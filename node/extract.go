package node

import (
	"context"
	"errors"

	"carbonledger/node/api"
	"carbonledger/tx"
)

var _ api.ExtractSigner = (*backend)(nil)

func (b *backend) SignExtracts(ctx context.Context, extracts []*tx.Extract) ([]tx.SignedExtract, error) {
	if b.n.publisher == nil {
		return nil, errors.New("this network publishes no log")
	}
	return b.n.publisher.SignExtracts(ctx, extracts)
}
