package xlsx

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
)

func TestAnotherReaderGetsEveryTextBack(t *testing.T) {
	texts := map[string]string{"nul\x00": "nul\ufffd", "bad\xff": "bad\ufffd", "\uffff": "\ufffd"}
	for _, s := range []string{"湖北", "<a>&amp;]]>", `"'`, " both ", "a\r\nb\t", "_x000A_", "_x0041_x0042_", "_x005F_", "a_x", "𠀀"} {
		texts[s] = s
	}
	var columns []Column
	var cells []Cell
	var want []string
	for range 3 { // beyond column Z
		for given, read := range texts {
			columns, cells, want = append(columns, Column{given, 10}), append(cells, Cell{Text, given}), append(want, read)
		}
	}
	var file bytes.Buffer
	w := New(&file)
	err := errors.Join(w.AddSheet("a & b", columns, false), w.AddRow(cells), w.AddSheet("front", columns[:1], true), w.Close(time.Now()))
	if err != nil {
		t.Fatal(err)
	}
	f, err := excelize.OpenReader(&file)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := f.GetRows("a & b")
	if err != nil || len(rows) != 2 || !slices.Equal(rows[0], want) || !slices.Equal(rows[1], want) {
		t.Errorf("read %q, %v\nwant twice %q", rows, err, want)
	}
	if sheets := f.GetSheetList(); !slices.Equal(sheets, []string{"front", "a & b"}) {
		t.Errorf("the sheets are %q", sheets)
	}
}

type fullDisk struct{}

var errFull = errors.New("the disk is full")

func (fullDisk) Write([]byte) (int, error) { return 0, errFull }

func TestAFailedWriteIsReported(t *testing.T) {
	w := New(fullDisk{})
	if err := errors.Join(w.AddSheet("a", []Column{{"a", 1}}, false), w.Close(time.Now())); !errors.Is(err, errFull) {
		t.Errorf("got %v", err)
	}
}
