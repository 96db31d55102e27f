package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/exit"
	"carbonledger/cli/heap"
	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/privatebackup"
	"carbonledger/cli/internal/service"
	"carbonledger/cli/local"
	"carbonledger/internal/forwarded"
	"carbonledger/internal/signer"
	"carbonledger/node/bucket"
	"carbonledger/node/datadir"
	"carbonledger/state/rule"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
)

type serveFlags struct {
	config                 server.Config
	listeners              listeners
	store, mirror, archive string
	archiveToken           string
	backup, exportToken    string
	proxies, quotas        []string
	stopWithStdin          bool
}

func newServe(g *access.Flags) *cobra.Command {
	s := serveFlags{config: server.Config{MaxFile: server.DefaultMaxFile, Quota: server.DefaultQuota}}
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run the document service (registry, auditor)",
		Long: `Store the files that records name, serve them to those who may read the records, and
carry signature requests and account applications. Validators do not depend on the service.

It reads the ledger with a key of the registry or of an auditor, which needs only the right
to view. With --mirror, an upload is acknowledged once both stores have it. Connections
from other machines must use TLS: give a certificate, or use a reverse proxy.

With --backup, the service fills empty or incomplete stores from the registry backup, and
serves meanwhile. --export-token-file lets "archive --private-to" write that backup.`,
		Example: `  carbonledger documents serve --data documents --mirror s3://s3.example.org/documents \
    --genesis genesis.toml --party registry --key documents.key`,
		Args: cobra.NoArgs,
		PreRunE: func(*cobra.Command, []string) error {
			if err := cmp.Or(s.check(g), s.listeners.check()); err != nil {
				return exit.Usage(err)
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := s.openStores(g); err != nil {
				return exit.Usage(err)
			}
			heap.CollectNormally()
			ctx, cancel := context.WithCancel(cmd.Context())
			defer cancel()
			go heap.Conserve(ctx)
			if cmd.SetContext(ctx); s.stopWithStdin {
				local.CancelWithStdin(cmd.InOrStdin(), cancel)
			}
			log := access.AsService(cmd, slog.LevelInfo, false)
			s.config.Logger = log
			var running *server.Server
			err := service.Await(ctx, log, func() (err error) {
				if err = cmp.Or(service.CheckMounted(s.config.Data), s.connect(cmd, g)); err == nil {
					running, err = server.New(ctx, s.config)
				}
				return err
			}, service.Signer, service.Disk)
			if err == nil {
				err = errors.Join(s.listeners.serve(cmd, log, running, s.config.Proxies), running.Close())
			}
			if service.Stopped(ctx, err) {
				return nil
			}
			if errors.Is(err, signer.ErrFatal) || errors.Is(err, store.ErrForeign) {
				return exit.Usage(err) // a restart would not help
			}
			return err
		},
	}
	f, c := cmd.Flags(), &s.config
	f.StringVar(&c.Data, "data", "", "`DIR` for the catalog, uploads in progress and the default store")
	f.StringVar(&s.store, "store", "", "`DIR` or s3://HOST/BUCKET/PREFIX that holds the files (default: files in --data)")
	f.StringVar(&s.mirror, "mirror", "", "`DIR` or s3://HOST/BUCKET/PREFIX of a second store, at another site")
	f.IntVar(&c.MinCopies, "min-copies", 0, "acknowledge an upload once `N` stores have it: 1 continues without the other store (default: all)")
	f.StringVar(&s.archive, "archive", "", "`URL`, directory or bucket with a copy of the log, if the validators have dropped old entries")
	f.StringVar(&s.archiveToken, "archive-token-file", "", "`FILE` with a token for --archive")
	f.StringVar(&s.backup, "backup", "",
		"`DIR` or s3://HOST/BUCKET/PREFIX of the registry backup, from which the stores are filled")
	f.StringVar(&s.exportToken, "export-token-file", "", "`FILE` with the secret with which the registry backup reads the stores")
	f.Var((*byteSize)(&c.MaxFile), "max-file", "largest `SIZE` of a file, up to 5GiB")
	f.Var((*byteSize)(&c.Quota), "quota", "total `SIZE` of the files that one party uploads in a year")
	f.StringSliceVar(&s.quotas, "party-quota", nil, "`ID=SIZE` replaces --quota for one party")
	f.IntVar(&c.MaxRequests, "max-requests", server.DefaultMaxRequests,
		"serve up to `N` requests of parties at once, and half as many of the public")
	f.DurationVar(&c.ExpireAfter, "expire-after", server.DefaultExpireAfter, "delete an upload that nothing names after this time")
	f.DurationVar(&c.CheckEvery, "check-every", 7*24*time.Hour, "verify and repair all files at this interval; 0 for never")
	f.StringSliceVar(&c.Withhold, "withhold", nil, "`SHA256` of files that are kept but not served to the public")
	f.StringVar(&c.WriteOff, "write-off", "",
		"accept that absent files may have been lost before this `TIME`, which \"documents check\" prints as \"recorded since\"")
	f.StringSliceVar(&s.proxies, "trusted-proxy", nil, "`ADDRESSES` or CIDR ranges of reverse proxies whose X-Forwarded-For is trusted")
	f.String(access.PassphraseFlag, "", "`FILE` with the passphrase of the key file")
	f.BoolVar(&s.stopWithStdin, "stop-with-stdin", false, "stop when standard input is closed")
	f.Lookup("stop-with-stdin").Hidden = true
	s.listeners.addFlags(cmd)
	return cmd
}

