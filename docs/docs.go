// Package docs holds the manual, so that the public site can serve it.
// Its tests check links, metrics and translations.
package docs

import "embed"

// Files holds the pages and their pictures. README.md is the index.
//
//go:embed *.md */*.md roles/*.png images/desk*.png
var Files embed.FS
