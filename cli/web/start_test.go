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

func TestNetworkFileNamesTheSite(t *testing.T) {
	g, cmd := &access.Flags{}, &cobra.Command{}
	g.AddFlags(cmd.Flags())
	for address, valid := range map[string]bool{
		"https://registry.example/carbon/": true, "registry.example": false, "javascript:alert(1)": false,
		"https://user@registry.example": false, "https://registry.example/?a": false,
	} {
		s := &Site{Founding: &tx.Founding{ChainID: "test"}, publicURL: address}
		if err := s.describeNetwork(cmd, g, nil, nil); (err == nil) != valid || strings.Contains(string(s.NetworkFile), address) != valid {
			t.Errorf("%s: %v, %s", address, err, s.NetworkFile)
		}
	}
}
