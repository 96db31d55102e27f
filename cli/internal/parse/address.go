package parse

import "strings"

// IsAddress reports whether an entry of --api, [NAME=]HOST:PORT, could reach a node. A URL, a port alone, and a text
// with a space or a wrong separator cannot.
func IsAddress(entry string) bool {
	if strings.ContainsAny(entry, "/;，；、：") {
		return false
	}
	address := entry[strings.IndexByte(entry, '=')+1:]
	return !strings.Contains(address, " ") && strings.Trim(address, "0123456789") != ""
}
