package bulk

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"
)

// A province's lists of companies for a data year. Their commands use only Kind.Offline.
var (
	Enrolments    = companyList(table.Column{Name: "city", Aliases: []string{"市级主管部门"}}, enrolmentRow, "city", "reason")
	Commissions   = companyList(table.Column{Name: "body", Aliases: []string{"核查机构"}}, commissionRow, "body")
	Confirmations = companyList(
		table.Column{Name: "verified", Aliases: []string{"核查排放量", "tonnes"}, Kind: table.Tonnes, Required: true},
		confirmationRow, "reason")
	// TableEntries gives each row an allocation table of its own: see Join.
	TableEntries = companyList(table.Column{Name: "share", Aliases: []string{"预分配比例"}, Kind: table.Number}, entryRow, "stage")
)

// listedCompany is a row of a list of companies, with what applies to all rows.
type listedCompany struct {
	table.Row
	id, document string
	year         tx.Year
	progress     *tx.EmissionProgress
}

// statusColumns are those of "emission status". A table that has one of them among its own columns reads it.
var statusColumns = []string{
	"next", "due", "months_filed", "months_due", "overdue", "findings", "reported", "verified", "body", "stale", "unreleased",
}

// companyList describes a list with one column of its own. It also accepts the CSV of "emission entities".
func companyList(own table.Column, read func(*reader, listedCompany) (tx.Operation, bool), flags ...string) *Kind {
	ended := table.Column{Name: "ended", Aliases: []string{"已移出"}}
	successor := table.Column{Name: "successor", Aliases: []string{"存续单位"}}
	k := &Kind{Flags: append(flags, "year", "document"), Columns: firmColumns("entity", own, ended, successor)}
	k.Columns[0].Aliases = append(k.Columns[0].Aliases, "firm")
	k.Ignore = slices.DeleteFunc([]string{
		"所在省份", "city", "sectors", "enrolled", "document", "body", "verified_last_year", "verified_year_before",
	}, func(name string) bool { return name == own.Name })
	// Only confirmations accept the CSV of "emission status". A new commission would reopen its confirmed results.
	if own.Name == "verified" {
		k.Ignore = append(k.Ignore, statusColumns...)
	}
	k.Offline.Columns = []table.Column{
		{Name: "entity", Aliases: []string{"账户", "firm", "party", "uscc", "统一社会信用代码"}, Required: true}, own,
		{Name: "name", Aliases: []string{"单位名称", "企业名称", "重点排放单位名称"}}, ended, successor,
	}
	k.Offline.Ignore = append([]string{"省份", "省", "行业", "所属行业", "行业类别", "province", "region", "sector"}, k.Ignore...)
	k.row = func(r *reader, row table.Row) (op tx.Operation, key bilingual.Text, booked bool) {
		year, err := parse.Year(r.Flags["year"])
		r.fail(err)
		id := r.account(row, "entity").Id
		if row.Bool("ended") {
			row.Note("%s已移出名录，不予办理", "%s is left out: its enrolment is marked as ended", id)
		} else {
			op, booked = read(r, listedCompany{row, id, r.Flags["document"], year, r.progress(year)[id]})
		}
		return op, bilingual.Plain(id), booked
	}
	return k
}

func (r *reader) accountID(s string) (string, error) {
	p, err := r.directory.Find(s)
	return p.GetId(), err
}

func (r *reader) progress(year tx.Year) map[string]*tx.EmissionProgress {
	key := func(p *tx.EmissionProgress) string { return p.Enrolment.Entity }
	return indexed(r, fmt.Sprint("progress ", year), key, func(cursor string) ([]tx.EmissionProgress, api.Page, error) {
		in := &emissions.ListEmissionProgressRequest{Year: year, Cursor: cursor}
		out, err := emissions.NewEmissionsClient(r.client.Conn()).ListEmissionProgress(r.ctx, in)
		return out.GetFirms(), out.GetPage(), err
	})
}

func enrolmentRow(r *reader, c listedCompany) (tx.Operation, bool) {
	if c.Has("successor") {
		c.Note("%s已被合并，不予办理", "%s is left out: it has merged", c.id)
		return tx.Operation{}, false
	}
	o := &tx.SetEnrolment{Entity: c.id, Year: c.year, Document: c.document, Reason: r.Flags["reason"],
		City: optional(r, c.Row, "city", r.accountID)}
	old := c.progress.GetEnrolment()
	booked := !old.Ended && old.City == o.City && old.Document == o.Document
	return tx.Operation{Operation: &tx.Operation_SetEnrolment{SetEnrolment: o}}, booked
}

func commissionRow(r *reader, c listedCompany) (tx.Operation, bool) {
	o := &tx.CommissionBody{Entity: c.id, Year: c.year, Document: c.document, Body: required(r, c.Row, "body", r.accountID)}
	old := c.progress.GetEnrolment()
	booked := old.Body == o.Body && old.Commission == o.Document
	return tx.Operation{Operation: &tx.Operation_CommissionBody{CommissionBody: o}}, booked
}

func confirmationRow(r *reader, c listedCompany) (tx.Operation, bool) {
	o := &tx.ConfirmVerification{Entity: c.id, Year: c.year, Document: c.document, Tonnes: c.Tonnes("verified"),
		Reason: r.Flags["reason"]}
	return tx.Operation{Operation: &tx.Operation_ConfirmVerification{ConfirmVerification: o}}, Confirmed(c.progress, o.Tonnes)
}

// Confirmed reports whether a company's newest result has these tonnes and is confirmed. The progress may be nil.
func Confirmed(p *tx.EmissionProgress, tonnes tx.Tonnes) bool {
	later := []string{"objection", "obligation", "allocation", "adjustment", "release", "done"}
	return p.GetVerified() == tonnes && slices.Contains(later, p.GetNext())
}

func entryRow(r *reader, c listedCompany) (tx.Operation, bool) {
	chosen, err := stage(r.Flags["stage"])
	r.fail(err)
	share, err := strconv.ParseUint(cmp.Or(Share(c.Row, "share"), "0"), 10, 32)
	if errors.Is(err, strconv.ErrRange) {
		c.Reject("share", "比例过大", "the share is too large")
	}
	o := &tx.DrawTable{Year: c.year, Stage: chosen, Document: c.document,
		Entries: []tx.TableEntry{{Entity: c.id, Share: uint32(share)}}}
	return tx.Operation{Operation: &tx.Operation_DrawTable{DrawTable: o}}, false
}

// Join is like Operations, but makes one allocation table of the rows of TableEntries.
func Join(items []Item) []tx.Operation {
	all := Operations(items)
	if len(all) == 0 || all[0].GetDrawTable() == nil {
		return all
	}
	joined := *all[0].GetDrawTable()
	for _, op := range all[1:] {
		joined.Entries = append(joined.Entries, op.GetDrawTable().Entries...)
	}
	return []tx.Operation{{Operation: &tx.Operation_DrawTable{DrawTable: &joined}}}
}

// Share returns whole per cent, or "" for an empty cell.
func Share(r table.Row, column string) string {
	n := r.Quantity(column, "%", 0)
	if n == nil {
		return ""
	}
	if n.Sign() <= 0 {
		r.Reject(column, "比例应大于0；不予预分配的单位请勿列入",
			"give whole per cent above 0; for none, leave the company out")
	}
	return n.RatString()
}
