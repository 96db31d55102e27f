package emission

import (
	"crypto/sha256"
	"strings"
	"sync"

	"carbonledger/internal/sector"
	"carbonledger/state/edition"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// accounting has, for each sector, a digest of what in an edition decides a facility's verified year. Benchmarks,
// deadlines, labels and rules that only flag a filing are not part of it.
type accounting map[tx.Sector][sha256.Size]byte

// accountings caches by the hash of an edition's content. An entry is smaller than the edition's own record.
var accountings sync.Map

func accountingOf(x *rule.Tx, year tx.Year, number uint32) accounting {
	record := get[tx.Edition](x, key(rangeEdition, year, number))
	if a, ok := accountings.Load(string(record.Sha256)); ok {
		return a.(accounting)
	}
	var content tx.EditionContent
	rule.Decode(joinPages(x, record), &content)
	a := accounting{}
	for _, s := range sector.IDs() {
		a[s] = sha256.Sum256(rule.Encode(nil, accountingPart(&content, s)))
	}
	accountings.Store(string(record.Sha256), a)
	return a
}

// lookups returns, for each call of table in formulas, the constant beginning of the factor's name. It may be empty.
func lookups(formulas string) (prefixes []string) {
	const space = " \t\r\n"
	for _, rest := range strings.Split(formulas, "table")[1:] {
		argument, isCall := strings.CutPrefix(strings.TrimLeft(rest, space), "(")
		if !isCall {
			continue
		}
		prefix := ""
		if text, quoted := strings.CutPrefix(strings.TrimLeft(argument, space), "'"); quoted {
			prefix, _, _ = strings.Cut(text, "'")
		}
		prefixes = append(prefixes, prefix)
	}
	return prefixes
}

// accountingPart returns the forms of a sector, with the factors and limits that they can read.
func accountingPart(c *tx.EditionContent, s tx.Sector) *tx.EditionContent {
	part, prefix := new(tx.EditionContent), edition.SectorName(s)+"."
	var formulas []string
	for _, form := range formsOf(c, prefix) {
		short := tx.EditionForm{Id: form.Id, Key: form.Key, Steps: form.Steps}
		for _, f := range form.Fields {
			f.English, f.Chinese, f.Unit, f.Planned = "", "", "", false
			short.Fields = append(short.Fields, f)
			if f.Id == "peak_factor" {
				part.Peak = c.Peak
			}
		}
		for _, step := range form.Steps {
			formulas = append(formulas, step.When, step.Is)
		}
		for _, r := range form.Rules {
			if r.Severity == tx.SeverityStop {
				short.Rules, formulas = append(short.Rules, tx.EditionRule{When: r.When, Holds: r.Holds}), append(formulas, r.When, r.Holds)
			}
		}
		part.Forms = append(part.Forms, short)
	}
	text := strings.Join(formulas, "\n")
	read := map[string]bool{prefix: true} // the ledger itself reads factors of the sector
	for _, name := range lookups(text) {
		read[name] = true
	}
	for _, f := range c.Factors {
		for end := range len(f.Field) + 1 {
			if read[f.Field[:end]] {
				part.Factors = append(part.Factors, f)
				break
			}
		}
	}
	for _, l := range c.Limits {
		if strings.Contains(text, "limit."+l.Field) {
			part.Limits = append(part.Limits, l)
		}
	}
	return part
}

// formsOf returns the forms whose ids have a prefix, and those of their lists' items.
func formsOf(c *tx.EditionContent, prefix string) (forms []*tx.EditionForm) {
	others := map[string]*tx.EditionForm{}
	for i := range c.Forms {
		if form := &c.Forms[i]; strings.HasPrefix(form.Id, prefix) {
			forms = append(forms, form)
		} else {
			others[form.Id] = form
		}
	}
	for i := 0; i < len(forms); i++ {
		for _, f := range forms[i].Fields {
			if form := others[f.Items]; form != nil {
				forms = append(forms, form)
				delete(others, f.Items)
			}
		}
	}
	return forms
}
