package ccer

import (
	"crypto/sha256"
	"fmt"

	"carbonledger/state/formula"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/methodology"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var methodologyRules = []*rule.Rule{
	{
		Operation: "PublishMethodology", Chinese: "发布方法学", English: "publication of a methodology",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut: wayout.Amend("PublishMethodology").
			Note("as a new version for later projects", "新版本仅适用于此后的项目"),
		Effects:  effect.SetRules,
		Audience: rule.Everybody,
		Says: `publish the methodology {Code} {Version} {"Name"} for field {Field} by document {Document}, in force from {From}` +
			`[ until {Until}][, replacing {Replaces}], with the text {TextSha256}` +
			"[\ncrediting period: at least {LeastYears} years][\ncrediting period: at most {MostYears} years]" +
			"[\ngreen certificates are subtracted from {CertificateInput}]{Inputs}{Conditions}{Steps}{Limits}",
		SaysChinese: `依据文件{Document}发布方法学{Code} {Version} {"ChineseName"}（领域{Field}），自{From}起生效[，至{Until}止][，替代{Replaces}]，` +
			"文本{TextSha256}[\n计入期不少于{LeastYears}年][\n计入期不超过{MostYears}年]" +
			"[\n自{CertificateInput}扣除绿证电量]{Inputs}{Conditions}{Steps}{Limits}",
		Fields: limitFields(map[string]rule.Field{}),
		Source: measures + ", Art. 8",
		Promise: "Publishes a version of a methodology: at most 64 inputs, 32 conditions and 64 steps. Its formulas never change, and a " +
			"project keeps the version under which it was published. From version 3 on, every number needs a unit and a range.",
		Reasons: []tx.Reason{tx.BadDocument, tx.FileMissing, tx.BadMethodology, tx.MethodologyExists, tx.MethodologyNotInForce, tx.BadFormula},
		Run:     rule.By((*tx.Operation).GetPublishMethodology, publishMethodology),
	},
	{
		Operation: "SetGridFactor", Chinese: "发布电网排放因子", English: "publication of grid factors",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut: wayout.Amend("SetGridFactor").Note("for reports that are not yet attested", "限于尚未核查的报告").
			Or(wayout.Correct("CorrectProject").
				Note("for each project with attested reports", "已核查的报告按项目分别办理")),
		Effects:  effect.SetRules,
		Audience: rule.Everybody,
		Says: "set the factors of the grid {Grid} for {Year} by document {Document}: operating margin {OperatingMargin}, " +
			"build margin {BuildMargin} tCO2/MWh",
		SaysChinese: "依据文件{Document}发布{Grid}电网{Year}年排放因子：电量边际{OperatingMargin}，容量边际{BuildMargin} tCO2/MWh",
		Command: rule.Command{
			Use: "ccer grid-factor {Grid} --year {Year|calendar year; it also holds for later years that have none} " +
				"--om {OperatingMargin|operating margin in tCO2/MWh} --bm {BuildMargin|build margin in tCO2/MWh} " +
				"--document {Document|number of the notice}",
			Short:   "Publish a regional grid's emission factors (ministry)",
			Example: "east --year 2023 --om 0.7703 --bm 0.2030 --document N-17 --cosign ministry-2.key",
			By:      "ministry", Heading: "Authorities",
		},
		Source:  "CCER methodologies for grid-connected power",
		Promise: "Publishes or corrects a grid's factors for a year. Reports that are already attested keep theirs.",
		Reasons: []tx.Reason{tx.BadDocument, tx.BadValue},
		Run:     rule.By((*tx.Operation).GetSetGridFactor, setGridFactor),
	},
}

// firstGridYear bounds the search for the latest earlier factor.
const firstGridYear tx.Year = 2000

const maxCreditingYears = 100

// needHash refuses a missing SHA-256, and names its document.
func needHash(hash []byte, document string) *tx.Rejection {
	if len(hash) != sha256.Size {
		return rule.About(tx.FileMissing, document)
	}
	return nil
}

