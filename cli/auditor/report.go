package auditor

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/captable"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/correctiontext"
	"carbonledger/internal/doublesign"
	"carbonledger/node/audit"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/proof"
)

// reportForm names the form of an audit's report as a page.
const reportForm = "carbonledger audit report/v1"

//go:embed report.html
var reportText string

var reportTemplate = template.Must(template.Must(template.New("page").Parse(reportText)).Parse(output.PageText))

// finding is what an audit came to: what it prints, and what its report says.
type finding struct {
	report *audit.Report
	// Failed is nil where the audit passed, and difference where it failed by
	// something else than a difference.
	Failed     error
	difference *audit.Difference
	// kept says of an audit that passed what of it could not be kept.
	kept  error
	began time.Time
	took  time.Duration
}

// newFinding takes what audit.Run returned; false where that is no verdict: the
// audit could not be made.
func newFinding(report *audit.Report, err error, began time.Time, took time.Duration) (*finding, bool) {
	f := &finding{report: report, began: began, took: took}
	var unsaved *audit.KeepError
	switch {
	case err == nil:
	case errors.As(err, &f.difference) && f.difference.Damaged:
		f.Failed = fmt.Errorf("audit: stopped at %w", err)
	case f.difference != nil:
		f.Failed = fmt.Errorf("audit: the history is wrong at %w", err)
	case errors.Is(err, audit.ErrNotCounted), errors.Is(err, audit.ErrBehind):
		f.Failed = err
	case errors.As(err, &unsaved) && errors.Is(err, audit.ErrFork): // the copy of --save contradicts the log
		f.Failed = unsaved.Unwrap()
	case unsaved != nil:
		f.kept = err
	case errors.As(err, new(*audit.ReadError)):
		return nil, false
	case errors.As(err, new(*audit.DamageError)), errors.Is(err, tx.ErrLaterRelease):
		f.Failed = err
	default:
		return nil, false
	}
	return f, true
}

// record is what the command prints.
func (f *finding) record(asJSON bool) output.Record {
	r := output.Record{Title: "audit"}
	verdict := "passed"
	if errors.Is(f.Failed, tx.ErrLaterRelease) {
		verdict = "not checked"
	} else if f.Failed != nil {
		verdict = "failed"
	}
	r.Add("verdict", verdict)
	if both, forked := errors.AsType[doublesign.Signers](f.Failed); forked {
		r.Add("cosigned_both", output.List(both))
	}
	addDoubleSigning(&r, f.report.DoubleSigning, asJSON)
	addAmbiguousKeys(&r, f.report.AmbiguousKeys, asJSON)
	r.Add("milliseconds", f.took.Milliseconds())
	addReport(&r, f.report)
	if f.difference != nil && asJSON {
		r.Add("difference", differenceRecord(f.difference))
	}
	return r
}

// addUnsaved changes a verdict that is still "passed" if the results could not be saved: it must agree with the exit code.
func (f *finding) addUnsaved(r *output.Record) {
	if i := slices.Index(r.Names, "verdict"); f.kept != nil && r.Values[i] == "passed" {
		r.Values[i] = "failed"
		r.Add("log_verdict", "passed")
		r.Add("save_failure", f.kept.Error())
	}
}

// Whole is what a report's file holds: what is printed, and all that a reader
// who was not there needs.
func (f *finding) Whole(logs []audit.Log, p *proof.Policy) output.Record {
	r := f.record(true)
	if f.Failed != nil {
		r.Add("failure", f.Failed.Error())
	}
	names := []string{}
	for _, l := range logs {
		names = append(names, l.Name())
	}
	r.Add("origin", p.Origin())
	r.Add("logs", names)
	rules := []output.Record{}
	for _, rule := range p.Rules() {
		one := output.Record{}
		one.Add("group", rule.Name)
		one.Add("need", rule.Need)
		one.Add("of", len(rule.Members))
		one.Add("members", output.List(rule.Members))
		rules = append(rules, one)
	}
	r.Add("policy", rules)
	r.Add("policy_text", output.Verbatim(p.Text()))
	r.Add("checkpoint", output.Verbatim(f.report.Checkpoint))
	cosignatures := []output.Record{}
	for _, c := range f.report.Cosigned {
		one := output.Record{}
		one.Add("name", c.Name)
		one.Add("time", output.UnixTime(c.Unix))
		cosignatures = append(cosignatures, one)
	}
	r.Add("cosignatures", cosignatures)
	epochs := []output.Record{}
	for _, e := range f.report.Epochs {
		one := output.Record{}
		one.Add("day", e.Day)
		one.Add("height", e.Height)
		one.Add("records", e.Records)
		one.Add("root", e.Root[:])
		one.Add("entry", e.Entry)
		one.Add("ledger_time", e.Time)
		epochs = append(epochs, one)
	}
	r.Add("epochs", epochs)
	r.Add("began", tx.Instant(f.began.UnixMilli()).String())
	r.Add("program", output.ProgramVersion())
	r.Add("go", runtime.Version())
	r.Add("protocol_version", audit.ProtocolVersion)
	proves := output.Lines{}
	for _, s := range auditProves {
		proves = append(proves, s.EN)
	}
	r.Add("proves", proves)
	return r
}

