// Package ccerview presents the records of the voluntary market, for commands and for the public site.
package ccerview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"carbonledger/cli/choice"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/state/formula"
	"carbonledger/tx"
)

// Words is a label in English and Chinese.
type Words struct{ EN, ZH string }

// States are the labels of a file's states.
var States = labels[tx.FileState](tx.FileState_name)

// Turns are the labels of whom a file waits for.
var Turns = labels[tx.FileTurn](tx.FileTurn_name)

// labels names the values of an enumeration, except zero.
func labels[T ~int32](values map[int32]string) map[T]Words {
	all := map[T]Words{}
	for n := range values {
		if name := term.Of(T(n)); n != 0 {
			all[T(n)] = Words{name.EN, name.ZH}
		}
	}
	return all
}

var staleCauses = map[string]Words{
	tx.BodyBanned.String():       {"its body is banned", "审定核查机构已被禁止从业"},
	tx.BodyNotApproved.String():  {"its body is closed or no longer approved", "审定核查机构已销户或批准已被撤销"},
	tx.ProjectExists.String():    {"another project is registered for its facility", "该设施已有其他登记项目"},
	tx.PeriodOverlaps.String():   {"another project of its facility was credited for the period", "该设施的其他项目已就该时段获得签发"},
	tx.NotCredited.String():      {"its period is outside the corrected crediting period", "核算期超出更正后的计入期"},
	tx.BuiltTooEarly.String():    {"construction began too early", "开工时间过早"},
	tx.ProducedTooEarly.String(): {"its period begins too early", "核算期开始时间过早"},
}

// Stale says why a file cannot be registered, and what its owner can do. It is empty if the file is not stale.
func Stale(f *tx.ProjectFile) Words {
	if f.Stale == "" {
		return Words{}
	}
	cause, ok := staleCauses[f.Stale]
	if !ok {
		cause = Words{f.Stale, f.Stale}
	}
	return Words{cause.EN + ": the owner can withdraw the submission and publish a corrected one", cause.ZH + "：业主可撤回该文件，更正后重新公示"}
}

// Sources are the labels of where an input comes from.
var Sources = labels[tx.InputSource](tx.InputSource_name)

// Status is the label of where a project stands.
func Status(p *tx.Project) Words {
	switch {
	case p.Revoked:
		return Words{"revoked", "已撤销"}
	case p.Ended != 0:
		return Words{"ended", "已终止"}
	case p.Registered != 0:
		return Words{"registered", "已登记"}
	}
	return Words{"pending", "办理中"}
}

// Number shortens an exact fraction to six decimals. Other values stay as they are.
func Number(value string) string {
	if r, ok := formula.ParseNumber(value); ok && strings.Contains(value, "/") {
		return "≈" + r.FloatString(6)
	}
	return value
}

// Mean is the price per tonne of an amount, rounded half up; 0 without tonnes.
func Mean(amount tx.Fen, tonnes tx.Tonnes) tx.Fen {
	if tonnes == 0 {
		return 0
	}
	mean := big.NewRat(int64(amount), int64(tonnes))
	mean.Add(mean, big.NewRat(1, 2))
	return tx.Fen(new(big.Int).Quo(mean.Num(), mean.Denom()).Int64())
}

// ParseSerial reads BATCH:NUMBER, or the first number of BATCH:FIRST-LAST.
func ParseSerial(s string) (batch string, serial int64, err error) {
	batch, number, found := strings.Cut(parse.Trim(parse.Fold(s)), ":")
	number, _, _ = strings.Cut(number, "-")
	if serial, err = parse.Integer(number); !found || err != nil || serial < 1 || batch == "" {
		return "", 0, fmt.Errorf("%s is not a serial number: use BATCH:NUMBER, such as CCER.000002.2022:1201", parse.Quote(s))
	}
	batch = parse.Trim(batch)
	if _, _, product := tx.ParseProductName(strings.ToUpper(batch)); product {
		batch = strings.ToUpper(batch)
	}
	return batch, serial, nil
}

