package page

import (
	"fmt"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Language is the reader's language, as it appears in addresses.
type Language string

// The languages of the desk.
const (
	Chinese Language = "zh"
	English Language = "en"
)

// Preferred returns the first of the two languages that an Accept-Language header names, or else Chinese.
func Preferred(acceptLanguage string) Language {
	for tag := range strings.SplitSeq(strings.ToLower(acceptLanguage), ",") {
		for _, l := range []Language{Chinese, English} {
			if strings.HasPrefix(strings.TrimSpace(tag), string(l)) {
				return l
			}
		}
	}
	return Chinese
}

// Other returns the language that l is not.
func (l Language) Other() Language {
	if l == Chinese {
		return English
	}
	return Chinese
}

// Tag returns the value for the attribute lang.
func (l Language) Tag() string { return l.T("zh-Hans", "en") }

// Text is a text in both languages.
type Text = bilingual.Text

// T chooses one of two texts and fills its %v verbs. Tonnes and money get their units.
func (l Language) T(zh, en string, values ...any) string {
	text := zh
	if l == English {
		text = en
	}
	if len(values) == 0 {
		return text
	}
	shown := make([]any, len(values))
	for i, v := range values {
		shown[i] = l.Show(v)
	}
	return fmt.Sprintf(text, shown...)
}

// Show writes a value for running text, with its unit.
func (l Language) Show(value any) string {
	switch v := value.(type) {
	case tx.Tonnes:
		return bare(v) + l.T("吨", "\u00a0t")
	case tx.Fen:
		return bare(v) + l.T("元", "\u00a0yuan")
	case Text:
		return v.In(l)
	}
	return bare(value)
}

// Term returns the name of an enumeration value, a set of rights or a term.Text, for the middle of a sentence.
func (l Language) Term(value any) string { return term.Of(value).In(l) }

// Label is Term for a heading, a cell or a choice.
func (l Language) Label(value any) string { return term.Label(value).In(l) }

// None stands for a value that does not exist.
const None = "–"

// bare writes a value without a unit.
func bare(value any) string {
	minus := func(s string) string { return strings.Replace(s, "-", "−", 1) }
	switch v := value.(type) {
	case tx.Tonnes:
		return minus(amount.Grouped(int64(v)))
	case tx.Fen:
		return minus(strings.TrimSuffix(amount.Yuan(v), " yuan"))
	case int:
		return minus(amount.Grouped(int64(v)))
	case int64:
		return minus(amount.Grouped(v))
	case uint64:
		return amount.Grouped(int64(v))
	case tx.Day:
		if v == 0 {
			return None
		}
	case tx.Instant:
		if v == 0 {
			return None
		}
		return strings.Replace(v.String()[:len("2006-01-02T15:04:05")], "T", " ", 1)
	case nil:
		return None
	}
	return fmt.Sprint(value)
}
