package position

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/userdir"
	"carbonledger/tx"
)

// Source is a position with what is known about the files that it was read from.
type Source struct {
	*Position
	// Notes list the files, sheets, rows and columns that were not read as data.
	Notes []string

	origins map[string]origin // by table
}

// origin tells where the rows of a table stand.
type origin struct {
	file, sheet string
	rows        []int
}

// Read reads the tables of a directory. Its error lists the problems of all of them.
func Read(dir string) (*Position, error) {
	s, err := readDirectory(dir)
	if err != nil {
		return nil, err
	}
	return s.Position, nil
}

// Open reads a directory as Read does, or a file as ReadSingle does.
func Open(path string) (*Source, error) {
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		return readSingleFile(path)
	}
	return readDirectory(path)
}

func readDirectory(dir string) (*Source, error) {
	s := &Source{Position: &Position{}, origins: map[string]origin{}}
	var register []tx.BringForward
	lists := append(s.tables(), list{"register", reflect.ValueOf(&register).Elem()})
	var problems table.Problems
	files, err := s.findFiles(dir, lists, &problems)
	if err != nil {
		return nil, fmt.Errorf("position: %w", err)
	}
	for _, l := range lists {
		if files[l.name] == "" {
			continue
		}
		t, err := table.Read(files[l.name], l.schema())
		if header, ok := err.(*table.Problems); ok {
			problems.Merge(header)
			continue
		} else if err != nil {
			problems.Add(table.Problem{Message: bilingual.Of(err)})
			continue
		}
		readTable(t, l)
		problems.Merge(&t.Problems)
		o := origin{file: t.File, sheet: t.Sheet}
		for _, row := range t.Rows {
			o.rows = append(o.rows, row.Number)
		}
		s.origins[l.name], s.Notes = o, append(s.Notes, bilingual.English(t.Notes)...)
	}
	if _, read := s.origins["register"]; len(register) != 1 && (read || files["register"] == "") {
		problems.Add(table.Problem{
			File: dir, Message: bilingual.New("总表须恰有一行，含截止日期、资金总额、累计成交量和累计成交额",
				"register.csv must have one row, with as_of, money_yuan, cumulative_tonnes and cumulative_amount_yuan"),
		})
	}
	if err := problems.Err(); err != nil {
		return nil, fmt.Errorf("position: %w", err)
	}
	register[0].Instruments = s.Signed.Instruments
	s.Signed = register[0]
	s.unifyInstruments()
	return s, nil
}

var (
	tableEndings = []string{".csv", ".tsv", ".txt", ".xlsx"}
	// A file with one of these endings must be one of the tables.
	spreadsheetEndings = []string{".csv", ".tsv", ".xlsx", ".xlsm", ".xlsb", ".xls", ".et", ".ods", ".numbers"}
)

// findFiles returns the path of each table. Any other entry is a problem if it could hold rows, and a note otherwise.
func (s *Source) findFiles(dir string, lists []list, problems *table.Problems) (map[string]string, error) {
	entries, err := userdir.Read(dir)
	if err != nil {
		return nil, err
	}
	var names []string
	byStem := map[string]string{}
	for _, l := range lists {
		names, byStem[l.name], byStem[layouts[l.name].chinese] = append(names, l.name), l.name, l.name
	}
	files := map[string]string{}
	var others []string
	for _, e := range entries {
		name, path := strings.ReplaceAll(parse.Key(e.Name()), "-", "_"), filepath.Join(dir, e.Name())
		ending := filepath.Ext(name)
		switch of := byStem[strings.TrimSuffix(name, ending)]; {
		case strings.HasPrefix(name, "."): // hidden
		case of == "" || !slices.Contains(tableEndings, ending):
			others = append(others, path)
		case files[of] != "":
			problems.Add(table.Problem{File: path, Message: bilingual.New("%s是同一张表，请只保留一个",
				"%s is the same table: keep one of the two", files[of])})
		default:
			files[of] = path
		}
	}
	for _, path := range others {
		name := parse.Key(filepath.Base(path))
		stem, _, _ := strings.Cut(name, ".")
		switch of := byStem[stem]; {
		case of != "" && files[of] == "":
			problems.Add(table.Problem{File: path, Message: bilingual.New("无法读取此文件，请另存为%s.xlsx或%s.csv",
				"this file cannot be read: save it as %s.xlsx or %s.csv", of, of)})
		case slices.Contains(spreadsheetEndings, filepath.Ext(name)):
			problems.Add(table.Problem{Message: bilingual.New("%s不是期初数据表；可用的表：%s",
				"%s is not a table of a position; the tables are %s", path, strings.Join(names, ", "))})
		default:
			s.Notes = append(s.Notes, path+" is not read")
		}
	}
	if len(files) == 0 && problems.Count == 0 {
		return nil, fmt.Errorf("%s has no CSV or .xlsx files: see docs/institutions/migration.md", dir)
	}
	return files, nil
}

// eachText calls visit for every cell of the named columns.
func (p *Position) eachText(names []string, visit func(*string)) {
	for _, l := range p.tables() {
		for _, c := range columns(l.rows.Type().Elem()) {
			for i := 0; i < l.rows.Len() && slices.Contains(names, c.name); i++ {
				visit(l.rows.Index(i).Field(c.index).Addr().Interface().(*string))
			}
		}
	}
}

// unifyInstruments spells each instrument as the table of instruments does.
func (p *Position) unifyInstruments() {
	listed, byUpper := map[string]bool{}, map[string]string{}
	for _, i := range p.Signed.Instruments {
		listed[i.Instrument], byUpper[strings.ToUpper(i.Instrument)] = true, i.Instrument
	}
	p.eachText([]string{"instrument"}, func(code *string) {
		if spelled := byUpper[strings.ToUpper(*code)]; spelled != "" && !listed[*code] {
			*code = spelled
		}
	})
}

// ResolveCodes replaces the credit codes of these accounts by their ids. Give it the accounts of the genesis document
// only: the pages must not change between signing and booking.
func (p *Position) ResolveCodes(accounts []tx.OpenAccount) {
	ids := map[string]string{}
	for i := range accounts {
		if a := &accounts[i]; a.USCC != "" {
			ids[a.USCC] = a.Id
		}
	}
	for i := range accounts {
		delete(ids, accounts[i].Id)
	}
	p.eachText(partyColumns, func(party *string) {
		if id := ids[strings.ToUpper(*party)]; id != "" {
			*party = id
		}
	})
}
