package previewed

import (
	"context"
	"crypto/rand"

	"carbonledger/cli/access"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// RefusalOfPrepared says why the ledger would refuse a waiting transaction of --party. It is empty if no cause is known.
func RefusalOfPrepared(ctx context.Context, cmd *cobra.Command, g *access.Flags, c *api.Client, p *tx.Prepared) string {
	if p.State != tx.PreparedWaiting || p.Party != g.Party {
		return ""
	}
	f, e1 := g.Founding()
	key, e2 := g.OpenKey(cmd, g.Key)
	if e1 != nil || e2 != nil {
		return ""
	}
	body := &tx.Body{ChainId: f.ChainID, Party: p.Party, Reference: rand.Text(), Expiry: p.Lapses, Operations: p.Operations}
	out, err := preview.Check(ctx, c, f.Hash, body, key)
	if err != nil {
		return ""
	}
	return (&Answer{*out}).Refusal()
}
