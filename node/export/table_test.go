package export_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/node/export"
	"carbonledger/state"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/parquet-go/parquet-go"
	"github.com/xuri/excelize/v2"
)

// documentedTables returns the sorted names in the first column of the manual's list of sheets.
func documentedTables(t *testing.T) (names []string) {
	t.Helper()
	page, err := os.ReadFile("../../docs/auditors/export.md")
	must(t, err)
	_, rows, _ := strings.Cut(string(page), "| Sheet | Contents |\n")
	rows, _, _ = strings.Cut(rows, "\n\n")
	quoted := regexp.MustCompile("`(\\w+)`")
	for row := range strings.Lines(rows) {
		for _, match := range quoted.FindAllStringSubmatch(strings.Split(row, "|")[1], -1) {
			names = append(names, match[1])
		}
	}
	slices.Sort(names)
	return names
}

func TestEveryTableIsWritten(t *testing.T) {
	markets := map[string]*market{}
	markets["busy"] = trading(t)
	for version := uint32(1); version <= state.ProtocolVersion; version++ {
		m := &market{t: t, f: founding(), fs: vfs.NewMem()}
		m.f.ProtocolVersion = version
		m.open()
		markets[fmt.Sprint("empty, version ", version)] = m
	}
	want := documentedTables(t)
	options := everything
	options.Compared = func(func(export.ComparedFile) error) error { return nil }
	for name, m := range markets {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			wrote, err := export.Write(t.Context(), m.view(), dir, options)
			must(t, err)
			if got := tableNames(wrote); !slices.Equal(got, want) {
				t.Fatalf("the tables are\n%v\nthe manual lists\n%v", got, want)
			}
			checkColumns(t, dir, want)
		})
	}

	// An empty table "files" would claim a comparison that was not made.
	want = slices.DeleteFunc(want, func(name string) bool { return name == "files" || strings.HasPrefix(name, "sample_") })
	wrote, err := export.Write(t.Context(), markets["empty, version 1"].view(), t.TempDir(), export.Options{CSV: true})
	must(t, err)
	if got := tableNames(wrote); !slices.Equal(got, want) {
		t.Errorf("without options, the tables are\n%v\nwant\n%v", got, want)
	}
}

func tableNames(wrote export.Result) (names []string) {
	for _, table := range wrote.Tables {
		names = append(names, table.Name)
	}
	slices.Sort(names)
	return names
}

// checkColumns checks that each table has the same columns in all formats, and Chinese names in the workbook.
func checkColumns(t *testing.T, dir string, tables []string) {
	t.Helper()
	book, err := excelize.OpenFile(filepath.Join(dir, "carbonledger.xlsx"))
	must(t, err)
	defer book.Close()
	sheets := map[string]string{}
	for _, sheet := range book.GetSheetList() {
		if title, table, _ := strings.Cut(sheet, " "); title != "" {
			sheets[table] = sheet
		}
	}
	for _, table := range tables {
		content, err := os.ReadFile(filepath.Join(dir, table+".parquet"))
		must(t, err)
		file, err := parquet.OpenFile(strings.NewReader(string(content)), int64(len(content)))
		must(t, err)
		header := rowsOf(t, dir, table)[0]
		if got := slices.Concat(file.Schema().Columns()...); !slices.Equal(got, header) {
			t.Errorf("%s has the columns %v in Parquet, and %v in CSV", table, got, header)
		}
		for i, column := range header {
			at, err := excelize.CoordinatesToCellName(i+1, 1)
			must(t, err)
			checkCell(t, book, sheets[table], at, 0, column)
		}
	}
}
