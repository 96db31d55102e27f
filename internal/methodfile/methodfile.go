// Package methodfile translates files of CCER methodologies into the operations that publish them. It includes a file
// with the 18 methodologies that were in force at the end of 2025. docs/reference/methodologies.md has the format.
package methodfile

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/internal/jsonfile"
	"carbonledger/tx"
)

// MaxBytes bounds a file.
const MaxBytes = 1 << 20

//go:embed methodologies.json
var bundled []byte

// File is a translated file. Its operations lack the hash of the official text; its grid factors lack year and document.
type File struct {
	Methodologies []tx.PublishMethodology
	GridFactors   []tx.SetGridFactor
}

// Bundled returns the methodologies that come with the program.
func Bundled() *File {
	f, err := Parse(bundled)
	if err != nil {
		panic(err) // the file is embedded, and a test reads it
	}
	return f
}

// Find returns the last methodology with a code.
func (f *File) Find(code string) (*tx.PublishMethodology, error) {
	var codes []string
	for i := range slices.Backward(f.Methodologies) {
		if strings.EqualFold(f.Methodologies[i].Code, code) {
			return &f.Methodologies[i], nil
		}
		codes = append(codes, f.Methodologies[i].Code)
	}
	slices.Sort(codes)
	return nil, fmt.Errorf("there is no methodology %q: use one of %s", code, strings.Join(codes, ", "))
}

// Grid returns a grid's factors, or nil.
func (f *File) Grid(name string) *tx.SetGridFactor {
	if i := slices.IndexFunc(f.GridFactors, func(g tx.SetGridFactor) bool { return g.Grid == name }); i >= 0 {
		return &f.GridFactors[i]
	}
	return nil
}

// note is a key that is only for people. Keys that are not declared are refused, because a misspelt one would
// silently drop a condition.
type note = json.RawMessage

type document struct {
	About, Drafts, Fields, Expressions, Limits note
	WholeTonnes                                note `json:"whole_tonnes"`
	InForce                                    note `json:"in_force"`
	GridFactors                                struct {
		Unit, Edition, Source, Coast note
		Grids                        map[string]struct{ OM, BM json.Number }
	} `json:"grid_factors"`
	Methodologies []entry
}

type entry struct {
	Code, Version, Name, Chinese, Field, Certificates string
	Notice                                            struct {
		Number    string
		InForce   string `json:"in_force"`
		OnWebsite note   `json:"on_website"`
		IssuedBy  note   `json:"issued_by"`
		Address   note
	}
	Crediting struct {
		Least                  uint32 `json:"years_at_least"`
		Most                   uint32 `json:"years_at_most"`
		Begins, Within, Source note
	}
	Conditions []condition
	Parameters []parameter
	Steps      []step
	Facts      []fact
	Checks     []check
	Tonnes     bounds

	Evidence, Additionality, Leakage, Online, Permanence note
	HoursLeftOut                                         note `json:"hours_left_out"`
}

type parameter struct {
	Name, Unit, Means         string
	Default                   json.Number
	Symbol, Monitored, Source note
	bounds
}

type step struct {
	Name, Unit, Is string
	SumOver        string `json:"sum_over"`
	Equation       note
}

// Parse translates a file in UTF-8.
func Parse(text []byte) (*File, error) {
	var d document
	if err := jsonfile.Decode(text, &d); err != nil {
		return nil, fmt.Errorf("%w; see docs/reference/methodologies.md for the format", err)
	}
	if len(d.Methodologies) == 0 {
		return nil, errors.New(`the file must be one JSON object with a list "methodologies"`)
	}
	f := new(File)
	for i := range d.Methodologies {
		o, field, err := d.Methodologies[i].translate()
		if err != nil {
			return nil, jsonfile.Locate(text, &d, fmt.Sprintf("methodologies[%d]%s", i+1, field), err)
		}
		f.Methodologies = append(f.Methodologies, *o)
	}
	for _, name := range slices.Sorted(maps.Keys(d.GridFactors.Grids)) {
		g := d.GridFactors.Grids[name]
		f.GridFactors = append(f.GridFactors, tx.SetGridFactor{Grid: name, OperatingMargin: g.OM.String(), BuildMargin: g.BM.String()})
	}
	return f, nil
}

// translate returns the operation, or an error and the field that it is about.
func (e *entry) translate() (_ *tx.PublishMethodology, field string, _ error) {
	from, err := tx.ParseDay(e.Notice.InForce)
	if err != nil {
		return nil, ".notice.in_force", err
	}
	o := &tx.PublishMethodology{
		Code: e.Code, Version: e.Version, Name: e.Name, ChineseName: e.Chinese, Field: e.Field, From: from,
		LeastYears: e.Crediting.Least, MostYears: e.Crediting.Most, Document: e.Notice.Number,
	}
	switch e.Certificates {
	case "choice":
		o.CertificateInput = "exported_mwh"
	case "":
	default:
		return nil, ".certificates", fmt.Errorf(`%q is not valid here: use "choice", or leave it out`, e.Certificates)
	}
	for _, p := range e.Parameters {
		o.Inputs = append(o.Inputs, p.inputs()...)
	}
	for i := range e.Conditions {
		c := &e.Conditions[i]
		holds, err := c.formula(o, c.YearCountsZero, false)
		if err != nil {
			return nil, fmt.Sprintf(".conditions[%d]", i+1), err
		}
		o.Conditions = append(o.Conditions, tx.MethodologyCondition{Name: c.Reason, Holds: holds, YearCountsZero: c.YearCountsZero, Text: c.Text})
	}
	for _, s := range e.Steps {
		if s.SumOver != "" {
			s.Is = fmt.Sprintf("total(%s, %s)", s.SumOver, s.Is)
		}
		o.Steps = append(o.Steps, tx.MethodologyStep{Name: s.Name, Formula: s.Is, Unit: s.Unit})
	}
	o.Limits, err = e.limits(o.Inputs)
	return o, "", err
}

// fuelItem are the inputs of an item of a list. Every list is one of fuels.
var fuelItem = []tx.MethodologyInput{
	{Name: "fuel", Source: tx.OptionalInput, Type: tx.TextType, Meaning: "a label"},
	{Name: "amount", Source: tx.MonitoredInput, Meaning: "burnt, by calibrated meters, in t or 10^4 Nm3"},
	{Name: "uncalibrated", Source: tx.OptionalInput, Meaning: "burnt while the meter was not calibrated"},
	{Name: "error", Source: tx.OptionalInput, Unit: "1", Meaning: "greatest permissible error of the meter"},
	{Name: "ncv", Source: tx.MonitoredInput, Meaning: "net calorific value, in GJ for each unit of the amount"},
	{Name: "carbon", Source: tx.MonitoredInput, Unit: "tC/GJ", Meaning: "carbon content"},
	{Name: "oxidation", Source: tx.MonitoredInput, Unit: "1", Meaning: "share that is oxidised"},
}

func (p *parameter) inputs() []tx.MethodologyInput {
	in := tx.MethodologyInput{Name: p.Name, Source: tx.MonitoredInput, Unit: p.Unit, Meaning: p.Means}
	switch {
	case p.Unit == "list":
		items := slices.Clone(fuelItem)
		for i := range items {
			items[i].List = cmp.Or(p.Name, "?")
		}
		return items
	case p.Name == "om" || p.Name == "bm":
		in.Source = tx.GridInput
	case p.Default == "0":
		in.Source = tx.OptionalInput
	case p.Default != "":
		in.Source, in.Value = tx.ConstantInput, p.Default.String()
	}
	return []tx.MethodologyInput{in}
}
