package desk

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/choice"
	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"
)

// registry returns the account that issues allowances.
func (v *visit) registry() string {
	if v.is(tx.Registry) {
		return v.self.Id
	}
	parties := v.parties()
	if i := slices.IndexFunc(parties, func(p tx.Party) bool { return p.Role == tx.Registry && p.ClosedHeight == 0 }); i >= 0 {
		return parties[i].Id
	}
	v.notFound()
	return ""
}

// drawnTables lists the tables that the ledger computed for a year: all, or that with a number.
func (v *visit) drawnTables(year tx.Year, number uint32) []tx.AllocationTable {
	return list(v, func(cursor string) ([]tx.AllocationTable, api.Page, error) {
		out, err := v.emissions().ListAllocationTables(v.ctx,
			&emissions.ListAllocationTablesRequest{Year: year, Table: number, Cursor: cursor})
		return out.GetTables(), out.GetPage(), err
	})
}

func tableTonnes(t *tx.AllocationTable) (sum tx.Tonnes) {
	for i := range t.Rows {
		sum += t.Rows[i].Tonnes
	}
	return sum
}

func (v *visit) drawnTableLink(t *tx.AllocationTable) page.Link {
	return page.Link{Text: v.T("%v年度第%v号分配表", "Allocation table %[2]v of %[1]v", t.Year, t.Number),
		Href: v.link(fmt.Sprintf("allocation/%d/%d", t.Year, t.Number))}
}

func (v *visit) addDrawnTables(a *agenda) {
	for _, year := range v.dataYears() {
		for _, t := range v.drawnTables(year, 0) {
			if link := v.drawnTableLink(&t); t.Issued == 0 && a.begun("IssueTable", "Year", t.Year, "Table", t.Number) {
				v.addBegun(a, v.task(v.T("签发%v", "Issue: %v", link.Text), "", "", 0))
			} else if t.Issued == 0 {
				a.todo = append(a.todo, v.task(v.T("签发%v", "Issue: %v", link.Text), link.Href,
					v.name(t.Region)+v.T("，", ", ")+v.Show(tableTonnes(&t)), 0))
			}
		}
	}
	v.addReleases(a)
}

func showAllocation(v *visit) *page.Page {
	if province := v.in.Values.Get("province"); province != "" {
		return v.heldPage(cmp.Or(v.ownRegion(), province))
	}
	p := &page.Page{Title: v.T("配额分配", "Allocation"), Lead: v.T("发放配额须由省级主管部门和注册登记机构各两人会签。",
		"Two people of the province and two of the registry sign an issue of allowances.")}
	instrument := page.Field{Name: "instrument", Label: v.T("品种", "Vintage"), Control: page.Select,
		Options: []page.Option{{Label: v.T("请选择", "Choose")}}}
	for _, l := range v.instruments() {
		instrument.Options = append(instrument.Options, page.Option{Value: l.Instrument, Label: l.Instrument})
	}
	f := &page.Form{Title: v.T("按表格发放", "Issue from a spreadsheet"), Buttons: v.continueButton(), Fields: []page.Field{
		v.sheetInput(v.T("每个单位一行，包含“账户”或“统一社会信用代码”，以及“配额量”。已发放的行会自动略过。",
			"One row for each company, with the columns entity or uscc, and tonnes. Rows that are already issued are left out.")),
		v.forAllRows(instrument),
		v.forAllRows(form.Field[tx.Stage](v.Language, "stage", v.T("阶段", "Stage"))),
		v.forAllRows(form.Field[string](v.Language, "document", v.T("文号", "Document number"))),
	}}
	if f.Fields = append(f.Fields, form.TableOptions(v.Language)...); v.hasCorrections() {
		f.Fields = append(f.Fields, foldedField(form.Field[string](v.Language, "reason", v.T("调整理由", "Reason for an adjustment")),
			v.T("理由将予公开。", "It is published.")))
	}
	if v.is(tx.RegionDepartment) {
		f.Fields = append(f.Fields, page.Field{Name: "held", Control: page.Checkbox,
			Label: v.T("发放至省级账户，由本单位代持", "Issue to the province's account, to hold for the companies"),
			Hint:  v.T("按规定须经省级账户的配额，不勾选也发放至省级账户。", "Where the rules require it, they go there even without this.")})
	} else {
		provinces := v.accountOptions(tx.RegionDepartment)
		f.Fields = append(f.Fields, foldedField(page.Field{Name: "to", Label: v.T("代持省份", "Holding province"), Control: page.Select,
			Options: append([]page.Option{{Label: v.T("不选", "None")}}, provinces...)},
			v.T("发放至省级账户时选择。", "Choose one if its account receives the allowances.")))
	}
	drawn := v.table(text("账本计算的分配表", "Tables that the ledger computed"),
		text("分配表|状态|数量（吨）|单位数|阶段|省份", "Table|Status|Tonnes|Companies|Stage|Province"))
	for _, year := range v.dataYears() {
		for _, t := range v.drawnTables(year, 0) {
			status := page.Tag(v.T("待签发", "To be issued"), page.Waiting)
			if t.Issued != 0 {
				status = page.Tag(v.T("已发放", "Issued"), page.Good)
			}
			drawn.Row(v.drawnTableLink(&t), status, tableTonnes(&t), len(t.Rows),
				v.Label(t.Stage), v.name(t.Region))
		}
	}
	held := &page.Directory{Title: v.T("待释放的配额", "Allowances to release")}
	for _, province := range v.holdingProvinces() {
		held.Links = append(held.Links, v.heldLink(province))
	}
	if len(held.Links) > 0 {
		p.Add(held)
	}
	if p.Add(f, drawn); v.is(tx.RegionDepartment) {
		p.Add(page.Buttons{v.actionLink("DrawTable"),
			{Text: obligationSheet.title.In(v.Language), Href: v.link("allocation/obligations")}})
	}
	return p
}

