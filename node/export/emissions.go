package export

import (
	"cmp"
	"encoding/hex"
	"maps"
	"regexp"
	"strconv"
	"strings"

	"carbonledger/tx"
)

func init() {
	maps.Copy(titles, map[string]string{
		"entities": "单位名录", "emissions": "核查排放量", "evidence": "月度存证", "findings": "问题", "bodies": "技术服务机构", "enforcement": "处理决定",
		"verifier_values": "核查修正值",
	})
	maps.Copy(headings, map[string]string{
		"city": "市级主管部门账户", "enrolled": "列入日期", "ended": "已移出", "document": "文件号", "body": "技术服务机构", "computed": "由账本计算",
		"facility": "设施", "month": "月份", "field": "字段", "origin": "获取方式", "meter": "计量设备", "files": "文件及SHA-256", "filed": "存证日",
		"finding": "问题编号", "raised_by": "规则或审核人", "text": "内容", "raised": "提出日期", "answer": "答复", "conclusion": "结论", "closed_on": "关闭日期",
		"record": "记录类别", "result": "结果", "until": "恢复从业日", "by": "作出机关", "offence": "违法行为", "fine_yuan": "罚款（元）",
		"order": "责令改正事项", "due_on": "履行期限", "reviewer_file": "审核人附件及SHA-256", "answer_files": "答复附件及SHA-256",
		"numeric_value": "数值", "verification": "核查序号", "confirmed": "确认日",
		"overdue": "逾期未履行", "enforcement.kind": "技术服务机构类别",
	})
}

type entity struct {
	Year     ordinal `parquet:"year"`
	Party    string  `parquet:"party"`
	Name     string  `parquet:"name"`
	USCC     string  `parquet:"uscc"`
	Region   string  `parquet:"region,dict"`
	City     string  `parquet:"city,dict"`
	Sector   string  `parquet:"sector,dict"`
	Enrolled *int32  `parquet:"enrolled,optional,date"`
	Ended    bool    `parquet:"ended"`
	Document string  `parquet:"document"`
	Body     string  `parquet:"body,dict"`
}

// verifiedEmission is a firm's verified emissions of a year, typed or computed.
type verifiedEmission struct {
	Year     ordinal   `parquet:"year"`
	Party    string    `parquet:"party"`
	Name     string    `parquet:"name"`
	Province string    `parquet:"province,dict"`
	Tonnes   tx.Tonnes `parquet:"tonnes"`
	Body     string    `parquet:"body,dict"`
	Computed bool      `parquet:"computed"`
	SHA256   string    `parquet:"sha256"`
}

// evidence is a filed value of a month, or the month's computed emissions.
type evidence struct {
	Year     ordinal  `parquet:"year"`
	Party    string   `parquet:"party,dict"`
	Facility string   `parquet:"facility,dict"`
	Month    ordinal  `parquet:"month"`
	Field    string   `parquet:"field,dict"`
	Value    string   `parquet:"value"`
	Origin   string   `parquet:"origin,dict"`
	Meter    string   `parquet:"meter,dict"`
	Files    string   `parquet:"files"`
	Filed    *int32   `parquet:"filed,optional,date"`
	Number   *float64 `parquet:"numeric_value,optional"`
}

// verifierValue is a value that the confirmed verification uses instead of the filed one. Month 0 is the whole year.
type verifierValue struct {
	Year     ordinal `parquet:"year"`
	Party    string  `parquet:"party,dict"`
	Facility string  `parquet:"facility,dict"`
	Month    ordinal `parquet:"month"`
	Field    string  `parquet:"field,dict"`
	// Value is empty if the verifier removed it.
	Value        string   `parquet:"value"`
	Number       *float64 `parquet:"numeric_value,optional"`
	Grounds      string   `parquet:"grounds"`
	Body         string   `parquet:"body,dict"`
	Verification ordinal  `parquet:"verification"`
	Confirmed    *int32   `parquet:"confirmed,optional,date"`
	Files        string   `parquet:"files"`
}

var decimalNumber = regexp.MustCompile(`^-?\d+(\.\d+)?$`)

// numberIn returns nil for a value that is a word or a date.
func numberIn(value string) *float64 {
	n, err := strconv.ParseFloat(value, 64)
	if err != nil || !decimalNumber.MatchString(value) {
		return nil
	}
	return &n
}

type finding struct {
	Year         ordinal `parquet:"year"`
	Party        string  `parquet:"party"`
	Finding      ordinal `parquet:"finding"`
	Facility     string  `parquet:"facility"`
	Month        ordinal `parquet:"month"`
	RaisedBy     string  `parquet:"raised_by,dict"`
	Text         string  `parquet:"text"`
	Raised       *int32  `parquet:"raised,optional,date"`
	Answer       string  `parquet:"answer"`
	ClosedOn     *int32  `parquet:"closed_on,optional,date"`
	Conclusion   string  `parquet:"conclusion"`
	ReviewerFile string  `parquet:"reviewer_file"`
	AnswerFiles  string  `parquet:"answer_files"`
}

