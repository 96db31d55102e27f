package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// obstacles warns an earlier signer of what the ledger would tell only the last one.
func (v *visit) obstacles(d *draft.Draft, overdrawn []string) []page.Block {
	if d.Route == draft.Send {
		return nil
	}
	defer v.tolerate()() // the desk may not be allowed to read all of it
	m := &page.Message{Tone: page.Bad, Lines: overdrawn,
		Title: v.T("按现状，签齐后账本很可能拒绝此业务。", "As things stand, the ledger will probably refuse this once all have signed.")}
	operations := effective(d)
	for _, op := range operations[:min(len(operations), mostForecast)] {
		if closed := closedBy(&op); closed != "" {
			m.Lines = append(m.Lines, v.openBusiness(closed)...)
		}
	}
	needed, have := v.ownSignersNeeded(d), v.signersWithout(tx.PublicKey{})
	if 0 < have && have < needed {
		m.Lines = append(m.Lines,
			v.T("此业务须%v人签署，本单位只有%v人。", "This needs %v people, and your account has %v.", needed, have))
		m.Links = []page.Link{{Text: v.T("邀请同事", "Invite a colleague"), Href: v.link("people/invite")}}
	}
	if m.Lines == nil {
		return nil
	}
	return []page.Block{m}
}

// verificationSigners are a team of two and its reviewer. A dry run asks for the third only after the second.
const verificationSigners = 3

// ownSignersNeeded is 0 unless a draft is known to need more people of the own account.
func (v *visit) ownSignersNeeded(d *draft.Draft) int {
	no := d.Obstacle
	switch {
	case no == nil || no.Reason != tx.MissingSecondPerson && no.Reason != tx.SamePerson || d.Parts[0].Body.Party != v.self.Id:
	case slices.ContainsFunc(d.Operations(), func(op tx.Operation) bool { return op.GetSubmitVerification() != nil }):
		return max(int(no.Want), verificationSigners)
	case no.Subject == v.self.Id:
		return int(no.Want)
	}
	return 0
}

// closedBy returns the account that an operation closes, if any.
func closedBy(op *tx.Operation) string {
	return cmp.Or(op.GetMergeAccounts().GetFrom(), op.GetCloseAccount().GetParty())
}

// openBusiness names the allowances that keep an account from being merged or closed.
func (v *visit) openBusiness(party string) (lines []string) {
	for _, h := range v.holdings(party) {
		add := func(tonnes tx.Tonnes, zh, en string) {
			if tonnes > 0 {
				lines = append(lines, v.T("%v尚有%v%v%v，须先办结。", "%v has %v of %v %v, which must end first.",
					v.name(party), tonnes, h.Instrument, text(zh, en)))
			}
		}
		add(h.Pending, "在申请中", "in applications")
		add(h.Locked, "被交易锁定", "in orders and trades")
		add(h.Pledged, "已质押", "in pledges")
		add(h.Frozen, "被冻结", "under freezes")
	}
	return lines
}
