package emission

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// A value's period is a month, or says what else it belongs to.
const (
	periodFacility = "facility"
	periodPlan     = "plan"
	periodYear     = "year"
)

// Fields that a sheet has besides those of the edition's forms.
const fieldDataYear, fieldSector = "data_year", "sector"

// A month's opening stock is the closing stock of the month before.
const openingStock, closingStock = "stock_start", "stock_end"

// sheet is a firm's data year as its spreadsheet has it.
type sheet struct {
	// origin is the merged firm for which the sheet is filed, if any.
	origin     string
	path       string
	edition    *edition.Edition
	year       tx.Year
	facilities []*sheetFacility
	plan       []tx.PlanItem
	// cells says where each value stands, or would stand.
	cells map[place]cell
	// remarks say what was not read or written, and what was assumed.
	remarks []bilingual.Text
	// assumed are the notes of the last trial on the desk.
	assumed []bilingual.Text
}

type place struct{ facility, period, field string }

// cell is a cell of a table. The zero value is none.
type cell struct {
	table.Row
	column string
}

func (c cell) filled() bool { return c.column != "" && c.Has(c.column) }

type sheetFacility struct {
	tx.SetFacility
	months [12][]tx.Reading
	stated []tx.FiledValue
	// items and usual are for writing: the fuels, materials and processes that get rows, and the values and facts
	// that hold for every month.
	items []string
	usual []tx.Reading
}

func (s *sheet) facility(id string) *sheetFacility {
	if i := slices.IndexFunc(s.facilities, func(f *sheetFacility) bool { return f.Facility == id }); i >= 0 {
		return s.facilities[i]
	}
	return nil
}

func (s *sheet) sectors() (all []tx.Sector) {
	for _, f := range s.facilities {
		if !slices.Contains(all, f.Sector) {
			all = append(all, f.Sector)
		}
	}
	return all
}

// planned returns the plan's entry for a parameter, or an empty one.
func (s *sheet) planned(parameter string) tx.PlanItem {
	if i := slices.IndexFunc(s.plan, func(p tx.PlanItem) bool { return p.Parameter == parameter }); i >= 0 {
		return s.plan[i]
	}
	return tx.PlanItem{}
}

// readingOf returns the reading with a path, or nil.
func readingOf(readings []tx.Reading, path string) *tx.Reading {
	if i := slices.IndexFunc(readings, func(r tx.Reading) bool { return r.Field == path }); i >= 0 {
		return &readings[i]
	}
	return nil
}

// pathOf returns the path of a field of an item, or of the month itself.
func pathOf(item, name string) string { return strings.TrimPrefix(item+"."+name, ".") }

func formOf(e *edition.Edition, sector tx.Sector, period string) *tx.EditionForm {
	facility, month, year := e.Forms(sector)
	return cmp.Or(map[string]*tx.EditionForm{periodFacility: facility, periodYear: year}[period], month)
}

// findField follows a path such as fuels.coke.bought to a field that a firm files, and returns it with its form.
func findField(e *edition.Edition, form *tx.EditionForm, path string) (*tx.EditionForm, *tx.EditionField) {
	return emissionname.Follow(e, form, path, tx.OriginStated)
}
