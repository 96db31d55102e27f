package state_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/internal/sector"
	"carbonledger/state/edition"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

var bundledEditions sync.Map // by year

// bundledEdition is shared by all tests, which must not change it.
func (s *script) bundledEdition(year tx.Year) *edition.Edition {
	if e, ok := bundledEditions.Load(year); ok {
		return e.(*edition.Edition)
	}
	content, err := editionfile.Build(editionfile.Bundled(), year)
	s.must(err)
	e, err := edition.Compile(content)
	s.must(err)
	bundledEditions.Store(year, e)
	return e
}

// edition publishes the bundled edition of a year, and answers with the receipt of its last page. Each line of input
// changes it: "step FORM NAME FORMULA" comes first in its form, "stop FORM FORMULA" is a rule, "drop FORM NAME" removes
// steps or a rule, "factor ID VALUE" replaces a factor, and "sector NAME" gives a sector the forms of aluminium.
//
// New and small plants are special cases only if the command has the argument "special".
func (s *script) edition(d *datadriven.TestData) string {
	answer := s.apply(s.editionBlock(d))
	_, last, _ := strings.Cut(answer[strings.LastIndex(answer, " ministry edition-"):], ": ")
	return last
}

func (s *script) editionBlock(d *datadriven.TestData) []byte {
	encoded, err := s.bundledEdition(tx.Year(whole(d.CmdArgs[0].Key))).Content.Marshal()
	s.must(err)
	content := new(tx.EditionContent)
	s.must(content.Unmarshal(encoded))
	e, err := edition.Compile(content)
	s.must(err)
	if !d.HasArg("special") {
		emissionsample.AllowShortYears(content)
	}
	for line := range strings.Lines(d.Input) {
		w := strings.Fields(line)
		switch form := e.Form(w[1]); w[0] {
		case "step":
			form.Steps = slices.Insert(form.Steps, 0, tx.EditionStep{Name: w[2], Is: strings.Join(w[3:], " ")})
		case "stop":
			form.Rules = append(form.Rules, tx.EditionRule{Id: w[1] + ".99", Holds: strings.Join(w[2:], " "), Severity: tx.SeverityStop})
		case "drop":
			form.Steps = slices.DeleteFunc(form.Steps, func(s tx.EditionStep) bool { return s.Name == w[2] })
			form.Rules = slices.DeleteFunc(form.Rules, func(r tx.EditionRule) bool { return r.Id == w[2] })
		case "sector":
			copyAluminium(content, sectorNamed(w[1]))
		case "factor":
			e.Content.Factors[slices.IndexFunc(e.Content.Factors, func(f tx.FiledValue) bool { return f.Field == w[1] })].Value = w[2]
		}
	}
	set, pages, err := editionfile.Publish(e.Content, "edition")
	s.must(err)
	all := []tx.Operation{op(&tx.Operation_SetEdition{SetEdition: set})}
	for _, page := range pages {
		all = append(all, op(&tx.Operation_AddEditionPage{AddEditionPage: page}))
	}
	b := tx.Block{Proposer: "n1", AppliedHash: make([]byte, 32)}
	for i := range all {
		body := &tx.Body{ChainId: s.f.ChainID, Party: "ministry", Reference: fmt.Sprint("edition-", s.index, "-", i), Operations: all[i : i+1]}
		raw, err := tx.NewTransaction(s.f.Hash, body, s.keysOf("ministry")...)
		s.must(err)
		b.Transactions = append(b.Transactions, raw)
	}
	raw, err := b.Marshal()
	s.must(err)
	return raw
}

func copyAluminium(c *tx.EditionContent, to tx.Sector) {
	rename := strings.NewReplacer("aluminium.potline", sector.Of(to).Forms()[0], "aluminium", sector.Of(to).Name).Replace
	for _, form := range c.Forms {
		if !strings.HasPrefix(form.Id, "aluminium.") {
			continue
		}
		form.Id, form.Fields, form.Rules = rename(form.Id), slices.Clone(form.Fields), slices.Clone(form.Rules)
		for i := range form.Fields {
			form.Fields[i].Items = rename(form.Fields[i].Items)
		}
		for i := range form.Rules {
			form.Rules[i].Id = rename(form.Rules[i].Id)
		}
		c.Forms = append(c.Forms, form)
	}
	for _, d := range c.Deadlines {
		if d.Sector == tx.Aluminium {
			d.Sector = to
			c.Deadlines = append(c.Deadlines, d)
		}
	}
}

