package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/internal/bilingual"
)

// MaxProblems is how many problems are listed. Further ones are only counted.
const MaxProblems = 100

// Problem is a fault in a table. Each part of its location is optional.
type Problem struct {
	File, Sheet string
	Row         int
	Column      string
	Message     bilingual.Text
	// UnknownHeader is set if adding it to Schema.Ignore resolves the problem.
	UnknownHeader string
}

// Text returns the message after its location.
func (p Problem) Text() bilingual.Text {
	var where bilingual.Text
	add := func(present bool, part bilingual.Text) {
		if present && where.String() != "" {
			where = bilingual.New("%s，%s", "%s, %s", where, part)
		} else if present {
			where = part
		}
	}
	add(p.File != "", bilingual.Plain(p.File))
	add(p.Sheet != "", bilingual.New("工作表%q", "sheet %q", p.Sheet))
	add(p.Row > 0, bilingual.New("第%d行", "row %d", p.Row))
	add(p.Column != "", bilingual.New("%s列", "column %s", p.Column))
	if where.String() == "" {
		return p.Message
	}
	return bilingual.New("%s：%s", "%s: %s", where, p.Message)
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

// Lines returns one line for each listed problem, by file, sheet and row, and a last one that counts the rest.
func (p *Problems) Lines() (lines []bilingual.Text) {
	for _, one := range slices.SortedStableFunc(slices.Values(p.List), func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Sheet, b.Sheet), cmp.Compare(a.Row, b.Row))
	}) {
		lines = append(lines, one.Text())
	}
	if more := p.Count - len(p.List); more > 0 {
		lines = append(lines, bilingual.New("另有%d处问题", "and %d more", more))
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

// Chinese is Error in Chinese.
func (p *Problems) Chinese() string {
	var lines []string
	for _, line := range p.Lines() {
		lines = append(lines, line.Chinese())
	}
	return strings.Join(lines, "\n")
}

func (p *Problems) Error() string {
	if p.Count == 1 {
		return p.List[0].Text().String()
	}
	return fmt.Sprintf("%d problems:\n  %s", p.Count, strings.Join(bilingual.English(p.Lines()), "\n  "))
}
