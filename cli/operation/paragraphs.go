package operation

import (
	"fmt"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/textfile"
)

// paragraphsFlag reads a text file. Each line that is not blank is a paragraph.
type paragraphsFlag struct {
	to   *[]string
	file string
}

// maxParagraphsFile leaves room for the longest notice in any encoding.
const maxParagraphsFile = 64 << 10

func (f *paragraphsFlag) Type() string   { return "file" }
func (f *paragraphsFlag) String() string { return f.file }

func (f *paragraphsFlag) Set(file string) error {
	text, err := textfile.ReadFile(file, maxParagraphsFile)
	if err != nil {
		return err
	}
	f.file, *f.to = file, nil
	for i, line := range strings.Split(string(text), "\n") {
		paragraph, err := parse.Paragraph(strings.ReplaceAll(line, "\t", " "))
		if err != nil {
			return fmt.Errorf("line %d: %w", i+1, err)
		}
		if paragraph != "" {
			*f.to = append(*f.to, paragraph)
		}
	}
	return nil
}
