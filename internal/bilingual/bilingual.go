// Package bilingual holds messages in Chinese and English. The command line prints the English text, and the desk
// shows the one that its user reads.
package bilingual

import (
	"fmt"
	"strings"
)

// Text is a message in both languages. The zero value is empty.
type Text struct{ ZH, EN string }

// New formats both texts with the same arguments. An argument that is a Text or an error appears in each language.
func New(chinese, english string, args ...any) Text { return Of(Errorf(chinese, english, args...)) }

// Pair returns two texts as they are.
func Pair(chinese, english string) Text { return Text{chinese, english} }

// Plain returns a text that is the same in both languages, such as a name.
func Plain(name string) Text { return Text{name, name} }

// String returns the English text.
func (t Text) String() string { return t.EN }

// Chinese returns the Chinese text.
func (t Text) Chinese() string { return t.ZH }

// Language is a reader's language. T chooses one of two texts and formats it with the values, if there are any.
type Language interface {
	T(zh, en string, values ...any) string
}

// In returns the text in one language.
func (t Text) In(l Language, values ...any) string { return l.T(t.ZH, t.EN, values...) }

// English returns the English text of each message.
func English(texts []Text) (lines []string) {
	for _, t := range texts {
		lines = append(lines, t.EN)
	}
	return lines
}

// Errorf is New for an error, whose Error method returns the English text. It wraps the arguments of %w.
func Errorf(chinese, english string, args ...any) error {
	zh, en := make([]any, len(args)), make([]any, len(args))
	for i, arg := range args {
		zh[i], en[i] = arg, arg
		switch arg := arg.(type) {
		case Text:
			zh[i] = arg.ZH
		case error:
			zh[i] = inChinese(arg)
		}
	}
	return &failure{fmt.Errorf(english, en...), fmt.Sprintf(withoutWrapping.Replace(chinese), zh...)}
}

var withoutWrapping = strings.NewReplacer("%w", "%v", "]w", "]v")

type failure struct {
	error
	chinese string
}

func (f *failure) Unwrap() error   { return f.error }
func (f *failure) Chinese() string { return f.chinese }

// Of returns the texts of an error. Those parts of it that have no method Chinese, such as a file name that a caller
// added or an error of the operating system, are the same in both.
func Of(err error) Text { return Text{inChinese(err), err.Error()} }

func inChinese(err error) string {
	var causes []error
	switch e := err.(type) {
	case interface{ Chinese() string }:
		return e.Chinese()
	case interface{ Unwrap() error }:
		causes = []error{e.Unwrap()}
	case interface{ Unwrap() []error }:
		causes = e.Unwrap()
	}
	text := err.Error()
	for _, cause := range causes {
		if cause != nil {
			text = strings.Replace(text, cause.Error(), inChinese(cause), 1)
		}
	}
	return text
}
