package sim

import (
	"strings"
	"unicode/utf8"

	"carbonledger/tx"
)

func (m *model) setGroup(o *tx.SetGroup) verdict {
	p := m.parties[o.Party]
	switch {
	case !document(o.Document):
		return refuse(tx.BadDocument)
	case !m.trader(o.Party):
		return refuse(tx.UnknownCounterparty)
	case utf8.RuneCountInString(o.Group) > 64 || strings.Trim(o.Group, " ") != o.Group:
		return refuse(tx.BadGroup)
	case o.Group == p.group:
		return refuse(tx.NothingChanged)
	}
	p.group = o.Group
	set(m, m.parties, p.id, p)
	return fine
}

func (w *workload) setGroup() request {
	group := pick(w, "north", "north", "south", "", " north", strings.Repeat("g", 65))
	return ask("registry", &tx.SetGroup{Party: w.holder(), Group: group, Document: w.document("letter")})
}
