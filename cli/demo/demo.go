// Package demo is the command that plays market years on a local network.
package demo

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/ccerdemo"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/resend"
	"carbonledger/cli/local"
	"carbonledger/cli/localnet"
	"carbonledger/cli/scenario"
	"carbonledger/cli/terminal"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// demoNodes play a scenario: Wuhan 2, Shanghai 2, Beijing 1.
const demoNodes = 5

// The values of --engine.
const engineLedger, engineExchange = "ledger", "exchange"

// demoOptions are the flags of demo.
type demoOptions struct {
	scenarios []string
	seed      uint64
	engine    string
	data      string
	keep      bool
	verbose   bool
	// withStdin: standard input is a parent's, and no keys come from it.
	withStdin bool
}

func NewCommand(g *access.Flags) *cobra.Command {
	var o demoOptions
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Simulate market years on five validators, lose a site, and audit the log (anyone)",
		Long: `Start five validators on this machine (Wuhan 2, Shanghai 2, Beijing 1) and play
market years on them: the opening position, accounts, verification, allocation,
every trading day with its orders, settlement and reconciliation, and surrender,
including offsets, a forced surrender, a pledge and a court's freeze. The ledger
matches the orders; with --engine exchange an outside exchange does. On one day
the leader's site loses power. Trading continues, and the site rejoins later.
A document service holds small synthetic files for the records that name one.

After each year, the demo compares the ledger with the published figures. At the
end it looks up every acknowledged transaction on the validators that failed,
and audits the whole log.

At a terminal it shows the network's state and writes all figures, with a chart,
to demo-YEAR.html in this directory. Keys then switch a site off and on, until
Ctrl-C. Elsewhere, and with --verbose, --json or --keep, it prints plain lines
and a table of all figures.

While it keeps running, at a terminal or with --keep, its site links to a desk for each role,
with practice keys and an open trading day: see "carbonledger desk".

With --keep the network keeps running. Its directory holds visitor.toml (a client
configuration), logs.txt (the log URLs), policy.txt, and in keys/ the institutions'
keys and the auditor's token.

The default years are China's 2024 and 2025; docs/reference/scenarios.md describes
the other scenarios. Exit code 1 means that a figure differs, a day is not
reconciled, a transaction is lost, or the audit failed.`,
		Example: "  carbonledger demo\n  carbonledger demo --scenario 2024 --keep\n  carbonledger demo --scenario year.toml --seed 7 --data /tmp/year",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := local.ValidatorsRun(); err != nil {
				return err
			}
			if o.engine != engineLedger && o.engine != engineExchange {
				return exit.Usage(fmt.Errorf("--engine %q: use %s or %s", o.engine, engineLedger, engineExchange))
			}
			ctx, cancel := context.WithCancel(cmd.Context())
			defer cancel()
			if o.withStdin {
				local.CancelWithStdin(cmd.InOrStdin(), cancel)
			}
			d := &demo{demoOptions: o, g: g, cmd: cmd}
			return d.run(ctx)
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&o.scenarios, "scenario", scenario.Years, "`NAME` of a built-in scenario, or a file; several years are played in order")
	f.Uint64Var(&o.seed, "seed", 1, "seed of the generator")
	f.StringVar(&o.engine, "engine", engineLedger, "`WHO` matches the orders of market years: ledger or exchange")
	f.StringVar(&o.data, "data", "", "keep the network's files in this empty or new `DIR` (default: a temporary one)")
	f.BoolVar(&o.keep, "keep", false, "leave the network running afterwards, until Ctrl-C")
	f.BoolVar(&o.verbose, "verbose", false, "print plain lines and all figures, also at a terminal")
	f.BoolVar(&o.withStdin, "stop-with-stdin", false, "stop when standard input ends: for a parent process")
	_ = f.MarkHidden("stop-with-stdin")
	return cmd
}

