package demo

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/cli/output"
	"carbonledger/cli/scenario"
	"carbonledger/cli/terminal"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// script is a built-in scenario that is not a market year. It runs alone, on a new network with a script clock.
type script struct {
	title string
	// genesis gives the parties with their keys, and the instruments, calendar, parameters and start time.
	genesis localnet.Options
	// keys returns a party's keys. The genesis document or a step must open scenario.Auditor.
	keys func(party string) []tx.PrivateKey
	// folder has the flags of "documents get" for some of its files.
	folder string
	// steps are submitted in order, each in one request, and all their transactions must be accepted. count is
	// their number.
	steps func(chainID string, domain tx.Domain) iter.Seq2[scenario.Step, error]
	count int
	// rows queries the ledger as the auditor, and compares the answers with the expected figures.
	rows func(ctx context.Context, auditor *api.Client) ([]scenario.Row, error)
}

// scripts makes the script of a name of --scenario. A file adds its own from an init function.
var scripts = map[string]func(seed uint64) (*script, error){}

// chosenScript is the script that --scenario names, or nil if it names market years.
func (d *demo) chosenScript() (*script, error) {
	i := slices.IndexFunc(d.scenarios, func(name string) bool { return scripts[name] != nil })
	switch {
	case i < 0:
		return nil, nil
	case len(d.scenarios) > 1:
		return nil, exit.Usage(fmt.Errorf("--scenario %s cannot be combined with other scenarios: name it alone", d.scenarios[i]))
	}
	return scripts[d.scenarios[i]](d.seed)
}

// runScript plays a script, compares its figures and audits the log.
func (d *demo) runScript(ctx context.Context, s *script) error {
	began := time.Now()
	d.say("playing %s on %d validators on this machine", s.title, demoNodes)
	s.genesis.ChainID = "script-demo-" + d.scenarios[0]
	keys := func(party string) ([]tx.PrivateKey, error) { return s.keys(party), nil }
	if err := d.start(ctx, s.genesis, keys); err != nil {
		return err
	}
	if err := d.playScript(ctx, s); err != nil {
		return err
	}
	played := time.Since(began)
	d.reader.SetMinHeight(d.client.MinHeight())
	rows, err := s.rows(ctx, d.reader)
	if err != nil {
		return err
	}
	r := &demoResult{years: []yearResult{{rows: rows}}}
	if err := d.verify(ctx, r); err != nil {
		return err
	}
	r.seconds = time.Since(began)
	all := output.Record{Title: "demo"}
	all.Add("scenario", s.title)
	r.addChecks(d, &all)
	all.Add("seconds_playing", fmt.Sprintf("%.1f", played.Seconds()))
	all.Add("seconds_auditing", fmt.Sprintf("%.1f", r.auditTime.Seconds()))
	figures := output.Table{Name: "figures", Columns: []string{"figure", "expected", "ledger", "equal"}}
	for _, row := range rows {
		figures.Row(row.Name, row.Published, row.Ledger, d.equalCell(row))
	}
	if err := errors.Join(r.printAll(d, &all, &figures), r.verdict()); err != nil || !d.keep {
		return err
	}
	if err := d.writeVisitorFiles(); err != nil {
		return err
	}
	if err := d.writeKeys(scenario.Auditor, s.keys(scenario.Auditor)); err != nil {
		return err
	}
	d.printCommands("The network runs until Ctrl-C. Query it", d.visitorCommand("status", scenario.Auditor), d.auditCommand())
	d.sayFiles(s.folder)
	return d.awaitInterrupt(ctx)
}

func (d *demo) playScript(ctx context.Context, s *script) error {
	d.playing.Store(true)
	defer d.playing.Store(false)
	bar := terminal.NewProgress(d.cmd, "demo")
	defer bar.End()
	done := uint64(0)
	for step, err := range s.steps(d.net.Document.ChainID, d.net.Document.Hash()) {
		if err != nil {
			return err
		}
		bar.Describe(strings.TrimPrefix(step.Day.String()+" "+step.What, "- "))
		if err := d.submit(ctx, step); err != nil {
			return err
		}
		done++
		bar.Set(done, max(done, uint64(s.count)))
	}
	return nil
}
