package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/netfile"

	"github.com/spf13/cobra"
)

func init() {
	addSection(menuEntry{80, "start", "/start", "开户", "Get started"}, page{"/start", "start", "start", nil, (*Site).start})
}

// start returns the network's check code, or an empty text if the site has no network file.
func (s *Site) start(context.Context, *asked) (any, error) {
	if s.NetworkFile == nil {
		return "", nil
	}
	return checkcode.OfHash(s.Founding.Hash), nil
}

func (s *Site) serveNetworkFile(w http.ResponseWriter, r *http.Request) {
	if s.NetworkFile == nil {
		s.refuse(w, r, languageOf(r), errNoPage)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Disposition", `attachment; filename="carbonledger-network.json"`)
	w.Header().Set("Cache-Control", "no-cache")
	_, _ = w.Write(s.NetworkFile) // the visitor has gone
}

// describeNetwork sets the network file. The site's own addresses may be internal, so they stand in for public ones only
// on a practice network.
func (s *Site) describeNetwork(cmd *cobra.Command, g *access.Flags, api, documents []string) error {
	if err := netfile.CheckSite(s.publicURL); err != nil {
		return exit.Usage(fmt.Errorf("--public-url: %w", err))
	}
	f := s.Founding
	if len(api)+len(documents) == 0 && (f == nil || !isPractice(f.ChainID, f.ScriptClock || f.FreeTransfers)) {
		if s.publicURL != "" {
			return exit.Usage(errors.New("--public-url is published in the network file: give --genesis and --public-api too"))
		}
		return nil
	}
	n, err := netfile.FromFlags(cmd, g)
	if err != nil {
		return err
	}
	if len(api)+len(documents) > 0 {
		n.API, n.Documents = api, documents
		if _, err := n.Connect(g.Timeout); err != nil {
			return exit.Usage(fmt.Errorf("desks cannot use --genesis, --public-api and --public-documents: %w", err))
		}
	}
	n.Site = s.publicURL
	s.NetworkFile, err = n.Encode()
	return err
}