func differenceRecord(d *audit.Difference) output.Record {
	r := output.Record{}
	r.Add("entry", d.Entry)
	r.Add("height", d.Height)
	if d.Transaction >= 0 {
		r.Add("transaction", d.Transaction)
	}
	r.Add("id", d.ID)
	r.Add("what", d.What)
	return r
}

// checkReportFile: the ending says in which form the report is written, and where it
// cannot be written is said before the audit.
func checkReportFile(path string) error {
	switch ext := filepath.Ext(path); {
	case path == "":
		return nil
	case ext != ".html" && ext != ".json" && ext != ".txt":
		return exit.Usage(fmt.Errorf("--report %s: end the name with .html, .json or .txt", path))
	}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return exit.Usage(fmt.Errorf("--report %s is a directory: name a file", path))
	}
	f, err := os.CreateTemp(filepath.Dir(path), ".report-")
	if err == nil {
		err = errors.Join(f.Close(), os.Remove(f.Name()))
	}
	var at *fs.PathError // whose path is that of no file which anybody named
	if errors.As(err, &at) {
		err = at.Err
	}
	if err != nil {
		return fmt.Errorf("--report %s: no file can be made in %s: %w", path, filepath.Dir(path), err)
	}
	return nil
}

// writeReport replaces the file by the report, as a whole.
func writeReport(path string, r output.Record, script bool) error {
	var b bytes.Buffer
	var err error
	switch filepath.Ext(path) {
	case ".json":
		e := json.NewEncoder(&b)
		e.SetIndent("", "  ")
		err = e.Encode(r)
	case ".txt":
		text := &terminal.Writer{To: &b}
		err = errors.Join(printReport(text, r), text.End())
	default:
		err = reportTemplate.Execute(&b, newReportPage(r, script))
	}
	if err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	if err := durable.Replace(path, b.Bytes(), 0o600); err != nil {
		return fmt.Errorf("--report %s: %w", path, err)
	}
	return nil
}

// printReport writes the report as text, in the page's order.
func printReport(to io.Writer, r output.Record) error {
	value := r.ByName()
	head := output.Record{}
	for _, name := range []string{"verdict", "log_verdict", "failure", "files_failure", "save_failure"} {
		if v, ok := value[name]; ok {
			head.Add(name, v)
		}
	}
	if err := head.Print(to, false); err != nil {
		return err
	}
	for _, s := range reportSections {
		part := output.Record{}
		for _, name := range s.names {
			if v, ok := value[name]; ok {
				part.Add(name, v)
			}
		}
		if len(part.Names) == 0 {
			continue
		}
		if _, err := fmt.Fprintf(to, "\n== %s\n", s.title.EN); err != nil {
			return err
		}
		if err := part.Print(to, false); err != nil {
			return err
		}
	}
	proves := output.Record{}
	proves.Add("proves", value["proves"])
	_, err := fmt.Fprintln(to)
	return errors.Join(err, proves.Print(to, false))
}

// reportPage is a report's record for the page: every value comes from there.
type reportPage struct {
	Form, Chain, Failure string
	// Outcome is the verdict for the page's style, Until the ledger's time.
	Outcome, Until   string
	Script           bool
	Verdict, Meaning bilingual.Text
	Sections, Annex  []reportSection
	Proves           []bilingual.Text
}

type reportSection struct {
	Title, Note bilingual.Text
	Parts       []reportPart
}

// reportPart is a table of names and values, a list, or a text word for word.
type reportPart struct {
	ID      string
	Title   bilingual.Text
	Fields  []reportField
	Columns []reportColumn
	Rows    [][]string
	Text    string
}

type reportField struct {
	Label  bilingual.Text
	Values []string
}

type reportColumn struct {
	Label bilingual.Text
	// Kind is the style's classes for the values.
	Kind string
}

