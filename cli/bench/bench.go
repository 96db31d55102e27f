// Package bench measures a network on this machine: its validators are processes, and so is
// the client that submits to them.
package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/exit"
	"carbonledger/cli/local"
	"carbonledger/cli/localnet"
	"carbonledger/cli/terminal"
	"carbonledger/node/audit"

	"github.com/spf13/cobra"
)

// result is the line that bench prints.
type result struct {
	options
	Cores int `json:"cores"`
	// SignedTxPerSecond counts transactions from the first request until every
	// replica has executed the last of them.
	SignedTxPerSecond float64 `json:"signed_tx_per_s"`
	OpsPerSecond      float64 `json:"ops_per_s"`
	// VerifyLimitPerSecond is cores ÷ (nodes × cost of one signature in the library's own
	// batch): what this machine could do if replicas only verified. It is measured before
	// they start, with nothing beside it.
	VerifyLimitPerSecond float64 `json:"verify_limit_per_s"`
	// Ratio of signatures per second to that limit.
	Ratio        float64 `json:"ratio"`
	P50          float64 `json:"p50_ms"`
	P99          float64 `json:"p99_ms"`
	Transactions int     `json:"transactions"`
	Blocks       uint64  `json:"blocks"`
	// OthersCPU is the share of this machine's processors that neither the validators nor
	// the client had: where it is large, the figures say nothing.
	OthersCPU float64 `json:"others_cpu"`
	// MicrosPerTx is the processors' time that the validators and the client took for a
	// transaction: it depends less than the others on what else the machine does.
	MicrosPerTx float64 `json:"cpu_us_per_tx"`
	// PeakMemory is the largest of a validator's, WrittenBytes what one wrote to the disk for
	// a transaction.
	PeakMemory   float64 `json:"peak_memory_mb"`
	WrittenBytes float64 `json:"written_bytes_per_tx"`
	// AtStart is signed_tx_per_s before the history, and HistoryRatio what is left of it.
	AtStart      float64 `json:"at_start_tx_per_s,omitempty"`
	HistoryRatio float64 `json:"history_ratio,omitempty"`
	// Way is how fast the history was submitted, part by part.
	Way []step `json:"way,omitempty"`
	// WithoutLog is signed_tx_per_s of the networks without a log that ran in turn
	// with those that published one, and LogRatio the ratio of the two means.
	WithoutLog float64 `json:"without_log_tx_per_s,omitempty"`
	LogRatio   float64 `json:"log_ratio,omitempty"`
	// ExecutedPerSecond is of execution alone, in one process.
	ExecutedPerSecond float64 `json:"executed_tx_per_s,omitempty"`
	// Of an audit of the log from a copy on this machine, where one was asked for:
	// signatures that it checked per second, cores ÷ cost of one signature in a
	// batch, and the ratio.
	AuditSignatures float64 `json:"audit_signatures_per_s,omitempty"`
	AuditLimit      float64 `json:"audit_limit_per_s,omitempty"`
	AuditRatio      float64 `json:"audit_ratio,omitempty"`
	auditTime       time.Duration
}

type step struct {
	Done      int     `json:"transactions"`
	PerSecond float64 `json:"signed_tx_per_s"`
}

type options struct {
	Nodes      int  `json:"nodes"`
	Seconds    int  `json:"seconds"`
	WarmUp     int  `json:"warm_up_seconds"`
	Ops        int  `json:"ops_per_tx"`
	Accounts   int  `json:"accounts"`
	PerRequest int  `json:"per_request"`
	InFlight   int  `json:"in_flight"`
	Streams    int  `json:"streams"`
	Clients    int  `json:"clients"`
	Rate       int  `json:"rate"`
	Trades     int  `json:"trades_percent"`
	History    int  `json:"history"`
	NoLog      bool `json:"no_log"`
	audit      bool
	// pairs of networks, with a log and without.
	pairs int
	// execution alone, without a network.
	execution bool
	// marketPart is the part of --market that runs, "" in other measurements. dayTrades sizes its large day.
	marketPart string
	dayTrades  int
}

