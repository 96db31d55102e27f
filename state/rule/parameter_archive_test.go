package rule

import (
	"testing"

	"carbonledger/tx"
)

type noRecords struct{}

func (noRecords) Read(_, _ []byte, _ bool) ([]byte, bool, error) { return nil, false, nil }

func TestArchivedValuesHoldForTheirDays(t *testing.T) {
	const first = tx.Day(20240102)
	x := New(&Chain{}, noRecords{}, Facts{Version: archiveSince})
	x.Height = 1
	last := first
	for range 100 {
		x.Facts.Time = last.Start()
		x.PutParameter(&tx.SetParameter{Name: "p", From: last, Value: last.String()})
		last = last.Next()
	}
	for day := first; day < last; day = day.Next() {
		if got := x.Parameter("p", day); got != day.String() {
			t.Errorf("the value of %s is %q", day, got)
		}
	}
	if got := x.Parameter("p", first-1); got != "" {
		t.Errorf("the value before the first is %q", got)
	}
	if kept := DecodeParameters(x.At(KeyOf1(nil, RangeParameter, "p")).Value); len(kept) > maxBegunValues {
		t.Errorf("the record keeps %d values", len(kept))
	}
}
