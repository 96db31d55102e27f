package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// TestVoidEvidence: every command that verifies evidence refuses what the refounding of --refounding did not keep.
func TestVoidEvidence(t *testing.T) {
	longtest.Slow(t)
	s := clitest.Traded(t)
	holding, statement := filepath.Join(t.TempDir(), "holding"), filepath.Join(t.TempDir(), "statement")
	clitest.MustRun(t, s.As("entity-1", "prove", "holding", "entity-1", "CEA22", "--out", holding)...)
	clitest.MustRun(t, s.As("entity-1", "statement", "entity-1", "--out", statement)...)
	receipts := clitest.Receipts(t, s.Publish())
	receipt := receipts[len(receipts)-1]

	keeping := func(entries int) []string {
		refound := &tx.Refound{Number: 1, Document: "D-1", LogOrigin: "carbonledger.test/script-test/2"}
		refound.Kept.LogSize = uint64(entries)
		raw, err := os.ReadFile(s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "1"))
		if err != nil {
			t.Fatal(err)
		}
		d, err := tx.Decode(raw)
		if err != nil {
			t.Fatal(err)
		}
		d.Body.Operations = []tx.Operation{{Operation: &tx.Operation_Refound{Refound: refound}}}
		if d.Transaction.Body, err = d.Body.Marshal(); err != nil {
			t.Fatal(err)
		}
		if raw, err = d.Transaction.Marshal(); err != nil {
			t.Fatal(err)
		}
		file := clitest.TextFile(t, string(raw))
		return []string{"--refounding", file, "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt")}
	}
	all, few := keeping(len(receipts)), keeping(2)
	for _, command := range [][]string{
		{"receipt", "verify", receipt},
		{"receipt", "certificate", receipt, "--out", filepath.Join(t.TempDir(), "certificate.html")},
		{"prove", "verify", holding},
		{"statement", "verify", statement},
	} {
		t.Run(command[0]+" "+command[1], func(t *testing.T) {
			clitest.MustFail(t, exit.Failed, "is void: refounding 1 (D-1) kept 2 entries", append(command, few...)...)
			clitest.MustRun(t, append(command, all...)...)
		})
	}
}

// TestShowVerifiesOrders: show names an order's signer as verified only after it has verified every signature.
func TestShowVerifiesOrders(t *testing.T) {
	o, dir := clitest.NewOffline(t), t.TempDir()
	order := filepath.Join(dir, "buy.order")
	clitest.MustRun(t, o.As("entity-1", "order", "sign", "--side", "buy", "--instrument", "CEA22", "--tonnes", "5",
		"--limit", "80", "--day", "2024-01-02", "--reference", "O-1", "--out", order, "--yes")...)
	if out := clitest.MustRun(t, "show", order, "--genesis", o.Genesis); !strings.Contains(out, "good on the chain") {
		t.Errorf("a genuine order:\n%s", out)
	}
	if out := clitest.MustRun(t, "show", order); !strings.Contains(out, "not verified: give --genesis") {
		t.Errorf("without the genesis document:\n%s", out)
	}
	raw, err := os.ReadFile(order)
	if err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*tx.SignedOrder){
		"signature": func(s *tx.SignedOrder) { s.Signature.Signature[0] ^= 1 },
		"terms":     func(s *tx.SignedOrder) { s.Body = []byte(strings.Replace(string(s.Body), "CEA22", "CEA23", 1)) },
		"cosignature": func(s *tx.SignedOrder) {
			s.Cosignatures = []tx.Signature{{Key: s.Signature.Key, Signature: make([]byte, 64)}}
		},
		"no key": func(s *tx.SignedOrder) { s.Signature = tx.Signature{} },
	} {
		t.Run(name, func(t *testing.T) {
			var signed tx.SignedOrder
			if err := signed.Unmarshal(raw); err != nil {
				t.Fatal(err)
			}
			change(&signed)
			changed, err := signed.Marshal()
			if err != nil {
				t.Fatal(err)
			}
			clitest.MustFail(t, exit.Failed, "BAD_SIGNATURE", "show", clitest.TextFile(t, string(changed)), "--genesis", o.Genesis)
		})
	}
}

