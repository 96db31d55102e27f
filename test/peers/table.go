package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"
)

// speed is how many transactions a second were done.
const speed = "signed_tx_per_s"

// works are what is measured, by name. Each peer has the form of work that it is made for.
var works = map[string]measure{
	"etcd":       peer(etcd),
	"cometbft":   peer(cometBFT),
	"postgresql": peer(postgreSQL),

	"requests":               register(),
	"requests, 64 accounts":  register("--accounts=64"),
	"requests, 10⁵ accounts": register("--accounts=100000"),
	"streams":                register("--streams=64", "--in-flight=2048", "--per-request=1"),
	"calls":                  register("--in-flight=256", "--per-request=1"),
	"7,300 a second":         register("--rate=7300", "--per-request=16", "--in-flight=256"),
	"execution, 10³":         register("--execution", "--accounts=1000"),
	"execution, 10⁵":         register("--execution", "--accounts=100000"),
	"4 million before":       register("--history=4000000"),
	"audit":                  register("--audit"),
	"audit, 64 accounts":     register("--audit", "--accounts=64"),
	"7,300, 64 accounts":     register("--rate=7300", "--accounts=64"),
	"trades":                 register("--trades=100"),
	"a new network":          register(),
}

// rows of the table. A row is a figure of a work, divided by the same figure of another one.
var rows = []struct {
	name         string
	work, figure string
	by           string
	goal         float64 // 0: it is only reported
	most         bool    // the goal is the most that it may be, not the least
}{
	{name: "256 a request, 64 accounts ÷ limit", work: "requests, 64 accounts", figure: "ratio", goal: 0.55},
	{name: "256 a request, 3,700 accounts ÷ limit", work: "requests", figure: "ratio", goal: 0.45},
	{name: "one a message, 64 streams ÷ etcd", work: "streams", figure: speed, by: "etcd", goal: 1},
	{name: "one a call, 256 clients ÷ etcd", work: "calls", figure: speed, by: "etcd", goal: 0.4},
	{name: "256 a request, 64 accounts ÷ CometBFT", work: "requests, 64 accounts", figure: speed, by: "cometbft", goal: 4},
	{name: "256 a request, 3,700 accounts ÷ CometBFT", work: "requests", figure: speed, by: "cometbft", goal: 4},
	{name: "one a message, 64 streams ÷ PostgreSQL", work: "streams", figure: speed, by: "postgresql", goal: 1.5},
	{name: "p99 at 7,300 a second, 256 a request, 64 accounts, ms", work: "7,300, 64 accounts", figure: "p99_ms", goal: 50, most: true},
	{name: "p99 at 7,300 a second, 16 a request, 3,700 accounts, ms", work: "7,300 a second", figure: "p99_ms", goal: 50, most: true},
	{name: "memory of a node, 3,700 accounts, MB", work: "requests", figure: "peak_memory_mb", goal: 600, most: true},
	{name: "memory of a node, 10⁵ accounts, MB", work: "requests, 10⁵ accounts", figure: "peak_memory_mb", goal: 600, most: true},
	{name: "execution, 10⁵ accounts ÷ 10³", work: "execution, 10⁵", figure: "executed_tx_per_s", by: "execution, 10³", goal: 0.7},
	{name: "audit from a copy, 64 accounts ÷ limit", work: "audit, 64 accounts", figure: "audit_ratio", goal: 0.55},
	{name: "audit from a copy, 3,700 accounts ÷ limit", work: "audit", figure: "audit_ratio", goal: 0.55},
	{name: "trades with both orders ÷ transfers", work: "trades", figure: speed, by: "requests"},
	{name: "after 4 million transactions ÷ at the start", work: "4 million before", figure: "history_ratio", goal: 0.9},
	{name: "after 4 million ÷ a new network in the next minute", work: "4 million before", figure: speed, by: "a new network", goal: 0.9},
	{name: "memory of a node after 4 million, MB", work: "4 million before", figure: "peak_memory_mb", goal: 600, most: true},
	{name: "bytes written for a transaction, 4 million", work: "4 million before", figure: "written_bytes_per_tx", goal: 1000, most: true},
}

// table measures what the rows need, once a round, and prints their medians. Where a measurement
// fails or is interrupted, it prints those of the rounds before: they may have taken an hour.
func table(ctx context.Context, rounds int, length time.Duration, only *regexp.Regexp, dir string) error {
	var histories []figures
	absent := map[string]error{}
	all := make([][]float64, len(rows))
	for done := range rounds {
		before := slices.Clone(all)
		round := map[string]figures{}
		figure := func(work, name string) (float64, error) {
			if _, ok := round[work]; !ok && absent[work] == nil {
				f, err := inDirectory(ctx, work, works[work], length)
				if errors.Is(err, errAbsent) {
					absent[work] = err
				} else if err != nil {
					if done > 0 {
						printTable(done, before, absent)
					}
					return 0, fmt.Errorf("round %d of %d: %w", done+1, rounds, err)
				}
				round[work] = f
			}
			return round[work][name], nil
		}
		for i, r := range rows {
			if !only.MatchString(r.name) {
				continue
			}
			divisor := 1.0
			if r.by != "" {
				var err error
				if divisor, err = figure(r.by, r.figure); err != nil {
					return err
				}
			}
			if absent[r.by] != nil {
				continue
			}
			value, err := figure(r.work, r.figure)
			if err != nil {
				return err
			}
			all[i] = append(all[i], value/divisor)
		}
		if f := round["4 million before"]; f != nil {
			histories = append(histories, f)
		}
	}
	if len(absent) > 0 || len(slices.Concat(all...)) > 0 {
		printTable(rounds, all, absent)
	}
	if dir == "" || histories == nil {
		return nil
	}
	return drawHistory(dir, histories)
}

func printTable(rounds int, all [][]float64, absent map[string]error) {
	fmt.Printf("| what | median of %d | least and most | goal |\n|---|---|---|---|\n", rounds)
	for i, r := range rows {
		goal := fmt.Sprint("≥ ", r.goal)
		if r.most {
			goal = fmt.Sprint("≤ ", r.goal)
		} else if r.goal == 0 {
			goal = "none"
		}
		if absent[r.by] != nil {
			fmt.Printf("| %s | SKIPPED: %v | | %s |\n", r.name, absent[r.by], goal)
		} else if v := all[i]; len(v) > 0 {
			if r.most && median(v) > r.goal || !r.most && median(v) < r.goal {
				goal += ", missed"
			}
			fmt.Printf("| %s | %s | %s, %s | %s |\n", r.name, short(median(v)), short(slices.Min(v)), short(slices.Max(v)), goal)
		}
	}
}

func median(all []float64) float64 { return slices.Sorted(slices.Values(all))[len(all)/2] }

// short has two digits behind the point where a number is small, none where it is large.
func short(v float64) string {
	if v < 20 {
		return fmt.Sprintf("%.2f", v)
	}
	return fmt.Sprintf("%.0f", v)
}
