package cli_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/genesis"
	"carbonledger/internal/doublesign"
	"carbonledger/node/remote"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

func validatorKey(t *testing.T, s *clitest.Solo, file string) tx.PrivateKey {
	t.Helper()
	key, err := keyfile.Read(filepath.Join(s.Dir, "nodes", "wuhan-1", file), "")
	noErrors(t, err)
	return key
}

// signedTwice is a proof against a key, under any name. Its second hash is at a later Raft entry.
func signedTwice(t *testing.T, s *clitest.Solo, key tx.PrivateKey, name string) *doublesign.Proof {
	t.Helper()
	attest := func(n byte) tx.Attestation {
		a := tx.Attestation{Validator: name, Height: 12, Hash: bytes.Repeat([]byte{n}, 32)}
		a.Stored.Executed = 10 * uint64(n)
		signature, err := key.Sign(tx.AttestMessage(s.Domain, &a))
		noErrors(t, err)
		a.Signature = signature
		return a
	}
	return &doublesign.Proof{NodeKey: key.Public().Key, First: attest(1), Second: attest(2)}
}

func indented(t *testing.T, v any) string {
	t.Helper()
	text, err := json.MarshalIndent(v, "", "  ")
	noErrors(t, err)
	return string(text)
}

// refoundingFile is a transaction with this operation, whose signatures no verifier checks.
func refoundingFile(t *testing.T, s *clitest.Solo, r *tx.Refound) string {
	t.Helper()
	raw, err := os.ReadFile(s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "1"))
	noErrors(t, err)
	d, err := tx.Decode(raw)
	noErrors(t, err)
	d.Body.Operations = []tx.Operation{{Operation: &tx.Operation_Refound{Refound: r}}}
	d.Transaction.Body, err = d.Body.Marshal()
	noErrors(t, err)
	raw, err = d.Transaction.Marshal()
	noErrors(t, err)
	return clitest.TextFile(t, string(raw))
}

func TestVerifyDoubleSigning(t *testing.T) {
	s := clitest.NewSolo(t)
	own := validatorKey(t, s, "node.key")
	genuine := indented(t, signedTwice(t, s, own, "wuhan-1"))
	forged := signedTwice(t, s, own, "wuhan-1")
	forged.Second.Hash[0]++

	document, err := genesis.Read(s.Genesis)
	noErrors(t, err)
	founders := document.Founding().Validators
	laterKey, err := tx.NewPrivateKey(tx.Ed25519, make([]byte, 32))
	noErrors(t, err)
	later := founders[0]
	later.Name = "beijing-9"
	later.NodeKey = laterKey.Public().Key
	byLater := indented(t, signedTwice(t, s, laterKey, "wuhan-1"))
	introduction := genesis.NewIntroduction(s.Domain)
	introduction.Add([]tx.Validator{later})
	introduced := filepath.Join(t.TempDir(), "introduction.toml")
	noErrors(t, introduction.Sign("wuhan-1", validatorKey(t, s, "cosign.key")), introduction.Write(introduced))
	keeping := func(number uint32, height uint64) []string {
		r := &tx.Refound{Number: number, Kept: tx.Kept{Height: height}, Validators: founders}
		return []string{"--refounding", refoundingFile(t, s, r)}
	}

	for name, c := range map[string]struct {
		file  string
		flags []string
		want  []string
		never string
	}{
		"genuine": {file: genuine, want: []string{
			"double signing", "wuhan-1", "12", strings.Repeat("01", 32), strings.Repeat("02", 32), "not show intent", "--refounding",
		}},
		"as JSON":         {file: genuine, flags: []string{"--json"}, want: []string{`"validator":"wuhan-1","height":12`}},
		"a served list":   {file: "[" + genuine + "]", want: []string{"wuhan-1"}},
		"an empty list":   {file: "[]\n", want: []string{"lists no proof"}},
		"a false name":    {file: indented(t, signedTwice(t, s, own, "honest")), want: []string{"wuhan-1"}, never: "honest"},
		"an unknown key":  {file: byLater, want: []string{"not checked", "--introduce"}, never: "wuhan-1"},
		"an introduction": {file: byLater, flags: []string{"--introduce", introduced}, want: []string{"beijing-9"}, never: "wuhan-1"},
		"forged":          {file: indented(t, forged), want: []string{"not valid"}, never: "wuhan-1"},
		"voided":          {file: genuine, flags: keeping(1, 10), want: []string{"void"}, never: "wuhan-1"},
		"kept":            {file: genuine, flags: keeping(1, 12), want: []string{"wuhan-1"}, never: "into account"},
		"two recoveries":  {file: genuine, flags: keeping(2, 12), want: []string{"before refounding 2"}},
		"cut":             {file: genuine[:200], want: []string{"is not a valid proof of double signing", "again"}},
	} {
		r := clitest.Run(append([]string{"receipt", "verify", clitest.TextFile(t, c.file), "--genesis", s.Genesis}, c.flags...)...)
		shown := r.Out + r.Err
		lacks := slices.ContainsFunc(c.want, func(text string) bool { return !strings.Contains(shown, text) })
		if r.Code != exit.Failed || lacks || c.never != "" && strings.Contains(shown, c.never) {
			t.Errorf("%s: exit code %d\n%s", name, r.Code, shown)
		}
	}
	clitest.MustFail(t, exit.BadUsage, "--genesis", "receipt", "verify", clitest.TextFile(t, genuine))
}

