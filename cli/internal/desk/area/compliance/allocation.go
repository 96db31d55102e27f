package compliance

import (
	"bytes"
	"cmp"
	"fmt"
	"strconv"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/tx"
)

func drawnTableLink(v *core.Visit, t *tx.AllocationTable) page.Link {
	return page.Link{Text: v.T("%v年度第%v号分配表", "Allocation table %[2]v of %[1]v", t.Year, t.Number),
		Href: v.Link(fmt.Sprintf("allocation/%d/%d", t.Year, t.Number))}
}

func addDrawnTables(v *core.Visit, a *core.Agenda) {
	for _, year := range domain.DataYears(v) {
		for _, t := range domain.DrawnTables(v, year, 0) {
			if link := drawnTableLink(v, &t); t.Issued == 0 && a.Begun("IssueTable", "Year", t.Year, "Table", t.Number) {
				v.AddBegun(a, v.Task(v.T("签发%v", "Issue: %v", link.Text), "", "", 0))
			} else if t.Issued == 0 {
				a.Todo = append(a.Todo, v.Task(v.T("签发%v", "Issue: %v", link.Text), link.Href,
					v.Name(t.Region)+v.T("，", ", ")+v.Show(domain.TableTonnes(&t)), 0))
			}
		}
	}
	addReleases(v, a)
}

func showAllocation(v *core.Visit) *page.Page {
	if province := v.In.Values.Get("province"); province != "" {
		return heldPage(v, cmp.Or(domain.OwnProvince(v), province))
	}
	p := &page.Page{Title: v.T("配额分配", "Allocation"),
		Lead: v.T("发放配额须由省级主管部门和注册登记机构各两人会签。",
			"Two people of the province and two of the registry sign an issue of allowances.")}
	f := domain.SheetForm(v, "IssueAllowances")
	f.Title = v.T("按表格发放", "Issue from a spreadsheet")
	if v.Is(tx.RegionDepartment) {
		f.Fields = append(f.Fields, page.Field{Name: "held", Control: page.Checkbox,
			Label: v.T("发放至省级账户，由本单位代持", "Issue to the province's account, to hold for the companies"),
			Hint: v.T("按规定须经省级账户的配额，不勾选也发放至省级账户。",
				"Where the rules require it, they go there even without this.")})
	} else {
		to := page.Field{Name: "to", Label: v.T("代持省份", "Holding province"), Control: page.Select,
			Options: append([]page.Option{{Label: v.T("不选", "None")}}, domain.AccountOptions(v, tx.RegionDepartment)...)}
		f.Fields = append(f.Fields, domain.FoldedField(to,
			v.T("发放至省级账户时选择。", "Choose one if its account receives the allowances.")))
	}
	drawn := v.Table(text("账本计算的分配表", "Tables that the ledger computed"),
		text("分配表|状态|数量（吨）|单位数|阶段|省份", "Table|Status|Tonnes|Companies|Stage|Province"))
	drawn.Empty = v.T("省级主管部门编制分配表后在此列出。", "A table appears here once a province has drawn it up.")
	for _, year := range domain.DataYears(v) {
		for _, t := range domain.DrawnTables(v, year, 0) {
			status := page.Tag(v.T("待签发", "To be issued"), page.Waiting)
			if t.Issued != 0 {
				status = page.Tag(v.T("已发放", "Issued"), page.Good)
			}
			drawn.Row(drawnTableLink(v, &t), status, domain.TableTonnes(&t), len(t.Rows), v.Label(t.Stage), v.Name(t.Region))
		}
	}
	held := &page.Directory{Title: v.T("待释放的配额", "Allowances to release")}
	for _, province := range holdingProvinces(v) {
		held.Links = append(held.Links, domain.CustodyLink(v, province))
	}
	if len(held.Links) > 0 {
		p.Add(held)
	}
	p.Add(domain.Caps(v)...)
	p.Add(f, drawn)
	if v.Is(tx.RegionDepartment) {
		p.Add(page.Buttons{v.ActionLink("DrawTable"),
			{Text: v.T("按表格核定应清缴量", "Set obligations from a spreadsheet"), Href: v.Link("allocation/obligations")}})
	}
	return p
}

func submitAllocation(v *core.Visit) {
	flags := domain.SheetFlags(v, "IssueAllowances")
	flags["to"] = form.Optional[string](v.In, "to")
	if form.Get[bool](v.In, "held") {
		flags["to"] = v.Self.Id
	}
	domain.ProposeRows(v, domain.RegistryID(v), bulk.Issues, flags)
}

// readIssue addresses an issue to the province's account where the rules require that.
func readIssue(f *core.Form) []any {
	op := f.Generated.Read(f.In)
	routed := domain.RouteIssues(f.Visit, op)
	f.Details = func(v *core.Visit) []page.Block { return domain.RoutedNote(v, routed) }
	return []any{op.GetIssueAllowances()}
}

func issueRecipient(l *core.Lookup, op *tx.Operation) []string {
	o := op.GetIssueAllowances()
	return []string{l.Account(cmp.Or(o.Beneficiary, o.To))}
}

func chosenDrawnTable(v *core.Visit) *tx.AllocationTable {
	year, _ := strconv.ParseUint(v.Request.PathValue("year"), 10, 16)
	number, _ := strconv.ParseUint(v.Request.PathValue("table"), 10, 32)
	if year != 0 && number != 0 {
		if found := domain.DrawnTables(v, tx.Year(year), uint32(number)); len(found) > 0 {
			return &found[0]
		}
	}
	v.NotFound()
	return nil
}

