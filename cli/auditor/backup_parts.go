package auditor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents"
	stored "carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/privatebackup"
	"carbonledger/internal/backuplayout"
	"carbonledger/node/audit"
	"carbonledger/tx"
	"carbonledger/tx/limited"

	"github.com/spf13/cobra"
)

// part is what a registry backup holds besides the log. Each part of each destination advances on its own.
type part struct {
	name string
	// start returns the rounds for one destination. It is nil if the part is not configured, and needs names what it lacks.
	start func(to *privatebackup.Backup) round
	needs string
}

// round copies what is new. It returns nil only if the destination is then up to date.
type round func(context.Context) error

// parts prepares the sources of the parts.
func (b *backup) parts(g *access.Flags, log *slog.Logger, from *Source, logs []audit.Log) ([]part, error) {
	service, network, err := b.exportClient(g)
	if err != nil {
		return nil, err
	}
	objects := func(name, area string) part {
		p := part{name: name, needs: "--documents and --export-token-file"}
		if service != nil {
			p.start = func(to *privatebackup.Backup) round {
				return (&stored.Copier{Service: service, Network: network, Root: to.Root, Area: area, Log: log, Now: time.Now}).Round
			}
		}
		return p
	}
	return []part{
		objects("files", stored.Uploads),
		objects("inbox", stored.Inbox),
		from.readsPart(logs),
	}, nil
}

// exportClient returns no client if the document service is not to be copied.
func (b *backup) exportClient(g *access.Flags) (service *documents.Client, network tx.Domain, err error) {
	if b.exportToken == "" || len(g.Documents) == 0 || len(b.privateTo) == 0 {
		return nil, network, nil
	}
	token, err := stored.ReadToken(b.exportToken)
	if err != nil {
		return nil, network, exit.Usage(err)
	}
	if service, err = documents.Dial(g, "--documents", g.Documents, true); err != nil {
		return nil, network, err
	}
	service.Token = func(context.Context) (string, error) { return token, nil }
	f, err := g.Founding()
	return service, f.Hash, err
}

// destination is a place that the backup writes.
type destination struct {
	name string
	// logAddress is that of the copy of the log. log is nil until it is opened.
	logAddress string
	log        audit.Store
	// private is nil for a destination of --to, which has only the log.
	private *privatebackup.Backup
	genesis []byte
}

// claim is called before anything is written.
func (d *destination) claim(ctx context.Context) error {
	if d.private == nil {
		return nil
	}
	return d.private.Claim(ctx, d.genesis)
}

// firstClaim is how long the start waits for a private destination. The rounds go on trying.
const firstClaim = 5 * time.Second

// destinations refuses those that could expose a private part.
func (b *backup) destinations(cmd *cobra.Command, g *access.Flags) (all []*destination, err error) {
	for i, private := range b.privateTo {
		for _, other := range slices.Concat(b.to, b.privateTo[:i]) {
			if store.Within(private, other) || store.Within(other, private) {
				return nil, exit.Usage(fmt.Errorf("--private-to %s overlaps the destination %s: use a separate place", private, other))
			}
		}
		d, err := openPrivate(cmd.Context(), g, private)
		if err != nil {
			return nil, err
		}
		all = append(all, d)
	}
	for _, to := range b.to {
		if err := checkTarget(cmd, to); err != nil {
			return nil, err
		}
		log, err := openDestination(g, to)
		if err != nil {
			return nil, err
		}
		all = append(all, &destination{name: to, logAddress: to, log: log})
	}
	return all, nil
}

func openPrivate(ctx context.Context, g *access.Flags, address string) (d *destination, err error) {
	if _, err := g.Founding(); err != nil {
		return nil, err
	}
	d = &destination{name: address, logAddress: backuplayout.Join(address, backuplayout.Log)}
	if d.genesis, err = limited.ReadFile(g.Genesis, privatebackup.MaxGenesis); err != nil {
		return nil, err
	}
	if d.private, err = privatebackup.Open(g, address); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, firstClaim)
	defer cancel()
	if err := d.claim(ctx); errors.Is(err, privatebackup.ErrRefused) {
		return nil, exit.Usage(err)
	}
	return d, nil
}
