package ccer

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/state/formula"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// tonnesName stands for a year's tonnes under a methodology without formulas.
const tonnesName = "tonnes"

var valueTable = table.Schema{
	Columns: []table.Column{
		{Name: "year", Aliases: []string{"年度", "年份"}, Required: true},
		{Name: "name", Aliases: []string{"参数", "input"}, Required: true},
		{Name: "value", Aliases: []string{"数值", "值"}},
	},
	Ignore: []string{"unit", "meaning", "单位", "含义"},
}

// canonical writes a number or a truth value as the ledger takes it. The ledger refuses any other text where the
// methodology needs one of those.
func canonical(s string) (string, error) {
	const decimals, scale = 6, 1_000_000
	if n, err := parse.Decimal(s, decimals, nil); err == nil {
		return formula.Format(big.NewRat(n, scale)), nil
	}
	if yes, err := parse.Bool(s); err == nil {
		return formula.Format(yes), nil
	}
	return parse.Text(s)
}

// parseFacts reads the flags --fact NAME=VALUE.
func parseFacts(flags []string) (facts []tx.MonitoredValue, err error) {
	for _, flag := range flags {
		name, value, found := strings.Cut(flag, "=")
		if value, err = canonical(value); err != nil || !found || value == "" {
			return nil, fmt.Errorf("--fact %s: use NAME=VALUE, such as distance_km=36", parse.Quote(flag))
		}
		facts = append(facts, tx.MonitoredValue{Name: parse.Trim(name), Value: value})
	}
	return facts, nil
}

// monitored are the flags that give a report's values.
type monitored struct {
	table  string
	values []string
}

func (m *monitored) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&m.table, "table", "", `CSV or Excel file with the columns year, name and value: see "ccer template"`)
	cmd.Flags().StringArrayVar(&m.values, "value", nil, "one value as YEAR:NAME=VALUE, such as 2023:exported_mwh=880510; repeat it")
}

// ParseMonitoredYears reads a report's values from the content of a CSV or Excel file. The name appears in errors.
func ParseMonitoredYears(name string, content []byte) ([]tx.MonitoredYear, error) {
	t, err := table.Parse(name, content, valueTable)
	if err != nil {
		return nil, err
	}
	all := newCollector()
	if err := all.addTable(t); err != nil {
		return nil, err
	}
	return all.sorted(), nil
}

// years reads the table and the flags.
func (m *monitored) years(cmd *cobra.Command) ([]tx.MonitoredYear, error) {
	all := newCollector()
	if m.table != "" {
		t, err := table.Read(m.table, valueTable)
		if err != nil {
			return nil, err
		}
		err = all.addTable(t)
		for _, note := range t.Notes {
			fmt.Fprintln(cmd.ErrOrStderr(), note)
		}
		if err != nil {
			return nil, err
		}
	}
	for _, flag := range m.values {
		digits, rest, _ := strings.Cut(flag, ":")
		name, value, found := strings.Cut(rest, "=")
		year, err := parse.Year(digits)
		if err != nil || !found || value == "" {
			return nil, fmt.Errorf("--value %s: use YEAR:NAME=VALUE, such as 2023:exported_mwh=880510", parse.Quote(flag))
		}
		if err := all.add(year, parse.Trim(name), value); err != nil {
			return nil, fmt.Errorf("--value %s: %w", parse.Quote(flag), err)
		}
	}
	return all.sorted(), nil
}

// collector groups named values by year and list item.
type collector struct {
	years map[tx.Year]*tx.MonitoredYear
	seen  map[string]bool
	// items has the index of each item within its year.
	items map[string]int
}

func newCollector() *collector {
	return &collector{years: map[tx.Year]*tx.MonitoredYear{}, seen: map[string]bool{}, items: map[string]int{}}
}

func (c *collector) addTable(t *table.Table) error {
	for _, row := range t.Rows {
		if err := c.add(row.Year("year"), row.Text("name"), row.Cell("value")); err != nil {
			row.Problem("value", "%v", err)
		}
	}
	return t.Err()
}

func (c *collector) sorted() (years []tx.MonitoredYear) {
	for _, year := range slices.Sorted(maps.Keys(c.years)) {
		years = append(years, *c.years[year])
	}
	return years
}

var itemName = regexp.MustCompile(`^(\w+)\[(\d+)\]\.(\w+)$`)

// add takes one value. A blank one is left out, as for an optional input.
func (c *collector) add(year tx.Year, name, text string) (err error) {
	y := cmp.Or(c.years[year], &tx.MonitoredYear{Year: year})
	c.years[year] = y
	if parse.Blank(text) {
		return nil
	}
	key := strconv.Itoa(int(year)) + " " + name
	if c.seen[key] {
		return fmt.Errorf("%s of %d is given twice: remove one", parse.Quote(name), year)
	}
	c.seen[key] = true
	if name == tonnesName {
		y.Tonnes, err = parse.Tonnes(text)
		return err
	}
	value, err := canonical(text)
	part := itemName.FindStringSubmatch(name)
	if part == nil {
		y.Values = append(y.Values, tx.MonitoredValue{Name: name, Value: value})
		return err
	}
	item := strings.TrimSuffix(key, part[3])
	if _, known := c.items[item]; !known {
		c.items[item], y.Items = len(y.Items), append(y.Items, tx.MonitoredItem{List: part[1]})
	}
	values := &y.Items[c.items[item]].Values
	*values = append(*values, tx.MonitoredValue{Name: part[3], Value: value})
	return err
}
