package emissions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// readCompanyYear is what the ledger has of a company's data year. Company, verifier and province see the same parts of it.
type companyYear struct {
	*tx.EmissionYear
	company  string
	year     tx.Year
	evidence []tx.Evidence
	// loaded are the facilities whose months are in evidence.
	loaded []string
	// edition is the newest one, and number its number.
	edition *edition.Edition
	number  uint32
}

// readCompanyYear reads a year with all its months. It returns nil after a failed query.
func readCompanyYear(v *core.Visit, company string, year tx.Year) *companyYear {
	y := yearWithoutMonths(v, company, year)
	if y == nil {
		return nil
	}
	for _, f := range y.Facilities {
		y.loaded = append(y.loaded, f.Id)
	}
	y.evidence = filedMonths(v, y.company, year, "")
	if v.Err != nil {
		return nil
	}
	return y
}

func yearWithoutMonths(v *core.Visit, company string, year tx.Year) *companyYear {
	out, err := domain.Emissions(v).GetEmissionYear(v.Ctx, &emissions.GetEmissionYearRequest{Year: year, Party: company})
	v.Fail(err)
	if err != nil {
		return nil
	}
	return withEdition(v, &out.Firm)
}

// enrolledYear is yearWithoutMonths, for which a missing enrolment or edition is no failure.
func enrolledYear(v *core.Visit, company string, year tx.Year) *companyYear {
	if v.Err != nil || company == "" || v.Head.ProtocolVersion < 2 {
		return nil
	}
	y := yearWithoutMonths(v, company, year)
	if api.IsNotFound(v.Err) {
		v.Err = nil
	}
	return y
}

func withEdition(v *core.Visit, record *tx.EmissionYear) *companyYear {
	y := &companyYear{EmissionYear: record, company: record.Progress.Enrolment.Entity, year: record.Progress.Enrolment.Year}
	v.Fail(emissionyear.CheckSectors(record))
	y.edition, y.number = domain.NumberedEdition(v, y.year, 0)
	if v.Err != nil {
		return nil
	}
	return y
}

// filedMonths lists those of a facility, or of all.
func filedMonths(v *core.Visit, company string, year tx.Year, facility string) []tx.Evidence {
	return core.List(v, domain.Emissions(v).ListEvidence, &emissions.ListEvidenceRequest{Year: year, Party: company, Facility: facility},
		(*emissions.ListEvidenceResponse).GetEvidence)
}

func loadFacility(v *core.Visit, y *companyYear, id string) {
	if y.facility(id) != nil && !slices.Contains(y.loaded, id) {
		y.loaded, y.evidence = append(y.loaded, id), append(y.evidence, filedMonths(v, y.company, y.year, id)...)
	}
}

func loadGrid(v *core.Visit, y *companyYear, f *tx.Facility) *facilityGrid {
	loadFacility(v, y, f.Id)
	return y.grid(f)
}

func (y *companyYear) annuals() []*edition.Annual {
	return emissionyear.Annuals(y.Facilities, y.evidence, y.Report.GetFiling().Facilities)
}

// mostRechecked is the number of monthly values above which pages compute only what the ledger does not have: the tonnes
// of a new result. For the largest company, more would take over half of the time that a page has.
const mostRechecked = 20_000

func (y *companyYear) large() bool {
	values := 0
	for i := range y.evidence {
		values += len(y.evidence[i].Readings)
	}
	return values > mostRechecked
}

// facility returns nil for one that is not declared.
func (y *companyYear) facility(id string) *tx.Facility {
	if i := slices.IndexFunc(y.Facilities, func(f tx.Facility) bool { return f.Id == id }); i >= 0 {
		return &y.Facilities[i]
	}
	return nil
}

// newest returns the newest verification, or nil.
func (y *companyYear) newest() *tx.VerificationReport {
	if len(y.Verifications) == 0 {
		return nil
	}
	return &y.Verifications[len(y.Verifications)-1]
}

// confirmedOf returns the binding verification, or nil.
func confirmedOf(y *tx.EmissionYear) *tx.VerificationReport {
	for i := range slices.Backward(y.Verifications) {
		if y.Verifications[i].Confirmed != 0 {
			return &y.Verifications[i]
		}
	}
	return nil
}

// facilityPrefix starts the field of a correction of a facility's own data.
const facilityPrefix = "facility."

