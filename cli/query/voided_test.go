package query

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"carbonledger/node/api/voided"

	"github.com/spf13/cobra"
)

// TestSavedVoidedTransactions: "submit DIR" must not send one that was never executed, which may be what crashed the
// validators, or one that changes the validators.
func TestSavedVoidedTransactions(t *testing.T) {
	var a voidedAnswers
	for _, outcome := range []string{"accepted", "unknown", "rejected"} {
		a.transactions = append(a.transactions,
			voided.VoidedTransaction{Party: "bank", Outcome: outcome, Transaction: []byte(outcome)},
			voided.VoidedTransaction{Party: "bank", Outcome: outcome, Transaction: []byte("booked"), Booked: "accepted"},
			voided.VoidedTransaction{Party: "registry", Outcome: outcome, Transaction: []byte("removal"), Membership: true})
	}
	cmd, dir := &cobra.Command{}, filepath.Join(t.TempDir(), "voided")
	cmd.SetOut(io.Discard)
	if err := a.print(cmd, true, dir); err != nil {
		t.Fatal(err)
	}
	for pattern, want := range map[string]string{"*.tx": "accepted", "unknown/*.tx": "unknown"} {
		var got []string
		files, _ := filepath.Glob(filepath.Join(dir, pattern))
		for _, file := range files {
			content, _ := os.ReadFile(file)
			got = append(got, string(content))
		}
		if !slices.Equal(got, []string{want}) {
			t.Errorf("%s: %q, want only %q", pattern, got, want)
		}
	}
}
