package readwork

import (
	"strings"
	"testing"
)

func TestCursorHidesItsPosition(t *testing.T) {
	node := func() *Meter {
		cursors, err := NewCursors()
		if err != nil {
			t.Fatal(err)
		}
		return &Meter{Cursors: cursors}
	}
	const hidden = "secret\x01\x00"
	m := node()
	start := m.Resume("list", "")
	cursor := start.Suspend("own", hidden)
	if strings.Contains(cursor, "secret") || cursor == start.Suspend("own", hidden) || len(cursor) != len(start.Suspend("own", "s")) {
		t.Errorf("the cursor %q reveals its position", cursor)
	}
	for name, c := range map[string]struct{ have, want string }{
		"same node":    {m.Resume("list", cursor).After, hidden},
		"another node": {node().Resume("list", cursor).After, "own"},
		"another list": {m.Resume("public", cursor).After, "own"},
		"moved hint":   {m.Resume("list", "x"+cursor).After, "xown"},
		"damaged hint": {m.Resume("list", cursor[:len(cursor)-9]+" ?").After, "own"},
	} {
		if c.have != c.want {
			t.Errorf("%s: continues behind %q, want %q", name, c.have, c.want)
		}
	}
}