func newReportPage(r output.Record, script bool) *reportPage {
	value := r.ByName()
	verdict := output.Cell(cmp.Or(value["log_verdict"], value["verdict"]))
	p := &reportPage{Form: reportForm, Chain: output.Cell(value["chain"]), Outcome: verdict, Script: script, Proves: auditProves}
	if at, ok := value["ledger_time"].(tx.Instant); ok && at > 0 {
		p.Until = at.Day().String()
	}
	p.Verdict, p.Meaning = reportVerdicts[verdict][0], reportVerdicts[verdict][1]
	if from, _ := value["executed_from"].(uint64); verdict == "passed" && from > 1 {
		p.Meaning.ZH = fmt.Sprintf(resumedMeaning.ZH, value["read_from"], from)
		p.Meaning.EN = fmt.Sprintf(resumedMeaning.EN, value["read_from"], from)
	}
	if failure, ok := value["failure"]; ok {
		p.Failure = output.Cell(failure)
	} else if failure, ok := value["files_failure"]; ok {
		p.Outcome, p.Verdict, p.Failure = "failed", filesFailed, output.Cell(failure)
	} else if failure, ok := value["save_failure"]; ok {
		p.Outcome, p.Verdict, p.Failure = "failed", notSaved, output.Cell(failure)
	}
	if verdict == "passed" && value["files_verdict"] == "not checked" && value["save_failure"] == nil {
		p.Verdict = filesNotChecked
	}
	for _, s := range reportSections {
		if s.passed && verdict != "passed" {
			continue
		}
		out := reportSection{Title: s.title, Note: s.note}
		if _, resumed := value["resumed_size"]; s.id == "counts" && verdict == "passed" && value["since_size"] == uint64(1) && !resumed {
			out.Note = bilingual.Text{} // they are those of the whole history
		}
		scalars, absent := output.Record{}, false
		for _, name := range s.names {
			v, ok := value[name]
			if !ok {
				continue
			}
			switch v.(type) {
			case output.Missing:
				out.Note, absent = s.missing, true
			case output.Record, []output.Record, output.Verbatim:
				out.Parts = append(out.Parts, reportParts(name, v)...)
			default:
				scalars.Add(name, v)
			}
		}
		if len(scalars.Names) > 0 {
			out.Parts = append(reportParts(s.id, scalars), out.Parts...)
		}
		switch {
		case len(out.Parts) == 0 && !absent:
		case s.annex:
			p.Annex = append(p.Annex, out)
		default:
			p.Sections = append(p.Sections, out)
		}
	}
	return p
}

// reportParts shows a value, and below it those within it. An empty list is none.
func reportParts(name string, v any) (all []reportPart) {
	part := reportPart{ID: name, Title: reportNames[name]}
	switch v := v.(type) {
	case output.Verbatim:
		if part.Text = string(v); v == "" {
			return nil
		}
	case []output.Record:
		if len(v) == 0 {
			return nil
		}
		for i, column := range v[0].Names {
			part.Columns = append(part.Columns, reportColumn{reportNames[column], columnKind(v[0].Values[i])})
		}
		for _, one := range v {
			var row []string
			for i := range one.Values {
				row = append(row, reportCell(one.Names[i], one.Values[i]))
			}
			part.Rows = append(part.Rows, row)
		}
	case output.Record:
		for i, name := range v.Names {
			switch inner := v.Values[i].(type) {
			case output.Record, []output.Record, output.Verbatim:
				all = append(all, reportParts(name, inner)...)
			case output.Lines:
				if len(inner) == 0 {
					inner = output.Lines{"–"}
				}
				part.Fields = append(part.Fields, reportField{reportNames[name], inner})
			case []string:
				if len(inner) == 0 {
					inner = []string{"–"}
				}
				part.Fields = append(part.Fields, reportField{reportNames[name], inner})
			default:
				part.Fields = append(part.Fields, reportField{reportNames[name], []string{reportCell(name, inner)}})
			}
		}
	}
	return append([]reportPart{part}, all...)
}

func columnKind(v any) string {
	switch v.(type) {
	case string, []string:
		return "text"
	case []byte:
		return "text hash"
	case tx.Day:
		return "text day"
	}
	return "number"
}

// reportCell is cell, with the meaning of a reason or another fixed word in both languages.
func reportCell(name string, v any) string {
	switch word, _ := v.(string); {
	case name == "corrected":
		return word + " " + correctiontext.Chinese.Kind(word)
	case v == captable.NoCap, v == captable.NotCounted:
		return output.Cell(v) + " " + reportValues[output.Cell(v)]
	case name == "status", name == "market":
		return word + " " + reportValues[word]
	}
	if name == "reason" {
		for _, r := range tx.Reasons() {
			if r.String() == v {
				return r.String() + " " + r.TextChinese() + " " + r.Text()
			}
		}
	}
	if name == "entry" { // a number to look up
		if v == uint64(0) {
			return "–"
		}
		return output.Cell(v)
	}
	switch v := v.(type) {
	case uint64:
		return amount.Grouped(int64(v))
	case int64:
		return amount.Grouped(v)
	}
	return output.Cell(v)
}