func TestVerifyTwoReceipts(t *testing.T) {
	s := clitest.NewSolo(t)
	policy := filepath.Join(s.Dir, "policy.txt")
	certificate := func(receipt string) string {
		page := filepath.Join(t.TempDir(), "page.html")
		clitest.MustRun(t, "receipt", "certificate", receipt, "--policy", policy, "--out", page)
		return page
	}
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "5")
	early := clitest.LastReceipt(t, s.Publish())
	signed := s.Signs("bank", "deposit", "--to", "entity-2", "--yuan", "6")
	clitest.MustRun(t, "submit", signed, "--api", s.Address, "--genesis", s.Genesis)
	log := s.Publish()
	all := clitest.Receipts(t, log)
	s.Lie(log, func(r *tx.OutcomeRecord) { r.PreviousHash[0]++ })
	fork := clitest.Receipts(t, log)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "7")
	longer := clitest.Receipts(t, s.Publish())
	extract := filepath.Join(t.TempDir(), "extract")
	noErrors(t, os.WriteFile(extract, extractOf(t, s, longer[2]), 0o600))

	for name, c := range map[string]struct{ a, b, verdict string }{
		"one file":                  {all[2], all[2], "no conflict found"},
		"two checkpoints":           {early, all[1], "no conflict found"},
		"a certificate":             {certificate(all[2]), longer[2], "no conflict found"},
		"an extract":                {all[2], extract, "no conflict found"},
		"two numbers":               {all[1], all[2], "no conflict found"},
		"two numbers of a fork":     {longer[3], fork[2], "conflict"},
		"two outcomes":              {longer[2], fork[2], "conflict"},
		"two outcomes, certificate": {certificate(longer[2]), fork[2], "conflict"},
		"two outcomes, extract":     {fork[2], extract, "conflict"},
		"two roots":                 {all[1], fork[1], "conflict"},
	} {
		r := clitest.Run("receipt", "verify", c.a, c.b, "--genesis", s.Genesis, "--json")
		var got struct {
			Verdict  string
			Both     []string `json:"cosigned_both"`
			Receipts []struct{ Verdict string }
		}
		noErrors(t, json.Unmarshal([]byte(r.Out), &got))
		conflict := c.verdict == "conflict"
		if got.Verdict != c.verdict || (r.Code == exit.Failed) != conflict || len(got.Receipts) != 2 ||
			slices.Equal(got.Both, []string{"wuhan-1"}) != conflict {
			t.Errorf("%s: %+v", name, r)
		}
	}
	both := func(more ...string) []string {
		return append([]string{"receipt", "verify", "--genesis", s.Genesis, all[2]}, more...)
	}
	clitest.MustFail(t, exit.Failed, "cosigned both histories: wuhan-1", both(fork[2])...)
	clitest.MustFail(t, exit.Failed, policy+" is not a receipt", both(policy)...)
	clitest.MustFail(t, exit.BadUsage, "--tx", both(fork[2], "--tx", signed)...)

	// After a forced recovery the same validator rightly signs another tree of that size.
	document, err := genesis.Read(s.Genesis)
	noErrors(t, err)
	f := document.Founding()
	recovery := &tx.Refound{Number: 1, LogOrigin: f.LogOrigin + "/2", LogKey: f.LogKey, Validators: f.Validators}
	recovery.Kept.LogSize = 2
	after := readProof(t, fork[1])
	c, err := proof.ParseCheckpoint(strings.SplitAfter(string(after.Checkpoint), "=\n")[0])
	noErrors(t, err)
	c.Origin = recovery.LogOrigin
	key := func(file string) ed25519.PrivateKey { return ed25519.NewKeyFromSeed(validatorKey(t, s, file).Secret()) }
	origin, err := c.SignOrigin(key("origin.key"))
	noErrors(t, err)
	line, err := c.Cosign(proof.CosignerName(c.Origin, "wuhan-1"), key("cosign.key"), 1)
	noErrors(t, err)
	after.Checkpoint = c.Note(origin, line)
	out := clitest.MustRun(t, "receipt", "verify", all[1], clitest.TextFile(t, string(after.Encode())),
		"--genesis", s.Genesis, "--refounding", refoundingFile(t, s, recovery))
	if !strings.Contains(out, "not compared") || !strings.Contains(out, "forced recovery") {
		t.Errorf("across a forced recovery:\n%s", out)
	}
}