// Trace leads from a serial number to the values behind it. A batch that was typed in has only Serial and Range.
type Trace struct {
	Serial      int64
	Range       *tx.SerialRange
	Issue       *tx.ProductIssue
	Project     *tx.Project
	Methodology *tx.PublishMethodology
	File        *tx.ProjectFile
	Year        *tx.ComputedYear
}

// Why fetches the trace of a serial number.
func Why(ctx context.Context, c ccerdata.CCERDataClient, batch string, serial int64) (*Trace, error) {
	found, err := c.GetSerialRange(ctx, &ccerdata.GetSerialRangeRequest{Batch: batch, Serial: serial})
	if err != nil {
		return nil, err
	}
	t := &Trace{Serial: serial, Range: &found.Range}
	for i := range t.Range.Issues {
		if issue := &t.Range.Issues[i]; issue.First <= serial && serial <= issue.Last {
			t.Issue = issue
		}
	}
	if t.Issue == nil {
		return t, nil
	}
	project, err := c.GetProject(ctx, &ccerdata.GetProjectRequest{Project: t.Issue.Project, MinHeight: found.Height})
	if err != nil {
		return nil, err
	}
	file, err := c.GetProjectFile(ctx, &ccerdata.GetProjectFileRequest{Project: t.Issue.Project, Report: t.Issue.Report, MinHeight: found.Height})
	if err != nil {
		return nil, err
	}
	t.Project, t.Methodology, t.File = &project.Project, &project.Methodology.Terms, &file.File
	for i := range file.Years {
		if tx.ProductName(t.Issue.Project, file.Years[i].Year) == batch {
			t.Year = &file.Years[i]
			return t, nil
		}
	}
	return nil, fmt.Errorf("the node's report %s does not cover %s: ask another node", t.File.Name(), batch)
}

// AddSerialRange adds what a retirement certificate says.
func AddSerialRange(to *output.Record, r *tx.SerialRange) {
	to.Add("serials", r.Serials())
	to.Add("tonnes", r.Tonnes())
	to.Add("project_name", r.ProjectName)
	if r.Cancellation == "" {
		to.Add("note", "cancelled before serial numbers were assigned")
		return
	}
	to.Add("cancellation", r.Cancellation)
	to.Add("retired_on", r.Day)
	to.Add("retired_by", r.Owner)
	to.Add("beneficiary", r.Beneficiary)
	to.Add("for", choice.CancelKinds.Word(r.Kind))
	to.Add("purpose", r.Purpose)
	if r.ReversibleUntil != 0 {
		to.Add("reversible_until", r.ReversibleUntil)
	}
	if r.Reversed != 0 {
		to.Add("reversed", r.Reversed)
		to.Add("reversed_on", r.ReversedOn)
		to.Add("reversal_document", r.ReversalDocument)
		to.Add("void_serials", r.VoidSerials())
	}
	if r.Obligation != 0 {
		to.Add("obligation_year", r.Obligation)
	}
	if r.Kind == tx.TransferAbroad {
		to.Add("country", r.Country)
		to.Add("authorisation", r.Authorisation)
		to.Add("corresponding_adjustment", r.Adjusted)
	}
	var issues output.Lines
	for _, i := range r.Issues {
		issues = append(issues, fmt.Sprintf("%d-%d on %s, by report %d (%x)", i.First, i.Last, i.Day, i.Report, i.ReportSha256))
	}
	if len(issues) > 0 {
		to.Add("issued", issues)
	}
}

