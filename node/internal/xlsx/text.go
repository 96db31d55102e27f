package xlsx

import (
	"regexp"
	"unicode/utf8"
)

// MaxText is the length of the longest text in a cell, in UTF-16 code units.
const MaxText = 32767

// appendText appends the element t. Without xml:space, readers drop the white space at both ends.
func appendText(b []byte, text string) []byte {
	if text != "" && (text[0] <= ' ' || text[len(text)-1] <= ' ') {
		b = append(b, `<t xml:space="preserve">`...)
	} else {
		b = append(b, "<t>"...)
	}
	return append(appendEscaped(b, text), "</t>"...)
}

// characterCode is text that a spreadsheet would read as one character (ST_Xstring).
var characterCode = regexp.MustCompile(`^_x[0-9A-Fa-f]{4}_`)

// appendEscaped appends text as XML content. What XML cannot hold becomes U+FFFD.
func appendEscaped(b []byte, text string) []byte {
	copied := 0
	for i, r := range text {
		var escaped string
		size := 1
		switch {
		case r == '<':
			escaped = "&lt;"
		case r == '>':
			escaped = "&gt;"
		case r == '&':
			escaped = "&amp;"
		case r == '\r':
			escaped = "&#xD;"
		case r == '_' && i+1 < len(text) && text[i+1] == 'x' && characterCode.MatchString(text[i:]):
			escaped = "_x005F_"
		case r < ' ' && r != '\t' && r != '\n', r >= utf8.RuneError && r <= 0xffff:
			_, size = utf8.DecodeRuneInString(text[i:])
			escaped = string(utf8.RuneError)
		default:
			continue
		}
		b, copied = append(append(b, text[copied:i]...), escaped...), i+size
	}
	return append(b, text[copied:]...)
}
