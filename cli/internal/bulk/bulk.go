// Package bulk turns the rows of a spreadsheet into operations. It compares each row with the ledger, so that a row
// that is already booked is left out and a table can safely be run again.
package bulk

import (
	"context"
	"crypto/sha256"
	"maps"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/accounts"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Kind is a kind of table.
type Kind struct {
	// Done is what has happened to a booked row, such as "issued".
	Done string
	// Final is set if the operations cannot be undone. A refused row then stops the table even while others have yet to
	// sign. Other tables only warn, because a script may send them before what they depend on is booked.
	Final   bool
	Columns []table.Column
	// Ignore lists the columns that may be present, and are not read.
	Ignore []string
	// Flags are the command's flags that may accompany a table. One that is named like a column gives its value for
	// all rows.
	Flags []string
	// Offline is what the command reads, if it cannot compare rows with the ledger.
	Offline table.Schema

	// row returns the operation of a row, a key that no other row may have, and whether the ledger has it already.
	row func(*reader, table.Row) (op tx.Operation, key bilingual.Text, booked bool)
}

// Input is a table, and what the command line adds to it.
type Input struct {
	Table *table.Table
	// SHA256 is the hash of the table's file.
	SHA256 []byte
	// Flags has the values of the Kind's flags that were given.
	Flags map[string]string
	// ParseKeys reads keys with their proofs, and HashFile a hash or the file that it is of.
	ParseKeys func([]string) ([]tx.ProvenKey, error)
	HashFile  func(string) ([]byte, error)

	schema table.Schema
}

// Read sets the table from a file's content. The choice has the sheet to select and the columns to ignore.
func (in *Input) Read(k *Kind, name string, content []byte, choice table.Schema) (err error) {
	sum := sha256.Sum256(content)
	choice.Columns, choice.Ignore = k.Columns, slices.Concat(choice.Ignore, k.Ignore)
	in.SHA256, in.schema = sum[:], choice
	if in.Table, err = table.Parse(name, content, choice); err == nil && len(in.Table.Rows) == 0 {
		return bilingual.Errorf("%s的表头下没有数据", "%s has no rows below its header", name)
	}
	return err
}

// Item is a row that remains to be booked.
type Item struct {
	Row       table.Row
	Operation tx.Operation
}

// Plan returns the rows that remain to be booked, and how many are booked already. It records the problems of rows in
// the table and leaves those rows out. Its error is about the node or the whole table.
func (k *Kind) Plan(ctx context.Context, c *api.Client, in Input) (items []Item, booked int, err error) {
	parties, err := accounts.List(ctx, c)
	if err != nil {
		return nil, 0, err
	}
	r := &reader{Input: in, ctx: ctx, client: c, directory: parse.NewDirectory(parties), lists: map[string]any{}}
	r.columns, r.successors = k.Columns, map[string]bool{}
	r.actions = map[string][]bilingual.Text{}
	for i := range parties {
		r.successors[parties[i].Successor] = true
	}
	first := map[bilingual.Text]int{}
	for _, row := range in.Table.Rows {
		before := in.Table.Problems.Count
		op, key, done := k.row(r, row)
		switch {
		case r.err != nil:
			return nil, 0, r.err
		case in.Table.Problems.Count > before || row.Faulty():
		case op.Operation == nil && !done: // left out, with a note
		case first[key] != 0:
			row.Reject("", "%s在第%d行已经出现，请只保留一行", "%s is also in row %d: keep one", key, first[key])
		case done:
			first[key], booked = row.Number, booked+1
		default:
			first[key], items = row.Number, append(items, Item{row, op})
		}
	}
	for _, g := range r.groups {
		in.Table.Notes = append(in.Table.Notes, bilingual.New("%s：%s", "%s: %s", g.finding, strings.Join(g.companies, ", ")))
	}
	return items, booked, nil
}

// MostRows of ordinary operations stay well within the work of one transaction. That matters where others have yet to
// sign, because no dry run can tell then.
const MostRows = 250

// Transactions splits items into as few groups of at most so many as fit into a transaction each.
func Transactions(items []Item, most int) (groups [][]Item) {
	// This fits a prepared transaction, and leaves space for the signatures of many provinces.
	const room = 49_000
	size := room
	for _, item := range items {
		more := item.Operation.Size() + 4
		if size += more; size > room || len(groups[len(groups)-1]) == most {
			groups, size = append(groups, nil), more
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], item)
	}
	return groups
}

// Operations returns the operations of items.
func Operations(items []Item) []tx.Operation {
	all := make([]tx.Operation, len(items))
	for i := range items {
		all[i] = items[i].Operation
	}
	return all
}

