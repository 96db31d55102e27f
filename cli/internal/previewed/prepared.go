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

// mostTried bounds the previews of one list, each of which costs a signature and a query.
const mostTried = 50

// PreparedList tries the prepared transactions that one command lists.
type PreparedList struct{ tried int }

// Refusal says why the ledger would refuse a waiting transaction of --party. It is empty for one that can succeed,
// and for one that was not checked.
func (l *PreparedList) Refusal(ctx context.Context, cmd *cobra.Command, g *access.Flags, c *api.Client, p *tx.Prepared,
) (refusal string, checked bool) {
	if p.State != tx.PreparedWaiting || p.Party != g.Party {
		return "", false
	}
	l.tried++
	if l.tried > mostTried || !tx.KnownOperations(p.Operations...) {
		return "", false
	}
	f, e1 := g.Founding()
	key, e2 := g.OpenKey(cmd, g.Key)
	if e1 != nil || e2 != nil {
		return "", false
	}
	body := &tx.Body{ChainId: f.ChainID, Party: p.Party, Reference: rand.Text(), Expiry: p.Lapses, Operations: p.Operations}
	out, err := preview.Check(ctx, c, f.Hash, body, key)
	if err != nil || out.Verdict == preview.NotChecked {
		return "", false
	}
	return (&Answer{PreviewResponse: *out}).Refusal(), true
}
