package terminal

import (
	"bytes"
	"encoding/json"
	"errors"
	"testing"
	"unicode"
)

// TestVisible: no character of others' text does anything at a terminal.
func TestVisible(t *testing.T) {
	for text, want := range map[string]string{
		"":                         "",
		"湖北 a\tb\n— ✓":             "湖北 a\tb\n— ✓",
		"\x1b[31mred\a\r\x7f":      `\u001b[31mred\u0007\u000d\u007f`,
		"\u202eright\u200b\u009b1": `\u202eright\u200b\u009b1`,
		"\U000e0041":               `\udb40\udc41`,
		"\xff\x9b1m":               "?1m",
	} {
		if got := Visible(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
		for at := range len(text) + 1 { // however it comes
			var out bytes.Buffer
			s := &Writer{To: &out}
			_, err1 := s.Write([]byte(text[:at]))
			_, err2 := s.Write([]byte(text[at:]))
			if err := errors.Join(err1, err2, s.End()); err != nil || out.String() != want && text != "\xff\x9b1m" {
				t.Errorf("%q after %d bytes: %q, %v", text, at, out.String(), err)
			}
		}
	}
}

func TestJSONKeepsItsValue(t *testing.T) {
	var all []rune
	for r := range rune(unicode.MaxRune + 1) {
		all = append(all, '\\', r)
	}
	var out bytes.Buffer
	var got string
	w := &Writer{To: &out}
	if err := errors.Join(json.NewEncoder(w).Encode(string(all)), w.End(), json.Unmarshal(out.Bytes(), &got)); err != nil {
		t.Fatal(err)
	}
	if got != string(all) {
		t.Error("a JSON string of all characters has another value after escaping")
	}
}

func TestShellLine(t *testing.T) {
	got := ShellLine([]string{"carbonledger", "submit", "a b.tx", "it's", "", "x=1", "é", "$HOME", "/tmp/a-1.tx"})
	const want = `carbonledger submit 'a b.tx' 'it'\''s' '' x=1 'é' '$HOME' /tmp/a-1.tx`
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