// reader is the state of one Plan.
type reader struct {
	Input
	columns    []table.Column
	ctx        context.Context
	client     *api.Client
	directory  *parse.Directory
	successors map[string]bool
	lists      map[string]any
	groups     []group
	// actions has those of the rows so far, by company.
	actions map[string][]bilingual.Text
	// err ends the plan.
	err error
}

// group is one note about many companies. A note for each row would exceed the table's limit, and hide some.
type group struct {
	finding   bilingual.Text
	companies []string
}

// note adds a company to the group with a finding.
func (r *reader) note(finding bilingual.Text, company string) {
	i := slices.IndexFunc(r.groups, func(g group) bool { return g.finding == finding })
	if i < 0 {
		i = len(r.groups)
		r.groups = append(r.groups, group{finding: finding})
	}
	r.groups[i].companies = append(r.groups[i].companies, company)
}

func (r *reader) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

// indexed reads one of the ledger's lists once, and returns its items by key.
func indexed[T any](r *reader, name string, key func(*T) string, page func(cursor string) ([]T, api.Page, error)) map[string]*T {
	if known, ok := r.lists[name]; ok {
		return known.(map[string]*T)
	}
	all, err := paging.All(page)
	r.fail(err)
	byKey := map[string]*T{}
	for i := range all {
		byKey[key(&all[i])] = &all[i]
	}
	r.lists[name] = byKey
	return byKey
}

// optional reads a cell, or else the flag of the same name. If both are given, they must agree.
func optional[T any](r *reader, row table.Row, column string, parser func(string) (T, error)) T {
	before := r.Table.Problems.Count
	cell := table.Value(row, column, parser)
	text, given := r.Flags[column]
	if !given {
		return cell
	}
	flag, err := parser(text)
	if err != nil {
		r.fail(bilingual.Errorf("%s：%w", "--%s: %w", column, err))
	} else if row.Has(column) && r.Table.Problems.Count == before && !reflect.DeepEqual(cell, flag) {
		source := "command line"
		if r.schema.InForm {
			source = "form"
		}
		row.Reject(column, "%s与%s中填写的%s不一致", "%s differs from the %s, which has %s",
			parse.Quote(row.Cell(column)), bilingual.Pair("表单", source), parse.Quote(text))
	}
	return flag
}

// required is optional for a value that every row needs.
func required[T any](r *reader, row table.Row, column string, parser func(string) (T, error)) T {
	switch _, given := r.Flags[column]; {
	case given || row.Has(column):
	case r.Table.Has(column):
		row.Fail(column, table.ErrEmptyCell)
	case column == "decision":
		r.fail(bilingual.Errorf("%s缺少“审核结果”列，请增加该列",
			"%s has no column decision: add it, or give --approve or --refuse", r.Table.File))
	default:
		c := r.columns[slices.IndexFunc(r.columns, func(c table.Column) bool { return c.Name == column })]
		r.fail(bilingual.Errorf("%s缺少“%[3]s”列，请增加该列，或在表单中填写",
			"%s has no column %s: add it, or %[4]s", r.Table.File, column, c.Chinese(), r.schema.Give(column)))
	}
	return optional(r, row, column, parser)
}

// The columns that describe a firm. The id or the code identifies it; the others are compared with the ledger.
var (
	codeColumn   = table.Column{Name: "uscc", Aliases: []string{"统一社会信用代码", "信用代码", "社会信用代码", "credit code"}}
	nameColumn   = table.Column{Name: "name", Aliases: []string{"企业名称", "单位名称", "重点排放单位名称", "名称", "company"}}
	regionColumn = table.Column{Name: "region", Aliases: []string{"省份", "地区", "省", "所属省份", "省级主管部门", "province"}}
	sectorColumn = table.Column{Name: "sector", Aliases: []string{"行业", "所属行业", "行业代码", "行业类别"}}
	yearColumn   = table.Column{Name: "year", Aliases: []string{"年度", "年份", "履约年度"}}
)

var (
	instrumentColumn = table.Column{Name: "instrument", Aliases: []string{"标的", "品种", "配额品种"}}
	documentColumn   = table.Column{Name: "document", Aliases: []string{"文号", "文件编号"}}
)

func firmColumns(id string, more ...table.Column) []table.Column {
	return append([]table.Column{
		{Name: id, Aliases: []string{"账户", "账号", "party", "account", "id"}}, codeColumn, nameColumn, regionColumn, sectorColumn,
	}, more...)
}

// firm finds the open account that a row is about. After a problem it returns an empty account.
func (r *reader) firm(row table.Row, idColumn string) *tx.Party {
	p := r.account(row, idColumn)
	if p.ClosedHeight != 0 {
		row.Reject("", "账户%s已注销", "the account %s is closed", p.Id)
	}
	return p
}

