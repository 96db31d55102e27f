package arch

import (
	"slices"
	"strings"
)

// layer returns the top-level folder of a package.
func layer(pkg string) string {
	top, _, _ := strings.Cut(pkg, "/")
	return top
}

func isInternal(pkg string) bool { return slices.Contains(strings.Split(pkg, "/"), "internal") }
