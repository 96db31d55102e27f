package page

import (
	"math"
	"unicode/utf8"

	"github.com/dustin/go-humanize"
)

// Chart draws up to three series of bars over the same labels. It draws nothing if no series has a value.
type Chart struct {
	// Title includes the unit. Summary is what a screen reader says in place of the picture.
	Title, Summary string
	Labels         []string
	Series         []Series
}

// Series has a point for each label of a chart.
type Series struct {
	Name   string
	Points []Point
}

// Point is a value and the text that its tooltip shows. A point without a text is a gap.
type Point struct {
	Value float64
	Text  string
}

func (*Chart) Kind() string { return "chart" }

// Plot is a chart's geometry. It is in percent, so that the picture takes any width and its text keeps its size.
type Plot struct {
	Levels, Labels []Mark
	Series         [][]Mark
}

// Mark is a label, or a bar of a width and height.
type Mark struct {
	X, Y, Width, Height float32
	Text                string
}

// axisCharacters is how many characters of labels and gaps fit below a chart on a phone.
const axisCharacters = 36

// Plot lays the chart out, or returns nil if it has no value.
func (c *Chart) Plot() *Plot {
	low, step, steps := c.scale()
	if steps == 0 {
		return nil
	}
	y := func(value float64) float32 { return float32(100 - 100*(value-low)/(step*float64(steps))) }
	p, pitch := &Plot{}, 100/float32(len(c.Labels))
	for i := range steps + 1 {
		level := math.Round((low+float64(i)*step)*100) / 100
		p.Levels = append(p.Levels, Mark{Y: y(level), Text: humanize.Commaf(level)})
	}
	longest := 0
	for _, label := range c.Labels {
		longest = max(longest, utf8.RuneCountInString(label))
	}
	every := (len(c.Labels)*(longest+1) + axisCharacters - 1) / axisCharacters
	for i := (every - 1) / 2; i+(every-1)/2 < len(c.Labels); i += every {
		p.Labels = append(p.Labels, Mark{X: (float32(i) + 0.5) * pitch, Text: c.Labels[i]})
	}
	for n, series := range c.Series {
		var marks []Mark
		for i, point := range series.Points {
			if point.Text == "" {
				continue
			}
			m := Mark{X: (float32(i) + 0.5) * pitch, Y: y(point.Value), Text: c.Labels[i] + " " + series.Name + " " + point.Text}
			m.Width, m.Height = 0.7*pitch/float32(len(c.Series)), max(y(0)-m.Y, m.Y-y(0))
			m.X, m.Y = m.X-0.35*pitch+float32(n)*m.Width, min(m.Y, y(0))
			marks = append(marks, m)
		}
		p.Series = append(p.Series, marks)
	}
	return p
}

// scale returns a vertical axis in round steps that holds every value. It has no steps if there is none.
func (c *Chart) scale() (low, step float64, steps int) {
	low, high := math.Inf(1), math.Inf(-1)
	for _, series := range c.Series {
		for _, point := range series.Points {
			if point.Text != "" {
				low, high = min(low, point.Value), max(high, point.Value)
			}
		}
	}
	if low > high {
		return 0, 0, 0
	}
	low, high = min(low, 0), max(high, 1)
	rough := (high - low) / 5
	power := math.Pow(10, math.Floor(math.Log10(rough)))
	for _, factor := range []float64{1, 2, 5, 10} {
		if step = factor * power; step >= rough {
			break
		}
	}
	low = math.Floor(low/step) * step
	return low, step, int(math.Ceil((high - low) / step))
}