// demo is one run.
type demo struct {
	demoOptions
	g   *access.Flags
	cmd *cobra.Command

	// years are the plans, one after the other; plan is the last of them.
	years []*scenario.Plan
	plan  *scenario.Plan
	net   *localnet.Network
	// asked are the answers at the end of each year.
	asked []*scenario.Answers
	// client submits and asks, with all nodes; reader as the auditor.
	client, reader *api.Client
	files          *uploader
	played         []acknowledged
	// logSize is that of the log at the newest receipt.
	logSize uint64
	loss    siteLoss
	closers []func() error
	// screen is nil where plain lines are written.
	screen *screen
	// deposits after the year.
	deposits int
	// lights are how the validators stand; site is where to look at all of it.
	lights *lights
	site   string
	// lobby leads to the desks. projects is the sample of CCER projects, if the scenario has one.
	lobby    *lobby
	projects *ccerdemo.Play
	// power is held by who cuts or gives it; busy: nobody may.
	power sync.Mutex
	busy  bool
	// playing: a year goes on, for which one city may be dark.
	playing atomic.Bool
	// failed: it did not end as it should, nor was it told to stop.
	failed bool
}

// acknowledged is a transaction that the network said it had committed.
type acknowledged struct {
	id     []byte
	height uint64
}

// say writes a line, unless a screen shows how things stand.
func (d *demo) say(format string, a ...any) {
	if d.screen == nil {
		fmt.Fprintf(d.cmd.ErrOrStderr(), "demo: "+format+"\n", a...)
	}
}

// tell says on the screen what just happened.
func (d *demo) tell(format string, a ...any) {
	if d.screen != nil {
		d.screen.tell(format, a...)
	}
}

// progress shows how far something is.
func (d *demo) progress(what string) *terminal.Progress {
	if d.screen == nil {
		return terminal.NewProgress(d.cmd, what)
	}
	bar := new(terminal.Progress)
	bar.Tell = func(percent uint64) { d.tell("%s: %d %%%s", what, percent, bar.Left()) }
	return bar
}

func (d *demo) run(ctx context.Context) (err error) {
	script, err := d.chosenScript()
	if err != nil {
		return err
	}
	if script == nil && !d.keep && !d.verbose && !d.g.JSON && !d.withStdin {
		d.screen = newScreen(d.cmd)
	}
	// Nothing that was started outlives the run.
	defer func() {
		if d.failed = err != nil && ctx.Err() == nil; d.failed && d.lights != nil {
			err = fmt.Errorf("%w\n%s\nThe validators' logs are in %s", err, d.lights.stand(), filepath.Join(d.net.Dir, "*.log"))
		}
		for i := len(d.closers) - 1; i >= 0; i-- {
			err = errors.Join(err, d.closers[i]())
		}
		if err != nil && ctx.Err() != nil {
			err = errors.New("interrupted")
		}
		if d.screen != nil {
			d.screen.leave(err)
		}
	}()
	if script != nil {
		return d.runScript(ctx, script)
	}
	return d.runYears(ctx)
}

// runYears plays the market years, compares their figures and audits the log.
func (d *demo) runYears(ctx context.Context) error {
	began := time.Now()
	if err := d.plans(); err != nil {
		return err
	}
	d.say("playing %s of the carbon market on %d validators on this machine; it takes a minute or two", d.span(), demoNodes)
	if d.screen != nil {
		d.screen.print("", fmt.Sprintf(" The carbon market in %s, on %d validators on this machine.", d.span(), demoNodes), " It takes a minute or two. Quit: Ctrl-C", "")
	}
	genesis, err := d.genesisOfYears()
	if err != nil {
		return err
	}
	if err := d.start(ctx, genesis, d.keysOfYears); err != nil {
		return err
	}
	for _, year := range d.years {
		d.say("%s", year.File.Title)
	}
	d.tell("Importing %s companies with their holdings and money.", amount.Grouped(int64(len(d.plan.Entities))))
	if err := d.play(ctx); err != nil {
		return err
	}
	result, err := d.conclude(ctx)
	if err != nil {
		return err
	}
	result.seconds = time.Since(began)
	if d.screen != nil {
		return d.end(ctx, result)
	}
	if err := result.print(d); err != nil {
		return err
	}
	if err := result.verdict(); err != nil {
		return err
	}
	if d.keep {
		return d.stay(ctx)
	}
	return nil
}

// plans reads the scenarios and makes the years.
func (d *demo) plans() error {
	for _, name := range scenario.WithEarlierYears(d.scenarios) {
		f, err := scenario.Load(name)
		if err != nil {
			return err
		}
		if d.plan, err = scenario.Generate(f, d.seed, d.plan); err != nil {
			return fmt.Errorf("the scenario %s cannot be played: %w", name, err)
		}
		d.plan.LedgerMatches = d.engine == engineLedger
		d.years = append(d.years, d.plan)
	}
	if d.plan == nil {
		return exit.Usage(errors.New("--scenario: name a year or a file"))
	}
	return nil
}