// check validates the flags, and completes the configuration without any I/O to a store.
func (s *serveFlags) check(g *access.Flags) (err error) {
	c := &s.config
	if c.Data == "" || g.Party == "" || g.Key == "" {
		return errors.New("give --data DIR, and --party and --key of the registry or of an auditor")
	}
	if _, err := datadir.ReadLine(c.Data); err == nil {
		return fmt.Errorf("--data %s is a validator's directory: give the document service its own", c.Data)
	}
	places := map[string]bool{}
	for _, address := range s.stores() {
		if strings.Contains(address, "://") {
			if err := bucket.Check(address); err != nil {
				return err
			}
		}
		for _, disposable := range []string{"spool", "catalog"} {
			if store.Within(address, filepath.Join(c.Data, disposable)) {
				return fmt.Errorf("%s is in the service's %s, which may be deleted: use another directory", address, disposable)
			}
		}
		if s.backup != "" && (store.Within(address, s.backup) || store.Within(s.backup, address)) {
			return fmt.Errorf("%s overlaps --backup, which the service must not change: use another place", address)
		}
		places[store.Place(address)] = true
	}
	for i, sum := range c.Withhold {
		if c.Withhold[i] = strings.ToLower(sum); !store.IsHash(c.Withhold[i]) {
			return fmt.Errorf("--withhold %q is not a SHA-256: give 64 hexadecimal digits", sum)
		}
	}
	c.PartyQuotas = map[string]int64{}
	for _, entry := range s.quotas {
		var quota byteSize
		party, size, _ := strings.Cut(entry, "=")
		if !rule.ValidID(party) || quota.Set(size) != nil || c.PartyQuotas[party] != 0 {
			return fmt.Errorf("--party-quota %q: name each party once, with a size and its unit, such as plant=50GiB", entry)
		}
		c.PartyQuotas[party] = int64(quota)
	}
	switch {
	case len(places) < len(s.stores()):
		return errors.New("--mirror is the store itself: name one at another site")
	case c.MinCopies < 0 || c.MinCopies > len(s.stores()):
		return fmt.Errorf("--min-copies %d: give 1, or 2 with --mirror", c.MinCopies)
	case c.MaxFile > 5<<30:
		return errors.New("--max-file: give at most 5GiB")
	case c.MaxRequests < 1 || c.ExpireAfter <= 0 || c.CheckEvery < 0:
		return errors.New("--max-requests and --expire-after must be positive, and --check-every must not be negative")
	}
	if c.Proxies, err = forwarded.Parse(s.proxies); err != nil {
		return fmt.Errorf("--trusted-proxy: %w", err)
	}
	return nil
}

func (s *serveFlags) stores() []string {
	all := []string{cmp.Or(s.store, filepath.Join(s.config.Data, "files"))}
	if s.mirror != "" {
		return append(all, s.mirror)
	}
	return all
}

func (s *serveFlags) openStores(g *access.Flags) error {
	trust, err := g.Trust(false)
	for _, address := range s.stores() {
		var backend store.Backend
		if err == nil {
			backend, err = store.At(address, trust.Authorities)
		}
		s.config.Stores = append(s.config.Stores, backend)
	}
	if err == nil && s.backup != "" {
		s.config.Backup, err = privatebackup.Open(g, s.backup)
	}
	if err == nil && s.exportToken != "" {
		s.config.ExportToken, err = backup.ReadToken(s.exportToken)
	}
	return err
}

func (s *serveFlags) connect(cmd *cobra.Command, g *access.Flags) (err error) {
	if s.config.Ledger, err = g.ClientConfig(cmd, access.Named); err != nil || s.archive == "" {
		return err
	}
	logs, err := (&auditor.Source{Token: s.archiveToken}).Logs(cmd, g, []string{s.archive})
	if err == nil {
		s.config.Archive = logs[0].Get
	}
	return err
}

// byteSize is a flag such as 256MiB. It needs a unit, because a bare 200 is seldom meant as bytes.
type byteSize int64

func (b *byteSize) String() string { return strings.ReplaceAll(humanize.IBytes(uint64(*b)), " ", "") }
func (b *byteSize) Type() string   { return "string" }

func (b *byteSize) Set(text string) error {
	n, err := humanize.ParseBytes(text)
	if *b = byteSize(n); err != nil || *b <= 0 || !strings.HasSuffix(strings.ToUpper(text), "B") {
		return errors.New("give a positive size with a unit, such as 256MiB or 20GB")
	}
	return nil
}
