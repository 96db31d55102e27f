package table

import (
	"bytes"
	"cmp"
	"errors"
	"os"
	"slices"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
	"carbonledger/tx/limited"
)

// Read reads a table. The content decides the format, not the file name. An error means that no rows could be read;
// problems of single rows are in Table.Problems.
func Read(path string, schema Schema) (*Table, error) {
	content, err := ReadFile(path)
	if err != nil {
		return nil, err
	}
	return Parse(path, content, schema)
}

// ReadFile returns the bytes of a table. It refuses a file above the limit without reading it.
func ReadFile(path string) ([]byte, error) {
	tooLarge := bilingual.Errorf("%s超过表格的上限（%d MiB），请删除不用的行和列，或拆分文件",
		"%s has more than %d MiB, the limit for a table: remove unused rows and columns, or split it", path, MaxFileBytes>>20)
	if info, err := os.Stat(path); err == nil && info.Size() > MaxFileBytes {
		return nil, tooLarge
	}
	content, err := limited.ReadFile(path, MaxFileBytes)
	if errors.Is(err, limited.ErrTooLong) {
		return nil, tooLarge
	}
	return content, err
}

// Parse is Read for content in memory. The name appears in messages.
func Parse(name string, content []byte, schema Schema) (*Table, error) {
	f, err := Open(name, content)
	if err != nil {
		return nil, err
	}
	t, err := f.Table(schema)
	if err != nil {
		return nil, err
	}
	t.Notes = append(f.Unread(), t.Notes...)
	return t, nil
}

// File is a workbook, from which several tables can be read, or a text file, which has one sheet without a name.
type File struct {
	name string
	tabs []*tab
}

// tab is a sheet of a file. Only its top rows are read until it is chosen.
type tab struct {
	name           string
	hidden, chosen bool
	// top and read take a matcher because the separator of a text file depends on the header that is looked for.
	top  func(*matcher) ([]line, error)
	read func(*matcher, *sheet) error
}

// Open recognizes a file's format and lists its sheets. The name appears in messages.
func Open(name string, content []byte) (f *File, err error) {
	f = &File{name: name}
	switch {
	case bytes.HasPrefix(content, []byte("PK\x03\x04")):
		f.tabs, err = openWorkbook(content)
	case bytes.HasPrefix(content, []byte("\xd0\xcf\x11\xe0")):
		err = bilingual.Errorf("这是.xls、.et或加密的工作簿，请另存为不带密码的.xlsx",
			"this is an .xls, .et or password-protected workbook: save it as .xlsx without a password")
	case bytes.HasPrefix(content, []byte("%PDF")):
		err = bilingual.Errorf("这是PDF文件，请将表格复制到Excel并保存为.xlsx",
			"this is a PDF document: copy its table into a spreadsheet and save that as .xlsx")
	default:
		f.tabs, err = openDelimited(content)
	}
	if err != nil {
		return nil, f.named(err)
	}
	return f, nil
}

func (f *File) named(err error) error { return bilingual.Errorf("%s：%w", "%s: %w", f.name, err) }

func (t *tab) named(err error) error {
	if t.name == "" {
		return err
	}
	return bilingual.Errorf("工作表%s：%w", "sheet %s: %w", parse.Quote(t.name), err)
}

// Find returns the names of the sheets that have all required columns. A hidden one counts only if the schema selects it.
func (f *File) Find(schema Schema) (names []string) {
	m := newMatcher(schema)
	for _, t := range f.tabs {
		if t.eligible(m) && t.complete(m) {
			names = append(names, t.name)
		}
	}
	return names
}

func (t *tab) eligible(m *matcher) bool {
	if m.schema.Sheet == "" {
		return !t.hidden
	}
	return m.schema.Sheet == t.name
}

func (t *tab) complete(m *matcher) bool {
	lines, _ := t.top(m) // the error comes up again if the sheet is chosen
	at, score := m.findHeader(lines)
	return score > 0 && m.complete(lines, at)
}

