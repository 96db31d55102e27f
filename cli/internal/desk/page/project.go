package page

import "slices"

// Milestones are the steps of a procedure, in order. They need project.css.
type Milestones []Milestone

// Milestone is one step. Its status says in words what its tone shows.
type Milestone struct {
	Title, Status, Who string
	Tone               Tone
	Current            bool
	Links              []Link
}

// ValueGroup sets short fields side by side under a legend. It needs project.css.
type ValueGroup struct {
	Legend, Hint string
	Fields       []Field
	// Link follows the hint.
	Link Link
}

func (Milestones) Kind() string  { return "milestones" }
func (*ValueGroup) Kind() string { return "value-group" }

// Inputs implements InputBlock.
func (g *ValueGroup) Inputs() (all []*Field) {
	for i := range g.Fields {
		all = append(all, &g.Fields[i])
	}
	return all
}

// Rare returns the folded fields, as a form that knows whether to unfold them.
func (g *ValueGroup) Rare() *Form {
	return &Form{Fields: slices.DeleteFunc(slices.Clone(g.Fields), func(f Field) bool { return !f.Folded })}
}
