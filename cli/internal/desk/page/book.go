package page

import (
	"slices"

	"carbonledger/cli/internal/candles"
	"carbonledger/tx"
)

// Book is the top of an order book. Each side has its best price first. It needs market.css.
type Book struct{ Sell, Buy []BookLevel }

// BookLevel is the orders at one price.
type BookLevel struct {
	tx.PriceLevel
	Name string
	// Own is the reader's part of the tonnes.
	Own tx.Tonnes
	// Take leads to the order form, with the fields side, price and tonnes.
	Take Link
}

// BookRow is a level as the template draws it. Percent compares it with the largest.
type BookRow struct {
	BookLevel
	Quantity string
	Percent  int
}

// Rows lays a side out, highest price first.
func (b *Book) Rows(side []BookLevel) (rows []BookRow) {
	largest := tx.Tonnes(1)
	for _, level := range slices.Concat(b.Sell, b.Buy) {
		largest = max(largest, level.Tonnes)
	}
	for _, level := range side {
		rows = append(rows, BookRow{level, bare(level.Tonnes), max(1, int(100*float64(level.Tonnes)/float64(largest)))})
	}
	slices.SortFunc(rows, func(a, b BookRow) int { return int(b.Price - a.Price) })
	return rows
}

// Spread is the best price to sell less the best to buy. Both sides must have a level.
func (b *Book) Spread() tx.Fen { return b.Sell[0].Price - b.Buy[0].Price }

// Clickable reports whether any price leads to the order form.
func (b *Book) Clickable() bool {
	return slices.ContainsFunc(slices.Concat(b.Sell, b.Buy), func(l BookLevel) bool { return l.Take.Href != "" })
}

// OrderTotal is what an order costs or brings in. It needs market.css.
type OrderTotal struct {
	// Source answers the fields of the surrounding form with a page that has a newer total. market.js asks it.
	Source string
	Lines  Facts
	Sum    Fact
	Below  Facts // follow the sum
	// Prompt says what to enter to get a total.
	Prompt   string
	Warnings []string
}

// Warn adds a warning, unless it is empty.
func (t *OrderTotal) Warn(text string) {
	if text != "" {
		t.Warnings = append(t.Warnings, text)
	}
}

// Panels are the parts of the trading screen, which market.css places by their names.
type Panels []Panel

// Panel is one of Panels. One with a Label scrolls, and keeps its position and the focus when its Live blocks change.
type Panel struct {
	Name, Label string
	Blocks      []Block
}

// Prices is a price chart, drawn for a wide and for a narrow screen. It needs market.css.
type Prices struct {
	Title        string
	Wide, Narrow candles.Chart
}

func (Panels) Kind() string      { return "panels" }
func (*Prices) Kind() string     { return "prices" }
func (*Book) Kind() string       { return "book" }
func (*OrderTotal) Kind() string { return "order-total" }
