package certificate_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"carbonledger/cli/certificate"
	"carbonledger/tx"
	"carbonledger/tx/proof/prooftest"
)

func pageV1(t *testing.T, l *prooftest.Log, index uint64) []byte {
	t.Helper()
	c, err := certificate.CertifyV1(certificate.Sources{Receipt: l.Receipt(index)}, l.Policy())
	if err != nil {
		t.Fatal(err)
	}
	page, err := c.Page()
	if err != nil {
		t.Fatal(err)
	}
	return page
}

// TestReleasedFormIsFrozen writes form 1 for every operation, enumeration value and reason of its release.
func TestReleasedFormIsFrozen(t *testing.T) {
	released, err := os.ReadFile("testdata/form_v1.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range strings.Split(strings.TrimSpace(string(released)), "\n")[1:] {
		var name string
		var reason uint32
		var raw, want []byte
		var op tx.Operation
		if _, err := fmt.Sscanf(line, "%s %d %x %x", &name, &reason, &raw, &want); err != nil || op.Unmarshal(raw) != nil {
			t.Fatalf("%q: %v", line, err)
		}
		var outcome tx.Receipt
		if reason != 0 {
			outcome = tx.Receipt{Reason: tx.Reason(reason), Subject: "s", Have: 20240102, Want: 20240305}
		}
		l := prooftest.New(t)
		if got := sha256.Sum256(pageV1(t, l, l.Book("office", outcome, op))); !bytes.HasPrefix(got[:], want) {
			t.Errorf("the certificate of %s changed, so stored ones no longer verify: restore its name, sentence, label or reason text", name)
		}
	}
}

func TestVersion1GetsForm1(t *testing.T) {
	l := prooftest.New(t)
	decision := l.Book("region", tx.Receipt{}, decide("plant", "S-1", true))
	issue := &tx.IssueAllowances{To: "plant", Instrument: "CEA24", Tonnes: 1}
	allocation := l.Book("registry", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_IssueAllowances{IssueAllowances: issue}})
	for _, c := range []struct {
		index   uint64
		version uint32
		want    string
	}{{decision, 1, "certificate/v1"}, {decision, 2, "certificate/v2"}, {allocation, 1, "certificate/v2"}} {
		made, err := certificate.Sources{Receipt: l.Receipt(c.index)}.Certify(l.Policy())
		if err != nil {
			t.Fatal(err)
		}
		if page, err := made.ForVersion(c.version).Page(); err != nil || !strings.Contains(string(page), c.want) {
			t.Errorf("entry %d under version %d is not a %s: %v", c.index, c.version, c.want, err)
		}
	}
}

func TestForm3HasTheWordsOfVersion4(t *testing.T) {
	l := prooftest.New(t)
	for want, op := range map[string]tx.Operation{
		"sold units are not frozen": {Operation: &tx.Operation_Freeze{Freeze: &tx.Freeze{Party: "plant", Instrument: "CEA24", Tonnes: 1}}},
		"only this authority":       {Operation: &tx.Operation_RestrictAccount{RestrictAccount: &tx.RestrictAccount{Party: "plant"}}},
	} {
		index := l.Book("registry", tx.Receipt{}, op)
		current, old := certified(t, l, index), string(pageV1(t, l, index))
		if !strings.Contains(current, want) || !strings.Contains(current, "certificate/v3") || strings.Contains(old, want) {
			t.Errorf("%q is not in form 3 alone", want)
		}
		made, err := certificate.Sources{Receipt: l.Receipt(index)}.Certify(l.Policy())
		if err != nil {
			t.Fatal(err)
		}
		before, err := made.ForVersion(3).Page()
		if err != nil || !strings.Contains(string(before), "certificate/v2") {
			t.Errorf("%s: a network of version 3 gets no form 2: %v", op.Name(), err)
		}
		for _, page := range []string{current, old, string(before)} {
			if _, err := certificate.Check([]byte(page), nil, l.Policy()); err != nil {
				t.Errorf("%s: %v", op.Name(), err)
			}
		}
	}
}

func TestCheckUsesTheFormThatThePageNames(t *testing.T) {
	l := prooftest.New(t)
	index := l.Book("region", tx.Receipt{}, decide("plant", "S-1", true))
	old, current := string(pageV1(t, l, index)), certified(t, l, index)
	check := func(page string) error {
		_, err := certificate.Check([]byte(page), nil, l.Policy())
		return err
	}
	if err := errors.Join(check(old), check(current)); err != nil || old == current {
		t.Errorf("the two forms do not both verify, or do not differ: %v", err)
	}
	if err := check(strings.Replace(old, "certificate/v1", "certificate/v2", 1)); !errors.Is(err, certificate.ErrCertificateText) {
		t.Errorf("a relabelled page: %v", err)
	}
	if err := check(strings.Replace(current, "certificate/v2", "certificate/v9", 1)); !errors.Is(err, tx.ErrLaterRelease) {
		t.Errorf("a page of a later form: %v", err)
	}
}
