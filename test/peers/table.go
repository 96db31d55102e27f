package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
)

// The builds of carbonledger that a table compares.
const (
	current = iota
	baseline
)

// round has each build's figures by workload. A peer's figures are under both.
type round [2]map[string]figures

// value returns a row's value for a build, if it was measured.
func (m round) value(r row, build int) (float64, bool) {
	value, ok := m[build][r.work][r.figure]
	if r.by == "" {
		return value, ok
	}
	divisor := m[build][r.by][r.figure]
	return value / divisor, ok && divisor != 0
}

// table holds the selected rows and their measurements.
type table struct {
	rows []row
	// works are the workloads that the rows need, in the order in which they run.
	works []string
	// programs has the binary of each build.
	programs []string
	rounds   []round
}

func newTable(only *regexp.Regexp, o options) *table {
	t := &table{programs: []string{o.program}}
	if o.baseline != "" {
		t.programs = append(t.programs, o.baseline)
	}
	for _, r := range rows {
		if !only.MatchString(r.name) {
			continue
		}
		t.rows = append(t.rows, r)
		for _, work := range []string{r.by, r.work} {
			if work != "" && !t.needs(work) {
				t.works = append(t.works, work)
			}
		}
	}
	return t
}

func (t *table) needs(work string) bool { return slices.Contains(t.works, work) }

// measure runs every workload once a round for each build. It goes on after a failure, and reports it at the end.
func (t *table) measure(ctx context.Context, rounds int, s settings) error {
	failures := 0
	for number := range rounds {
		m := round{{}, {}}
		t.rounds = append(t.rounds, m)
		for _, work := range t.works {
			w := workloads[work]
			for _, build := range t.turns(w, number) {
				name := work
				if s.program = t.programs[build]; build == baseline {
					name += " (baseline)"
				}
				f, err := undisturbed(ctx, name, w.measure, s)
				switch {
				case ctx.Err() != nil:
					return fmt.Errorf("round %d of %d: %w", number+1, rounds, ctx.Err())
				case errors.Is(err, errAbsent):
					fmt.Fprintln(os.Stderr, "peers: skipped", err)
				case err != nil:
					fmt.Fprintln(os.Stderr, "peers:", err)
					failures++
				case w.peer:
					m[current][work], m[baseline][work] = f, f
				default:
					m[build][work] = f
				}
			}
		}
	}
	if failures > 0 {
		return fmt.Errorf("failed measurements: %d; the reasons are above", failures)
	}
	return nil
}

// turns returns the builds that run a workload in a round. They take turns to go first.
func (t *table) turns(w workload, number int) []int {
	if w.peer || len(t.programs) == 1 {
		return []int{current}
	}
	return []int{number % 2, 1 - number%2}
}

// runs returns the current build's measurements of a workload.
func (t *table) runs(work string) (all []figures) {
	for _, m := range t.rounds {
		if f, ok := m[current][work]; ok {
			all = append(all, f)
		}
	}
	return all
}

// print writes the table in Markdown. Ratios are taken within each round.
func (t *table) print(w io.Writer) {
	if len(t.rows) == 0 {
		return
	}
	columns := 2 * len(t.programs)
	line := func(cells ...string) { fmt.Fprintf(w, "| %s |\n", strings.Join(cells[:columns], " | ")) }
	line(fmt.Sprintf("median of %d (range)", len(t.rounds)), "measured", "baseline", "measured ÷ baseline")
	line("---", "---", "---", "---")
	for _, r := range t.rows {
		measured := t.cell(func(m round) (float64, bool) { return m.value(r, current) })
		if workloads[r.work].peer {
			line(r.name, measured, "", "")
			continue
		}
		ratio := t.cell(func(m round) (float64, bool) {
			value, ok := m.value(r, current)
			divisor, known := m.value(r, baseline)
			return value / divisor, ok && known && divisor != 0
		})
		line(r.name, measured, t.cell(func(m round) (float64, bool) { return m.value(r, baseline) }), ratio)
	}
}

// cell summarises a value over the rounds, and notes if some of them lack it.
func (t *table) cell(value func(round) (float64, bool)) string {
	var all []float64
	for _, m := range t.rounds {
		if v, ok := value(m); ok {
			all = append(all, v)
		}
	}
	if len(all) == 0 {
		return "not measured"
	}
	text := fmt.Sprintf("%s (%s–%s)", short(median(all)), short(slices.Min(all)), short(slices.Max(all)))
	if len(all) < len(t.rounds) {
		text += fmt.Sprintf(", %d of %d rounds", len(all), len(t.rounds))
	}
	return text
}

func median(all []float64) float64 {
	sorted := slices.Sorted(slices.Values(all))
	return (sorted[(len(all)-1)/2] + sorted[len(all)/2]) / 2
}

// percentile99 returns the value that 99 of 100 do not exceed, or 0 for none. It sorts them.
func percentile99(all []float64) float64 {
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[(len(all)*99+99)/100-1]
}

// short has two digits behind the point where a number is small, none where it is large.
func short(v float64) string {
	if v < 20 {
		return fmt.Sprintf("%.2f", v)
	}
	return fmt.Sprintf("%.0f", v)
}