// scripted reports whether the network trades, and so has a script clock.
func (o *options) scripted() bool { return o.Trades > 0 || o.marketPart != "" }

// NewCommand is the command "bench".
func NewCommand() *cobra.Command {
	var o options
	var large, market, work bool
	var cases string
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Measure a network on this machine (anyone)",
		Long: `Start --nodes validators as processes on this machine, and measure them with one client
process that submits transactions signed in advance.

The result is one line of JSON. signed_tx_per_s counts transactions that every replica has
verified and executed. verify_limit_per_s is the rate at which this machine verifies
signatures when idle: the best of ten samples before the validators start. others_cpu is the
share of CPU time that other processes used; if it is large, the run is unreliable.

Latency is measured from the time at which a request was scheduled. --rate fixes that
schedule, whether or not the network keeps up. --pairs alternates between networks with and
without a transparency log, and log_ratio reports the log's cost.

--market measures the ledger's own matching, with 1,000 traders by default: orders
against transfers, the latency of takings at 500 a second, and for one large day the
end of a bidding slot, the settlement and the audit. Its line lists each goal and
whether it was met; a missed goal does not change the exit code.

--work measures the most expensive input of every operation: the CPU time of its
block, and of one unit of work. Then each role floods a network with its worst input
for --seconds, with no quota to stop it, while another party makes 40 deposits a
second. Only --nodes, --seconds and --cases apply. It takes about seven minutes.`,
		Example: `  carbonledger bench --nodes 3 --seconds 10
  carbonledger bench --clients 1 --in-flight 256 --per-request 1
  carbonledger bench --streams 64 --in-flight 2048 --per-request 1
  carbonledger bench --rate 7300 --per-request 16
  carbonledger bench --seconds 10 --history 1000000
  carbonledger bench --market
  carbonledger bench --work
  carbonledger bench --large-requests`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := local.ValidatorsRun(); err != nil {
				return err
			}
			if err := o.check(); err != nil {
				return exit.Usage(err)
			}
			ctx, cancel := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
			defer cancel()
			if large {
				return largeRequests(ctx, cmd)
			}
			if work {
				return runWork(ctx, cmd, &o, cases)
			}
			if !market {
				return run(ctx, cmd, o)
			}
			if !cmd.Flags().Changed("accounts") {
				o.Accounts = 1000
			}
			if err := o.checkMarket(); err != nil {
				return exit.Usage(err)
			}
			return runMarket(ctx, cmd, o)
		},
	}
	o.flags(cmd)
	f := cmd.Flags()
	f.BoolVar(&o.NoLog, "no-log", false, "keep no tree and publish no checkpoints: to measure what these cost")
	f.IntVar(&o.pairs, "pairs", 0, "number of pairs of runs, one with a log and one without")
	f.BoolVar(&o.execution, "execution", false, "no network: execute blocks in this process, with signatures verified in advance")
	f.BoolVar(&large, "large-requests", false, "instead of throughput, measure one validator's CPU and memory for the most expensive JSON requests (Linux; other flags do not apply)")
	f.BoolVar(&market, "market", false, "measure orders, bidding and settlement on the ledger's own matching")
	f.BoolVar(&work, "work", false, "measure the most expensive input of every operation, and how long it makes others wait")
	f.StringVar(&cases, "cases", "", "with --work: only the operations whose names match this regular expression")
	f.BoolVar(&o.audit, "audit", false, "then audit the log from a copy, with the validators stopped")
	return cmd
}