func submitAllocation(v *visit) {
	flags := map[string]string{}
	for _, name := range []string{"instrument", "document", "reason", "to"} {
		flags[name] = form.Optional[string](v.in, name)
	}
	if stage := form.Optional[tx.Stage](v.in, "stage"); stage != tx.StageUnspecified {
		flags["stage"] = choice.Stages.Word(stage)
	}
	if form.Get[bool](v.in, "held") {
		flags["to"] = v.self.Id
	}
	v.proposeRows(v.registry(), bulk.Issues, flags)
}

// drawTableLink leads to a table of the firms that wait for a stage.
func (v *visit) drawTableLink(year tx.Year, stage tx.Stage, firms []string) string {
	const mostRows = 100 // of one table
	return v.action("DrawTable", "Year", year, "Stage", int(stage), "Entries",
		strings.Join(firms[:min(len(firms), mostRows)], "\n"))
}

func (v *visit) chosenDrawnTable() *tx.AllocationTable {
	year, _ := strconv.ParseUint(v.r.PathValue("year"), 10, 16)
	number, _ := strconv.ParseUint(v.r.PathValue("table"), 10, 32)
	if year != 0 && number != 0 {
		if found := v.drawnTables(tx.Year(year), uint32(number)); len(found) > 0 {
			return &found[0]
		}
	}
	v.notFound()
	return nil
}

func (v *visit) drawnRows(t *tx.AllocationTable) *page.Table {
	rows := v.table(text("分配明细（吨）", "Rows of the table (tonnes)"),
		text("单位|本次发放|核定配额|经核查排放量|发放至", "Company|To issue|Allocation|Verified emissions|Issued to"))
	destination := v.destinations(t)
	for _, r := range t.Rows {
		to := destination(r.Entry)
		if r.Cut != 0 {
			to += v.T("（其中核减%v）", ", less a cut of %v", r.Cut)
		}
		rows.Row(v.companyCell(r.Entry.Entity), r.Tonnes, r.Approved, r.Verified, to)
	}
	rows.Total(v.T("合计", "Total"), tableTonnes(t), "", "", "")
	return rows
}

func showDrawnTable(v *visit) *page.Page {
	t := v.chosenDrawnTable()
	if t == nil {
		return nil
	}
	p := &page.Page{Caption: v.name(t.Region), Title: v.drawnTableLink(t).Text, Blocks: []page.Block{page.Facts{
		{Label: v.T("阶段", "Stage"), Value: v.Label(t.Stage)},
		{Label: v.T("文号", "Document number"), Value: t.Document},
		{Label: v.T("编制日期", "Drawn up on"), Value: v.Show(t.Drawn)},
		{Label: v.T("发放日期", "Issued on"), Value: v.Show(t.Issued)},
	}, v.downloadable("allocation", v.drawnRows(t))}}
	if t.Issued == 0 {
		p.Add(&page.Form{Buttons: []page.Button{{Label: v.T("签发此表", "Issue this table")}}})
	}
	return p
}

func submitDrawnTable(v *visit) {
	if t := v.chosenDrawnTable(); t != nil {
		operations := []tx.Operation{form.Wrap(&tx.IssueTable{Year: t.Year, Table: t.Number, TableSha256: t.Sha256})}
		v.checkDrawnTables("", operations)
		v.proposeFor(v.registry(), operations, v.newOrigin())
	}
}

// checkDrawnTables fails a field unless the ledger has the tables that operations issue, which name them only by a hash.
func (v *visit) checkDrawnTables(field string, operations []tx.Operation) {
	for i := range operations {
		if issue := operations[i].GetIssueTable(); issue != nil && v.tableToIssue(issue) == nil {
			v.in.Fail(field, noSuchTable.ZH, noSuchTable.EN)
		}
	}
}

var noSuchTable = text("账本中没有与此相符的分配表，不予签署。", "The ledger has no allocation table that matches, so this cannot be signed.")

// tableToIssue returns nil unless the ledger has a table with the operation's hash.
func (v *visit) tableToIssue(o *tx.IssueTable) *tx.AllocationTable {
	if found := v.drawnTables(o.Year, o.Table); len(found) == 1 && bytes.Equal(yearparts.HashTable(found[0]), o.TableSha256) {
		return &found[0]
	}
	return nil
}

// tableEffects shows the rows of the tables that a draft issues or draws up.
func (v *visit) tableEffects(d *draft.Draft) (blocks []page.Block) {
	for _, op := range effective(d) {
		if o := op.GetIssueTable(); o != nil {
			t := v.tableToIssue(o)
			if t == nil {
				return v.noResult(noSuchTable.In(v.Language))
			}
			rows := v.drawnRows(t)
			rows.Title = v.drawnTableLink(t).Text + v.T("（吨）", " (tonnes)")
			blocks = append(blocks, rows)
		}
	}
	for _, c := range written[tx.AllocationTable](v, d.Preview) {
		if c.Before == nil {
			blocks = append(blocks, v.drawnRows(c.After), page.Paragraph(v.T("编制分配表不发放配额，须另行签发。",
				"Drawing up a table issues nothing. Its issue is signed separately.")))
		}
	}
	return blocks
}

func (v *visit) balancePoints(year tx.Year) map[tx.Sector]string {
	points := map[tx.Sector]string{}
	for _, b := range v.balancePointsOf(year) {
		points[b.Sector] = b.Point
	}
	return points
}
