package position

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"carbonledger/tx"
)

func readSingle(t *testing.T, content string) (*Position, error) {
	path := filepath.Join(t.TempDir(), "position")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return ReadSingle(path)
}

func TestSingleFile(t *testing.T) {
	want := &Position{
		Signed: tx.BringForward{Money: 1050, Instruments: []tx.InstrumentPosition{{Instrument: "CEA22", Tonnes: 1207}}},
		Rows: tx.OpeningPage{
			Holdings: []tx.OpeningHolding{{Party: "a", Instrument: "CEA22", Tonnes: 1200}, {Party: "b", Instrument: "CEA22", Tonnes: 7}},
			Money:    []tx.OpeningMoney{{Party: "a", Amount: 1050}},
		},
	}
	for _, content := range []string{
		"\ufeffyuan,party,instrument,tonnes\r\n10.50,a,CEA22,\"1,200\"\r\n,b,CEA22,7\r\n",
		`[{"party":"a","instrument":"CEA22","tonnes":1200,"yuan":"10.50"},{"party":"b","instrument":"CEA22","tonnes":7}]`,
	} {
		if p, err := readSingle(t, content); err != nil || !reflect.DeepEqual(p, want) || p.Problems() != nil {
			t.Errorf("%s: %+v, %v", content, p, err)
		}
	}
	for content, want := range map[string]string{
		"":                        "the file is empty",
		"party,tons\na,1\n":       `unknown column "tons"`,
		"party,yuan,yuan\na,1,2":  "keep one of them",
		"party,tonnes\na,1\n":     "row 2: give a party with instrument and tonnes",
		`[{"party":"a"}] [{}]`:    "line 1: unexpected '['",
		"party,yuan\na,1\nb,-1\n": "row 3",
		"party,instrument,tonnes\na,C,9223372036854775807\nb,C,1\n": "too large",
	} {
		if _, err := readSingle(t, content); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", content, err, want)
		}
	}
}

func TestNegativeAdjustmentIsReadBack(t *testing.T) {
	p := &Position{Signed: tx.BringForward{AsOf: 20241231}}
	p.Rows.Allocations = []tx.Allocation{{Entity: "a", Instrument: "CEA23", Final: true, FinalTonnes: 900, Adjusted: -200}}
	dir := t.TempDir()
	if err := p.Write(dir); err != nil {
		t.Fatal(err)
	}
	if again, err := Read(dir); err != nil || !reflect.DeepEqual(p, again) {
		t.Errorf("%+v, %v", again, err)
	}
}
