package web

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/access"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func TestNetworkFileRevealsNothingUnasked(t *testing.T) {
	pem := filepath.Join(t.TempDir(), "ca.pem")
	key := "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"
	g, cmd := &access.Flags{}, &cobra.Command{}
	g.AddFlags(cmd.Flags())
	if err := errors.Join(os.WriteFile(pem, []byte(key), 0o600), cmd.Flags().Set("ca", pem)); err != nil {
		t.Fatal(err)
	}
	for chain, offered := range map[string]bool{"national": false, "test": true} {
		s := &Site{Founding: &tx.Founding{ChainID: chain}}
		err := s.describeNetwork(cmd, g, nil, nil)
		if file := string(s.NetworkFile); err != nil || strings.Contains(file, g.API[0]) != offered || strings.Contains(file, `"ca"`) {
			t.Errorf("%s: %v, %s", chain, err, file)
		}
	}
	if new(Site).describeNetwork(cmd, g, []string{"127.0.0.1:1"}, nil) == nil {
		t.Error("a network file without a genesis document is offered")
	}
}
