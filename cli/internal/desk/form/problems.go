package form

import (
	"errors"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
)

// Problems lists what is wrong with a spreadsheet, one line for each problem, in the order of the rows.
func Problems(l page.Language, err error) (lines []string) {
	for e := err; e != nil; e = errors.Unwrap(e) {
		switch e := e.(type) {
		case *table.Problems:
			return rowProblems(l, *e)
		case interface{ Unwrap() []error }:
			for _, one := range e.Unwrap() {
				lines = append(lines, Problems(l, one)...)
			}
			return lines
		}
	}
	return Notes(l, []bilingual.Text{bilingual.Of(err)})
}

// rowProblems leaves out the name of the file, because a form has only one.
func rowProblems(l page.Language, problems table.Problems) []string {
	problems.List = slices.Clone(problems.List)
	for i := range problems.List {
		problems.List[i].File = ""
	}
	lines := Notes(l, problems.Lines())
	for i, line := range lines {
		if first, rest, _ := strings.Cut(line, " "); slices.Contains([]string{"sheet", "row", "column"}, first) {
			lines[i] = strings.ToUpper(first[:1]) + first[1:] + " " + rest
		}
	}
	return lines
}

// Notes returns messages in the reader's language.
func Notes(l page.Language, notes []bilingual.Text) (lines []string) {
	for _, note := range notes {
		lines = append(lines, note.In(l))
	}
	return lines
}
