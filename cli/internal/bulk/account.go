package bulk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Accounts is a list of accounts to open.
var Accounts = &Kind{
	Done: "opened", Flags: []string{"role", "region", "sector", "document"}, row: accountRow,
	Columns: firmColumns("id",
		table.Column{Name: "role", Aliases: []string{"角色"}},
		documentColumn,
		table.Column{Name: "proven", Aliases: []string{"公钥及证明", "公钥", "keys"}, Required: true}),
}

// keys reads one key on each line, or keys with semicolons between. A person's name may contain spaces.
func (r *reader) keys(s string) ([]tx.ProvenKey, error) {
	all := strings.FieldsFunc(s, func(c rune) bool { return strings.ContainsRune("\n;；", c) })
	for i := range all {
		all[i] = parse.Trim(all[i])
	}
	keys, err := r.ParseKeys(all)
	if err != nil {
		err = bilingual.Errorf("公钥或其证明无效（%w）", "%w", err)
	}
	return keys, err
}

func accountRow(r *reader, row table.Row) (tx.Operation, bilingual.Text, bool) {
	before := r.Table.Problems.Count
	o := &tx.OpenAccount{
		USCC: table.Value(row, "uscc", parse.CreditCode), Name: table.Value(row, "name", parse.Name),
		Role: required(r, row, "role", parse.Role), Keys: table.Value(row, "proven", r.keys),
		Document: optional(r, row, "document", parse.Text),
	}
	o.Id = cmp.Or(table.Value(row, "id", parse.Party), o.USCC)
	if o.Role == tx.KeyEmittingEntity {
		o.Region = required(r, row, "region", r.regionID)
		// A blank cell in a sector column is more likely merged than meant as the default.
		read := optional[[]tx.Sector]
		if r.Table.Has("sector") {
			read = required[[]tx.Sector]
		}
		if all := read(r, row, "sector", sectors); all != nil {
			o.Sector, o.MoreSectors = all[0], all[1:]
		} else if !r.Table.Has("sector") {
			r.note(bilingual.Pair("未填写行业，将登记为发电", "without a sector, these will be power companies"), o.Id)
		}
	} else {
		o.Region = optional(r, row, "region", r.regionID)
	}
	key := bilingual.Plain(cmp.Or(o.USCC, o.Id))
	op := tx.Operation{Operation: &tx.Operation_OpenAccount{OpenAccount: o}}
	if r.Table.Problems.Count > before || row.Faulty() {
		return op, key, false
	}
	if o.Id == "" || o.Name == "" {
		row.Reject("", "账户须有名称，以及账户标识或统一社会信用代码",
			"an account needs a name, and an id or a credit code")
	}
	for _, taken := range []string{o.Id, o.USCC} {
		if p, err := r.directory.Find(taken); err == nil && (p.Id == taken || p.USCC == taken) {
			if !sameAccount(p, o) {
				row.Reject("", "%s属于账户%s（%s），但其信息或密钥不同",
					"%s belongs to the account %s, %s, whose details or keys differ", taken, p.Id, parse.Quote(p.Name))
			}
			return op, key, true
		}
	}
	return op, key, false
}

func sameAccount(p *tx.Party, o *tx.OpenAccount) bool {
	for i := range o.Keys {
		has := slices.ContainsFunc(p.Keys, func(k tx.KeyRecord) bool { return k.Key.Equal(&o.Keys[i].Key) })
		if !has && len(p.Keys) > 0 { // some readers are not shown keys
			return false
		}
	}
	sameSectors := o.Sector == tx.SectorUnspecified || p.Sector == o.Sector && slices.Equal(p.MoreSectors, o.MoreSectors)
	return p.Id == o.Id && p.Role == o.Role && p.Name == o.Name && p.USCC == o.USCC && p.Region == o.Region && sameSectors
}