// setEmissionField reads the fields of emission operations that a line cannot spell out. A file is its name, and
// "nohash" is one without a hash. Lists have commas between their items and colons between an item's parts.
func setEmissionField(field any, text string) bool {
	file := func(name string) tx.FileDigest {
		if name == "nohash" {
			return tx.FileDigest{Name: name, Length: 1}
		}
		return emissionsample.File(name)
	}
	for item := range strings.SplitSeq(text, ",") {
		part := append(strings.Split(item, ":"), "", "", "", "")
		switch to := field.(type) {
		case *tx.FileDigest:
			*to = file(item)
		case **tx.FileDigest:
			*to = new(file(item))
		case *[]tx.FileDigest:
			*to = append(*to, file(item))
		case *[][]byte:
			*to = append(*to, file(item).Sha256)
		case *[]tx.FacilityValues: // FACILITY:FIELD:VALUE
			*to = append(*to, tx.FacilityValues{Facility: part[0], Values: []tx.FiledValue{{Field: part[1], Value: part[2]}}})
		case *[]tx.ValueCorrection: // FACILITY:MONTH:FIELD:VALUE:REASON
			*to = append(*to, tx.ValueCorrection{Facility: part[0], Month: uint32(whole(part[1])), Field: part[2], Value: part[3], Reason: part[4]})
		case *[]tx.TableEntry: // ENTITY[:SHARE[:province]]
			*to = append(*to, tx.TableEntry{Entity: part[0], Share: uint32(whole("0" + part[1])), ToProvince: part[2] != ""})
		default:
			return false
		}
	}
	return true
}

// emissionOperation reads the operations that begin as an invented plant's. set=FIELD:VALUE,… changes its values; an
// empty value leaves the field out. IssueTable takes the hash of the table as the last block left it.
func (s *script) emissionOperation(verb string, a map[string]string) (tx.Operation, bool) {
	if !slices.Contains([]string{"set-facility", "file-plan", "file-evidence", "issue-table"}, verb) {
		return tx.Operation{}, false
	}
	year := tx.Year(whole(a["year"]))
	plant := emissionsample.Plant{ID: cmp.Or(a["facility"], "u1"), Sector: sectorNamed(cmp.Or(a["sector"], "power")), Size: 600}
	declared := plant.Sector
	if declared > tx.Aluminium {
		plant.Sector = tx.Aluminium
	}
	plant.Excess = whole("0" + a["excess"])
	changes := emissionsample.Values(strings.NewReplacer(",", " ", ":", "=").Replace(a["set"]))
	switch verb {
	case "set-facility":
		o := plant.Facility(year)
		o.Origin, o.Sector = a["origin"], declared
		for _, c := range changes {
			if o.Values = slices.DeleteFunc(o.Values, func(v tx.FiledValue) bool { return v.Field == c.Field }); c.Value != "" {
				o.Values = append(o.Values, c)
			}
		}
		return op(&tx.Operation_SetFacility{SetFacility: o}), true
	case "file-plan":
		var sectors []tx.Sector
		var copied []tx.EditionField
		for name := range strings.SplitSeq(cmp.Or(a["sector"], "power"), ",") {
			sectors = append(sectors, sectorNamed(name))
			for _, p := range s.bundledEdition(year).Parameters([]tx.Sector{tx.Aluminium}) {
				if p.Id = strings.Replace(p.Id, "aluminium", name, 1); sectorNamed(name) > tx.Aluminium {
					copied = append(copied, p)
				}
			}
		}
		o := emissionsample.Plan(year, append(s.bundledEdition(year).Parameters(sectors), copied...))
		o.Origin = a["origin"]
		setEmissionField(&o.File, cmp.Or(a["file"], "plan"))
		o.Reason, o.Items[0].Method = a["reason"], cmp.Or(a["method"], "measured")
		o.Items = slices.DeleteFunc(o.Items, func(p tx.PlanItem) bool { return p.Parameter == a["without"] })
		return op(&tx.Operation_FilePlan{FilePlan: o}), true
	case "file-evidence":
		o := plant.Month(year, 12)
		o.Origin = a["origin"]
		o.Month, o.Finding = uint32(whole(cmp.Or(a["month"], "12"))), uint32(whole("0"+a["finding"]))
		for _, r := range o.Readings { // December's values, with a sample of the month itself
			for i := range r.Facts {
				r.Facts[i].Value = strings.Replace(r.Facts[i].Value, "-12-", fmt.Sprintf("-%02d-", o.Month), 1)
			}
		}
		changeReadings(o, changes, a)
		return op(&tx.Operation_FileEvidence{FileEvidence: o}), true
	}
	o := &tx.IssueTable{Year: year, Table: uint32(whole(a["n"]))}
	v, err := s.ledger.View()
	s.must(err)
	tables, _, _, err := v.AllocationTables(year, o.Table, "", 1)
	s.must(err)
	s.must(v.Close())
	if _, other := a["other-hash"]; len(tables) > 0 && !other {
		o.TableSha256 = tables[0].Sha256
	}
	return op(&tx.Operation_IssueTable{IssueTable: o}), true
}

