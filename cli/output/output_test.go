package output

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"carbonledger/cli/terminal"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// shownText is a text of a type of its own.
type shownText string

func (c shownText) String() string { return string(c) }

func TestTable(t *testing.T) {
	list := Table{Name: "holdings", Columns: []string{"party", "tonnes", "yuan", "day", "key"}, Page: api.Page{Height: 7, Cursor: "abc"}, Total: new(uint64(3))}
	list.Row("plant, the", tx.Tonnes(1200), tx.Fen(123456), tx.Day(0), []byte{0xff})
	list.Row("", tx.Tonnes(0), tx.Fen(0), tx.Day(20240102), []byte(nil))
	var out, errOut bytes.Buffer
	for f, want := range map[Format]string{
		{}: "PARTY       TONNES  YUAN      DAY         KEY\nplant, the  1,200   1,234.56  -           ff\n-           0       0.00      2024-01-02  -\n" +
			"2 of 3 holdings at height 7; goes on: --cursor abc, or --all\n",
		{CSV: true}: "party,tonnes,yuan,day,key\n\"plant, the\",1200,1234.56,,ff\n,0,0.00,2024-01-02,\n",
		{JSON: true}: `{"height":7,"total":3,"complete":false,"cursor":"abc","holdings":[{"party":"plant, the","tonnes":1200,"yuan":"1234.56","day":"","key":"ff"},` +
			`{"party":"","tonnes":0,"yuan":"0.00","day":"2024-01-02","key":""}]}` + "\n",
	} {
		out.Reset()
		errOut.Reset()
		if err := list.Print(&out, &errOut, f); err != nil {
			t.Fatal(err)
		}
		if out.String() != want {
			t.Errorf("%+v prints\n%s\nwant\n%s", f, out.String(), want)
		}
		if f.CSV != strings.Contains(errOut.String(), "2 of 3 holdings at height 7; goes on") {
			t.Errorf("%+v says %q", f, errOut.String())
		}
	}
	trap := Table{Columns: []string{"application", "yuan"}}
	trap.Row(`=HYPERLINK("http://x","y")`, tx.Fen(-500))
	trap.Row([]string{"+1", "-1"}, tx.Tonnes(-7))
	trap.Row(Lines{"@SUM(A1)"}, int64(-3))
	trap.Row(shownText("-1"), Price(5))
	out.Reset()
	if err := trap.printCSV(&out, false); err != nil || out.String() != "application,yuan\n\"'=HYPERLINK(\"\"http://x\"\",\"\"y\"\")\",-5.00\n'+1 -1,-7\n'@SUM(A1),-3\n'-1,0.05\n" {
		t.Errorf("a formula prints %q, %v", out.String(), err)
	}
	for want, list := range map[string]Table{
		"0 parties at height 7; complete":                                            {},
		"0 of 0 parties at height 7; complete":                                       {Total: new(uint64(0))},
		"0 of 20,000 parties at height 7; complete":                                  {Total: new(uint64(20_000))},
		"0 parties read page by page at heights 5 to 7; complete":                    {From: 5},
		"0 of 2 parties read page by page at heights 5 to 7, counted at 5; complete": {From: 5, Total: new(uint64(2))},
		"1,000 of 20,000 parties at height 7; complete":                              {Total: new(uint64(20_000)), Items: 1000},
	} {
		list.Name, list.Page = "parties", api.Page{Height: 7, Complete: true}
		if got := list.extent(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
		out.Reset()
		if err := list.printJSON(&out); err != nil || strings.Contains(out.String(), `"total":`) != (list.Total != nil) {
			t.Errorf("%s prints %s, %v", want, out.String(), err)
		}
	}
	empty := Table{Name: "parties", Columns: []string{"id"}, Page: api.Page{Height: 1, Complete: true}}
	out.Reset()
	if err := empty.Print(&out, &errOut, Format{JSON: true}); err != nil || !strings.Contains(out.String(), `"parties":[]`) {
		t.Errorf("an empty list prints %s, %v", out.String(), err)
	}
}

func TestRecordKeepsItsOrder(t *testing.T) {
	inner := Record{}
	inner.Add("z", 1)
	inner.Add("a", "<&>")
	r := Record{}
	r.Add("second_name", inner)
	r.Add("first", Lines{"x", "y"})
	b, err := json.Marshal(r)
	if err != nil || string(b) != `{"second_name":{"z":1,"a":"\u003c\u0026\u003e"},"first":["x","y"]}` {
		t.Errorf("%s, %v", b, err)
	}
	var out bytes.Buffer
	if err := r.Print(&out, false); err != nil || out.String() != "first  x\nfirst  y\n\nsecond name:\nz  1\na  <&>\n" {
		t.Errorf("%q, %v", out.String(), err)
	}
}

// TestEscapedOutput: a table and an object of what a node answered.
func TestEscapedOutput(t *testing.T) {
	const name = "\x1b[2Jplant\u202e"
	one := Record{}
	one.Add("name", name)
	list := &Table{Name: "parties", Columns: []string{"name"}, Page: api.Page{Complete: true}}
	list.Row(name)
	for want, print := range map[string]func(*terminal.Writer) error{
		"name  \\u001b[2Jplant\\u202e\n":                                  func(s *terminal.Writer) error { return one.Print(s, false) },
		"{\"name\":\"\\u001b[2Jplant\\u202e\"}\n":                         func(s *terminal.Writer) error { return one.Print(s, true) },
		"NAME\n\\u001b[2Jplant\\u202e\n1 parties at height 0; complete\n": func(s *terminal.Writer) error { return list.Print(s, s, Format{}) },
	} {
		var out bytes.Buffer
		s := &terminal.Writer{To: &out}
		if err := errors.Join(print(s), s.End()); err != nil || out.String() != want {
			t.Errorf("%q, %v, want %q", out.String(), err, want)
		}
	}
}

func TestListsNameTheirItems(t *testing.T) {
	for name, want := range map[string]string{
		"money":      "0 balances at height 7; complete",
		"prepared":   "0 prepared transactions at height 7; complete",
		"voter_sets": "0 voter sets at height 7; complete",
	} {
		list := Table{Name: name, Page: api.Page{Height: 7, Complete: true}}
		if got := list.extent(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
