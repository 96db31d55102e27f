package terminal

import "testing"

func TestQuoteWindows(t *testing.T) {
	for word, want := range map[string]string{
		`signed\p.tx`:   `signed\p.tx`,
		`C:\我的 文件\a.tx`: `"C:\我的 文件\a.tx"`,
		`R&D\it's.tx`:   `"R&D\it's.tx"`,
		`my files\`:     `"my files\\"`,
		`a:1,b:2`:       `"a:1,b:2"`,
		`a%PATH%b`:      `"a"^%"PATH"^%"b"`,
		`say "no"`:      `"say \"no\""`,
		``:              `""`,
	} {
		if got := quoteWindows(word); got != want {
			t.Errorf("%s: got %s, want %s", word, got, want)
		}
	}
}