func changeReadings(o *tx.FileEvidence, changes []tx.FiledValue, a map[string]string) {
	for _, c := range changes {
		switch i := slices.IndexFunc(o.Readings, func(r tx.Reading) bool { return r.Field == c.Field }); {
		case i < 0:
			o.Readings = append(o.Readings, tx.Reading{Field: c.Field, Value: c.Value})
		case c.Value == "":
			o.Readings = slices.Delete(o.Readings, i, i+1)
		default:
			o.Readings[i].Value = c.Value
		}
	}
	last := &o.Readings[len(o.Readings)-1]
	if name, given := a["file"]; given {
		if last.Files = nil; name != "" {
			setEmissionField(&last.Files, name)
		}
	}
	if a["laboratory"] != "" {
		last.Facts = append(last.Facts, tx.FiledValue{Field: "laboratory", Value: a["laboratory"]})
	}
}

// firm shows where a firm's data year stands: "firm ENTITY YEAR".
func (s *script) firm(d *datadriven.TestData) string {
	entity, year := d.CmdArgs[0].Key, tx.Year(whole(d.CmdArgs[1].Key))
	v, err := s.ledger.View()
	s.must(err)
	defer func() { s.must(v.Close()) }()
	y, err := v.EmissionYear(year, entity)
	s.must(err)
	findings, _, _, err := v.Findings(year, entity, "", false, "", 100)
	s.must(err)
	p := &y.Progress
	if p.Next == "release" { // version 2 lacks this step, and scripts run on both versions
		p.Next = "done"
	}
	out := fmt.Sprintf("next %s, months %d of %d, overdue %v, reported %d, verified %d\n", p.Next, p.MonthsFiled, p.MonthsDue, p.Overdue, p.Reported, p.Verified)
	if p.Unreleased > 0 {
		out += fmt.Sprintf("unreleased: %d\n", p.Unreleased)
	}
	if p.Stale != "" {
		out += "stale: " + p.Stale + "\n"
	}
	for _, f := range findings {
		out += fmt.Sprintf("finding %d: %s at %s, answered %t, closed %t\n", f.Number, f.Rule+f.Reviewer, f.CurrentTier, f.Answered != 0, f.Closed != 0)
	}
	for _, t := range y.Tables {
		out += fmt.Sprintf("table %d: %s of %d t\n", t.Number, t.Stage, t.Rows[0].Tonnes)
	}
	return out
}

// readers shows a firm's public enrolment, and which of some parties are its delegates: "readers ENTITY YEAR PARTY…".
func (s *script) readers(d *datadriven.TestData) string {
	entity, year := d.CmdArgs[0].Key, tx.Year(whole(d.CmdArgs[1].Key))
	v, err := s.ledger.View()
	s.must(err)
	defer func() { s.must(v.Close()) }()
	var out string
	for _, region := range []string{"hubei", "hunan"} {
		all, _, _, err := v.Enrolments(year, region, "", 100)
		s.must(err)
		for _, e := range all {
			if e.Entity == entity {
				out += fmt.Sprintf("listed by %s: region %s, city %q, %v\n", region, e.Region, e.City, e.Sectors)
			}
		}
	}
	for _, reader := range d.CmdArgs[2:] {
		is, err := v.IsEmissionDelegate(year, entity, reader.Key)
		s.must(err)
		out += fmt.Sprintf("%s reads: %t\n", reader.Key, is)
	}
	return out
}
