package clitest

import (
	"testing"

	"carbonledger/cli/internal/pagetest"
)

// ShownIn returns the text of a certificate or a report. It fails if the page has active content.
func ShownIn(t *testing.T, page string) string {
	t.Helper()
	return pagetest.ShownIn(t, page)
}

// RequireShown looks for texts in what ShownIn returned.
func RequireShown(t *testing.T, shown string, texts ...string) {
	t.Helper()
	pagetest.RequireShown(t, shown, texts...)
}

// RefuseShown fails if what ShownIn returned contains one of the texts.
func RefuseShown(t *testing.T, shown string, texts ...string) {
	t.Helper()
	pagetest.RefuseShown(t, shown, texts...)
}
