package main

import (
	"context"
	"errors"
	"fmt"
	"image/color"
	"maps"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
)

// curves are what a figure of the bench becomes as one of its flags grows.
var curves = []struct {
	file, title, x string
	flag           string
	values         []int
	with           []string
	figure         string
	logarithmic    bool
}{
	{"accounts.svg", "Signed transfers a second, three validators", "accounts", "accounts", []int{100, 1000, 10_000, 100_000}, nil, speed, true},
	{"execution.svg", "Executed transfers a second, one process", "accounts", "accounts", []int{1000, 10_000, 100_000, 1_000_000}, []string{"--execution"}, "executed_tx_per_s", true},
	{"latency.svg", "Milliseconds until 99 of 100 transfers have a receipt", "transfers a second that are due", "rate", []int{1000, 3000, 5000, 7000, 9000}, []string{"--per-request=16", "--in-flight=256"}, "p99_ms", false},
}

// points are the runs at each place of a curve.
type points map[int][]float64

// draw measures each point once a round.
func draw(ctx context.Context, o options, only *regexp.Regexp) error {
	for _, c := range curves {
		if !only.MatchString(c.file) {
			continue
		}
		all := points{}
		for _, value := range slices.Repeat(c.values, o.rounds) {
			one := fmt.Sprintf("--%s=%d", c.flag, value)
			f, err := inDirectory(ctx, c.file+" "+one, bench(append(slices.Clone(c.with), one)...), o.settings)
			if err != nil {
				return err
			}
			all[value] = append(all[value], f[c.figure])
		}
		if err := save(filepath.Join(o.curves, c.file), c.title, c.x, all, c.logarithmic); err != nil {
			return err
		}
	}
	return nil
}

// drawHistory draws how fast the table's long runs were on their way.
func drawHistory(dir string, runs []figures) error {
	if len(runs) == 0 {
		return nil
	}
	all := points{}
	for _, f := range runs {
		for name, value := range f {
			var done int
			if _, err := fmt.Sscanf(name, speedAfter, &done); err == nil {
				all[done/1000] = append(all[done/1000], value)
			}
		}
	}
	return save(filepath.Join(dir, "history.svg"), "Signed transfers a second as the ledger grows", "thousands of transactions", all, false)
}

// save draws a dot for each run, and a line through the medians.
func save(file, title, x string, all points, logarithmic bool) error {
	var medians, runs plotter.XYs
	var ticks plot.ConstantTicks
	for _, at := range slices.Sorted(maps.Keys(all)) {
		medians = append(medians, plotter.XY{X: float64(at), Y: median(all[at])})
		ticks = append(ticks, plot.Tick{Value: float64(at), Label: strconv.Itoa(at)})
		for _, y := range all[at] {
			runs = append(runs, plotter.XY{X: float64(at), Y: y})
		}
	}
	line, e1 := plotter.NewLine(medians)
	dots, e2 := plotter.NewScatter(runs)
	if err := errors.Join(e1, e2); err != nil {
		return err
	}
	line.Color, line.Width, dots.Color, dots.Radius = color.RGBA{R: 0x1f, G: 0x6f, B: 0x5c, A: 0xff}, 2, color.Gray{Y: 0x70}, 1.5
	grid := plotter.NewGrid()
	grid.Vertical.Color, grid.Horizontal.Color = color.Gray{Y: 0xdd}, color.Gray{Y: 0xdd}
	plot.DefaultFont.Variant = "Sans"
	p := plot.New()
	p.Title.Text, p.X.Label.Text = title, x
	p.Y.Tick.Color = color.Transparent // the grid says the same
	p.Y.Tick.Marker = plot.TickerFunc(roundTicks)
	if len(ticks) < 10 {
		p.X.Tick.Marker = ticks
	}
	p.Add(grid, dots, line)
	p.X.Max *= 1.03 // room for the last label in a font that is wider
	if logarithmic {
		p.X.Scale, p.X.Max = plot.LogScale{}, 1.6*p.X.Max
	}
	p.Y.Min, p.Y.Max = 0, 1.1*p.Y.Max
	return p.Save(16*vg.Centimeter, 8*vg.Centimeter, file)
}

// roundTicks are round numbers from zero on. The library's own may be only two.
func roundTicks(_, most float64) (ticks []plot.Tick) {
	step := math.Pow(10, math.Floor(math.Log10(max(10, most))))
	if most < 3*step {
		step /= 4
	}
	for at := 0.0; at <= most; at += step {
		ticks = append(ticks, plot.Tick{Value: at, Label: strconv.FormatFloat(at, 'f', -1, 64)})
	}
	return ticks
}
