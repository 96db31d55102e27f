package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/access"

	"github.com/spf13/cobra"
)

// TestSettingsReachTheCommand: not only config check sees them.
func TestSettingsReachTheCommand(t *testing.T) {
	c, ran := &configuration{Flags: &access.Flags{}}, false
	cmd := &cobra.Command{Use: "x", RunE: func(*cobra.Command, []string) error { ran = true; return nil }}
	var lists, slices []string
	var needed string
	cmd.Flags().StringArrayVar(&lists, "cosign", nil, "")
	cmd.Flags().StringSliceVar(&slices, "api", []string{"default"}, "")
	cmd.Flags().StringVar(&needed, "party", "", "")
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte("cosign = ['a,b', 'c']\napi = ['x', 'y']\nparty = 'p'\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd.Flags().StringVar(&c.path, "config", file, "")
	_ = cmd.MarkFlagRequired("party")
	cmd.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error { return c.load(cmd) }
	cmd.SetArgs(nil)
	if err := cmd.Execute(); err != nil || !ran {
		t.Fatal(err)
	}
	if strings.Join(lists, "|") != "a,b|c" || strings.Join(slices, "|") != "x|y" || needed != "p" {
		t.Errorf("lists %q, slices %q, needed %q", lists, slices, needed)
	}
}