func readProof(t *testing.T, path string) *proof.Receipt {
	t.Helper()
	file, err := os.ReadFile(path)
	noErrors(t, err)
	r, err := proof.ParseReceipt(file)
	noErrors(t, err)
	return r
}

// extractOf is a receipt in which entity-2's extract stands for the record.
func extractOf(t *testing.T, s *clitest.Solo, path string) []byte {
	t.Helper()
	r := readProof(t, path)
	record, err := tx.DecodeRecord(r.Record)
	noErrors(t, err)
	d, err := tx.Decode(record.Transaction)
	noErrors(t, err)
	leaf := proof.LeafHash(r.Record)
	signed, err := s.SignExtracts(t.Context(), []*tx.Extract{{
		Party: "entity-2", Index: r.Index, Leaf: leaf[:], Height: record.Height, ChainId: d.Body.ChainId, Receipt: record.Receipt,
		Operations: []tx.ExtractedOperation{{Operation: d.Body.Operations[0]}},
	}})
	noErrors(t, err)
	r.Record, err = signed[0].Marshal()
	noErrors(t, err)
	return r.Encode()
}

func TestAuditNamesDoubleSigners(t *testing.T) {
	s := clitest.NewSolo(t)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "5")
	log, fork := s.Publish(), s.Publish()
	s.Lie(fork, func(r *tx.OutcomeRecord) { r.PreviousHash[0]++ })
	proofs := indented(t, []any{signedTwice(t, s, validatorKey(t, s, "node.key"), "honest")})
	noErrors(t, os.WriteFile(filepath.Join(log, doublesign.Path), []byte(proofs), 0o600))
	validator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(remote.ValidatorHeader, "wuhan-1")
		http.FileServer(http.Dir(log)).ServeHTTP(w, r)
	}))
	defer validator.Close()

	report := filepath.Join(t.TempDir(), "report.html")
	out := clitest.MustRun(t, "audit", validator.URL, "--genesis", s.Genesis, "--report", report)
	page, err := os.ReadFile(report)
	noErrors(t, err)
	if lines := strings.Split(out, "\n"); !strings.Contains(lines[1], "wuhan-1 signed two hashes at height 12") {
		t.Errorf("the audit prints\n%s", out)
	}
	pagetest.RequireShown(t, pagetest.ShownIn(t, string(page)), "double signing")

	r := clitest.Run("audit", validator.URL, fork, "--genesis", s.Genesis, "--json", "--dir", t.TempDir())
	var got struct {
		Both   []string `json:"cosigned_both"`
		Proofs []struct {
			Validator, Proof string
			Height           uint64
		} `json:"double_signing"`
	}
	noErrors(t, json.Unmarshal([]byte(r.Out), &got))
	if r.Code != exit.Failed || fmt.Sprint(got.Both) != "[wuhan-1]" || len(got.Proofs) != 1 || got.Proofs[0].Height != 12 ||
		strings.Contains(r.Out, "honest") {
		t.Fatalf("%+v", r)
	}
	clitest.MustFail(t, exit.Failed, "wuhan-1 signed two hashes",
		"receipt", "verify", clitest.TextFile(t, got.Proofs[0].Proof), "--genesis", s.Genesis)
}

func TestDishonestVotersAreCounted(t *testing.T) {
	const key = `"dishonest_voters_to_undo_a_receipt":`
	if out := clitest.MustRun(t, "init", "--all", "4", "--dir", filepath.Join(t.TempDir(), "net"), "--json"); !strings.Contains(out, key+"2") {
		t.Errorf("four founders: %s", out)
	}
	s := clitest.NewSolo(t)
	out := clitest.MustRun(t, "membership", "plan", "--api", s.Address, "--data", filepath.Join(s.Dir, "nodes", "wuhan-1"),
		"--genesis", s.Genesis, "--vote", "beijing-1", "--yes", "--json")
	before, after, _ := strings.Cut(out, `"after"`)
	if !strings.Contains(before, key+"1") || !strings.Contains(after, key+"2") {
		t.Errorf("a second voter: %s", out)
	}
}
