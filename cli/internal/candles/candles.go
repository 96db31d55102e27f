// Package candles draws the price chart of the public site and the desk: a candle and a bar of volume for each period.
package candles

import (
	_ "embed"
	"html/template"
	"strings"

	"carbonledger/tx"
)

// Period is the trading of a day, a week or some minutes.
type Period struct {
	Label                  string
	Open, High, Low, Close tx.Fen
	Tonnes                 tx.Tonnes
}

// Chart is a picture of Width by Height pixels. The page's style sheet colours it.
type Chart struct {
	// Title says in words what the picture shows.
	Title, Class  string
	Width, Height int
	// Fewest is the number of candles for which there is room, even if there are fewer periods.
	Fewest int
	// Periods must not be empty.
	Periods []Period
	// Joined draws a line through the closing prices, for periods that have only one price.
	Joined bool
}

// Sizes in pixels.
const (
	minPitch       = 4
	priceAxisWidth = 48
	timeAxisHeight = 24
	letterWidth    = 7
	labelGap       = 40
	gridSpacing    = 32
)

// Edge is where the grid ends and the price axis begins.
func (c *Chart) Edge() int { return c.Width - priceAxisWidth }

// AxisTop is where the volume bars end and the time axis begins.
func (c *Chart) AxisTop() int { return c.Height - timeAxisHeight }

// Capacity is the most candles that can be told apart.
func (c *Chart) Capacity() int { return c.Edge() / minPitch }

type plot struct {
	*Chart
	Grid, Labels []mark
	Candles      []candle
}

type mark struct {
	At   int
	Text string
}

// candle is hollow where the price rose.
type candle struct {
	Period                    Period
	X, Middle, Wide           int
	High, Top, Tall, Low, End int
	VolumeTop, VolumeTall     int
}

func (c *Chart) plot() *plot {
	low, high, volume := c.Periods[0].Low, c.Periods[0].High, tx.Tonnes(1)
	for _, q := range c.Periods {
		low, high, volume = min(low, q.Low), max(high, q.High), max(volume, q.Tonnes)
	}
	p, bottom, step := &plot{Chart: c}, c.AxisTop()*3/4, tx.Fen(50)
	for (high-low)/step > tx.Fen(min(6, bottom/gridSpacing)) {
		step *= 2
	}
	low = low / step * step
	high = max((high+step-1)/step*step, low+step)
	y := func(f tx.Fen) int { return 12 + int((high-f)*tx.Fen(bottom-12)/(high-low)) }
	for f := low; f <= high; f += step {
		p.Grid = append(p.Grid, mark{y(f), f.String()})
	}
	slots, nextLabel := max(c.Fewest, len(c.Periods)), 0
	for i, q := range c.Periods {
		one := candle{Period: q, X: i * c.Edge() / slots, Wide: max(2, c.Edge()/slots*2/3), High: y(q.High), Low: y(q.Low),
			Top: y(max(q.Open, q.Close)), End: y(min(q.Open, q.Close))}
		one.Middle, one.Tall = one.X+one.Wide/2, max(1, one.End-one.Top)
		one.VolumeTall = max(1, int(q.Tonnes*tx.Tonnes(c.AxisTop()-bottom-12)/volume))
		one.VolumeTop = c.AxisTop() - one.VolumeTall
		p.Candles = append(p.Candles, one)
		if end := one.X + len(q.Label)*letterWidth; one.X >= nextLabel && end < c.Width {
			p.Labels, nextLabel = append(p.Labels, mark{one.X, q.Label}), end+labelGap
		}
	}
	return p
}

//go:embed candles.html
var source string

var picture = template.Must(template.New("").Parse(source))

// SVG renders the chart as an element of a page.
func (c *Chart) SVG() (template.HTML, error) {
	var escaped strings.Builder
	err := picture.Execute(&escaped, c.plot())
	return template.HTML(escaped.String()), err
}
