package cli_test

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// rationed is a node whose quota has room for five transactions.
type rationed struct{ *clitest.Solo }

func (r rationed) Submit(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	if int(r.Ledger.Head().Transactions)+len(raws) > 5 {
		return nil, overQuota
	}
	return r.Solo.Submit(ctx, raws)
}

func TestSubmitUsesTheRestOfAQuota(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t)
	server, err := api.NewServer(api.Config{Listen: "127.0.0.1:0"}, rationed{s})
	if err != nil {
		t.Fatal(err)
	}
	server.SetProblem("")
	go func() { _ = server.Serve() }()
	defer func() { _ = server.Shutdown(t.Context()) }()
	args := []string{"submit", "--journal", filepath.Join(t.TempDir(), "journal")}
	for i := range 8 {
		args = append(args, s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", fmt.Sprint(i+1)))
	}
	clitest.MustFail(t, exit.Failed, "5 of 8 have receipts", append(args, "--api", server.Address())...)
	clitest.MustRun(t, append(args, "--api", s.Address)...)
	if booked := s.Ledger.Head().Transactions; booked != 8 {
		t.Errorf("%d were booked", booked)
	}
}
