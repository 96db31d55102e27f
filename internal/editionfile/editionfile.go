// Package editionfile builds an edition from JSON files: the bundled ones, or a draft that the ministry has edited.
// Validators never run it: they get the result as pages. docs/reference/editions.md describes the files.
package editionfile

import (
	"cmp"
	"crypto/sha256"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/jsonfile"
	"carbonledger/internal/sector"
	"carbonledger/internal/textfile"
	"carbonledger/tx"
)

//go:embed data/*.json
var bundled embed.FS

// Bundled returns the files that come with the program. They cover the data years from 2023 on, and have
// allocation figures up to 2026.
func Bundled() fs.FS {
	files, _ := fs.Sub(bundled, "data")
	return files
}

const (
	maxFileBytes = 4 << 20
	// pageBytes keeps a page's transaction small enough for a receipt file.
	pageBytes = 36_000
)

type field struct {
	ID, Unit, How, Need, En, Zh string
	Min, Max                    json.Number
	Decimals                    uint32
	Priority                    []string
}

type form struct {
	ID     string
	Key    []string
	Fields []field
}

type factor struct {
	ID       string
	Value    any
	From, To tx.Year
}

type steps struct {
	Lists        map[string]string
	Ledger, Told []string
	Steps        []tx.EditionStep
}

type check struct {
	ID, Record, When, Holds, Severity, En, Zh string
	Passes, Fails                             map[string]any
}

// Source is the content of the five files.
type Source struct {
	// Warnings names each field that was ignored and is not a known annotation.
	Warnings []error

	forms   struct{ Records []form }
	steps   struct{ Records map[string]steps }
	factors struct {
		Factors  []factor
		Calendar []struct {
			DataYear            tx.Year `json:"data_year"`
			Sector, Step, Until string
		}
	}
	checks struct {
		Parameters map[string]struct{ Default string }
		Rules      []check
	}
	additions struct {
		Factors []factor
		Records []form
		Words   map[string][]string
	}
}

// Read reads forms.json, steps.json, factors.json, checks.json and additions.json.
func Read(files fs.FS) (*Source, error) {
	s := new(Source)
	return s, errors.Join(
		s.read(files, "forms.json", &s.forms, nil), s.read(files, "steps.json", &s.steps, nil),
		s.read(files, "factors.json", &s.factors, &s.factors.Factors), s.read(files, "checks.json", &s.checks, nil),
		s.read(files, "additions.json", &s.additions, &s.additions.Factors))
}

// The fields that only explain. They include all that any release has exported, so never remove one.
const (
	commonAnnotations = "about notation note comment source en zh "
	formAnnotations   = "counts key_parameters monthly_evidence power_formulas one_per sector code evidence "
	factorAnnotations = "fuel_states rounding sources special_cases unit_classes article basis sector unit "
)

var annotations = map[string]string{
	"forms.json": formAnnotations, "factors.json": factorAnnotations, "additions.json": formAnnotations + factorAnnotations,
	"checks.json": "severity meaning unit category parameters sector",
}

// read decodes a file, and checks the values of its factors, if it has any.
func (s *Source) read(files fs.FS, name string, into any, factors *[]factor) error {
	if info, err := fs.Stat(files, name); err != nil {
		return err
	} else if !info.Mode().IsRegular() || info.Size() > maxFileBytes {
		return fmt.Errorf("%s is not a regular file of at most %d MiB", name, maxFileBytes>>20)
	}
	raw, err := fs.ReadFile(files, name)
	if err != nil {
		return err
	}
	if raw, err = textfile.Decode(raw); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	warnings, err := jsonfile.DecodeAnnotated(raw, into, strings.Fields(commonAnnotations+annotations[name]))
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	for _, w := range warnings {
		s.Warnings = append(s.Warnings, bilingual.Errorf("%s：%w", "%s: %w", name, w))
	}
	if factors == nil {
		return nil
	}
	for i, f := range *factors {
		isText := f.ID == "peak.classes" || f.ID == "cap.gas.unit" || strings.HasPrefix(f.ID, "peak.formula.")
		if _, ok := parseNumber(fmt.Sprint(f.Value)); !ok && !isText {
			err = fmt.Errorf("the value of %s is not a decimal number or a fraction: write it like 0.85 or \"44/12\"", f.ID)
			return fmt.Errorf("%s: %w", name, jsonfile.Locate(raw, into, fmt.Sprintf("factors[%d].value", i+1), err))
		}
	}
	return nil
}

// Build reads the files and returns their Content for a data year.
func Build(files fs.FS, year tx.Year) (*tx.EditionContent, error) {
	s, err := Read(files)
	if err != nil {
		return nil, err
	}
	return s.Content(year)
}

// Content returns the edition of a data year. Its formulas are not checked: edition.Compile does that.
func (s *Source) Content(year tx.Year) (*tx.EditionContent, error) {
	c := &tx.EditionContent{Year: year}
	for _, f := range slices.Concat(s.factors.Factors, s.additions.Factors) {
		text := fmt.Sprint(f.Value)
		if _, ok := parseNumber(text); ok {
			c.Factors = append(c.Factors, tx.FiledValue{Field: f.ID, Value: text})
		}
	}
	for _, name := range sortedKeys(s.checks.Parameters) {
		c.Limits = append(c.Limits, tx.FiledValue{Field: strings.TrimPrefix(name, "limit."), Value: s.checks.Parameters[name].Default})
	}
	sectors, sectorErr := s.sectors()
	var peakErr, deadlineErr, formErr error
	c.Peak, peakErr = s.peakTable(year)
	c.Deadlines, deadlineErr = s.deadlines(year, sectors)
	c.Forms, formErr = s.buildForms()
	if err := errors.Join(sectorErr, peakErr, deadlineErr, formErr); err != nil {
		return nil, err
	}
	s.withholdAllocation(c, sectors)
	return c, nil
}

