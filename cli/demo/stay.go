package demo

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"carbonledger/cli/localnet"
	"carbonledger/cli/scenario"
	"carbonledger/tx"
)

// stay leaves the network running, says how to use it, and waits for Ctrl-C.
func (d *demo) stay(ctx context.Context) error {
	for _, party := range d.parties() {
		keys, err := d.plan.Keys(party)
		if err != nil {
			return err
		}
		if err := d.writeKeys(party, keys); err != nil {
			return err
		}
	}
	if err := d.writeVisitorFiles(); err != nil {
		return err
	}
	d.lobby.open()
	d.sayHow()
	return d.awaitInterrupt(ctx)
}

// writeKeys writes a party's key files, unless the genesis document brought them.
func (d *demo) writeKeys(party string, keys []tx.PrivateKey) error {
	if _, err := os.Stat(d.net.KeyPath(party)); err == nil {
		return nil
	}
	return d.net.WriteKeys(party, keys)
}

func (d *demo) awaitInterrupt(ctx context.Context) error {
	<-ctx.Done()
	d.say("stopping the network")
	return nil
}

// parties whose keys a visitor may want: the institutions, and one entity of
// each region.
func (d *demo) parties() []string {
	all := []string{scenario.Ministry, scenario.Registry, scenario.Exchange, scenario.Bank, scenario.Auditor, scenario.Timekeeper,
		scenario.Verifier, scenario.Court, scenario.CCERRegistry, scenario.CCERExchange}
	region := ""
	for _, r := range d.plan.File.Invented.Regions {
		all = append(all, r.ID)
	}
	for i := range d.plan.Entities {
		if e := &d.plan.Entities[i]; e.Region != region {
			region = e.Region
			all = append(all, e.ID)
		}
	}
	return all
}

// writeVisitorFiles writes the configurations and the log URLs.
func (d *demo) writeVisitorFiles() error {
	if err := d.net.WriteConfigs(); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(d.net.Dir, "logs.txt"), []byte(strings.Join(d.net.LogURLs(), "\n")+"\n"), 0o644); err != nil {
		return fmt.Errorf("write the logs' addresses: %w", err)
	}
	return nil
}

func (d *demo) printCommands(title string, commands ...string) {
	fmt.Fprintf(d.cmd.OutOrStdout(), "\n%s:\n\n  %s\n", title, strings.Join(commands, "\n  "))
}

// visitorCommand is a command line that runs as a party, or unauthenticated.
func (d *demo) visitorCommand(words, party string) string {
	c := d.net.Program + " " + words + " --config " + d.net.Config(localnet.Visitor)
	if party != "" {
		c += " --party " + party + " --key " + d.net.KeyPath(party)
	}
	return c
}

func (d *demo) auditCommand() string {
	return fmt.Sprintf("%s audit %s --genesis %s --policy %s --party %s --key %s", d.net.Program,
		strings.Join(d.net.LogURLs(), " "), d.net.Genesis, d.net.Policy, scenario.Auditor, d.net.KeyPath(scenario.Auditor))
}

func (d *demo) sayFiles(folder string) {
	d.printCommands("Fetch the synthetic files of its records, and check all of them",
		d.visitorCommand("documents get "+folder+" --out files", scenario.Auditor), d.visitorCommand("documents check", scenario.Auditor))
}

// sayHow tells a visitor how to query the network, submit to it, and break it.
func (d *demo) sayHow() {
	entity, lastDay := d.plan.Entities[0].ID, d.plan.Days[len(d.plan.Days)-1].String()
	say, ask := d.printCommands, d.visitorCommand
	say("The network runs until Ctrl-C. Query it",
		ask("status", scenario.Auditor),
		ask("query bulletin "+lastDay, ""),
		ask(fmt.Sprintf("query year %d", d.plan.ObligationYear()), ""),
		ask("query holdings "+entity, entity),
		ask("query settlement "+lastDay, ""),
		ask("query applications "+entity, d.plan.Entities[0].Region),
		d.auditCommand())
	d.sayFiles(fmt.Sprintf("--entity %s --year %d", entity, d.plan.ObligationYear()))
	say("Work at a desk in a browser, with practice keys on an open trading day", d.lobbyAddress())
	say("Submit to it", ask("deposit --to "+entity+" --yuan 100.00", scenario.Bank)+" --cosign "+d.net.KeyPath(scenario.Bank+"-2"))
	var cut, restart []string
	for _, site := range d.net.Sites() {
		var pids []string
		for _, n := range d.net.Validators {
			if n.Site == site {
				pids = append(pids, fmt.Sprint(n.Process.Load().PID()))
			}
		}
		cut = append(cut, fmt.Sprintf("kill -9 %s   # %s", strings.Join(pids, " "), site))
	}
	for _, n := range d.net.Validators {
		restart = append(restart, d.net.Program+" node --config "+d.net.Config(n.Name))
	}
	say("Cut the power of a site", cut...)
	say("Bring a validator back, in a terminal of its own", restart...)
}
