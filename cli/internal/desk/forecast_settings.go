package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// change adds a row for a setting, unless it stays as it is.
func (f *forecast) change(party, name, before, after string) {
	if after != "" && after != before {
		f.settings = append(f.settings, []any{f.rowName(party, name), cmp.Or(before, page.None), after})
	}
}

func (f *forecast) setting(message any) {
	switch v := f.v; o := message.(type) {
	case *tx.ChangeAccount:
		f.accountDetails(o)
	case *tx.RestrictAccount:
		if p := f.record(o.Party); p.Id != "" {
			f.change(p.Id, v.T("账户限制", "Restriction"), v.Term(p.Restriction), v.Term(o.Restriction))
		}
	case *tx.SetParameter:
		v.attempt(func() {
			if r, s := f.reader(), v.parameter(o.Name); s != nil && v.err == nil {
				before := s.On(max(o.From, v.head.Day))
				f.change(v.self.Id, r.Parameter(o.Name), r.ParameterValue(o.Name, before), r.ParameterValue(o.Name, o.Value))
			}
		})
	case *tx.SetPolicy:
		p, before := f.record(f.party), v.T("账本规定的最低人数", "The ledger's minimum")
		if i := slices.IndexFunc(p.Policies, func(p tx.Policy) bool { return p.Operation == o.Operation }); i >= 0 {
			before = v.Show(p.Policies[i].Persons)
		}
		if len(p.Keys) > 0 { // or else the policies are hidden too
			f.change(p.Id, v.T("须签署人数", "People who must sign"), before, v.Show(o.Persons))
		}
	case *tx.SetKeyLimit:
		f.keyLimits(o)
	case *tx.SetKeyRights:
		for _, k := range f.record(f.party).Keys {
			if r := f.reader(); k.Key.Equal(&o.Key) {
				f.change(f.party, v.T("权限", "Rights"), r.Rights(k.Rights), r.Rights(o.Rights))
			}
		}
	case *tx.RecoverKeys:
		var before, after []string
		for _, k := range f.record(o.Party).Keys {
			if k.RevokedHeight == 0 {
				before = append(before, cmp.Or(strings.TrimPrefix(k.Person, k.Key.String()), v.T("未具名", "Not named")))
			}
		}
		for _, k := range o.Keys {
			after = append(after, cmp.Or(k.Person, v.T("未具名", "Not named")))
		}
		if before != nil {
			f.change(o.Party, v.T("密钥持有人", "People with a key"), strings.Join(before,
				v.T("、", ", ")), strings.Join(after, v.T("、", ", ")))
		}
	}
}

func (f *forecast) accountDetails(o *tx.ChangeAccount) {
	v, p := f.v, f.record(o.Party)
	if p.Id == "" {
		return
	}
	sectors := func(first tx.Sector, more []tx.Sector) string {
		var names []string
		for _, s := range append([]tx.Sector{first}, more...) {
			if s != tx.SectorUnspecified {
				names = append(names, v.Term(s))
			}
		}
		return strings.Join(names, v.T("、", ", "))
	}
	f.change(p.Id, v.T("名称", "Name"), p.Name, o.Name)
	f.change(p.Id, v.T("省级主管部门", "Province"), f.Account(p.Region), f.Account(o.Region))
	f.change(p.Id, v.T("统一社会信用代码", "Unified social credit code"), p.USCC, o.USCC)
	f.change(p.Id, v.T("行业", "Sector"), sectors(p.Sector, p.MoreSectors), sectors(o.Sector, o.MoreSectors))
	f.change(p.Id, v.T("联系方式", "Contact"), p.Contact, o.Contact)
}

func (f *forecast) keyLimits(o *tx.SetKeyLimit) {
	show := func(limit any) string {
		if limit == tx.Tonnes(0) || limit == tx.Fen(0) {
			return f.v.T("不限", "No limit")
		}
		return f.v.Show(limit)
	}
	change := func(zh, en string, before, after any) { f.change(f.party, f.v.T(zh, en), show(before), show(after)) }
	for _, k := range f.record(f.party).Keys {
		if k.Key.Equal(&o.Key) {
			change("单笔数量限额", "Tonnes in one transaction", k.Limit.GetTonnes(), o.Tonnes)
			change("单笔金额限额", "Amount in one transaction", k.Limit.GetAmount(), o.Amount)
			change("单日数量限额", "Tonnes in one day", k.Limit.GetDayTonnes(), o.DayTonnes)
			change("单日金额限额", "Amount in one day", k.Limit.GetDayAmount(), o.DayAmount)
		}
	}
}