// Table reads the one sheet that has a table. Its error is that of Read.
func (f *File) Table(schema Schema) (*Table, error) {
	m := newMatcher(schema)
	chosen, err := f.choose(m)
	if err != nil {
		return nil, f.named(err)
	}
	chosen.chosen = true
	var s sheet
	if err := chosen.read(m, &s); err != nil {
		return nil, f.named(chosen.named(err))
	}
	t := &Table{File: f.name, Sheet: chosen.name, columns: map[string]*boundColumn{}, shared: s.shared}
	if s.doubtfulResults {
		t.note("请核对：此工作簿似乎未经表格软件计算，公式结果可能已过期。%s",
			"warning: no spreadsheet seems to have calculated this workbook, so its formulas may have old results: %s", recalculate)
	}
	from := t.readHeader(&s, m)
	if err := t.Err(); err != nil {
		return nil, err
	}
	t.readBody(&s, from)
	return t, nil
}

// Unread returns a note for each sheet with content that Table has not read, except for the named ones.
func (f *File) Unread(except ...string) []bilingual.Text {
	notes := Table{File: f.name}
	for _, t := range f.tabs {
		if t.chosen || t.name == "" || slices.Contains(except, t.name) {
			continue
		}
		switch lines, err := t.top(nil); {
		case len(lines) == 0 && err == nil:
		case t.hidden:
			notes.note("隐藏的工作表%s未读取", "the hidden sheet %s is not read", parse.Quote(t.name))
		default:
			notes.note("工作表%s未读取", "sheet %s is not read", parse.Quote(t.name))
		}
	}
	return notes.Notes
}

// ErrSelectSheet ends the error for a workbook in which several sheets have the table.
var ErrSelectSheet = bilingual.Errorf("请只保留一个，或指定工作表", "keep only one in the workbook, or select one")

// choose returns the one sheet that has the table, or else the one that comes closest, whose header will be refused.
func (f *File) choose(m *matcher) (*tab, error) {
	var complete, closest *tab
	var unreadable error
	best, empty := 0, true
	for _, t := range f.tabs {
		lines, err := t.top(m)
		if empty = empty && len(lines) == 0; !t.eligible(m) {
			continue
		}
		if err != nil {
			unreadable = cmp.Or(unreadable, t.named(err))
		}
		switch at, score := m.findHeader(lines); {
		case score > 0 && m.complete(lines, at):
			if complete != nil {
				return nil, bilingual.Errorf("工作表%q和%q都有此表，%w",
					"the sheets %q and %q both have this table: %w", complete.name, t.name, ErrSelectSheet)
			}
			complete = t
		case score > best:
			closest, best = t, score
		}
	}
	switch hidden := slices.IndexFunc(f.tabs, func(t *tab) bool { return t.hidden && t.complete(m) }); {
	case complete != nil:
		return complete, nil
	case hidden >= 0 && m.schema.Sheet == "":
		return nil, bilingual.Errorf("只有隐藏的工作表%q有此表，请取消隐藏，或更正表头；应有的列：%s",
			"only the hidden sheet %q has this table: unhide it, or correct the visible sheet's header; the columns are %s",
			f.tabs[hidden].name, m.names())
	case unreadable != nil:
		return nil, unreadable
	case closest != nil:
		return closest, nil
	case empty:
		return nil, bilingual.Errorf("这是空文件，请添加表头；应有的列：%s",
			"the file is empty: add a header row with the columns %s", m.names())
	case m.schema.Sheet != "":
		return nil, bilingual.Errorf("没有名为%q且含有表头的工作表；应有的列：%s",
			"no sheet named %q has a header row with the columns %s", m.schema.Sheet, m.names())
	}
	return nil, bilingual.Errorf("前%d行中没有表头；应有的列：%s",
		"no header row found in the first %d rows; the columns are %s", maxTitleRows, m.names())
}
