package cli_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"sync/atomic"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/localnet"
	"carbonledger/internal/longtest"
	"carbonledger/internal/voterchain"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

// changingVoters signs two extracts at a time, and changes its voters before one of these rounds. Checkpoints and
// signatures carry the name of the voters that made them.
type changingVoters struct {
	*clitest.Solo
	changeAt int64
	rounds   atomic.Int64
	together atomic.Bool
}

func (b *changingVoters) voters() string {
	return base64.StdEncoding.EncodeToString(fmt.Append(nil, "changed: ", b.rounds.Load() >= b.changeAt))
}

func (b *changingVoters) Proof(ctx context.Context, index uint64) (*proof.Receipt, error) {
	r, err := b.Solo.Proof(ctx, index)
	if err == nil {
		r.Checkpoint = fmt.Appendln(r.Checkpoint, "— carbonledger/validator-chain/v1", b.voters())
	}
	return r, err
}

func (b *changingVoters) SignExtractPage(ctx context.Context, extracts []*tx.Extract, together bool) ([]tx.SignedExtract, error) {
	b.rounds.Add(1)
	b.together.Store(together)
	signed, err := b.SignExtracts(ctx, extracts[:min(2, len(extracts))])
	for i := range signed {
		signed[i].Signatures[0].Validator = b.voters()
	}
	return signed, err
}

func TestStatementInShortPagesWhileVotersChange(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s := clitest.NewSolo(t)
	var keys []tx.PrivateKey
	for _, name := range []string{"bank", "bank-2"} {
		key, err := keyfile.Read(localnet.PartyKeyPath(s.Dir, name), "")
		must(err)
		keys = append(keys, key)
	}
	const shared = 5
	for i := range shared {
		body := tx.Body{ChainId: s.Ledger.Head().Chain.ChainId, Party: "bank", Reference: fmt.Sprint("shared-", i)}
		for _, d := range []tx.Deposit{{Party: "entity-1", Amount: 1}, {Party: "entity-2", Amount: 2}} {
			body.Operations = append(body.Operations, tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &d}})
		}
		raw, err := tx.NewTransaction(s.Domain, &body, keys...)
		must(err)
		_, err = s.Submit(t.Context(), [][]byte{raw})
		must(err)
	}
	s.Does("auditor", "take-state-root")
	s.Does("bank", "deposit", "--to", "entity-2", "--yuan", "1")

	// Round 1 signs the state root's extract, and rounds 2 to 4 the pages.
	for changeAt := range int64(5) {
		b, separate := &changingVoters{Solo: s, changeAt: changeAt}, changeAt%2 == 0
		server, err := api.NewServer(api.Config{Listen: "127.0.0.1:0", Name: "wuhan-1"}, b)
		must(err)
		server.SetProblem("")
		go func() { _ = server.Serve() }()
		t.Cleanup(func() { _ = server.Shutdown(context.Background()) })
		s.Address = server.Address()
		fetched := clitest.MustRun(t, s.As("entity-1", "statement", "entity-1", fmt.Sprint("--separate-signatures=", separate))...)
		file, err := proof.ParseStatement([]byte(fetched))
		must(err)
		if len(file.Entries) != shared || b.together.Load() == separate {
			t.Errorf("%d entries; separate %t, together %t", len(file.Entries), separate, b.together.Load())
		}
		end, err := proof.ParseStateReceipt([]byte(file.To))
		must(err)
		_, want := voterchain.Cut(end.Receipt.Checkpoint)
		for _, e := range append(file.Entries, proof.Statement{Index: end.Receipt.Index, Record: end.Receipt.Record}) {
			var signed tx.SignedExtract
			must(signed.Unmarshal(e.Record))
			if signed.Signatures[0].Validator != want {
				t.Errorf("change before round %d: entry %d is not signed by the checkpoint's voters", changeAt, e.Index)
			}
		}
	}
}
