package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"
)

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
				f, err := undisturbed(ctx, work, works[work], length)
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
			if absent[r.work] == nil {
				all[i] = append(all[i], value/divisor)
			}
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
		if why := cmp.Or(absent[r.by], absent[r.work]); why != nil {
			fmt.Printf("| %s | SKIPPED: %v | | %s |\n", r.name, why, goal)
		} else if v := all[i]; len(v) > 0 {
			if r.most && median(v) > r.goal || !r.most && median(v) < r.goal {
				goal += ", missed"
			}
			fmt.Printf("| %s | %s | %s, %s | %s |\n", r.name, short(median(v)), short(slices.Min(v)), short(slices.Max(v)), goal)
		}
	}
}

func median(all []float64) float64 { return slices.Sorted(slices.Values(all))[len(all)/2] }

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
