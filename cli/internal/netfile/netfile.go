// Package netfile defines the network file: everything that a client needs to reach a network and to trust its
// validators. The public site offers it, and the desk loads it. docs/reference/desk-files.md specifies the format.
package netfile

import (
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/documents"
	"carbonledger/genesis"
	"carbonledger/internal/textfile"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/limited"

	"github.com/spf13/cobra"
)

const (
	// Format identifies a network file.
	Format = "carbonledger-network/1"
	// MaxBytes bounds a file that contains a Network.
	MaxBytes = 32 << 20
	// maxAddresses bounds those of the validators, and those of the document service.
	maxAddresses = 64
	// maxSiteBytes keeps a QR code with the address of the site easy to scan.
	maxSiteBytes = 200
)

// Network has the values of the connection flags. Files are kept byte for byte, because their hashes matter.
// It cannot turn TLS off.
type Network struct {
	API       []string `json:"api"`
	Documents []string `json:"documents,omitempty"`
	TLS       bool     `json:"tls,omitempty"`
	// Site is the address of the public site, or empty. Desks print it on certificates, and never connect to it.
	Site string `json:"site,omitempty"`

	Genesis           []byte `json:"genesis"`
	CA                []byte `json:"ca,omitempty"`
	Introduction      []byte `json:"introduce,omitempty"`
	Refounding        []byte `json:"refounding,omitempty"`
	RefoundingApplied []byte `json:"refounding_applied,omitempty"`
}

// CheckSite validates the address of a public site. An empty one is valid.
func CheckSite(address string) error {
	u, err := url.Parse(address)
	if address != "" && (err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || u.User != nil ||
		strings.ContainsAny(address, "?# ") || len(address) > maxSiteBytes) {
		return fmt.Errorf("the public site's address is not valid: give one like https://registry.example, of at most %d bytes", maxSiteBytes)
	}
	return nil
}

// files returns the embedded files by the flags that name them.
func (n *Network) files() map[string]*[]byte {
	return map[string]*[]byte{"genesis": &n.Genesis, "ca": &n.CA, "introduce": &n.Introduction, "refounding": &n.Refounding}
}

// FromFlags describes the network that a command is connected to.
func FromFlags(cmd *cobra.Command, g *access.Flags) (n *Network, err error) {
	n = &Network{API: g.API, Documents: g.Documents}
	if n.TLS, err = cmd.Flags().GetBool("tls"); err != nil {
		return nil, err
	}
	for flag, content := range n.files() {
		if path := cmd.Flag(flag).Value.String(); path != "" {
			if *content, err = limited.ReadFile(path, MaxBytes); err != nil {
				return nil, fmt.Errorf("--%s: %w", flag, err)
			}
		}
	}
	n.CA = certificatesOnly(n.CA)
	if n.Refounding != nil {
		n.RefoundingApplied, err = limited.ReadFile(genesis.AppliedFile(cmd.Flag("refounding").Value.String()), MaxBytes)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return n, nil
}

// certificatesOnly drops the private key that a PEM file may hold beside its certificates.
func certificatesOnly(content []byte) (kept []byte) {
	for block, rest := pem.Decode(textfile.DecodeIfText(content)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "CERTIFICATE" {
			kept = append(kept, pem.EncodeToMemory(block)...)
		}
	}
	return kept
}

// Encode returns the network file.
func (n *Network) Encode() ([]byte, error) {
	return json.MarshalIndent(map[string]any{"format": Format, "network": n}, "", "  ")
}

// Connection configures anonymous clients of a network.
type Connection struct {
	Founding tx.Founding
	Ledger   api.ClientConfig
	// Documents is nil if the network has no document service.
	Documents *documents.Client
}

// Connect validates the network by applying it as flags, so that a desk trusts exactly what a command would.
// It sends no request.
func (n *Network) Connect(timeout time.Duration) (c Connection, err error) {
	if len(n.Genesis) == 0 || len(n.API) == 0 || max(len(n.API), len(n.Documents)) > maxAddresses {
		return c, fmt.Errorf("a network needs a genesis document and 1 to %d addresses", maxAddresses)
	}
	if err := CheckSite(n.Site); err != nil {
		return c, err
	}
	dir, err := os.MkdirTemp("", "carbonledger-network-")
	if err != nil {
		return c, err
	}
	defer os.RemoveAll(dir)
	g, cmd := &access.Flags{}, &cobra.Command{}
	g.AddFlags(cmd.Flags())
	g.API, g.Timeout = n.API, timeout
	err = cmd.Flags().Set("tls", strconv.FormatBool(n.TLS))
	for flag, content := range n.files() {
		if path := filepath.Join(dir, flag); len(*content) > 0 {
			err = errors.Join(err, os.WriteFile(path, *content, 0o600), cmd.Flags().Set(flag, path))
		}
	}
	if err == nil && len(n.RefoundingApplied) > 0 {
		err = os.WriteFile(genesis.AppliedFile(filepath.Join(dir, "refounding")), n.RefoundingApplied, 0o600)
	}
	if err == nil {
		c.Founding, err = g.Founding()
	}
	if err == nil {
		c.Ledger, err = g.ClientConfig(cmd, access.Anonymous)
	}
	if err == nil && len(n.Documents) > 0 {
		c.Documents, err = documents.Dial(g, "the document service", n.Documents, true)
	}
	return c, err
}
