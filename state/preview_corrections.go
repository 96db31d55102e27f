package state

import (
	"cmp"
	"slices"

	"carbonledger/internal/correcting"
	"carbonledger/internal/previewing"
	"carbonledger/state/internal/correction"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// PreviewCorrections returns the correction records that a dry run (see Check) would write if everybody had signed it,
// including those of operations that it prepares or approves. The caller checks who may read them. It serves clients
// that predate Preview.
//
// reads reports whether the reader may repeat a party's dry runs. One such party must have signed. So that it cannot
// use assumed signatures to probe other parties' data, only correcting operations run, and only those count that this
// party sends or must agree to. A transaction that is not admitted gives a *tx.Rejection.
func (v *View) PreviewCorrections(raw []byte, reads func(party string) bool) (all []tx.CorrectionRecord, err error) {
	defer rule.Recover(&err)
	p, err := v.beginPreview(onlyParty(""), len(raw))
	if err != nil || p.ledger.Version < correction.Since {
		return nil, err
	}
	if len(raw) == 0 {
		return nil, rule.No(tx.Malformed)
	}
	t, n := p.admit(previewing.Part{DryRun: raw})
	if n != nil {
		return nil, n
	}
	i := slices.IndexFunc(t.signers, func(k rule.KeyFacts) bool { return k.Rights&^tx.RightView != 0 && reads(k.Party) })
	if i < 0 {
		return nil, rule.About(tx.NotSignedByParty, "a preview needs a signature of its reader")
	}
	signer := t.signers[i].Party
	p.viewer.Reader = onlyParty(signer)
	for i, outer := range t.Body().Operations {
		for _, o := range p.unwrap(outer) {
			if o.GetPrepare() != nil || !correcting.Possible(o) || p.stopped() {
				continue
			}
			run := func(standIns []standIn) *attempt {
				return p.try(standIns, func(a *attempt) {
					a.x.Verified, a.x.Op = t.Verified, i
					a.x.Asker, _ = a.x.Account(p.sender)
					a.sign(p.sender, nil)
					p.within(a, func() *tx.Rejection { return a.x.Operation(&o) })
				})
			}
			a := p.complete(run, func(*attempt) bool { return false })
			if a.receipt.Reason == tx.WorkLimit {
				p.exhausted = true
			}
			mustSign := slices.ContainsFunc(a.standIns, func(s standIn) bool { return s.Party == signer })
			if a.receipt.Reason == tx.Accepted && mustSign {
				all = append(all, correction.Written(a.x)...)
				p.keep(a.x)
			}
		}
	}
	if p.exhausted {
		return nil, cmp.Or(p.cutOff(), error(rule.No(tx.WorkLimit)))
	}
	for i := range all {
		all[i].Number, all[i].Height, all[i].Transaction = 0, 0, nil
	}
	return all, nil
}

// onlyParty is a previewing.Reader that identifies a party but grants no read access.
type onlyParty string

func (r onlyParty) Party() string                         { return string(r) }
func (onlyParty) Reads(_, _, _ string) (whole, part bool) { return false, false }