// sectors returns the sectors that every edition has, and those for which the files add forms.
func (s *Source) sectors() (all []sector.Sector, err error) {
	records := slices.Concat(s.forms.Records, s.additions.Records)
	for _, row := range sector.All() {
		needed := row.Forms()
		missing := slices.DeleteFunc(row.Forms(), func(id string) bool {
			return slices.ContainsFunc(records, func(f form) bool { return f.ID == id })
		})
		switch {
		case row.Original() || len(missing) == 0:
			all = append(all, row)
		case len(missing) < len(needed):
			return nil, fmt.Errorf("the record %s is missing: a sector needs %s", missing[0], strings.Join(needed, ", "))
		}
	}
	return all, nil
}

// names splits a list of sectors, however it is punctuated.
func names(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r != '-' && (r < 'a' || r > 'z') })
}

// deadlines takes the calendar's days, and for a step that it lacks the usual ones.
func (s *Source) deadlines(year tx.Year, sectors []sector.Sector) (all []tx.EditionDeadline, err error) {
	start := tx.Day(year) * 10000
	for _, row := range sectors {
		verification := start + 1_07_31
		if row.ID == tx.Power {
			verification = start + 1_06_30
		}
		for _, d := range []struct {
			step, inCalendar string
			day              tx.Day
		}{{"plan", "quality-control plan", start - 1_00_00 + 12_31}, {"report", "report", start + 1_03_31}, {"verification", "verification told", verification}} {
			for _, c := range s.factors.Calendar {
				if c.DataYear == year && c.Step == d.inCalendar && (c.Sector == "all" || slices.Contains(names(c.Sector), row.Name)) {
					if d.day, err = tx.ParseDay(c.Until); err != nil {
						return nil, fmt.Errorf("factors.json: calendar: %w", err)
					}
				}
			}
			all = append(all, tx.EditionDeadline{Step: d.step, Sector: row.ID, Day: d.day})
		}
	}
	return all, nil
}

// RunExamples runs each rule on its two records with an edition's TryRule or TrySteps, and returns how many rules there are.
func RunExamples[R ~map[string]any](s *Source, tryRule func(id string, record R) (ran, broken bool),
	trySteps func(form, when, holds string, record R) (ran, broken bool),
) (int, error) {
	var all []error
	for _, c := range s.checks.Rules {
		try := func(r R) (ran, broken bool) { return tryRule(c.ID, r) }
		if c.Severity == atPublication {
			try = func(r R) (ran, broken bool) { return trySteps(c.Record, c.When, c.Holds, r) }
			name, _, _ := strings.Cut(c.Holds, "==")
			inputs := Record[R](c.Passes)
			delete(inputs, strings.TrimSpace(name))
			if ran, broken := try(inputs); !ran || broken {
				all = append(all, fmt.Errorf("steps.json: the steps of %s disagree with rule %s: correct one of them", c.Record, c.ID))
			}
		}
		if ran, broken := try(Record[R](c.Passes)); !ran || broken {
			all = append(all, fmt.Errorf("checks.json: rule %s does not hold on its record \"passes\"", c.ID))
		}
		if _, broken := try(Record[R](c.Fails)); !broken {
			all = append(all, fmt.Errorf("checks.json: rule %s is not broken by its record \"fails\"", c.ID))
		}
	}
	return len(s.checks.Rules), errors.Join(all...)
}

// Record converts a JSON object that was decoded with UseNumber into a formula.Record. A string that looks like a
// number is one.
func Record[R ~map[string]any](object map[string]any) R {
	r := R{}
	for name, v := range object {
		switch v := v.(type) {
		case json.Number, string:
			text := fmt.Sprint(v)
			if n, ok := parseNumber(text); ok {
				r[formulaName(name)] = n
			} else {
				r[formulaName(name)] = text
			}
		case bool:
			r[name] = v
		case map[string]any:
			r[name] = Record[R](v)
		case []any:
			items := []R{}
			for _, item := range v {
				object, _ := item.(map[string]any)
				items = append(items, Record[R](object))
			}
			r[name] = items
		}
	}
	return r
}

var numberText = regexp.MustCompile(`^(-?\d{1,80}(?:\.\d{1,80})?)(?:/0*([1-9]\d{0,79}))?$`)

// parseNumber parses a decimal number or a fraction such as 44/12.
func parseNumber(text string) (*big.Rat, bool) {
	match := numberText.FindStringSubmatch(text)
	if match == nil {
		return nil, false
	}
	n, _ := new(big.Rat).SetString(match[1])
	divisor, _ := new(big.Rat).SetString(cmp.Or(match[2], "1"))
	return n.Quo(n, divisor), true
}

// Publish returns the operations that publish an edition: the announcement, and a page each.
func Publish(c *tx.EditionContent, document string) (*tx.SetEdition, []*tx.AddEditionPage, error) {
	raw, err := c.Marshal()
	if err != nil {
		return nil, nil, err
	}
	set := &tx.SetEdition{Year: c.Year, Document: document}
	var pages []*tx.AddEditionPage
	for page := range slices.Chunk(raw, pageBytes) {
		sum := sha256.Sum256(page)
		set.PageSha256, pages = append(set.PageSha256, sum[:]), append(pages, &tx.AddEditionPage{Year: set.Year, Page: page})
	}
	return set, pages, nil
}
