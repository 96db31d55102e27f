// Package docs holds the guides, so that the program can show them.
package docs

import "embed"

//go:embed *.md */*.md */*.svg
var Files embed.FS
