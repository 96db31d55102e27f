package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"carbonledger/cli/local"
	"carbonledger/cli/localnet"
	"carbonledger/internal/driver"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

const (
	// instrument is what the network moves about, price what a tonne of it costs.
	instrument          = "CEA22"
	price        tx.Fen = 8000
	patience            = 60 * time.Second
	tradingDay   tx.Day = 20240102
	tradingHours        = 10 * time.Hour
)

func entity(i int) string { return "e" + strconv.Itoa(i) }

// keyOf is the key of an entity or of a person, which the client makes again: a file for
// each would take longer than the measurement.
func keyOf(name string) tx.PrivateKey { return driver.Key("bench " + name) }

// parties of the network, and their keys.
func parties(o *options) []localnet.Party {
	all := []localnet.Party{
		{ID: "ministry", Role: tx.Ministry, Name: "Ministry"},
		{ID: "region", Role: tx.RegionDepartment, Name: "Region"},
		{ID: "registry", Role: tx.Registry, Name: "Registry"},
		{ID: "exchange", Role: tx.Exchange, Name: "Exchange"},
		{ID: "bank", Role: tx.SettlementBank, Name: "Bank"},
	}
	if o.scripted() { // a script clock has one
		all = append(all, localnet.Party{ID: "timekeeper", Role: tx.Timekeeper, Name: "Timekeeper"})
	}
	for i := range o.Accounts {
		all = append(all, localnet.Party{ID: entity(i), Role: tx.KeyEmittingEntity, Name: "Entity " + strconv.Itoa(i), Region: "region", USCC: tx.PracticeUSCC(i)})
	}
	for i := range all {
		p := &all[i]
		p.Keys, p.KeysElsewhere = []tx.PrivateKey{keyOf(p.ID)}, true
		if p.Role.Institution() {
			p.Keys = append(p.Keys, keyOf(p.ID+"-2"))
		}
	}
	return all
}

// found founds the network. With trades it has a script clock that stands in trading hours.
func found(dir string, o *options) (*localnet.Network, error) {
	ports, err := local.FreePorts(o.Nodes)
	if err != nil {
		return nil, err
	}
	f := founding(o)
	n, err := localnet.Found(localnet.Options{
		Dir: dir, P2PPorts: ports, Sites: localnet.Sites(o.Nodes), ChainID: f.ChainID, FreeTransfers: f.FreeTransfers, Parties: parties(o), NoLog: o.NoLog,
		Instruments: f.Instruments, Start: f.Start, ScriptClock: f.ScriptClock, Parameters: f.Parameters,
	})
	if err != nil {
		return nil, err
	}
	return localnet.New(n)
}

// founding is what the networks have in common, without parties.
func founding(o *options) *tx.Founding {
	chain, start := "bench", tx.Instant(time.Now().UnixMilli())
	if o.scripted() {
		chain, start = "script-bench", tradingDay.Start()+tx.Instant(tradingHours.Milliseconds())
	}
	f := &tx.Founding{
		ChainID: chain, ProtocolVersion: state.ProtocolVersion, FreeTransfers: true, Start: start, ScriptClock: o.scripted(),
		Instruments: []tx.Instrument{{Code: instrument, Vintage: 2022, ReferencePrice: price}},
		Parameters: []tx.SetParameter{
			// Nobody's emissions are verified here, and every entity gets more than it can move.
			{Name: "allocation.unverified", From: start.Day(), Value: "any"},
			// It submits in seconds what others do in a year.
			{Name: "quota.entity", From: start.Day(), Value: "100000000"},
		},
	}
	if o.marketPart != "" {
		for _, p := range [][2]string{
			{"engine.day", "ledger"}, {"engine.listed", "ledger"}, {"engine.bidding", "ledger"}, {"bidding.notice", "0"}, {"bidding.fund", "0"},
			{"open.orders", "1000000"},
		} {
			f.Parameters = append(f.Parameters, tx.SetParameter{Name: p[0], From: start.Day(), Value: p[1]})
		}
	}
	return f
}

// runClient runs the client as a process of its own, as institutions are.
func runClient[R any](ctx context.Context, cmd *cobra.Command, n *localnet.Network, o *options) (r R, err error) {
	var pids []string
	for _, v := range n.Validators {
		pids = append(pids, strconv.Itoa(v.Process.Load().PID()))
	}
	c := exec.CommandContext(ctx, n.Program, append(o.arguments(), "--api", strings.Join(n.Addresses(), ","), "--genesis", n.Genesis,
		"--validators", strings.Join(pids, ","))...)
	c.Args = append([]string{n.Program, "bench-client"}, c.Args[1:]...)
	var out bytes.Buffer
	c.Stdout, c.Stderr = &out, cmd.ErrOrStderr()
	c.Cancel = func() error { return c.Process.Signal(syscall.SIGTERM) }
	if err := c.Run(); err != nil {
		return r, fmt.Errorf("the client process failed: %w", err)
	}
	if err := json.Unmarshal(out.Bytes(), &r); err != nil {
		return r, errors.Join(fmt.Errorf("read the client's result %q", out.String()), err)
	}
	return r, nil
}