// span names the years: 2024, or 2024 and 2025.
func (d *demo) span() string {
	var all []string
	for _, year := range d.years {
		all = append(all, strconv.Itoa(year.File.Calendar.Year))
	}
	return strings.Join(all, " and ")
}

// genesisOfYears is what the first year needs in the genesis document.
func (d *demo) genesisOfYears() (o localnet.Options, err error) {
	first := d.years[0]
	o = localnet.Options{
		ChainID:     "script-demo-" + strconv.Itoa(first.File.Calendar.Year),
		Instruments: first.Instruments(), ClosedDays: first.ClosedDays(), Start: first.Start(),
		Parties: []localnet.Party{
			{ID: scenario.Ministry, Role: tx.Ministry, Name: "生态环境部 (Ministry)"},
			{ID: scenario.Registry, Role: tx.Registry, Name: "注册登记机构 (Registry)"},
			{ID: scenario.Timekeeper, Role: tx.Timekeeper, Name: "Timekeeper"},
		},
	}
	for i := range o.Parties {
		if o.Parties[i].Keys, err = d.plan.Keys(o.Parties[i].ID); err != nil {
			return o, err
		}
	}
	return o, nil
}

// play submits the years, step by step, and asks for the figures of each when it is over.
func (d *demo) play(ctx context.Context) error {
	d.playing.Store(true)
	defer d.playing.Store(false)
	bar := &terminal.Progress{} // the screen shows the days
	if d.screen == nil {
		bar = terminal.NewProgress(d.cmd, "demo")
	}
	defer bar.End()
	projects, err := d.sampleProjects()
	if err != nil {
		return err
	}
	d.projects = projects
	done, shown := 0, tx.Day(0)
	for step, err := range d.plan.Batches(d.net.Document.ChainID, d.net.Document.Hash()) {
		if err != nil {
			return err
		}
		if step.Year != d.years[len(d.asked)] {
			if err := d.ask(ctx); err != nil {
				return err
			}
			d.tell("%d continues on the same ledger.", step.Year.File.Calendar.Year)
		}
		lost, back := step.Year.DayOf(step.Year.File.Invented.SiteLost.Day()), step.Year.DayOf(step.Year.File.Invented.SiteBack.Day())
		bar.Describe(strings.TrimPrefix(step.Day.String()+" "+step.What, "- "))
		if month := step.Day / 100; !bar.Seen() && month != shown && step.Day != 0 {
			shown = month
			d.say("%s", step.Day.String()[:7])
		}
		if step.Day != 0 && done < 5 {
			d.tell("Companies trade. Every order is signed, every day is reconciled.")
		}
		if step.Day != 0 && step.Day == back {
			bar.End()
			if err := d.restoreSite(); err != nil {
				return err
			}
		}
		if step.Day != 0 && step.Day == lost {
			bar.End()
			err = d.loseSite(ctx, step)
		} else {
			err = d.submit(ctx, step)
		}
		if err == nil && projects != nil {
			err = d.playProjects(ctx, projects, step.Day)
		}
		if err != nil {
			return err
		}
		done += step.Count
		bar.Set(uint64(done), uint64(d.plan.Count()))
	}
	return d.ask(ctx)
}

// submit commits a step's transactions, each of which must be accepted, and starts to upload the files that they name.
func (d *demo) submit(ctx context.Context, step scenario.Step) error {
	if len(step.Transactions) == 0 {
		return nil
	}
	if err := d.files.beforeClosures(step.Transactions); err != nil {
		return err
	}
	receipts, err := resend.Submit(ctx, d.client, step.Transactions, submitPatience)
	if err != nil {
		return fmt.Errorf("%s %s: %w", step.Day, step.What, err)
	}
	d.loss.acknowledged(time.Now())
	for i := range receipts {
		if r := receipts[i].Rejection(); r != nil {
			return fmt.Errorf("%s %s: %s of %s: %w", step.Day, step.What, receipts[i].Reference, receipts[i].Party, r)
		}
		d.played = append(d.played, acknowledged{receipts[i].Id, receipts[i].Height})
		d.logSize = max(d.logSize, receipts[i].Index+1)
	}
	return d.files.storeLater(ctx, step.Transactions, step.Files)
}
