package operator

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/ceremony"
	"carbonledger/cli/internal/parse"
	"carbonledger/genesis"
	"carbonledger/node/publish"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/spf13/cobra"
)

// foundingFlags are what init genesis and init --all have in common.
type foundingFlags struct {
	chainID       string
	clock         string
	freeTransfers bool
	start         string
	instruments   []string
	closedDays    []string
	parameters    []string
}

func (o *foundingFlags) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&o.chainID, "chain-id", "", "name of the network; must begin with script- if and only if --clock is script")
	f.StringVar(&o.clock, "clock", genesis.WallClock, "wall: ledger time follows the voters' clocks; script: from transactions of the timekeeper")
	f.BoolVar(&o.freeTransfers, "free-transfers", false, "allow transfers without a trade: bench and test networks only")
	f.StringVar(&o.start, "start", "", "ledger time at height 0, such as 2024-01-01T00:00:00+08:00 (default: now)")
	f.StringArrayVar(&o.instruments, "instrument", nil, "CODE:VINTAGE or CODE:VINTAGE:PRICE, such as CEA22:2022:79.42, the reference price in yuan per tonne (repeatable)")
	f.StringSliceVar(&o.closedDays, "closed-day", nil, "weekday without trading, such as 2024-02-09 (repeatable or comma-separated)")
	f.StringArrayVar(&o.parameters, "parameter", nil, "NAME=VALUE from the first day, or NAME@DAY=VALUE, such as obligation.deadline.2023=2024-12-31 (repeatable)")
}

// founding reads the flags. What the document checks is left to it.
func (o *foundingFlags) founding() (f tx.Founding, err error) {
	f = tx.Founding{ChainID: o.chainID, ProtocolVersion: genesis.NewestVersion, FreeTransfers: o.freeTransfers, ScriptClock: o.clock == genesis.ScriptClock}
	if o.clock != genesis.WallClock && o.clock != genesis.ScriptClock {
		return f, exit.Usage(fmt.Errorf("--clock %q: use wall or script", o.clock))
	}
	start := time.Now()
	if o.start != "" {
		if start, err = time.Parse(time.RFC3339, o.start); err != nil {
			return f, exit.Usage(fmt.Errorf("--start %q: use a time such as 2024-01-01T00:00:00+08:00", o.start))
		}
	}
	f.Start = tx.Instant(start.UnixMilli())
	for _, s := range o.instruments {
		i, err := parseInstrument(s)
		if err != nil {
			return f, exit.Usage(err)
		}
		f.Instruments = append(f.Instruments, i)
	}
	for _, s := range o.closedDays {
		day, err := parse.Day(s)
		if err != nil {
			return f, exit.Usage(fmt.Errorf("--closed-day %w", err))
		}
		f.ClosedDays = append(f.ClosedDays, day)
	}
	for _, s := range o.parameters {
		p, err := parseParameter(s, f.Start.Day())
		if err != nil {
			return f, exit.Usage(err)
		}
		f.Parameters = append(f.Parameters, p)
	}
	return f, nil
}

// parseInstrument reads CODE:VINTAGE[:PRICE].
func parseInstrument(s string) (tx.Instrument, error) {
	parts := strings.Split(s, ":")
	if len(parts) != 2 && len(parts) != 3 {
		return tx.Instrument{}, fmt.Errorf("--instrument %q: use CODE:VINTAGE:PRICE, such as CEA22:2022:79.42", s)
	}
	year, err := strconv.Atoi(parts[1])
	if err != nil || year < 0 || year > 9999 {
		return tx.Instrument{}, fmt.Errorf("--instrument %q: the vintage %q is not a valid year", s, parts[1])
	}
	i := tx.Instrument{Code: parts[0], Vintage: tx.Year(year)}
	if len(parts) == 3 {
		if i.ReferencePrice, err = tx.ParseFen(parts[2]); err != nil || i.ReferencePrice <= 0 {
			return i, fmt.Errorf("--instrument %q: the price %q is not an amount in yuan, such as 79.42", s, parts[2])
		}
	}
	return i, nil
}

