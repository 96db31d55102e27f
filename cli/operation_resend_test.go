package cli_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// forgetful books the first request and loses its receipt. It then refuses some requests, which ends the client's own
// attempts with an unknown outcome.
type forgetful struct {
	*clitest.Solo
	requests atomic.Int64
	refusals int64
}

func (f *forgetful) Submit(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	n := f.requests.Add(1)
	if n > 1 && n <= 1+f.refusals {
		return nil, &tx.Rejection{Reason: tx.UnknownCounterparty}
	}
	receipts, err := f.Solo.Submit(ctx, raws)
	if n == 1 {
		return nil, errors.Join(api.ErrUnknownOutcome, err)
	}
	return receipts, err
}

// The steps of "practice start" are commands with --resend.
func TestResendAfterAnUnknownOutcome(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, test := range []struct {
		flags    string
		refusals int64
		code     int
	}{
		{"", 1, exit.Unknown},
		{"--resend", 1, exit.Done},
		{"--resend", 1000, exit.Unknown},
	} {
		s := clitest.NewSolo(t)
		address := serveBackend(t, &forgetful{Solo: s, refusals: test.refusals})
		r := clitest.Run(append(strings.Fields("deposit --to entity-1 --yuan 5 --yes --party bank "+test.flags), "--pending", t.TempDir(),
			"--api", address, "--genesis", s.Genesis, "--key", s.Dir+"/keys/bank.key", "--cosign", s.Dir+"/keys/bank-2.key")...)
		if r.Code != test.code {
			t.Errorf("%+v: %+v", test, r)
		}
		wantAll(t, clitest.MustRun(t, s.As("bank", "query", "money", "--json")...), `"yuan":"5.00"`)
	}
}
