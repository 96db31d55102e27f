package bulk

import (
	"fmt"

	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// Certificates is a list of the green certificates of CCER projects, by month.
var Certificates = &Kind{
	Done: "reported", Flags: []string{"month"}, row: certificateRow,
	Columns: []table.Column{
		{Name: "project", Aliases: []string{"项目编号", "项目"}, Required: true},
		{Name: "month", Aliases: []string{"月份", "电量月份"}},
		{Name: "message", Aliases: []string{"报文编号"}, Required: true},
		// Required, because an empty cell would earn the project more than any number.
		{Name: "sold", Aliases: []string{"已售", "已售电量"}, Kind: table.Measure, SumUnit: "MWh", Required: true},
		{Name: "frozen", Aliases: []string{"冻结", "冻结电量"}, Kind: table.Measure, SumUnit: "MWh"},
		{Name: "cancelled", Aliases: []string{"已注销", "注销电量"}, Kind: table.Measure, SumUnit: "MWh"},
		{Name: "unit", Aliases: []string{"单位"}, Kind: table.Unit},
	},
}

func certificateRow(r *reader, row table.Row) (tx.Operation, bilingual.Text, bool) {
	o := &tx.ReportCertificates{
		Project: table.Value(row, "project", projectNumber), Month: required(r, row, "month", monthOfYear), Message: row.Text("message"),
		SoldMwh: wholeMWh(row, "sold"), FrozenMwh: wholeMWh(row, "frozen"), CancelledMwh: wholeMWh(row, "cancelled"),
	}
	if o.CancelledMwh > o.FrozenMwh {
		row.Reject("cancelled", "已注销电量大于冻结电量；冻结电量应包含已注销部分",
			"more is cancelled than frozen: include the cancelled MWh in the frozen ones")
	}
	old := r.certificates(o.Project)[o.Month]
	booked := old != nil && old.Stated.Equal(o)
	if old != nil && !booked {
		row.Note("将替代报文%s", "replaces the message %s", old.Stated.Message)
	}
	key := bilingual.New("项目%s的%s", "project %s in %s", o.Project, o.Month)
	return tx.Operation{Operation: &tx.Operation_ReportCertificates{ReportCertificates: o}}, key, booked
}

func (r *reader) certificates(project tx.ProjectNumber) map[string]*tx.CertificateMonth {
	if project == 0 {
		return nil
	}
	key := func(m *tx.CertificateMonth) string { return m.Stated.Month }
	return indexed(r, "certificates "+project.String(), key, func(cursor string) ([]tx.CertificateMonth, api.Page, error) {
		in := &ccerdata.ListCertificateMonthsRequest{Project: project, Cursor: cursor}
		out, err := ccerdata.NewCCERDataClient(r.client.Conn()).ListCertificateMonths(r.ctx, in)
		return out.GetMonths(), out.GetPage(), err
	})
}

func projectNumber(s string) (tx.ProjectNumber, error) {
	number, err := tx.ParseProjectNumber(parse.Fold(s))
	if err != nil {
		return 0, bilingual.Errorf("%s不是项目编号，请填写如000002",
			"%s is not a project number: use one such as 000002", parse.Quote(s))
	}
	return number, nil
}

func monthOfYear(s string) (string, error) {
	year, month, err := parse.Month(s)
	if err == nil && year == 0 {
		err = bilingual.Errorf("%s缺少年份，请填写如2024-03", "%s has no year: use a month such as 2024-03", parse.Quote(s))
	}
	return fmt.Sprintf("%04d-%02d", year, month), err
}

func wholeMWh(row table.Row, column string) int64 {
	n := row.Quantity(column, "MWh", 0)
	if n == nil {
		return 0
	}
	if n.Sign() < 0 || !n.Num().IsInt64() {
		row.Reject(column, "%s为负数或过大，请填写当月合计",
			"%s is negative or too large: give the month's total", parse.Quote(row.Cell(column)))
		return 0
	}
	return n.Num().Int64()
}
