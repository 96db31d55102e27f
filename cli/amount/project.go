package amount

import (
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"

	"github.com/spf13/pflag"
)

// ParseProject reads the number of a CCER project.
func ParseProject(s string) (tx.ProjectNumber, error) {
	return tx.ParseProjectNumber(parse.Trim(parse.Fold(s)))
}

// ProjectFlag is a flag that takes the number of a CCER project.
func ProjectFlag(to *tx.ProjectNumber) pflag.Value { return projectFlag{to} }

type projectFlag struct{ to *tx.ProjectNumber }

func (projectFlag) Type() string { return "number" }

func (f projectFlag) String() string {
	if *f.to == 0 {
		return ""
	}
	return f.to.String()
}

func (f projectFlag) Set(s string) (err error) {
	*f.to, err = ParseProject(s)
	return err
}
