package genesis

import (
	"fmt"
	"slices"

	"carbonledger/state"
	"carbonledger/tx"
)

// parameters validates the document's market parameters and adds them to f. It applies the ledger's own checks early,
// so that an error can name the line.
func (b *builder) parameters(d *Document, f *tx.Founding) {
	for i, p := range d.Parameters {
		at := func(field string) string { return fmt.Sprintf("parameters[%d].%s", i, field) }
		day, err := tx.ParseDay(p.From)
		b.check(at("from"), err)
		wrongName, wrongValue := state.CheckParameter(f, p.Name, p.Value)
		b.check(at("name"), wrongName)
		b.check(at("value"), wrongValue)
		if p.Name == "sites.acknowledged" && p.Value == "2" && d.votingSites() < 2 {
			b.bad(at("value"), "2 needs voters at two sites, and all are at one: use 1, or give another site a voter")
		}
		b.once(at("name"), "parameter", p.Name+" from "+p.From)
		f.Parameters = append(f.Parameters, tx.SetParameter{Name: p.Name, From: day, Value: p.Value})
	}
}

func (d *Document) votingSites() int {
	sites := map[string]bool{}
	for _, v := range d.Validators {
		if v.Voter == nil || *v.Voter {
			sites[v.Site] = true
		}
	}
	return len(sites)
}

// onePerson reports whether the document has a script clock and turns on the parameter one.person, which waives the
// rule that an institution needs a second signer.
func (d *Document) onePerson() bool {
	return d.Clock == ScriptClock && slices.ContainsFunc(d.Parameters, func(p Parameter) bool { return p.Name == "one.person" && p.Value == "on" })
}
