package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// MaxProblems is how many problems are listed. Further ones are only counted.
const MaxProblems = 100

// Problem is a fault in a table. Each part of its location is optional.
type Problem struct {
	File, Sheet string
	Row         int
	Column      string
	Message     string
}

func (p Problem) String() string {
	where := []string{p.File}
	if p.Sheet != "" {
		where = append(where, fmt.Sprintf("sheet %q", p.Sheet))
	}
	if p.Row > 0 {
		where = append(where, fmt.Sprint("row ", p.Row))
	}
	if p.Column != "" {
		where = append(where, "column "+p.Column)
	}
	return strings.TrimPrefix(strings.Join(where, ", ")+": "+p.Message, ": ")
}

// Problems collects problems, up to MaxProblems. The zero value is empty.
type Problems struct {
	List []Problem
	// Count includes the problems that are not listed.
	Count int
}

// Add records a problem.
func (p *Problems) Add(one Problem) {
	if p.Count++; len(p.List) < MaxProblems {
		p.List = append(p.List, one)
	}
}

// Merge adds the problems of another table.
func (p *Problems) Merge(other *Problems) {
	for _, one := range other.List {
		p.Add(one)
	}
	p.Count += other.Count - len(other.List)
}

// Lines returns one line for each listed problem, by file and row, and a last one that counts the rest.
func (p *Problems) Lines() (lines []string) {
	for _, one := range slices.SortedStableFunc(slices.Values(p.List), func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Row, b.Row))
	}) {
		lines = append(lines, one.String())
	}
	if more := p.Count - len(p.List); more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return lines
}

// Err returns p as an error, or nil if it is empty.
func (p *Problems) Err() error {
	if p.Count == 0 {
		return nil
	}
	return p
}

func (p *Problems) Error() string {
	if p.Count == 1 {
		return p.List[0].String()
	}
	return fmt.Sprintf("%d problems:\n  %s", p.Count, strings.Join(p.Lines(), "\n  "))
}
