package table

import (
	"slices"

	"github.com/spf13/pflag"
)

// AddFlags gives --sheet and --ignore-column to a command that reads a table.
func AddFlags(f *pflag.FlagSet) {
	f.String("sheet", "", "`NAME` of the workbook's sheet to read, if several have such a table")
	f.StringArray("ignore-column", nil, "`HEADER` of a column of the table that is not to be read (repeatable)")
}

// WithFlags applies the flags of AddFlags, if the command has them.
func (s Schema) WithFlags(f *pflag.FlagSet) Schema {
	ignore, err := f.GetStringArray("ignore-column")
	if err != nil {
		return s
	}
	if f.Changed("sheet") {
		s.Sheet = f.Lookup("sheet").Value.String()
	}
	s.Ignore, s.hasFlags = slices.Concat(s.Ignore, ignore), true
	return s
}

// Give says how the reader can supply a value that the table lacks.
func (s Schema) Give(flag string) string {
	if s.InForm {
		return "enter it in the form"
	}
	return "give --" + flag
}
