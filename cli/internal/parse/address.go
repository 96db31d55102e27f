package parse

import "strings"

// IsAddress reports whether an entry of --api could name a node. A URL, a port alone or a text with a space cannot.
func IsAddress(s string) bool {
	return !strings.ContainsAny(s, "/ ") && strings.Trim(s, "0123456789") != ""
}
