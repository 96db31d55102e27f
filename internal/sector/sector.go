// Package sector has the table of the market's sectors. Their names, parsers and parameters follow from it.
package sector

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Sector is a row of the table.
type Sector struct {
	ID      tx.Sector
	Chinese string
	// Aliases are the other words that people may type, and the industry codes of GB/T 4754, separated by spaces.
	Aliases string
	// Facility ends the ID of the form that describes a facility. The default is "facility".
	Facility string
	// Pre, Final and CarryBase are for allocation.pre.NAME, allocation.final.NAME and carryover.base.NAME.
	Pre, Final, CarryBase Default

	// Name is the word in parameters, forms and files. It follows from the enumeration.
	Name string
	// Since is the first protocol version that has the sector. It follows from the version table.
	Since uint32
}

// Default is the default value of a parameter, and who published it.
type Default struct{ Value, Source string }

var all = complete(table)

// complete fills in what follows from the enumeration.
func complete(rows []Sector) []Sector {
	added := tx.Additions()
	for i := range rows {
		s := &rows[i]
		s.Name = strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(s.ID.String(), "SECTOR_"), "_", "-"))
		s.Since = max(1, added["Sector."+s.ID.String()])
		s.Facility = cmp.Or(s.Facility, "facility")
	}
	return rows
}

// All returns the rows in the order of their numbers. The caller must not change them.
func All() []Sector { return all }

// Of returns a sector's row. It is empty if the sector is unspecified, or of a later release.
func Of(id tx.Sector) Sector {
	if id < 1 || int(id) > len(all) {
		return Sector{}
	}
	return all[id-1]
}

// OfCompany is Of, but a company without a sector counts as power: it was listed before there were other sectors.
func OfCompany(id tx.Sector) Sector { return Of(cmp.Or(id, tx.Power)) }

// InVersion returns the rows that a protocol version has.
func InVersion(version uint32) []Sector {
	return slices.DeleteFunc(slices.Clone(all), func(s Sector) bool { return s.Since > version })
}

// Original reports whether protocol version 1 has the sector. Only those have forms in every edition, and take part in
// every year. Any other only reports until it has a share of a year's allocation.
func (s Sector) Original() bool { return s.Since == 1 }

// Named returns the sector with exactly this name.
func Named(name string) (Sector, bool) {
	i := slices.IndexFunc(all, func(s Sector) bool { return s.Name == name })
	return Of(tx.Sector(i + 1)), i >= 0
}

// English is the name in a sentence.
func (s Sector) English() string { return strings.ReplaceAll(s.Name, "-", " ") }

// Forms returns the IDs of the forms of a facility, its months and its year.
func (s Sector) Forms() []string {
	return []string{s.Name + "." + s.Facility, s.Name + ".month", s.Name + ".year"}
}

// IDs lists all sectors.
func IDs() (ids []tx.Sector) {
	for _, s := range all {
		ids = append(ids, s.ID)
	}
	return ids
}

// Names lists the names of some rows.
func Names(rows []Sector) (names []string) {
	for _, s := range rows {
		names = append(names, s.Name)
	}
	return names
}

// Choices writes the names of some rows as "steel, cement or aluminium".
func Choices(rows []Sector) string { return List(rows, "or") }

// List is Choices with another conjunction.
func List(rows []Sector, conjunction string) string {
	names := Names(rows)
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " " + conjunction + " " + names[last]
}

// AddNames adds the sectors to a table of names by enumeration value, and returns it.
func AddNames(names map[any]bilingual.Text) map[any]bilingual.Text {
	for _, s := range all {
		names[s.ID] = bilingual.Pair(s.Chinese, s.English())
	}
	return names
}

// AddChinese adds the sectors to a table of Chinese words by name, and returns it.
func AddChinese(words map[string]string) map[string]string {
	for _, s := range all {
		words[s.Name] = s.Chinese
	}
	return words
}

// ByIntensity returns the rows of the sectors that have a balance point: all but power, which has benchmarks.
func ByIntensity() []Sector { return all[1:] }
