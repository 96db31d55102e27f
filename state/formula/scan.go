package formula

import (
	"fmt"
	"slices"
	"strings"
)

type class uint8

const (
	endToken class = iota
	numberToken
	textToken
	nameToken
	symbolToken // an operator, a bracket or a keyword
)

type token struct {
	class class
	text  string
	at    int
}

var keywords = []string{"and", "or", "not", "in", "yes", "no"}

func syntaxError(at int, problem string) error { return fmt.Errorf("column %d: %s", at+1, problem) }

func isDigit(c byte) bool    { return '0' <= c && c <= '9' }
func isLower(c byte) bool    { return 'a' <= c && c <= 'z' }
func isNamePart(c byte) bool { return isLower(c) || isDigit(c) || c == '_' }

// skip returns the first position from i on whose byte does not match.
func skip(s string, i int, matches func(byte) bool) int {
	for i < len(s) && matches(s[i]) {
		i++
	}
	return i
}

// scan splits a formula into tokens, the last of which is an endToken.
func scan(s string) ([]token, error) {
	if len(s) > maxSource {
		return nil, fmt.Errorf("a formula has at most %d bytes, this one has %d: split it into steps", maxSource, len(s))
	}
	if i := skip(s, 0, func(c byte) bool { return ' ' <= c && c <= '~' && c != '\\' }); i < len(s) {
		return nil, syntaxError(i, "only printable ASCII characters other than a backslash are allowed")
	}
	var tokens []token
	for i := 0; i < len(s); {
		c, end := s[i], i+1
		switch {
		case c == ' ':
		case isDigit(c):
			end = skip(s, i, isDigit)
			if end+1 < len(s) && s[end] == '.' && isDigit(s[end+1]) {
				end = skip(s, end+1, isDigit)
			}
			if end < len(s) && (isNamePart(s[end]) || s[end] == '.') {
				return nil, syntaxError(end, "a number is digits, optionally with a point and more digits")
			}
			tokens = append(tokens, token{numberToken, s[i:end], i})
		case isLower(c):
			end = skip(s, i, isNamePart)
			t := token{nameToken, s[i:end], i}
			if slices.Contains(keywords, t.text) {
				t.class = symbolToken
			}
			tokens = append(tokens, t)
		case c == '\'':
			n := strings.IndexByte(s[end:], '\'')
			if n < 0 {
				return nil, syntaxError(i, "the text has no closing quote")
			}
			tokens = append(tokens, token{textToken, s[end : end+n], i})
			end += n + 1
		case strings.IndexByte("<>=!", c) >= 0 && end < len(s) && s[end] == '=':
			end++
			tokens = append(tokens, token{symbolToken, s[i:end], i})
		case strings.IndexByte("<>+-*/()[],.", c) >= 0:
			tokens = append(tokens, token{symbolToken, s[i:end], i})
		default:
			return nil, syntaxError(i, "unexpected "+s[i:end])
		}
		i = end
	}
	return append(tokens, token{at: len(s)}), nil
}
