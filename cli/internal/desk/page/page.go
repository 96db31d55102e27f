// Package page describes the desk's screens as a few kinds of blocks, and renders them as HTML. Screens never write
// markup, so every text is escaped and all screens share one accessible layout.
package page

import (
	"slices"
	"strings"
)

// Page is one screen.
type Page struct {
	// Caption stands above the title, and Lead below it.
	Caption, Title, Lead string
	Blocks               []Block
	// Refresh says when the browser reloads the page's Live blocks.
	Refresh Refresh
	// Styles and Scripts name the files of static/ that only this page needs.
	Styles, Scripts []string
	// Failed marks the title of a page that shows a form again, with its errors.
	Failed bool
}

// Refresh is when a page updates itself.
type Refresh string

// The values of Page.Refresh. The zero value is never.
const (
	OnNewBlock   Refresh = "height"
	Periodically Refresh = "time"
)

// Add appends blocks.
func (p *Page) Add(blocks ...Block) { p.Blocks = append(p.Blocks, blocks...) }

// Prepend inserts blocks at the top.
func (p *Page) Prepend(blocks ...Block) { p.Blocks = slices.Concat(blocks, p.Blocks) }

// WithList reports whether the page has a list, and no blocks side by side.
func (p *Page) WithList() bool {
	var list, sideBySide bool
	p.Walk(func(b Block) {
		switch b := b.(type) {
		case *Table:
			list = list || b.List != nil
		case *Columns, Panels:
			sideBySide = true
		}
	})
	return list && !sideBySide
}

// Walk visits every block, including nested ones.
func (p *Page) Walk(visit func(Block)) { walk(p.Blocks, visit) }

func walk(blocks []Block, visit func(Block)) {
	for _, b := range blocks {
		visit(b)
		switch b := b.(type) {
		case *Live:
			walk(b.Blocks, visit)
		case *Fold:
			walk(b.Blocks, visit)
		case Panels:
			for _, panel := range b {
				walk(panel.Blocks, visit)
			}
		case *Columns:
			walk(b.Left, visit)
			walk(b.Right, visit)
		case *Form:
			if b.Table != nil {
				visit(b.Table)
			}
			walk(b.Above, visit)
			walk(b.Below, visit)
		}
	}
}

// Block is a part of a page.
type Block interface {
	// Kind names the block's template.
	Kind() string
}

// Tone colours a message, a figure or a tag. The text always carries the meaning too.
type Tone string

// The tones. The zero value is neutral.
const (
	Good    Tone = "good"
	Waiting Tone = "waiting"
	Bad     Tone = "bad"
)

// Link is a link. One without Href is plain text.
type Link struct {
	Text, Href string
	// Mark is a warning that follows the text, such as that a file is absent.
	Mark string
	// Current marks the page that is shown. Primary draws the link as the page's main button.
	Current, Primary bool
	// Count is how much waits behind a menu entry, or "?" if that is unknown.
	Count string
}

// Heading starts a section.
type Heading string

// Paragraph is running text. Its line breaks are kept.
type Paragraph string

// Message is a text that must not be missed.
type Message struct {
	Tone  Tone
	Title string
	Lines []string
	Links []Link
	// More are further links, which are folded.
	More []Link
}

// Confirmation is the panel that ends a task.
type Confirmation struct{ Title, Text string }

// Figures are the key numbers of a page.
type Figures []Figure

// Figure is one key number.
type Figure struct {
	Label, Value, Note string
	Tone               Tone
}

// Wrappable returns the value with a space before its unit at which a narrow column can break the line.
func (f Figure) Wrappable() string { return strings.ReplaceAll(f.Value, "\u00a0", " ") }

// Facts is a list of labelled values.
type Facts []Fact

// Fact is one labelled value. The value's line breaks are kept.
type Fact struct{ Label, Value, Note string }

// Fold holds blocks that are hidden until the reader opens it.
type Fold struct {
	Label  string
	Blocks []Block
	// Printed folds are open on paper.
	Printed bool
}

// Tasks is a list of things to do.
type Tasks struct {
	Title, Empty string
	Items        []Task
}

// Task is one thing to do, with a short status such as its deadline.
type Task struct {
	Link
	Detail, Status string
	Tone           Tone
}

// Buttons is a row of links that look like buttons.
type Buttons []Link

// Tabs choose a view of the page.
type Tabs struct {
	Label string
	Links []Link
}

// Directory is a long list of links, set in columns.
type Directory struct {
	Title string
	Links []Link
	// Notes explain some of the links, by their text.
	Notes map[string]string
}

// Columns sets two lists of blocks side by side on a wide screen.
type Columns struct{ Left, Right []Block }

// Live holds blocks that the browser replaces while the page is open. It must not hold a form.
type Live struct {
	ID     string
	Blocks []Block
}

// QRCode is a QR code, as the path of an SVG with a side of Size.
type QRCode struct {
	Label, Path string
	Size        int
}

// PrintButton prints the page.
type PrintButton struct{}

func (Heading) Kind() string       { return "heading" }
func (Paragraph) Kind() string     { return "paragraph" }
func (*Message) Kind() string      { return "message" }
func (*Confirmation) Kind() string { return "confirmation" }
func (Figures) Kind() string       { return "figures" }
func (Facts) Kind() string         { return "facts" }
func (*Fold) Kind() string         { return "fold" }
func (*Tasks) Kind() string        { return "tasks" }
func (Buttons) Kind() string       { return "buttons" }
func (*Tabs) Kind() string         { return "tabs" }
func (*Directory) Kind() string    { return "directory" }
func (*Columns) Kind() string      { return "columns" }
func (*Live) Kind() string         { return "live" }
func (*QRCode) Kind() string       { return "qr" }
func (PrintButton) Kind() string   { return "print" }
func (*Table) Kind() string        { return "table" }
func (*Form) Kind() string         { return "form" }
