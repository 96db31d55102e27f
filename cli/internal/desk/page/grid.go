package page

// Grid is a table of values that keeps its shape on a phone: it scrolls beside its first column. In a form, its cells can
// be inputs, into which the script grid.js pastes blocks from a spreadsheet.
type Grid struct {
	// Title names the grid, and Corner its first column.
	Title, Corner string
	Columns       []Switch
	Groups        []GridGroup
	// Total heads a last column with each row's Total. If it is empty, there is no such column.
	Total string
	// Due is the column to fill in next, from 1, or 0. The script scrolls to it.
	Due int
}

// GridGroup is a run of rows under an optional heading.
type GridGroup struct {
	Title string
	Rows  []GridRow
}

// GridRow has a cell for each column.
type GridRow struct {
	Label, Unit, Total string
	// Minor marks a row about the one above, and Result a computed one.
	Minor, Result bool
	// Optional marks a row that not everybody fills in.
	Optional bool
	Cells    []GridCell
}

// GridCell shows a text or an input.
type GridCell struct {
	Link
	Input *Field
	// Follows lets an empty choice take what is chosen to its left.
	Follows bool
	// Was is the value that the cell's own replaces.
	Was   string
	Tone  Tone
	Notes []string
	Links []Link
	// More are further inputs, behind the label Fold.
	Fold string
	More []Field
}

// Switch leads to another view. With Do it submits the form, so that nothing entered is lost.
type Switch struct {
	Link
	Do string
}

// Switches are Tabs that can stand in a form.
type Switches struct {
	Label string
	Items []Switch
}

// FieldGroup has inputs among the blocks of a form, with an optional button of its own.
type FieldGroup struct {
	List   []Field
	Button Button
}

// KeptFiles carries the uploads of a field without an input from one page to the next.
type KeptFiles struct{ Field }

// Inputs implements InputBlock.
func (k *KeptFiles) Inputs() []*Field { return []*Field{&k.Field} }

func (*KeptFiles) Kind() string  { return "grid-kept" }
func (*Grid) Kind() string       { return "grid" }
func (*Switches) Kind() string   { return "switches" }
func (*FieldGroup) Kind() string { return "grid-fields" }

// Inputs implements InputBlock.
func (g *Grid) Inputs() (all []*Field) {
	for _, group := range g.Groups {
		for _, row := range group.Rows {
			for _, c := range row.Cells {
				if c.Input != nil {
					all = append(all, c.Input)
				}
				all = append(all, (&FieldGroup{List: c.More}).Inputs()...)
			}
		}
	}
	return all
}

// Inputs implements InputBlock.
func (f *FieldGroup) Inputs() (all []*Field) {
	for i := range f.List {
		all = append(all, &f.List[i])
	}
	return all
}

// Span is the number of columns, with the first but without the totals.
func (g *Grid) Span() int { return len(g.Columns) + 1 }
