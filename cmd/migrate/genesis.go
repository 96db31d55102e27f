package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"carbonledger/cmd/migrate/internal/migrate"
	"carbonledger/genesis"
	"carbonledger/internal/textfile"
	"carbonledger/node/datadir"
	"carbonledger/node/publish"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/limited"

	"github.com/spf13/cobra"
)

// maxLedgerBytes bounds an exported ledger.
const maxLedgerBytes = 1 << 30

type genesisFlags struct {
	chainID, validators, origin, logKey, start, out string
	keys                                            []string
}

func newGenesisCommand() *cobra.Command {
	var o genesisFlags
	cmd := &cobra.Command{
		Use:   "genesis LEDGER-FILE",
		Short: "Write the new network's genesis document and opening position",
		Long: `Write into a new directory: genesis.toml, with the old accounts, keys, instruments and parameters;
policy.txt; position/, for "carbonledger opening"; and notes.txt, which lists what was not carried.
The opening is rehearsed on a scratch ledger first. The same input gives the same files.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd.OutOrStdout(), args[0]) },
	}
	f := cmd.Flags()
	f.StringVar(&o.chainID, "chain-id", "", "chain id of the new network")
	f.StringVar(&o.validators, "validators", "", "`FILE` with the lines that \"carbonledger init node\" printed")
	f.StringVar(&o.origin, "log-origin", "", "name of the new transparency log")
	f.StringVar(&o.logKey, "log-key", "", "public key of the new log, as ed25519:…")
	f.StringVar(&o.start, "start", "", "ledger time at height 0, such as 2026-01-05T08:00:00+08:00; not before the old ledger's last block")
	f.StringArrayVar(&o.keys, "add-key", nil, "PARTY=KEY: public key of a second person, for an institution that has one; repeat it")
	f.StringVar(&o.out, "out", "migrated", "new `DIR` for the files")
	require(cmd, "chain-id", "validators", "log-origin", "log-key", "start")
	return cmd
}

func (o *genesisFlags) run(out io.Writer, ledgerFile string) error {
	network, err := o.network()
	if err = errors.Join(err, mustBeNew(o.out)); err != nil {
		return err
	}
	keys := map[string][]tx.PublicKey{}
	for _, s := range o.keys {
		party, text, _ := strings.Cut(s, "=")
		key, err := tx.ParsePublicKey(text)
		if err != nil {
			return fmt.Errorf("--add-key %q: use PARTY=KEY: %w", s, err)
		}
		keys[party] = append(keys[party], key)
	}
	content, err := limited.ReadFile(ledgerFile, maxLedgerBytes)
	if err != nil {
		return err
	}
	old, err := migrate.Parse(content)
	if err != nil {
		return fmt.Errorf(`%s is %w; "migrate export" writes one`, ledgerFile, err)
	}
	plan, err := migrate.Convert(old, network, keys)
	if err != nil {
		return err
	}
	text, err := genesis.Encode(&plan.Founding)
	if err != nil {
		return err
	}
	// The comment is part of the genesis hash, so every signature on the new network names the old ledger.
	text = fmt.Appendf(text, "\n# Continues chain %q (genesis %q)\n# after height %d, hash %q.\n", old.ChainID, old.GenesisHash, old.Height, old.Hash)
	document, err := genesis.Parse(text)
	if err != nil {
		return err
	}
	if err := migrate.Rehearse(document.Founding(), &plan.Position); err != nil {
		return fmt.Errorf("the rehearsal failed, and nothing was written: %w", err)
	}
	notes := strings.Join(append(plan.Notes, ""), "\n")
	if err := o.write(plan, text, notes); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "%swrote %s: %d accounts, position of %s, genesis hash %s\n",
		notes, o.out, len(plan.Founding.Parties), plan.Position.Signed.AsOf, document.Hash())
	return err
}

// network is the part of the founding that does not come from the old ledger.
func (o *genesisFlags) network() (f tx.Founding, err error) {
	key, err := tx.ParsePublicKey(o.logKey)
	if err != nil || key.Scheme != tx.Ed25519 {
		return f, fmt.Errorf(`--log-key %q: use the Ed25519 public key that "carbonledger keys new" printed`, o.logKey)
	}
	start, err := time.Parse(time.RFC3339, o.start)
	if err != nil {
		return f, fmt.Errorf("--start %q: use a time such as 2026-01-05T08:00:00+08:00", o.start)
	}
	if o.origin == "" {
		return f, errors.New("--log-origin is empty: name the new log")
	}
	f = tx.Founding{ChainID: o.chainID, LogOrigin: o.origin, LogKey: key.Key, Start: tx.Instant(start.UnixMilli())}
	lines, err := textfile.ReadFile(o.validators, limited.MaxSettingsBytes)
	if err != nil {
		return f, err
	}
	for i, line := range strings.Split(string(lines), "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		v, err := datadir.ParseLine(line)
		if err != nil {
			return f, fmt.Errorf(`%s:%d: %w; each validator needs a new directory from the current "carbonledger init node"`, o.validators, i+1, err)
		}
		v.Voter = true
		f.Validators = append(f.Validators, v)
	}
	return f, nil
}

// write leaves the directory complete or not at all.
func (o *genesisFlags) write(plan *migrate.Plan, document []byte, notes string) error {
	dir, err := os.MkdirTemp(filepath.Dir(filepath.Clean(o.out)), ".migrate-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	f := &plan.Founding
	if err := errors.Join(
		plan.Position.Write(filepath.Join(dir, "position")),
		durable.Create(filepath.Join(dir, "genesis.toml"), document, 0o644),
		durable.Create(filepath.Join(dir, "policy.txt"), []byte(publish.PolicyText(f.LogOrigin, f.LogKey, f.Validators)), 0o644),
		durable.Create(filepath.Join(dir, "notes.txt"), []byte(notes), 0o600),
	); err != nil {
		return err
	}
	return os.Rename(dir, o.out)
}
