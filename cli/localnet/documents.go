package localnet

import (
	"crypto/rand"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/cli/local"
	"carbonledger/tx"
)

// Documents names the configuration, key, data directory and log of the document service.
const Documents = "documents"

// foundDocuments gives the document service a view-only key of an auditor, or else of the registry.
func (n *Founded) foundDocuments(parties []tx.OpenAccount) error {
	for _, role := range []tx.Role{tx.Auditor, tx.Registry} {
		i := slices.IndexFunc(parties, func(p tx.OpenAccount) bool { return p.Role == role })
		if i < 0 {
			continue
		}
		key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
		if err != nil {
			return err
		}
		p := &parties[i]
		p.Keys = append(p.Keys, tx.ProvenKey{Key: key.Public(), Rights: uint32(tx.RightView), Person: "Document service"})
		n.documentsParty = p.Id
		return n.WriteKeys(Documents, []tx.PrivateKey{key})
	}
	return errors.New("the document service needs an auditor or a registry among the founding parties")
}

// DocumentsURL is the address of the document service, or empty if the network has none.
func (l *Network) DocumentsURL() string {
	if l.documentsListen == "" {
		return ""
	}
	return "http://" + l.documentsListen
}

// clientSettings are what a command needs to reach the network, besides the genesis document.
func (l *Network) clientSettings() [][2]string {
	all := [][2]string{{"api", strings.Join(l.Addresses(), ",")}}
	if url := l.DocumentsURL(); url != "" {
		all = append(all, [2]string{"documents", url})
	}
	return all
}

func (l *Network) documentsSettings() [][2]string {
	return append(l.clientSettings(), [][2]string{
		{"genesis", l.Genesis}, {"party", l.documentsParty}, {"key", l.KeyPath(Documents)},
		{"data", filepath.Join(l.Dir, Documents)}, {"listen", l.documentsListen}, {"metrics", l.documentsMetrics},
	}...)
}

// StartDocuments runs the document service until Stop. It does not wait for the service to be ready.
func (l *Network) StartDocuments() (*local.Process, error) {
	// The empty values override the user's own configuration, which may name real stores.
	command := []string{"documents", "serve", "--store=", "--mirror=", "--tls-cert=", "--tls-key="}
	var err error
	l.documents, err = l.spawn(Documents, command, l.documentsSettings())
	return l.documents, err
}