// account is like firm, but accepts a closed account: a merged company's data year continues.
func (r *reader) account(row table.Row, idColumn string) *tx.Party {
	if !r.Table.Has(idColumn) && !r.Table.Has("uscc") {
		r.fail(bilingual.Errorf("%[1]s缺少标识单位的列，请增加“账户”或“统一社会信用代码”列",
			"%s has no column that identifies the account: add %s (账户) or uscc (统一社会信用代码)",
			r.Table.File, idColumn))
	}
	p, byCode := table.Value(row, idColumn, r.directory.Find), table.Value(row, "uscc", r.byCode)
	switch {
	case !row.Has(idColumn) && !row.Has("uscc"):
		row.Reject("", "账户和统一社会信用代码均为空，请至少填写一项",
			"the account and the credit code are empty: fill one in; if cells were merged, repeat the value in each row")
	case p != nil && byCode != nil && p != byCode:
		row.Reject("uscc", "该信用代码属于%s，不属于%s", "the code belongs to %s, not to %s", byCode.Id, p.Id)
	case p == nil:
		p = byCode
	}
	if p == nil {
		return &tx.Party{}
	}
	// The desk's lists have the ID after the name.
	names := []string{parse.Key(p.Name), parse.Key(p.Name + "(" + p.Id + ")")}
	if row.Has("name") && !slices.Contains(names, parse.Key(row.Cell("name"))) {
		row.Reject("name", "账户%s的名称是%s，不是%s",
			"the account %s is named %s, not %s", p.Id, parse.Quote(p.Name), parse.Quote(row.Cell("name")))
	}
	r.checkProvince(row, p)
	for _, sector := range table.Value(row, "sector", sectors) {
		if sector != p.Sector && !slices.Contains(p.MoreSectors, sector) {
			row.Reject("sector", "%s未登记在%s行业",
				"%s is not registered in the sector %s", p.Id, parse.Quote(row.Cell("sector")))
		}
	}
	return p
}

// checkProvince compares the column region. The desk's lists have the name of the department's account there.
func (r *reader) checkProvince(row table.Row, company *tx.Party) {
	own, _ := r.directory.Find(company.Region)
	if own != nil && parse.Key(row.Cell("region")) == parse.Key(own.Name) {
		return
	}
	if region := table.Value(row, "region", r.regionID); region != "" && region != company.Region {
		row.Reject("region", "%s属于%s，不属于%s", "%s belongs to %s, not to %s", company.Id, company.Region, region)
	}
}

func (r *reader) entity(row table.Row) *tx.Party {
	p := r.firm(row, "entity")
	if p.Id != "" && p.Role != tx.KeyEmittingEntity {
		row.Reject("", "%s不是重点排放单位", "%s is not a company", p.Id)
	}
	return p
}

func (r *reader) byCode(s string) (*tx.Party, error) {
	code, err := parse.CreditCode(s)
	if err != nil {
		return nil, err
	}
	return r.directory.Find(code)
}

func (r *reader) regionID(s string) (string, error) {
	p, err := r.directory.Find(s)
	if err != nil || p.Role != tx.RegionDepartment {
		return "", bilingual.Errorf("%s不是已开户的省份，请填写省份名称或其主管部门的账户",
			"%s is not a province with an account: use its name or its department's id", parse.Quote(s))
	}
	return p.Id, nil
}

func (r *reader) instruments() map[string]*tx.Listing {
	key := func(l *tx.Listing) string { return l.Instrument }
	return indexed(r, "instruments", key, func(string) ([]tx.Listing, api.Page, error) {
		out, err := r.client.ListInstruments(r.ctx, &api.ListInstrumentsRequest{})
		if err != nil {
			return nil, api.Page{}, err
		}
		return out.Instruments, api.Page{Complete: true}, nil
	})
}

func (r *reader) instrument(s string) (string, error) {
	all := r.instruments()
	for _, code := range []string{parse.Fold(s), strings.ToUpper(parse.Fold(s))} {
		if all[code] != nil {
			return code, nil
		}
	}
	return "", bilingual.Errorf("%s不是配额品种，可选：%s",
		"%s is not an instrument: use one of %s", parse.Quote(s), strings.Join(slices.Sorted(maps.Keys(all)), ", "))
}

func sectors(s string) ([]tx.Sector, error) {
	first, more, err := parse.Sectors(s)
	return append([]tx.Sector{first}, more...), err
}

// nonZero reads the column tonnes.
func nonZero(row table.Row, parser func(string) (tx.Tonnes, error)) tx.Tonnes {
	return table.Value(row, "tonnes", func(s string) (tx.Tonnes, error) {
		n, err := parser(s)
		if err == nil && n == 0 {
			err = bilingual.Errorf("数量%s为零，请删除该行", "%s books nothing: delete the row", parse.Quote(s))
		}
		return n, err
	})
}
