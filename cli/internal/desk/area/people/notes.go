package people

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

// keyNotes returns what a signer must know about a draft's changes to keys and policies.
func keyNotes(v *core.Visit, d *draft.Draft) (notes []page.Block) {
	own := d.Sender() == v.Self.Id
	for _, op := range signing.Effective(d) {
		switch o := op.Operation.(type) {
		case *tx.Operation_OpenAccount:
			notes = append(notes, page.Facts{applicationCodeFact(v, o.OpenAccount)})
		case *tx.Operation_RecoverKeys:
			before := signing.NewLookup(v, d).Record(o.RecoverKeys.Party).Keys
			notes = append(notes, lostLimits(v, before, o.RecoverKeys.Keys)...)
		case *tx.Operation_SetKeyRights:
			if o.SetKeyRights.Key.Equal(new(v.OwnKey())) && tx.Right(o.SetKeyRights.Rights)&tx.RightView == 0 {
				notes = append(notes, &page.Message{Tone: page.Bad,
					Title: v.T("此后您将无法在工作台上查看本单位的数据。",
						"After this, your desk can no longer show this account's data.")})
			}
		case *tx.Operation_SetPolicy:
			if own {
				notes = append(notes, page.Facts{{Label: v.T("适用范围", "Covers"), Value: domain.PolicyScope(v, o.SetPolicy.Operation)}})
			}
		case *tx.Operation_RevokeKey:
			if own && d.Route != draft.Send && v.SignersWithout(o.RevokeKey.Key) < keySigners(v) {
				m := recoveryAdvice(v)
				m.Tone, m.Title = page.Bad, v.T("其余人员不足，须由旧密钥本身会签。如它已遗失：",
					"Too few others can, so the old key itself must sign this. If it is lost:")
				notes = append(notes, m)
			}
		}
	}
	if own {
		notes = append(notes, lostRights(v, d)...)
	}
	return notes
}

// lostRights warns if a draft takes a right from its last holder, because nobody can grant a right that they lack.
func lostRights(v *core.Visit, d *draft.Draft) []page.Block {
	var lost uint32
	rights := map[string]uint32{}
	for _, k := range v.Self.Keys {
		if core.Usable(v, &k) {
			rights[k.Key.String()] = k.Rights
			lost |= k.Rights
		}
	}
	for _, op := range signing.Effective(d) {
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
func lostLimits(v *core.Visit, before []tx.KeyRecord, after []tx.ProvenKey) []page.Block {
	var names []string
	for _, k := range before {
		kept := slices.ContainsFunc(after, func(n tx.ProvenKey) bool { return n.Person == k.Person })
		if k.RevokedHeight == 0 && k.Limit != nil && !kept {
			names = core.AppendNew(names, domain.KeyHolder(v, &k))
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