// TestDivergeNeedsTwoValidators: a validator always agrees with itself, whatever its addresses.
func TestDivergeNeedsTwoValidators(t *testing.T) {
	s := clitest.NewSolo(t)
	alias := strings.Replace(s.Address, "127.0.0.1", "localhost", 1)
	clitest.MustFail(t, exit.BadUsage, "are both wuhan-1", s.As("auditor", "diverge", s.Address, alias)...)
}

// TestReconcileReportsBreaks: the ledger also accepts a reconciliation that finds differences.
func TestReconcileReportsBreaks(t *testing.T) {
	s := clitest.NewSolo(t)
	const day = "2024-01-02"
	s.Does("exchange", "day", "open", day)
	s.Does("exchange", "day", "close", day)
	s.Does("exchange", "day", "state", day, "--trades", "0", "--tonnes", "0", "--yuan", "0",
		"--tradable", "CEA22=0", "--tradable", "CEA23=0")
	for _, money := range []string{"7", "0"} {
		s.Does("bank", "day", "state", day, "--money", money)
		r := clitest.Run(s.As("registry", "day", "reconcile", day, "--yes", "--pending", t.TempDir())...)
		warned := strings.Contains(r.Err, day+" is NOT reconciled: money: bank 700, ledger 0 (money is in fen)")
		if r.Code != 0 || warned != (money != "0") || !warned && strings.Contains(r.Err, "warning") {
			t.Errorf("the bank states %s yuan: %+v", money, r)
		}
	}
}

// TestConfigCheckReadsTheDataDirectory: config check fails for a data directory with which no validator starts.
func TestConfigCheckReadsTheDataDirectory(t *testing.T) {
	longtest.Slow(t)
	other := clitest.NewOffline(t)
	foreign := func(file string) func(string) error {
		return func(data string) error {
			content, err := os.ReadFile(filepath.Join(other.Dir, "nodes", "wuhan-1", file))
			if err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(data, file), content, 0o600)
		}
	}
	for name, c := range map[string]struct {
		damage func(data string) error
		want   string
	}{
		"healthy":             {func(string) error { return nil }, ""},
		"node key":            {func(data string) error { return os.Remove(filepath.Join(data, "node.key")) }, "node.key"},
		"cosign key":          {func(data string) error { return os.Truncate(filepath.Join(data, "cosign.key"), 20) }, "cosign.key"},
		"incarnation":         {func(data string) error { return os.Remove(filepath.Join(data, "incarnation")) }, "incarnation"},
		"another node key":    {foreign("node.key"), "node.key is not the key"},
		"another TLS key":     {foreign("tls.key"), "tls.key is not the key"},
		"another incarnation": {foreign("incarnation"), "incarnation does not fit"},
		"another genesis": {func(data string) error {
			document, err := os.ReadFile(other.Genesis)
			if err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(data, "..", "..", "genesis.toml"), document, 0o644)
		}, "differs from that in"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := clitest.NewOffline(t).Dir
			if err := c.damage(filepath.Join(dir, "nodes", "wuhan-1")); err != nil {
				t.Fatal(err)
			}
			check := []string{"config", "check", filepath.Join(dir, "wuhan-1.toml")}
			if c.want == "" {
				clitest.MustRun(t, check...)
			} else {
				clitest.MustFail(t, exit.Failed, c.want, check...)
			}
		})
	}
}

// unbalanced is a view whose accounts do not add up.
type unbalanced struct{ api.View }

func (unbalanced) Conservation() (tx.Conservation, error) {
	return tx.Conservation{Breaks: []string{"CEA22: 1 t too many"}}, nil
}

func TestConservationFailsForABreak(t *testing.T) {
	s := clitest.NewSolo(t)
	clitest.MustRun(t, "query", "conservation", "--api", s.Address)
	s.Set(func() { s.Lies = func(v api.View) api.View { return unbalanced{v} } })
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	clitest.MustFail(t, exit.Failed, "the accounts do not add up", "query", "conservation", "--api", s.Address)
}