// Year shows a year's inputs, steps and tonnes.
func Year(y *tx.ComputedYear) output.Record {
	var r output.Record
	r.Add("year", y.Year)
	r.Add("tonnes", y.Tonnes)
	r.Add("basis", map[bool]string{false: "computed, rounded down", true: "attested by the body"}[y.Attested])
	if y.ZeroBecause != "" {
		r.Add("zero_because", y.ZeroBecause)
	}
	if y.Uncredited != 0 {
		r.Add("outside_crediting_period", y.Uncredited)
	}
	if y.LossOffset != 0 {
		r.Add("loss_subtracted", y.LossOffset)
	}
	if y.LossLeft != 0 {
		r.Add("loss_carried_forward", y.LossLeft)
	}
	if y.SoldMwh != 0 {
		r.Add("mwh_sold_as_certificates", y.SoldMwh)
	}
	if y.Impossible != "" {
		r.Add("impossible", y.Impossible)
	}
	if len(y.MissingSizes) > 0 {
		r.Add("design_must_state", y.MissingSizes)
	}
	var findings []output.Record
	for _, f := range y.Findings {
		findings = append(findings, output.Record{Names: []string{"finding", "text"}, Values: []any{f.Name, f.Text}})
	}
	if len(findings) > 0 {
		r.Add("findings", findings)
	}
	var inputs, steps []output.Record
	for _, v := range y.Inputs {
		inputs = append(inputs, output.Record{
			Names: []string{"input", "value", "unit", "source"}, Values: []any{v.Name, v.Value, v.Unit, Sources[v.Source].EN},
		})
	}
	for _, v := range y.Steps {
		steps = append(steps, output.Record{
			Names: []string{"step", "value", "unit", "formula"}, Values: []any{v.Name, Number(v.Value), v.Unit, v.Formula},
		})
	}
	if len(inputs) > 0 {
		r.Add("inputs", inputs)
	}
	if len(steps) > 0 {
		r.Add("steps", steps)
	}
	return r
}

// InputName is how an input is named in flags and tables: an input of a list's item as fuels[1].amount.
func InputName(in *tx.MethodologyInput, item int) string {
	if in.List == "" {
		return in.Name
	}
	return fmt.Sprintf("%s[%d].%s", in.List, item, in.Name)
}

// Range returns an input's unit and range. Under a methodology without limits, it has at most a unit.
func Range(terms *tx.PublishMethodology, in *tx.MethodologyInput) tx.InputRange {
	name := strings.TrimPrefix(in.List+"."+in.Name, ".")
	for _, r := range terms.Limits.GetRanges() {
		if r.Name == name {
			return r
		}
	}
	return tx.InputRange{Name: name, Unit: in.Unit}
}

// Obstacles says what keeps the third review from issuing a year's tonnes as they stand.
func Obstacles(y *tx.ComputedYear) (all []Words) {
	if y.Impossible != "" {
		all = append(all, Words{"impossible value: " + y.Impossible, "数值超出限值：" + y.Impossible})
	}
	for _, size := range y.MissingSizes {
		all = append(all, Words{"the design must state " + size, "项目设计须载明" + size})
	}
	for _, f := range y.Findings {
		all = append(all, Words{"finding " + f.Name + ": " + f.Text, "疑点" + f.Name + "：" + cmp.Or(f.ChineseText, f.Text)})
	}
	return all
}

// All reads a list page by page.
func All[T any](next func(cursor string) ([]T, api.Page, error)) (all []T, err error) {
	return paging.All(next)
}

// ErrNoMethodology is wrapped by the error for a methodology that the ledger does not have.
var ErrNoMethodology = errors.New("the ledger has no such methodology")

// Methodology fetches a version of a methodology. Without a version, it is the one that came into force last.
func Methodology(ctx context.Context, c ccerdata.CCERDataClient, code, version string) (found *tx.PublishMethodology, err error) {
	all, err := paging.List(ctx, c.ListMethodologies, &ccerdata.ListMethodologiesRequest{Code: code},
		(*ccerdata.ListMethodologiesResponse).GetMethodologies)
	for i := range all {
		if m := &all[i].Terms; version == m.Version || version == "" && (found == nil || m.From >= found.From) {
			found = m
		}
	}
	if err == nil && found == nil {
		err = fmt.Errorf(`%w (%s): see "carbonledger ccer methodologies"`, ErrNoMethodology, parse.Quote(strings.TrimSpace(code+" "+version)))
	}
	return found, err
}
