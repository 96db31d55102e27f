package cli_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/certificate"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/tx"
	"carbonledger/tx/proof/prooftest"
)

func TestCertificateCommand(t *testing.T) {
	l := prooftest.New(t)
	surrender := &tx.Surrender{Instrument: "CEA23", Tonnes: 79_000, Year: 2023, Application: "S-1"}
	l.Book("plant", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_Surrender{Surrender: surrender}})
	application := tx.Application{
		Kind: tx.SurrenderApplication, Applicant: "plant", Application: "S-1", Instrument: "CEA23", Tonnes: 79_000,
		Beneficiary: "plant", Year: 2023,
	}
	approval := l.Book("region", tx.Receipt{},
		tx.Operation{Operation: &tx.Operation_DecideApplication{DecideApplication: application.Decision(true)}})
	dir := t.TempDir()
	file := func(name string, content []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	policy := file("policy.txt", []byte(l.PolicyText()))
	decision := file("decision", l.Receipt(approval))
	leaf := file("leaf", l.Records[approval])
	out := filepath.Join(dir, "certificate.html")
	certify := func(args ...string) (string, error) {
		r := clitest.Run(append([]string{"receipt", "certificate", "--json"}, args...)...)
		if r.Code != exit.Done {
			return r.Out, errors.New(r.Err)
		}
		return r.Out, nil
	}
	said, err := certify(decision, "--policy", policy, "--leaf", leaf, "--out", out)
	if err != nil || !strings.Contains(said, `"title":"Certificate of surrender"`) || !strings.Contains(said, `"registration_number":2,`) {
		t.Fatalf("%s: %v", said, err)
	}
	page, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	c, err := certificate.Sources{Receipt: l.Receipt(approval)}.Certify(l.Policy())
	if err != nil {
		t.Fatal(err)
	}
	want, err := c.Page()
	if err != nil || string(page) != string(want) {
		t.Errorf("the command writes another page: %v", err)
	}
	_, err = certificate.Check(page, nil, l.Policy())
	if err != nil {
		t.Error(err)
	}
	for name, args := range map[string][]string{
		"the file exists": {decision, "--policy", policy, "--out", out},
		"no policy":       {decision, "--out", out + "1"},
		"no receipt":      {policy, "--policy", policy, "--out", out + "2"},
		"no such file":    {decision + "x", "--policy", policy, "--out", out + "3"},
		"policy is none":  {decision, "--policy", decision, "--out", out + "4"},
		"another leaf":    {decision, "--policy", policy, "--leaf", policy, "--out", out + "5"},
	} {
		if _, err := certify(args...); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
	if left, err := filepath.Glob(out + "?"); err != nil || len(left) > 0 {
		t.Errorf("failed commands left %v, %v", left, err)
	}
}