// parseParameter reads NAME=VALUE and NAME@DAY=VALUE.
func parseParameter(s string, first tx.Day) (tx.SetParameter, error) {
	name, value, ok := strings.Cut(s, "=")
	if !ok {
		return tx.SetParameter{}, fmt.Errorf("--parameter %q: use NAME=VALUE or NAME@DAY=VALUE", s)
	}
	p := tx.SetParameter{Name: name, From: first, Value: value}
	if name, day, ok := strings.Cut(name, "@"); ok {
		from, err := parse.Day(day)
		if err != nil {
			return p, fmt.Errorf("--parameter %q: %w", s, err)
		}
		p.Name, p.From = name, from
	}
	return p, nil
}

// foundedLog reads the flags of the log.
func foundedLog(f *tx.Founding, origin, key string) error {
	if (origin == "") != (key == "") {
		return errors.New("--log-origin and --log-key belong together: give both or none")
	}
	if origin == "" {
		return nil
	}
	public, err := tx.ParsePublicKey(key)
	if err != nil {
		return fmt.Errorf("--log-key %w", err)
	}
	if public.Scheme != tx.Ed25519 {
		return errors.New("--log-key: the checkpoint format requires an Ed25519 key")
	}
	f.LogOrigin, f.LogKey = origin, public.Key
	return nil
}

// genesisOptions are the flags of init genesis.
type genesisOptions struct {
	foundingFlags
	parties, files, founders   []string
	origin, logKey, logKeyFile string
	out, policy, bundle        string
	keys                       keyfile.Options
}

func newInitGenesisCommand(g *access.Flags) *cobra.Command {
	var o genesisOptions
	cmd := &cobra.Command{
		Use:   "genesis [LINE…]",
		Short: "Write a genesis document from validator descriptors and institutions' keys (anyone)",
		Long: `Write a genesis document from the institutions' --founder files, or from the descriptor lines
that "init node" printed and public keys. @FILE reads lines from a file. The --policy file says
whose signatures make a checkpoint valid.

--log-origin names the transparency log. A network that is founded without it can never be backed
up or audited. The log's key is --log-key-file, which is created if it does not exist. --bundle then
writes the one file that goes back to everybody, for "init join": the document, and the log key
encrypted to each validator. For a key in HSMs, give --log-key instead.

By default an outside exchange runs the trading day and matches orders ("day open", "order sign").
For the ledger to do both ("order place"), add --parameter engine.day=ledger and
--parameter engine.listed=ledger. Nothing trades at weekends or outside trading hours: to
rehearse at any time, use "practice start quickstart", or --clock script with a timekeeper party
and a --chain-id that begins with script-. A compliance year also needs a province, a verification
body and a bank, which can be founders or get their accounts later.

The document, or its copy in the bundle, can be edited until its hash is agreed.`,
		Example: `  carbonledger init genesis --founder ministry.founder --founder registry.founder --chain-id cn-ets \
    --instrument CEA22:2022:79.42 --log-origin ledger.example/log --log-key-file origin.key --bundle network.bundle
  carbonledger init genesis @lines.txt --chain-id cn-ets --out genesis.toml \
    --party 'mee:ministry:Ministry of Ecology and Environment:ed25519:…' \
    --party 'registry:registry:Carbon Registry:sm2:…,ed25519:…' \
    --parties regions.toml --instrument CEA22:2022:79.42 --log-origin ledger.example/log --log-key ed25519:…`,
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd, g, args) },
	}
	o.addFlags(cmd)
	fl := cmd.Flags()
	fl.StringArrayVar(&o.parties, "party", nil, "founding party as ID:ROLE:NAME:KEY[,KEY]; ROLE: ministry, province, "+
		"registry, exchange, bank, auditor, ccer-registry, ccer-exchange, verification-body, court, timekeeper, "+
		"company@PROVINCE@USCC, other@@USCC (repeatable). Each key belongs to a different person; an institution needs two")
	fl.StringArrayVar(&o.files, "parties", nil, "TOML file with [[parties]] as in a genesis document (repeatable)")
	fl.StringVar(&o.out, "out", "genesis.toml", "file to write")
	fl.StringVar(&o.origin, "log-origin", "", "name of the transparency log, such as ledger.example/cn-ets (default: publish no log)")
	fl.StringVar(&o.logKey, "log-key", "", "public key of the log, as ed25519:…")
	fl.StringVar(&o.policy, "policy", "policy.txt", "file to write the log's policy to")
	fl.StringArrayVar(&o.founders, "founder", nil, "`FILE` that an institution wrote with \"init party\" (repeatable)")
	fl.StringVar(&o.logKeyFile, "log-key-file", "", "key `FILE` of the log, in place of --log-key")
	fl.StringVar(&o.bundle, "bundle", "", "`FILE` to write for \"init join\"")
	access.AddPassphraseFlags(cmd, &o.keys)
	_ = cmd.MarkFlagRequired("chain-id")
	return cmd
}