// flags are those that the client process has too.
func (o *options) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.IntVar(&o.Nodes, "nodes", 3, "validators")
	f.IntVar(&o.Seconds, "seconds", 10, "how long to submit")
	f.IntVar(&o.WarmUp, "warm-up", 0, "seconds of the same load before the measurement begins")
	f.IntVar(&o.Ops, "ops", 1, "transfers under one signature")
	f.IntVar(&o.Accounts, "accounts", 3700, "companies that transfer to one another")
	f.IntVar(&o.PerRequest, "per-request", 256, "transactions in a request, of one transfer each")
	f.IntVar(&o.InFlight, "in-flight", 24, "number of concurrent requests")
	f.IntVar(&o.Streams, "streams", 0, "number of streams that carry the requests; 0: one call for each request")
	f.IntVar(&o.Clients, "clients", 0, "number of shared Go clients, which merge concurrent requests; 0: a connection for each request in flight")
	f.IntVar(&o.Rate, "rate", 0, "transactions to submit per second; 0: as many as the network accepts")
	f.IntVar(&o.Trades, "trades", 0, "percent of the transactions that register two orders and their trade")
	f.IntVar(&o.History, "history", 0, "measure, submit this many transactions, and measure again")
	f.IntVar(&o.dayTrades, "day-trades", 100_000, "with --market: listed trades of the large day, which has a tenth as many bids")
}

// arguments are the flags again.
func (o *options) arguments() []string {
	all := []string{"--market-part=" + o.marketPart}
	for name, n := range map[string]int{
		"nodes": o.Nodes, "seconds": o.Seconds, "ops": o.Ops, "accounts": o.Accounts, "per-request": o.PerRequest, "in-flight": o.InFlight,
		"streams": o.Streams, "clients": o.Clients, "rate": o.Rate, "trades": o.Trades, "history": o.History, "day-trades": o.dayTrades,
		"warm-up": o.WarmUp,
	} {
		all = append(all, fmt.Sprintf("--%s=%d", name, n))
	}
	return all
}

func (o *options) check() error {
	switch {
	case o.audit && o.NoLog:
		return errors.New("--audit needs a log: leave --no-log out")
	case o.pairs > 0 && (o.NoLog || o.audit):
		return errors.New("--pairs measures with a log and without: leave --no-log and --audit out")
	case o.pairs < 0, o.Nodes < 1, o.Nodes > 9, o.Seconds < 1, o.Ops < 1, o.Ops > 2000, o.InFlight < 1, o.PerRequest < 1, o.Streams < 0, o.Rate < 0, o.History < 0,
		o.WarmUp < 0:
		return errors.New("use --nodes 1 to 9, --seconds from 1, --ops 1 to 2000, --in-flight and --per-request from 1, and no number below 0")
	case o.execution && (o.audit || o.NoLog || o.pairs > 0 || o.History > 0 || o.Rate > 0 || o.Streams > 0 || o.WarmUp > 0):
		return errors.New("--execution has no network: use it with --accounts, --seconds, --ops and --trades alone")
	case o.Accounts < 2 || o.Accounts > 200_000 && !o.execution:
		return errors.New("use --accounts 2 to 200000, with --execution more")
	case o.Trades < 0 || o.Trades > 100 || o.Trades > 0 && o.Ops > 1:
		return errors.New("use --trades 0 to 100, without --ops")
	case o.Clients < 0 || o.Clients > o.InFlight || o.Clients > 0 && o.Streams > 0:
		return errors.New("use --clients from 0 to --in-flight, without --streams")
	case o.Streams > o.InFlight:
		return fmt.Errorf("use --in-flight %d or more: each stream has one request on its way at least", o.Streams)
	}
	return nil
}

func run(ctx context.Context, cmd *cobra.Command, o options) error {
	measure := once
	if o.execution {
		measure = execute
	}
	r, err := measure(ctx, cmd, o)
	if err != nil {
		return err
	}
	if o.pairs > 0 {
		if err := pairs(ctx, cmd, o, &r); err != nil {
			return err
		}
	}
	line, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encode the result: %w", err)
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s\n", line)
	return err
}