// input finds a value's field by the place that a correction would give it.
func (y *companyYear) input(facility string, month uint32, field string) emissionname.Input {
	f := y.facility(facility)
	if f == nil {
		return emissionname.Input{Path: field}
	}
	own, monthly, yearly := y.edition.Forms(f.Sector)
	if month != 0 {
		return emissionname.At(y.edition, monthly, field)
	} else if path, ok := strings.CutPrefix(field, facilityPrefix); ok {
		return emissionname.At(y.edition, own, path)
	}
	return emissionname.At(y.edition, yearly, field)
}

// filedValue shows a value with its unit.
func filedValue(v *core.Visit, in emissionname.Input, value string) string {
	if value == "" {
		return page.None
	}
	return in.Show(value).In(v.Language)
}

// valueCells returns a value's label, and the value with its correction in the newest verification.
func valueCells(v *core.Visit, y *companyYear, facility string, month uint32, field, value string) (string, page.Cell) {
	in := y.input(facility, month, field)
	cell := page.Cell{Text: filedValue(v, in, value)}
	for _, c := range y.newest().GetCorrections() {
		if c.Facility == facility && c.Month == month && c.Field == field {
			cell.Note = v.T("核查更正：%v（%v）\n", "Corrected by the verification body: %v (%v)\n", correctedValue(v, in, c.Value), c.Reason)
		}
	}
	return v.Label(in.Label()), cell
}

func yearFiles(v *core.Visit, y *companyYear, files ...tx.FileDigest) page.Cell {
	return page.Cell{Links: domain.FileLinks(v, fileref.FirmYear(y.company, y.year), files...)}
}

// addYearPart adds tabs for the parts of a year, and the part that the address names.
func addYearPart(v *core.Visit, p *page.Page, y *companyYear) {
	if y == nil {
		return
	}
	tabs := &page.Tabs{Label: v.T("内容", "Part")}
	p.Add(tabs)
	if v.In.Values.Get(core.DownloadKey) == "months" {
		v.In.Values.Set("part", "months")
	}
	for _, part := range []struct {
		id     string
		name   page.Text
		blocks func(*core.Visit, *companyYear) []page.Block
	}{
		{"", text("存证与核查", "Evidence and verification"), evidencePart},
		{"months", text("存证记录", "Filings"), monthsPart},
		{"facilities", text("生产设施", "Facilities"), facilitiesPart},
		{"plan", text("质量控制方案", "Quality-control plan"), planPart},
		{"report", text("年度报告", "Annual report"), reportPart},
	} {
		link := page.Link{Text: part.name.In(v.Language), Href: companyYearLink(v, y.company, y.year, "part", part.id),
			Current: v.In.Values.Get("part") == part.id}
		tabs.Links = append(tabs.Links, link)
		if !link.Current {
			continue
		}
		blocks := part.blocks(v, y)
		p.Add(blocks...)
		if len(blocks) == 0 {
			p.Add(page.Paragraph(v.T("尚未提交。", "Not filed yet.")))
		}
	}
}

// monthsPart lists the filed months of all facilities.
func monthsPart(v *core.Visit, y *companyYear) []page.Block {
	months := v.Table(text("月度存证", "Monthly evidence"),
		text("设施与月份|排放量（吨）|触发规则|存证日|版本", "Facility and month|Emissions (t)|Rules broken|Filed|Version"))
	for _, m := range filedMonths(v, y.company, y.year, "") {
		name, key := monthName(v, m.Facility, m.Month), fmt.Sprintf("%s/%d", m.Facility, m.Month)
		whole, _, _ := strings.Cut(edition.ValueOf(m.Computed, "emission"), ".")
		tonnes, _ := parse.Tonnes(whole) // none counts as 0
		months.Row(page.Link{Text: name, Href: companyYearLink(v, y.company, y.year, "month", key)}, tonnes, len(m.Flags), m.Filed, m.Version)
	}
	return []page.Block{v.Downloadable("months", months)}
}

func monthName(v *core.Visit, facility string, month uint32) string {
	if month == 0 {
		return v.T("%v，全年", "%v, year", facility)
	}
	return v.T("%v，%v月", "%v, month %v", facility, month)
}