// bodyRecord is a ban or an evaluation of a service body.
type bodyRecord struct {
	Body     string  `parquet:"body"`
	Name     string  `parquet:"name"`
	Kind     string  `parquet:"kind,dict"`
	Record   string  `parquet:"record,dict"`
	Result   string  `parquet:"result,dict"`
	Year     ordinal `parquet:"year"`
	Day      *int32  `parquet:"day,optional,date"`
	Until    *int32  `parquet:"until,optional,date"`
	By       string  `parquet:"by,dict"`
	Document string  `parquet:"document"`
}

type enforcement struct {
	Party    string  `parquet:"party"`
	Name     string  `parquet:"name"`
	Year     ordinal `parquet:"year"`
	Region   string  `parquet:"region,dict"`
	Document string  `parquet:"document"`
	Offence  string  `parquet:"offence,dict"`
	Fine     tx.Fen  `parquet:"fine_yuan,decimal(2:18)"`
	Order    string  `parquet:"order"`
	DueOn    *int32  `parquet:"due_on,optional,date"`
	State    string  `parquet:"state,dict"`
	ClosedOn *int32  `parquet:"closed_on,optional,date"`
	Files    string  `parquet:"files"`
	Overdue  bool    `parquet:"overdue"`
	Kind     string  `parquet:"kind,dict"`
}

// enumWord turns BAN_TERM_FIVE_YEARS into five-years.
func enumWord(value interface{ String() string }, prefix string) string {
	return strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(value.String(), prefix), "_", "-"))
}

// eachYear calls take with every item of the lists of all data years.
func eachYear[T any](e *export, of func(year tx.Year, after string, limit int) ([]T, int, string, error), take func(*T) error) error {
	for year := tx.Year(2019); year <= e.v.Head().Day.Year()+1; year++ {
		if err := list[T](func(after string, limit int) ([]T, int, string, error) { return of(year, after, limit) }).each(take); err != nil {
			return err
		}
	}
	return nil
}

func (e *export) eachEnrolment(take func(*tx.Enrolment) error) error {
	return eachYear(e, func(year tx.Year, after string, limit int) ([]tx.Enrolment, int, string, error) {
		return e.v.Enrolments(year, "", after, limit)
	}, take)
}

// emissionTables writes the tables of emission reporting.
func (e *export) emissionTables() error {
	for _, write := range []func() error{e.entities, e.evidence, e.verifierValues, e.findings, e.bodies, e.enforcement} {
		if err := write(); err != nil {
			return err
		}
	}
	return nil
}

// entities writes the yearly lists and all verified emissions.
func (e *export) entities() error {
	type firmYear struct {
		entity string
		year   tx.Year
	}
	enrolled := map[firmYear]bool{}
	err := writeTable(e, "entities", uncounted, func(take func(entity) error) error {
		return e.eachEnrolment(func(n *tx.Enrolment) error {
			p := e.partyOn(n.Entity, n.Day)
			enrolled[firmYear{n.Entity, n.Year}] = !n.Ended
			return take(entity{ordinal(n.Year), n.Entity, p.Name, p.USCC, n.Region, n.City, p.Sector, dateOf(n.Day), n.Ended, n.Document, n.Body})
		})
	})
	if err != nil {
		return err
	}
	return writeTable(e, "emissions", uncounted, func(take func(verifiedEmission) error) error {
		return eachYear(e, func(year tx.Year, after string, limit int) ([]tx.Verification, int, string, error) {
			return e.v.Verifications(year, "", after, limit)
		}, func(v *tx.Verification) error {
			p, computed := e.partyAt(v.Entity, v.Height), enrolled[firmYear{v.Entity, v.Year}]
			return take(verifiedEmission{ordinal(v.Year), v.Entity, p.Name, p.Province, v.Tonnes, v.Verifier, computed, hex.EncodeToString(v.ReportSha256)})
		})
	})
}

func valueOf(values []tx.FiledValue, field string) string {
	for _, v := range values {
		if v.Field == field {
			return v.Value
		}
	}
	return ""
}

func (e *export) evidence() error {
	return writeTable(e, "evidence", uncounted, func(take func(evidence) error) error {
		return e.eachEnrolment(func(n *tx.Enrolment) error {
			return list[tx.Evidence](func(after string, limit int) ([]tx.Evidence, int, string, error) {
				return e.v.Evidence(n.Year, n.Entity, "", 0, after, limit)
			}).each(func(month *tx.Evidence) error {
				e.advance(1)
				return takeMonth(month, take)
			})
		})
	})
}

