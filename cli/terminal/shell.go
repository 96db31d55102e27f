package terminal

import (
	"regexp"
	"runtime"
	"strings"
)

// ShellLine quotes words for the system's shell: cmd.exe on Windows, and a POSIX shell elsewhere.
func ShellLine(all []string) string {
	quote := quotePOSIX
	if runtime.GOOS == "windows" {
		quote = quoteWindows
	}
	quoted := make([]string, len(all))
	for i, word := range all {
		quoted[i] = quote(word)
	}
	return strings.Join(quoted, " ")
}

var (
	plainPOSIX   = regexp.MustCompile(`^[\w./:,@%+=-]+$`)
	plainWindows = regexp.MustCompile(`^[\w./:\\+=-]+$`)
	// beforeQuote matches the backslashes that Windows programs would take as escapes.
	beforeQuote = regexp.MustCompile(`(\\+)("|$)`)
)

func quotePOSIX(word string) string {
	if plainPOSIX.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// quoteWindows also suits PowerShell, unless the word has one of $ ` % and ".
func quoteWindows(word string) string {
	if plainWindows.MatchString(word) {
		return word
	}
	parts := strings.Split(word, "%") // cmd.exe expands variables even within quotes
	for i, part := range parts {
		parts[i] = `"` + strings.ReplaceAll(beforeQuote.ReplaceAllString(part, "$1$1$2"), `"`, `\"`) + `"`
	}
	return strings.Join(parts, "^%")
}