func drawnRows(v *core.Visit, t *tx.AllocationTable) *page.Table {
	rows := v.Table(text("分配明细（吨）", "Rows of the table (tonnes)"),
		text("单位|本次发放|核定配额|经核查排放量|发放至", "Company|To issue|Allocation|Verified emissions|Issued to"))
	destination := destinations(v, t)
	for _, r := range t.Rows {
		to := destination(r.Entry)
		if r.Cut != 0 {
			to += v.T("（其中核减%v）", ", less a cut of %v", r.Cut)
		}
		rows.Row(v.CompanyCell(r.Entry.Entity), r.Tonnes, r.Approved, r.Verified, to)
	}
	rows.Total(v.T("合计", "Total"), domain.TableTonnes(t), "", "", "")
	return rows
}

// destinations names the account that receives each entry of a table, or has received it.
func destinations(v *core.Visit, t *tx.AllocationTable) func(tx.TableEntry) string {
	c, toProvince := domain.ReadCustody(v), map[string]bool{}
	for instrument, vintage := range c.Vintages {
		if vintage != t.Year || t.Issued == 0 {
			continue
		}
		for _, lot := range domain.Lots(v, instrument) {
			if bytes.Equal(lot.TableSha256, t.Sha256) {
				toProvince[cmp.Or(lot.Beneficiary, lot.To)] = lot.To == lot.Region
			}
		}
	}
	if t.Issued == 0 && !c.ForAll(t.Year) {
		for _, a := range heldBy(v, t.Region) {
			if c.Vintages[a.Instrument] == t.Year {
				toProvince[a.Entity] = true
			}
		}
	}
	return func(e tx.TableEntry) string {
		if held, known := toProvince[e.Entity]; held || !known && (e.ToProvince || c.Required(e.Entity, t.Year)) {
			return v.T("省级账户", "The province")
		}
		return v.T("单位账户", "The company")
	}
}

func showDrawnTable(v *core.Visit) *page.Page {
	t := chosenDrawnTable(v)
	if t == nil {
		return nil
	}
	p := &page.Page{Caption: v.Name(t.Region), Title: drawnTableLink(v, t).Text, Blocks: []page.Block{page.Facts{
		{Label: v.T("阶段", "Stage"), Value: v.Label(t.Stage)},
		{Label: v.T("文号", "Document number"), Value: t.Document},
		{Label: v.T("编制日期", "Drawn up on"), Value: v.Show(t.Drawn)},
		{Label: v.T("发放日期", "Issued on"), Value: v.Show(t.Issued)},
	}, v.Downloadable("allocation", drawnRows(v, t))}}
	if t.Issued == 0 {
		p.Add(&page.Form{Buttons: []page.Button{{Label: v.T("签发此表", "Issue this table")}}})
	}
	return p
}

func submitDrawnTable(v *core.Visit) {
	if t := chosenDrawnTable(v); t != nil {
		operations := []tx.Operation{form.Wrap(&tx.IssueTable{Year: t.Year, Table: t.Number, TableSha256: t.Sha256})}
		checkDrawnTables(v, "", operations)
		signing.ProposeFor(v, domain.RegistryID(v), operations, signing.NewOrigin(v))
	}
}

// checkDrawnTables fails a field unless the ledger has the tables that operations issue, which name them only by a hash.
func checkDrawnTables(v *core.Visit, field string, operations []tx.Operation) {
	for i := range operations {
		if issue := operations[i].GetIssueTable(); issue != nil && tableToIssue(v, issue) == nil {
			v.In.Fail(field, noSuchTable.ZH, noSuchTable.EN)
		}
	}
}

var noSuchTable = text("账本中没有与此相符的分配表，不予签署。",
	"The ledger has no allocation table that matches, so this cannot be signed.")

// tableToIssue returns nil unless the ledger has a table with the operation's hash.
func tableToIssue(v *core.Visit, o *tx.IssueTable) *tx.AllocationTable {
	found := domain.DrawnTables(v, o.Year, o.Table)
	if len(found) == 1 && bytes.Equal(yearparts.HashTable(found[0]), o.TableSha256) {
		return &found[0]
	}
	return nil
}

// tableEffects shows the rows of the tables that a draft issues or draws up.
func tableEffects(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	for _, op := range signing.Effective(d) {
		if o := op.GetIssueTable(); o != nil {
			t := tableToIssue(v, o)
			if t == nil {
				return domain.NoResultWarning(v, noSuchTable.In(v.Language))
			}
			rows := drawnRows(v, t)
			rows.Title = drawnTableLink(v, t).Text + v.T("（吨）", " (tonnes)")
			blocks = append(blocks, rows)
		}
	}
	for _, c := range domain.Written[tx.AllocationTable](v, d.Preview) {
		if c.Before == nil {
			blocks = append(blocks, drawnRows(v, c.After), page.Paragraph(v.T("编制分配表不发放配额，须另行签发。",
				"Drawing up a table issues nothing. Its issue is signed separately.")))
		}
	}
	return blocks
}

func tableRecipients(l *core.Lookup, op *tx.Operation) (names []string) {
	o := op.GetIssueTable()
	read := func() ([]tx.AllocationTable, error) { return domain.DrawnTables(l.Visit, o.Year, o.Table), nil }
	for _, t := range core.Remembered(l, o, read) {
		for _, row := range t.Rows {
			names = append(names, l.Account(row.Entry.Entity))
		}
	}
	return names
}