func publishMethodology(x *rule.Tx, o *tx.PublishMethodology) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if n := needHash(o.TextSha256, "text"); n != nil {
		return n
	}
	switch {
	case !rule.ValidID(o.Code) || !rule.ValidID(o.Version) || !rule.ValidID(o.Field) || o.Name == "":
		return rule.About(tx.BadMethodology, "code, version, field or name")
	case !o.From.Valid() || o.Until != 0 && (!o.Until.Valid() || o.Until < o.From):
		return rule.About(tx.BadMethodology, "days in force")
	case max(o.LeastYears, o.MostYears) > maxCreditingYears || o.MostYears != 0 && o.MostYears < o.LeastYears:
		return rule.About(tx.BadMethodology, "crediting years")
	}
	c, _ := methodologyAt(x, o.Code, o.Version)
	if c.Exists() {
		return rule.About(tx.MethodologyExists, o.Code+" "+o.Version)
	}
	replaced, old := methodologyAt(x, o.Code, o.Replaces)
	if o.Replaces != "" && !replaced.Exists() {
		return rule.About(tx.MethodologyNotInForce, o.Code+" "+o.Replaces)
	}
	if n := checkTerms(x, o); n != nil {
		return n
	}
	for _, in := range o.Inputs { // a constant has no range that could give its unit
		if x.Version >= limitsSince && in.Source == tx.ConstantInput && in.Unit == "" {
			return rule.About(tx.BadMethodology, "the constant "+in.Name+" needs a unit")
		}
	}
	// Past this point the methodology is published.
	if last := addDays(o.From, -1); replaced.Exists() && (old.Terms.Until == 0 || last < old.Terms.Until) {
		old.Terms.Until = last
		x.SetMessage(replaced, old)
	}
	x.SetMessage(c, &tx.Methodology{Terms: *o, Published: x.Today()})
	return nil
}

func inForce(m *tx.Methodology, day tx.Day) bool {
	return m.Published != 0 && m.Terms.From <= day && (m.Terms.Until == 0 || day <= m.Terms.Until)
}

// termsOf returns the methodology of a project without compiling it.
func termsOf(x *rule.Tx, design *tx.PublishProject) *tx.PublishMethodology {
	_, m := methodologyAt(x, design.Methodology, design.Version)
	return &m.Terms
}

// methodologyOf returns the methodology of a project, which compiled when it was published.
func methodologyOf(x *rule.Tx, design *tx.PublishProject) (*tx.PublishMethodology, *methodology.Methodology) {
	terms := termsOf(x, design)
	compiled, n := methodology.CompileMetered(terms, &x.Meter)
	if n != nil {
		panic(fmt.Sprintf("state: the stored methodology %s does not compile: %v", design.Methodology, n))
	}
	return terms, compiled
}

func setGridFactor(x *rule.Tx, o *tx.SetGridFactor) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	factor := func(text string) bool {
		number, err := formula.ParseFiled(text)
		return err == nil && number.Sign() >= 0
	}
	switch {
	case !rule.ValidID(o.Grid):
		return rule.About(tx.BadValue, "grid")
	case o.Year < firstGridYear || o.Year > x.Today().Year():
		return rule.About(tx.BadValue, "year")
	case !factor(o.OperatingMargin):
		return rule.About(tx.BadValue, "om")
	case !factor(o.BuildMargin):
		return rule.About(tx.BadValue, "bm")
	}
	// Past this point the factors are set.
	c, old := rule.Read[tx.SetGridFactor](x, rule.YearPartyKey(x.Key(), rangeGridFactor, o.Year, o.Grid))
	if c.Exists() {
		correction.Record(x, tx.CorrectionRecord{
			Public: true, Kind: "grid-factor", Subject: o.Grid, Year: o.Year, OriginalDocument: old.Document, Document: o.Document,
			Changes: []tx.ValueChange{
				correction.Text("operating-margin", old.OperatingMargin, o.OperatingMargin),
				correction.Text("build-margin", old.BuildMargin, o.BuildMargin),
			},
		})
	}
	x.SetMessage(c, o)
	return nil
}

// gridFactor returns a grid's factors of a year, else of the latest earlier year, else nil.
func gridFactor(x *rule.Tx, grid string, year tx.Year) *tx.SetGridFactor {
	for ; year >= firstGridYear; year-- {
		if c, factor := rule.Read[tx.SetGridFactor](x, rule.YearPartyKey(x.Key(), rangeGridFactor, year, grid)); c.Exists() {
			return factor
		}
	}
	return nil
}
