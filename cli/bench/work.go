package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"runtime"
	"slices"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/worstcase"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// workResult is the line that "bench --work" prints.
type workResult struct {
	Nodes  int           `json:"nodes"`
	Cores  int           `json:"cores"`
	Goals  []goal        `json:"goals"`
	Floods []floodResult `json:"floods"`
	Blocks []blockResult `json:"blocks"`
}

// blockResult is what one validator spends on a block of a case's input, or of the time-driven work that follows it.
type blockResult struct {
	Case          string  `json:"case"`
	TimeDriven    bool    `json:"time_driven,omitempty"`
	Operations    int     `json:"ops_per_tx,omitempty"`
	Stored        int64   `json:"stored_bytes,omitempty"`
	Work          int64   `json:"work"`
	CPU           float64 `json:"cpu_ms"`
	MicrosPerUnit float64 `json:"cpu_us_per_unit"`
}

type measuredCase struct {
	*worstcase.Case
	worstcase.Cost
}

func blockOf(c *worstcase.Case, cost worstcase.BlockCost) blockResult {
	return blockResult{Case: c.Name, Work: cost.Work, CPU: cost.CPU.Seconds() * 1000, MicrosPerUnit: cost.MicrosPerUnit()}
}

func (r *workResult) goals() []goal {
	var p99, longest float64
	for _, f := range r.Floods {
		p99 = max(p99, f.DepositP99)
	}
	var rates []float64 // of operations
	for _, b := range r.Blocks {
		if longest = max(longest, b.CPU); !b.TimeDriven {
			rates = append(rates, b.MicrosPerUnit)
		}
	}
	goals := []goal{atMost("longest_block_cpu_ms", longest, 100), atMost("cpu_per_unit_spread", slices.Max(rates)/slices.Min(rates), 10)}
	if len(r.Floods) > 0 {
		goals = append(goals, atMost("deposit_p99_ms", p99, 500))
	}
	return goals
}

// runWork measures the cases whose names match a pattern, and then floods a network with each role's worst.
func runWork(ctx context.Context, cmd *cobra.Command, o *options, pattern string) (err error) {
	names, err := regexp.Compile(pattern)
	if err != nil {
		return exit.Usage(fmt.Errorf("--cases: %w", err))
	}
	cases := slices.DeleteFunc(slices.Clone(worstcase.Cases()), func(c *worstcase.Case) bool { return !names.MatchString(c.Name) })
	if len(cases) == 0 {
		return exit.Usage(fmt.Errorf("--cases: nothing matches %q: give the name of an operation, such as Deposit", pattern))
	}
	dir, err := os.MkdirTemp("", "carbonledger-bench-")
	if err != nil {
		return fmt.Errorf("make a directory for the ledgers: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	r := workResult{Nodes: o.Nodes, Cores: runtime.NumCPU()}
	worst, err := r.measureBlocks(ctx, cmd, dir, cases)
	if err != nil {
		return err
	}
	for _, role := range slices.Sorted(maps.Keys(worst)) {
		f, err := flood(ctx, dir, o, worst[role])
		if err != nil {
			return fmt.Errorf("flood with %s: %w", worst[role].Name, err)
		}
		f.Role = role.String()
		say(cmd, "%s floods with %s: another party's deposit has a p99 of %.0f ms", f.Role, f.Case, f.DepositP99)
		r.Floods = append(r.Floods, f)
	}
	r.Goals = r.goals()
	return json.NewEncoder(cmd.OutOrStdout()).Encode(r)
}

// measureBlocks measures each case in this process, and returns each role's slowest that can flood a network.
func (r *workResult) measureBlocks(ctx context.Context, cmd *cobra.Command, dir string, cases []*worstcase.Case,
) (worst map[tx.Role]measuredCase, err error) {
	builder := &worstcase.Builder{Dir: dir}
	defer func() { err = errors.Join(err, builder.Close()) }()
	worst = map[tx.Role]measuredCase{}
	for _, c := range cases {
		trial, err := builder.Build(c)
		if err != nil {
			return nil, fmt.Errorf("build %s: %w", c.Name, err)
		}
		cost, err := trial.Measure()
		if err = errors.Join(err, trial.Close(), ctx.Err()); err != nil {
			return nil, fmt.Errorf("measure %s: %w", c.Name, err)
		}
		b := blockOf(c, cost.BlockCost)
		b.Operations, b.Stored = cost.Operations, cost.Stored
		say(cmd, "%s: %d units in %.0f ms", c.Name, b.Work, b.CPU)
		if r.Blocks = append(r.Blocks, b); cost.Floods && cost.CPU > worst[cost.Role].CPU {
			worst[cost.Role] = measuredCase{c, cost}
		}
		if timed := blockOf(c, cost.Timed); timed.Work > 0 {
			timed.TimeDriven = true
			r.Blocks = append(r.Blocks, timed)
		}
	}
	return worst, nil
}
