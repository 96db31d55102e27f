package page

import (
	"slices"
	"testing"
)

func TestChartAxisHoldsEveryValue(t *testing.T) {
	for _, c := range []struct {
		values []float64
		levels []string
	}{
		{[]float64{197_000, 215_000}, []string{"0", "50,000", "100,000", "150,000", "200,000", "250,000"}},
		{[]float64{-3, 5}, []string{"-4", "-2", "0", "2", "4", "6"}},
	} {
		points := []Point{{c.values[0], "first"}, {Value: 1e9}, {c.values[1], "last"}}
		plot := (&Chart{Labels: []string{"1", "2", "3"}, Series: []Series{{Points: points}}}).Plot()
		var levels []string
		for _, level := range plot.Levels {
			levels = append(levels, level.Text)
		}
		outside := func(m Mark) bool { return m.Y < 0 || m.Y+m.Height > 100 }
		if marks := plot.Series[0]; !slices.Equal(levels, c.levels) || len(marks) != 2 || slices.ContainsFunc(marks, outside) {
			t.Errorf("%v: levels %q, marks %v", c.values, levels, marks)
		}
	}
	if plot := (&Chart{Labels: []string{"1"}, Series: []Series{{Points: []Point{{}}}}}).Plot(); plot != nil {
		t.Errorf("a chart without values is drawn: %v", plot)
	}
}