func (o *genesisOptions) run(cmd *cobra.Command, g *access.Flags, lines []string) error {
	for _, path := range []string{o.out, o.bundle} {
		earlier, _ := ceremony.ReadBundle(path) // WriteOnce reports a file that exists and is unreadable
		if d, err := genesis.Parse(earlier.Genesis); err == nil && o.start == "" {
			o.start = d.Start // "now" is the time of the first run
		}
	}
	f, err := o.founding()
	if err != nil {
		return err
	}
	if err := o.addMembers(&f, lines); err != nil {
		return err
	}
	var b ceremony.Bundle
	if o.logKeyFile != "" {
		if b.WrappedKey, err = o.wrapLogKey(cmd, f.Validators); err != nil {
			return err
		}
	}
	if err := foundedLog(&f, o.origin, o.logKey); err != nil {
		return exit.Usage(err)
	}
	if b.Genesis, err = genesis.Encode(&f); err != nil {
		return err
	}
	d, err := genesis.Parse(b.Genesis)
	if err != nil {
		return err
	}
	files := publicFiles(&f, b.Genesis, o.out, o.policy)
	if o.bundle != "" {
		files = append(files, ceremony.File{Path: o.bundle, Content: b.Bytes()})
	}
	if err := ceremony.WriteOnce(files...); err != nil {
		return err
	}
	return printFounding(cmd, g.JSON, o.out, d)
}

// addMembers adds the validators and the parties.
func (o *genesisOptions) addMembers(f *tx.Founding, lines []string) (err error) {
	if len(lines) > 0 || len(o.founders) == 0 {
		if f.Validators, err = ceremony.ReadLines(lines); err != nil {
			return err
		}
	}
	for _, path := range o.founders {
		founder, err := ceremony.ReadFounder(path)
		if err != nil {
			return err
		}
		f.Parties = append(f.Parties, founder.Party)
		f.Validators = append(f.Validators, founder.Validators...)
	}
	for _, s := range o.parties {
		p, err := ceremony.ParseParty(s)
		if err != nil {
			return exit.Usage(err)
		}
		f.Parties = append(f.Parties, p)
	}
	for _, path := range o.files {
		all, err := genesis.ReadParties(path)
		if err != nil {
			return err
		}
		f.Parties = append(f.Parties, all...)
	}
	if len(f.Validators) == 0 {
		return errors.New(`no founder file has a validator: give the lines of "init node" to "init party"`)
	}
	for _, service := range ceremony.Services {
		if _, err := service.Key(f); err != nil {
			return err
		}
	}
	return nil
}

// wrapLogKey opens or creates --log-key-file, and sets --log-key.
func (o *genesisOptions) wrapLogKey(cmd *cobra.Command, validators []tx.Validator) ([]byte, error) {
	if o.origin == "" || o.logKey != "" {
		return nil, exit.Usage(errors.New("give --log-key-file with --log-origin, and without --log-key"))
	}
	maker := keyMaker{options: o.keys, scheme: tx.Ed25519, result: o.out}
	key, err := maker.open(cmd, o.logKeyFile)
	if err != nil {
		return nil, err
	}
	o.logKey = key.Public().String()
	// Encryption is randomized. The bundle's document names the key and its recipients, so comparing that is enough.
	if earlier, err := ceremony.ReadBundle(o.bundle); err == nil && earlier.WrappedKey != nil {
		return earlier.WrappedKey, nil
	}
	return ceremony.Wrap(key, validators)
}

// publicFiles are a genesis document and, if the network has a log, its policy.
func publicFiles(f *tx.Founding, document []byte, genesisPath, policyPath string) []ceremony.File {
	files := []ceremony.File{{Path: genesisPath, Content: document}}
	if f.LogOrigin == "" {
		return files
	}
	policy := publish.PolicyText(f.LogOrigin, f.LogKey, f.Validators)
	return append(files, ceremony.File{Path: policyPath, Content: []byte(policy)})
}