// pairs goes on after the first network with a log: without, without, with,
// with, and so on, so that a machine that gets slower or faster favours neither.
func pairs(ctx context.Context, cmd *cobra.Command, o options, r *result) error {
	var sum [2]float64
	sum[0] = r.SignedTxPerSecond
	for i := 1; i < 2*o.pairs; i++ {
		o.NoLog = (i+1)/2%2 == 1
		one, err := once(ctx, cmd, o)
		if err != nil {
			return err
		}
		side := 0
		if o.NoLog {
			side = 1
		}
		sum[side] += one.SignedTxPerSecond
	}
	r.SignedTxPerSecond, r.WithoutLog = sum[0]/float64(o.pairs), sum[1]/float64(o.pairs)
	r.LogRatio = r.SignedTxPerSecond / r.WithoutLog
	r.OpsPerSecond, r.Ratio = r.SignedTxPerSecond*float64(o.Ops), r.SignedTxPerSecond/r.VerifyLimitPerSecond
	return nil
}

// once measures one network.
func once(ctx context.Context, cmd *cobra.Command, o options) (r result, err error) {
	dir, err := os.MkdirTemp("", "carbonledger-bench-")
	if err != nil {
		return r, fmt.Errorf("make a directory for the network: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	say(cmd, "measuring signatures")
	limit, err := verifyLimit(o.Nodes)
	if err != nil {
		return r, err
	}
	say(cmd, "%d validators in %s, %d accounts", o.Nodes, dir, o.Accounts)
	n, err := found(dir, &o)
	if err != nil {
		return r, err
	}
	defer n.Stop()
	if err := n.StartAll(ctx); err != nil {
		return r, err
	}
	r, err = runClient[result](ctx, cmd, n, &o)
	if err != nil {
		return r, err
	}
	r.options, r.VerifyLimitPerSecond, r.Cores = o, limit, runtime.NumCPU()
	r.OpsPerSecond, r.Ratio = r.SignedTxPerSecond*float64(o.Ops), r.SignedTxPerSecond/limit
	if r.AtStart > 0 {
		r.HistoryRatio = r.SignedTxPerSecond / r.AtStart
	}
	if o.audit {
		if err := auditCopy(cmd, n, &r); err != nil {
			return r, err
		}
	}
	say(cmd, "%.0f transactions a second, log: %v", r.SignedTxPerSecond, !o.NoLog)
	return r, nil
}

// auditCopy audits the network's log: once over the network, which leaves a copy,
// and then from that copy, with the validators stopped and everything in memory.
func auditCopy(cmd *cobra.Command, n *localnet.Network, r *result) error {
	policy, err := auditor.ReadPolicy(n.Policy)
	if err != nil {
		return err
	}
	a := auditor.Source{Token: n.Token}
	logs, err := a.Logs(cmd, &access.Flags{Timeout: patience}, n.LogURLs()[:1])
	if err != nil {
		return err
	}
	saved := filepath.Join(n.Dir, "copy")
	o := audit.Options{Founding: n.Document.Founding(), Policy: policy, Save: saved, AtLeast: uint64(r.Transactions)}
	if _, err := auditor.Run(cmd, terminal.NewProgress(cmd, "audit"), logs, o); err != nil {
		return err
	}
	n.Stop()
	if r.AuditLimit, err = verifyLimit(1); err != nil {
		return err
	}
	o.Save, o.AtLeast = "", 0
	began := time.Now()
	report, err := auditor.Run(cmd, terminal.NewProgress(cmd, "audit"), []audit.Log{audit.Directory(saved)}, o)
	if err != nil {
		return err
	}
	r.auditTime = time.Since(began)
	r.AuditSignatures = float64(report.Signatures) / r.auditTime.Seconds()
	r.AuditRatio = r.AuditSignatures / r.AuditLimit
	return nil
}

// say tells whoever waits what happens. The standard output has the result alone.
func say(cmd *cobra.Command, format string, a ...any) {
	fmt.Fprintf(cmd.ErrOrStderr(), "bench: "+format+"\n", a...)
}