// fileCell is a file's name and SHA-256, or empty for nil.
func fileCell(f *tx.FileDigest) string {
	if f == nil {
		return ""
	}
	return f.Name + " " + hex.EncodeToString(f.Sha256)
}

func filesCell(files []tx.FileDigest) string {
	var cells []string
	for i := range files {
		cells = append(cells, fileCell(&files[i]))
	}
	return strings.Join(cells, "; ")
}

func takeMonth(m *tx.Evidence, take func(evidence) error) error {
	row := evidence{Year: ordinal(m.Year), Party: m.Entity, Facility: m.Facility, Month: ordinal(m.Month), Filed: dateOf(m.Filed)}
	for _, r := range m.Readings {
		row.Field, row.Value, row.Number, row.Files = r.Field, r.Value, numberIn(r.Value), filesCell(r.Files)
		if row.Origin, row.Meter = valueOf(r.Facts, "method"), valueOf(r.Facts, "meter"); row.Origin == "" {
			row.Origin = "stated"
		}
		if err := take(row); err != nil {
			return err
		}
	}
	row.Field, row.Value, row.Origin, row.Meter, row.Files = "emission", valueOf(m.Computed, "emission"), "computed", "", ""
	row.Number = numberIn(row.Value)
	return take(row)
}

func (e *export) verifierValues() error {
	return writeTable(e, "verifier_values", uncounted, func(take func(verifierValue) error) error {
		return eachYear(e, func(year tx.Year, after string, limit int) ([]tx.VerificationReport, int, string, error) {
			return e.v.EmissionResults(year, "", "", after, limit)
		}, func(v *tx.VerificationReport) error {
			for _, c := range v.Corrections {
				err := take(verifierValue{
					Year: ordinal(v.Year), Party: v.Entity, Facility: c.Facility, Month: ordinal(c.Month), Field: c.Field,
					Value: c.Value, Number: numberIn(c.Value), Grounds: c.Reason, Body: v.Body, Verification: ordinal(v.Number),
					Confirmed: dateOf(v.Confirmed), Files: fileCell(&v.File),
				})
				if err != nil {
					return err
				}
			}
			return nil
		})
	})
}

func (e *export) findings() error {
	return writeTable(e, "findings", uncounted, func(take func(finding) error) error {
		return eachYear(e, func(year tx.Year, after string, limit int) ([]tx.Finding, int, string, error) {
			return e.v.Findings(year, "", "", false, after, limit)
		}, func(f *tx.Finding) error {
			return take(finding{
				ordinal(f.Year), f.Entity, ordinal(f.Number), f.Facility, ordinal(f.Month), f.Rule + f.Reviewer, f.Text, dateOf(f.Raised),
				f.Answer, dateOf(f.Closed), f.Conclusion, fileCell(f.ReviewerFile), filesCell(f.Files),
			})
		})
	})
}

func (e *export) bodies() error {
	return writeTable(e, "bodies", uncounted, func(take func(bodyRecord) error) error {
		err := list[tx.BodyBan](e.v.BodyBans).each(func(b *tx.BodyBan) error {
			return take(bodyRecord{
				Body: b.Ban.Body, Name: b.Ban.Name, Kind: enumWord(b.Ban.Kind, "BODY_KIND_"), Record: "ban", Result: enumWord(b.Ban.Term, "BAN_TERM_"),
				Year: ordinal(b.From.Year()), Day: dateOf(b.From), Until: dateOf(b.Until), Document: b.Ban.Document,
			})
		})
		if err != nil {
			return err
		}
		return list[tx.BodyEvaluation](e.v.BodyEvaluations).each(func(b *tx.BodyEvaluation) error {
			o := &b.Evaluation
			return take(bodyRecord{
				Body: o.Body, Name: o.Name, Kind: enumWord(o.Kind, "BODY_KIND_"), Record: "evaluation", Result: enumWord(o.Grade, "BODY_GRADE_"),
				Year: ordinal(o.Year), Day: dateOf(b.Day), By: b.By, Document: o.Document,
			})
		})
	})
}

func (e *export) enforcement() error {
	return writeTable(e, "enforcement", uncounted, func(take func(enforcement) error) error {
		return listOf(e.v.Enforcements).each(func(n *tx.Enforcement) error {
			d, kind := &n.Decision, ""
			if d.Kind != tx.BodyKindUnspecified {
				kind = enumWord(d.Kind, "BODY_KIND_")
			}
			return take(enforcement{
				d.Entity, cmp.Or(d.Name, e.partyOn(d.Entity, n.Recorded).Name), ordinal(d.Year), n.Region, d.Document,
				cmp.Or(d.OtherOffence, enumWord(d.Offence, "OFFENCE_")), d.Fine, d.Order, dateOf(d.Due), n.State(),
				dateOf(n.Closed), fileCell(d.File), n.Overdue(e.v.Head().Day), kind,
			})
		})
	})
}
