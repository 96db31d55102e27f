// Package parse reads values as people type them into cells, flags and forms: with full-width characters, Chinese
// units and any date separator. It refuses an ambiguous value and names the cause; it never guesses or repairs one.
package parse

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"

	"golang.org/x/text/width"
)

// invisible reports characters without width that arrive unnoticed with pasted text.
func invisible(r rune) bool {
	return r == '\u00ad' || r >= '\u200b' && r <= '\u200f' || r == '\u2060' || r == '\ufeff' || r == '\u202a' || r == '\u202c'
}

// Trim removes invisible characters, and white space at both ends.
func Trim(s string) string {
	return strings.TrimSpace(without(s, invisible))
}

func without(s string, drop func(rune) bool) string {
	if !strings.ContainsFunc(s, drop) {
		return s
	}
	return strings.Map(func(r rune) rune {
		if drop(r) {
			return -1
		}
		return r
	}, s)
}

// Fold is Trim that also turns full-width letters, digits and punctuation into ASCII. That includes 。 between
// digits, which a Chinese input method types for a point.
func Fold(s string) string {
	if isASCII(s) {
		return strings.TrimSpace(s)
	}
	if s = Trim(width.Fold.String(s)); strings.Contains(s, "。") {
		return typedPoints.ReplaceAllStringFunc(s, func(number string) string { return strings.ReplaceAll(number, "。", ".") })
	}
	return s
}

var typedPoints = regexp.MustCompile(`\d(?:。+\d+)+`)

func isASCII(s string) bool {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

var brackets = strings.NewReplacer("〔", "(", "〕", ")", "【", "(", "】", ")", "[", "(", "]", ")")

func roundBrackets(s string) string {
	if isASCII(s) && !strings.ContainsAny(s, "[]") {
		return s
	}
	return brackets.Replace(s)
}

// Key returns a form for comparing and searching: without regard to case, width, spaces or the kind of brackets.
func Key(s string) string {
	return roundBrackets(strings.ToLower(without(Fold(s), unicode.IsSpace)))
}

// Blank reports whether s is empty or a placeholder for "none", such as "-", "/" or "无".
func Blank(s string) bool {
	switch strings.ToLower(Fold(s)) {
	case "", "-", "--", "–", "—", "——", "―", "/", "无", "n/a":
		return true
	}
	return false
}

// Quote quotes a value for an error message, and shortens a long one.
func Quote(s string) string {
	const most = 48
	if utf8.RuneCountInString(s) > most {
		return fmt.Sprintf("%.*q…", most, s)
	}
	return strconv.Quote(s)
}

// maxTextBytes is the longest text that a transaction can carry.
const maxTextBytes = 256

// Text reads one line of text that the ledger can store. It changes nothing but what Trim removes.
func Text(s string) (string, error) {
	s, err := Paragraph(s)
	if len(s) > maxTextBytes {
		return "", bilingual.Errorf("%s过长（%d字节），请缩短至%d字节（%d个汉字）以内",
			"%s is too long, %d bytes: shorten it to %d bytes (%d Chinese characters)",
			Quote(s), len(s), maxTextBytes, maxTextBytes/3)
	}
	return s, err
}

// Paragraph is Text without a limit of length.
func Paragraph(s string) (string, error) {
	s = Trim(s)
	if !utf8.ValidString(s) || strings.ContainsRune(s, utf8.RuneError) {
		return "", bilingual.Errorf("%s含有因编码转换而丢失的字符，请重新输入",
			"%s has characters that were lost in a change of encoding: retype it in UTF-8", Quote(s))
	}
	for _, r := range s {
		switch {
		case r == '\n' || r == '\r':
			return "", bilingual.Errorf("%s含有换行，请写在一行内",
				"%s contains a line break: write it on one line", Quote(s))
		case !tx.Shows(r):
			return "", bilingual.Errorf("%s含有不可见字符%U，请重新输入",
				"%s contains the invisible character %U: retype it", Quote(s), r)
		}
	}
	return s, nil
}

// Name is Text for a company name, which printed lists wrap over several lines.
func Name(s string) (string, error) {
	var joined strings.Builder
	for line := range strings.Lines(s) {
		line = Trim(line)
		if before := joined.String(); before != "" && line != "" && before[len(before)-1] < utf8.RuneSelf && line[0] < utf8.RuneSelf {
			joined.WriteByte(' ')
		}
		joined.WriteString(line)
	}
	return Text(joined.String())
}

// Bool reads yes or no, in English or Chinese.
func Bool(s string) (bool, error) {
	switch Key(s) {
	case "true", "t", "yes", "y", "1", "是", "√", "✓":
		return true, nil
	case "false", "f", "no", "n", "0", "否", "×":
		return false, nil
	}
	return false, bilingual.Errorf("%s无效，请填写“是”或“否”",
		"%s is not yes or no: use true, false, 是 or 否", Quote(s))
}

// List splits at commas, semicolons, 、 and white space.
func List(s string) []string {
	return strings.FieldsFunc(Fold(s), func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;、", r) })
}

// SHA256 reads a hash in hexadecimal.
func SHA256(s string) ([]byte, error) {
	sum, err := hex.DecodeString(Key(s))
	if err != nil || len(sum) != sha256.Size {
		return nil, bilingual.Errorf("%s不是SHA-256哈希值，请填写64位十六进制数字",
			"%s is not a SHA-256 hash: use 64 hexadecimal digits", Quote(s))
	}
	return sum, nil
}
