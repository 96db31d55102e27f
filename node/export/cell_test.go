package export

import (
	"testing"

	"carbonledger/node/internal/xlsx"
)

func TestNumbersBeyondFifteenDigitsAreTextInASheet(t *testing.T) {
	for _, kind := range []cellKind{countCell, ordinalCell, fenCell} {
		for number, wantText := range map[int64]bool{1e15 - 1: false, 1 - 1e15: false, 1e15: true, -8990000246913812: true} {
			c := cell{kind: kind, number: number}
			if got := c.inSheet(); (got.Style == xlsx.Text) != wantText || got.Value != c.String() {
				t.Errorf("%d of kind %d is %+v, want %s with text = %v", number, kind, got, c, wantText)
			}
		}
	}
}
