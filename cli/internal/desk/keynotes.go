package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// keyNotes are what a signer must know about a draft's changes to keys and policies.
func (v *visit) keyNotes(d *draft.Draft) (notes []page.Block) {
	own := d.Parts[0].Body.Party == v.self.Id
	for _, op := range effective(d) {
		switch o := op.Operation.(type) {
		case *tx.Operation_OpenAccount:
			notes = append(notes, page.Facts{v.applicationCodeFact(o.OpenAccount)})
		case *tx.Operation_RecoverKeys:
			notes = append(notes, v.lostLimits(v.newLookup(d).record(o.RecoverKeys.Party).Keys, o.RecoverKeys.Keys)...)
		case *tx.Operation_SetKeyRights:
			if o.SetKeyRights.Key.Equal(new(v.ownKey())) && tx.Right(o.SetKeyRights.Rights)&tx.RightView == 0 {
				notes = append(notes, &page.Message{Tone: page.Bad,
					Title: v.T("此后您将无法在工作台上查看本单位的数据。", "After this, your desk can no longer show this account's data.")})
			}
		case *tx.Operation_SetPolicy:
			if own {
				notes = append(notes, page.Facts{{Label: v.T("适用范围", "Covers"), Value: v.coveredBy(o.SetPolicy.Operation)}})
			}
		case *tx.Operation_RevokeKey:
			if own && d.Route != draft.Send && v.signersWithout(o.RevokeKey.Key) < v.keySigners(v.self) {
				m := v.recoveryAdvice()
				m.Tone, m.Title = page.Bad, v.T("其余人员不足，须由旧密钥本身会签。如它已遗失：",
					"Too few others can, so the old key itself must sign this. If it is lost:")
				notes = append(notes, m)
			}
		}
	}
	if own {
		notes = append(notes, v.lostRights(d)...)
	}
	return notes
}

// keySigners is how many people a change of an account's keys needs at least. The ministry may require more.
func (v *visit) keySigners(p tx.Party) int {
	n := 1
	if p.Role.Institution() && v.parameters()["one.person"] != "on" {
		n = 2
	}
	for _, policy := range p.Policies {
		n = max(n, int(policy.Persons))
	}
	return n
}

func (v *visit) usable(k *tx.KeyRecord) bool {
	return k.RevokedHeight == 0 && (k.ValidUntil == 0 || k.ValidUntil >= v.head.Time)
}

// signersWithout counts the people who can sign such a change with other keys.
func (v *visit) signersWithout(key tx.PublicKey) int {
	people := map[string]bool{}
	for _, k := range v.self.Keys {
		if v.usable(&k) && tx.Right(k.Rights)&rule.Consenting != 0 && !k.Key.Equal(&key) {
			people[k.Person] = true
		}
	}
	return len(people)
}

// lostRights warns if a draft takes a right from its last holder, because nobody can grant a right that they lack.
func (v *visit) lostRights(d *draft.Draft) []page.Block {
	var lost uint32
	rights := map[string]uint32{}
	for _, k := range v.self.Keys {
		if v.usable(&k) {
			rights[k.Key.String()], lost = k.Rights, lost|k.Rights
		}
	}
	for _, op := range effective(d) {
		switch o := op.Operation.(type) {
		case *tx.Operation_AddKey:
			rights[o.AddKey.Key.Key.String()] = cmp.Or(o.AddKey.Key.Rights, uint32(tx.AllRights))
		case *tx.Operation_SetKeyRights:
			rights[o.SetKeyRights.Key.String()] = o.SetKeyRights.Rights
		case *tx.Operation_RevokeKey:
			delete(rights, o.RevokeKey.Key.String())
		}
	}
	for _, kept := range rights {
		lost &^= kept
	}
	if lost == 0 {
		return nil
	}
	return []page.Block{&page.Message{Tone: page.Bad,
		Title: v.T("此后本单位将无人具有以下权限：%v", "After this, nobody has these rights: %v", v.Label(tx.Right(lost))),
		Lines: []string{v.T("只有经注册登记机构会签才能恢复。如仍需要，请先授予一名同事。",
			"Only the registry's signature can restore them. If you still need them, give them to a colleague first.")}}}
}

// lostLimits warns if a recovery has no key in the name of a person with limits.
func (v *visit) lostLimits(before []tx.KeyRecord, after []tx.ProvenKey) []page.Block {
	var names []string
	for _, k := range before {
		if k.RevokedHeight == 0 && k.Limit != nil && !slices.ContainsFunc(after, func(n tx.ProvenKey) bool { return n.Person == k.Person }) {
			names = appendNew(names, v.holderOf(&k))
		}
	}
	if names == nil {
		return nil
	}
	return []page.Block{&page.Message{Tone: page.Bad,
		Title: v.T("%v的限额将不再适用。", "The limits of %v end.", strings.Join(names, v.T("、", ", "))),
		Lines: []string{v.T("限额随姓名沿用。请核实新密钥中是否有同一人换了姓名。",
			"Limits follow a name. Check that no new key is for the same person under another one.")}}}
}