func readingsTable(v *core.Visit, y *companyYear, title string, m *tx.Evidence) *page.Table {
	t := v.Table(text(title, title), text("参数|填报值|获取方式|佐证文件", "Field|Filed value|How it was found|Files"))
	for _, r := range m.Readings {
		var facts []string
		for _, f := range r.Facts {
			in := emissionname.At(y.edition, y.edition.Form("value"), f.Field)
			facts = append(facts, v.T("%v：%v", "%v: %v", v.Label(in.Label()), filedValue(v, in, f.Value)))
		}
		label, value := valueCells(v, y, m.Facility, m.Month, r.Field, r.Value)
		for _, flag := range m.Flags {
			if rule := y.edition.Rule(flag.Rule); flag.Path == r.Field {
				value.Note += v.T(rule.GetChinese(), rule.GetEnglish()) + "\n"
			}
		}
		if v.Is(domain.Reviewers...) {
			value.Links = []page.Link{raiseLink(v, y, gridPlace{m.Facility, m.Month, r.Field, ""})}
		}
		t.Row(label, value, page.Cell{Note: strings.Join(facts, "\n")}, yearFiles(v, y, r.Files...))
	}
	return t
}

// valuesTable lists those of a facility's values without a month that the edition labels. Others are intermediate results.
func valuesTable(v *core.Visit, y *companyYear, facility string, sector tx.Sector, prefix string, values []tx.FiledValue) *page.Table {
	title := v.T("%v（%v）", "%v (%v)", facility, v.Term(sector))
	t := v.Table(text(title, title), text("参数|数值", "Field|Value"))
	for _, value := range values {
		if y.facility(facility) == nil || y.input(facility, 0, prefix+value.Field).Field.GetChinese() != "" {
			t.Row(valueCells(v, y, facility, 0, prefix+value.Field, value.Value))
		}
	}
	return t
}

func facilitiesPart(v *core.Visit, y *companyYear) (blocks []page.Block) {
	for _, f := range y.Facilities {
		blocks = append(blocks, valuesTable(v, y, f.Id, f.Sector, facilityPrefix, slices.Concat(f.Values, f.Computed)))
	}
	return blocks
}

// recordTable lists pairs of labels and values, without empty texts. Unlike page.Facts, it can link to files.
func recordTable(v *core.Visit, title string, pairs ...any) *page.Table {
	t := v.Table(text(title, title), text("项目|内容", "Item|Content"))
	for pair := range slices.Chunk(pairs, 2) {
		if value, isText := pair[1].(string); !isText || value != "" {
			t.Row(pair...)
		}
	}
	return t
}

func planPart(v *core.Visit, y *companyYear) []page.Block {
	if y.Plan == nil {
		return nil
	}
	names := map[string]string{}
	for _, p := range y.edition.Parameters([]tx.Sector{tx.Power, tx.Steel, tx.Cement, tx.Aluminium}) {
		names[p.Id] = v.T(emissionname.Parameter(&p), term.Capitalize(emissionname.EnglishParameter(&p)))
	}
	t := v.Table(text("参数的确定方法", "How each parameter is determined"),
		text("参数|获取方式|数据来源|优先序|计量设备|缺失处理", "Parameter|Method|Source|Rank|Meter|If data are missing"))
	for _, item := range y.Plan.Items {
		t.Row(cmp.Or(names[item.Parameter], item.Parameter), v.T(emissionname.Word(item.Method), item.Method), item.Source, item.Rank,
			cmp.Or(item.Meter, page.None), item.MissingRule)
	}
	return []page.Block{recordTable(v, v.T("数据质量控制方案（第%v版）", "Quality-control plan, version %v", y.Plan.Version),
		v.T("首次提交日", "First filed"), y.Plan.Filed,
		v.T("修订理由", "Reason for the revision"), y.Plan.Reason,
		v.T("文件", "File"), yearFiles(v, y, y.Plan.File)), t}
}

func reportPart(v *core.Visit, y *companyYear) []page.Block {
	r := y.Report
	if r == nil {
		return nil
	}
	writer := r.Filing.Writer
	if r.WriterCorrection != nil {
		writer = r.WriterCorrection.Writer
	}
	blocks := []page.Block{recordTable(v, v.T("年度排放报告（第%v版）", "Annual report, version %v", r.Version),
		v.T("报告排放量", "Reported"), v.Show(r.Tonnes),
		v.T("首次提交日", "First filed"), r.Filed,
		v.T("编制机构", "Written by"), v.Name(cmp.Or(writer, y.company)),
		v.T("说明", "Explanation"), r.Filing.Explanation,
		v.T("文件", "File"), yearFiles(v, y, r.Filing.File))}
	for _, result := range r.Results {
		blocks = append(blocks, valuesTable(v, y, result.Facility, result.Sector, "", result.Values))
	}
	return blocks
}
