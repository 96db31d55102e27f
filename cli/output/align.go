package output

import (
	"bytes"
	"io"
	"text/tabwriter"
	"unicode/utf8"

	"golang.org/x/text/width"
)

// filler stands for the second column of a wide character. It is a Unicode noncharacter, reserved for such use.
const filler = "\uffff"

// Aligner aligns tab-separated columns for a terminal, on which a Chinese character is two columns wide.
type Aligner struct{ columns *tabwriter.Writer }

// NewAligner returns an Aligner that writes to w when it is flushed.
func NewAligner(w io.Writer) *Aligner {
	return &Aligner{tabwriter.NewWriter(withoutFillers{w}, 0, 4, 2, ' ', 0)}
}

// Write takes whole characters.
func (a *Aligner) Write(p []byte) (int, error) {
	padded := make([]byte, 0, len(p))
	for rest := p; len(rest) > 0; {
		r, size := utf8.DecodeRune(rest)
		padded, rest = append(padded, rest[:size]...), rest[size:]
		if kind := width.LookupRune(r).Kind(); kind == width.EastAsianWide || kind == width.EastAsianFullwidth {
			padded = append(padded, filler...)
		}
	}
	if _, err := a.columns.Write(padded); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Flush writes the aligned text.
func (a *Aligner) Flush() error { return a.columns.Flush() }

type withoutFillers struct{ to io.Writer }

func (w withoutFillers) Write(p []byte) (int, error) {
	if _, err := w.to.Write(bytes.ReplaceAll(p, []byte(filler), nil)); err != nil {
		return 0, err
	}
	return len(p), nil
}
