package position

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/jsonfile"
	"carbonledger/internal/textfile"
	"carbonledger/tx"
)

// singleRow is a holding, money, or both.
type singleRow struct {
	Party      string      `json:"party"`
	Instrument string      `json:"instrument"`
	Tonnes     json.Number `json:"tonnes"`
	Yuan       string      `json:"yuan"`
}

// ReadSingle reads the one-file position of release f66bc66: CSV with the columns party, instrument, tonnes and
// yuan, or a JSON list of objects with those keys. The caller adds the day, the closes and the turnover.
func ReadSingle(path string) (*Position, error) {
	s, err := readSingleFile(path)
	if err != nil {
		return nil, err
	}
	return s.Position, nil
}

var singleSchema = table.Schema{Columns: []table.Column{
	{Name: "party", Aliases: []string{"账户"}, Required: true},
	{Name: "instrument", Aliases: []string{"标的"}},
	{Name: "tonnes", Aliases: []string{"持有量"}, Kind: table.Tonnes},
	{Name: "yuan", Aliases: []string{"金额"}, Kind: table.Yuan},
}}

func readSingleFile(path string) (*Source, error) {
	content, err := table.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("position: %w", err)
	}
	s := &Source{Position: &Position{}}
	if text := jsonList(content); text != nil {
		if err = s.addJSON(text); err != nil {
			err = fmt.Errorf("%s: %w", path, err)
		}
	} else {
		err = s.addTable(path, content)
	}
	if err == nil && len(s.Rows.Holdings)+len(s.Rows.Money) == 0 {
		err = fmt.Errorf("%s has no rows", path)
	}
	if err != nil {
		return nil, fmt.Errorf("position: %w; or name a directory of tables", err)
	}
	return s, nil
}

// jsonList returns the text of a file that starts like a JSON list, or nil. It does not copy a table.
func jsonList(content []byte) []byte {
	if start := bytes.TrimSpace(textfile.Start(content)); len(start) > 0 && !bytes.Contains(start, []byte("[")) {
		return nil
	}
	if text := textfile.DecodeIfText(content); bytes.HasPrefix(bytes.TrimSpace(text), []byte("[")) {
		return text
	}
	return nil
}

func (s *Source) addJSON(text []byte) error {
	var rows []singleRow
	if err := jsonfile.Decode(text, &rows); err != nil {
		return err
	}
	for i := range rows {
		if err := s.add(&rows[i]); err != nil {
			return jsonfile.Locate(text, rows, fmt.Sprintf("[%d]", i+1), err)
		}
	}
	return nil
}

func (s *Source) addTable(path string, content []byte) error {
	t, err := table.Parse(path, content, singleSchema)
	if err != nil {
		return err
	}
	for _, row := range t.Rows {
		r := singleRow{Party: table.Value(row, "party", parse.Party), Instrument: row.Text("instrument")}
		if row.Has("tonnes") {
			r.Tonnes = json.Number(row.Tonnes("tonnes").String())
		}
		if row.Has("yuan") {
			r.Yuan = row.Yuan("yuan").String()
		}
		if err := s.add(&r); err != nil && r.Party != "" {
			row.Fail("", err)
		}
	}
	s.Notes = bilingual.English(t.Notes)
	return t.Err()
}

func (p *Position) add(r *singleRow) error {
	if r.Party == "" || (r.Instrument == "") != (r.Tonnes == "") || r.Tonnes == "" && r.Yuan == "" {
		return bilingual.Errorf("请填写账户，以及标的和持有量、金额或全部三项",
			"give a party with instrument and tonnes, with yuan, or with all three")
	}
	if r.Tonnes != "" {
		tonnes, err := parse.Tonnes(string(r.Tonnes))
		if err != nil {
			return err
		}
		total := p.Instrument(r.Instrument)
		if total.Tonnes += tonnes; total.Tonnes < 0 {
			return bilingual.Errorf("%s的合计过大", "the sum of %s is too large", r.Instrument)
		}
		if len(p.Signed.Instruments) > maxInstruments {
			return bilingual.Errorf("品种超过%d个", "more than %d instruments", maxInstruments)
		}
		p.Rows.Holdings = append(p.Rows.Holdings, tx.OpeningHolding{Party: r.Party, Instrument: r.Instrument, Tonnes: tonnes})
	}
	if r.Yuan != "" {
		fen, err := parse.Yuan(r.Yuan)
		if err != nil {
			return err
		}
		if p.Signed.Money += fen; p.Signed.Money < 0 {
			return bilingual.Errorf("资金合计过大", "the sum of the money is too large")
		}
		p.Rows.Money = append(p.Rows.Money, tx.OpeningMoney{Party: r.Party, Amount: fen})
	}
	return nil
}

// maxInstruments is what a genesis document may have.
const maxInstruments = 64

// Instrument returns an instrument's row of the signed totals, and adds it if it is missing. The pointer is valid
// until the next call.
func (p *Position) Instrument(code string) *tx.InstrumentPosition {
	i := slices.IndexFunc(p.Signed.Instruments, func(i tx.InstrumentPosition) bool { return i.Instrument == code })
	if i < 0 {
		i = len(p.Signed.Instruments)
		p.Signed.Instruments = append(p.Signed.Instruments, tx.InstrumentPosition{Instrument: code})
	}
	return &p.Signed.Instruments[i]
}
