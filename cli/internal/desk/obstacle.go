package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// obstacles warns an earlier signer of what the ledger would tell only the last one.
func (v *visit) obstacles(d *draft.Draft, overdrawn []string) []page.Block {
	if d.Route == draft.Send || d.Parts[0].Receipt != nil { // a series that is partly booked would count twice
		return nil
	}
	defer v.tolerate()() // the desk may not be allowed to read all of it
	m := &page.Message{Tone: page.Bad, Lines: overdrawn,
		Title: v.T("按现状，签齐后账本很可能拒绝此业务。", "As things stand, the ledger will probably refuse this once all have signed.")}
	operations, needed, have := effective(d), v.ownSignersNeeded(d), v.signersWithout(tx.PublicKey{})
	for _, op := range operations[:min(len(operations), mostForecast)] {
		if closed := closedBy(&op); closed != "" {
			m.Lines = append(m.Lines, v.openBusiness(closed)...)
		} else if o := op.GetIssueAllowances(); o != nil && v.issuedBefore(o) {
			m.Lines = append(m.Lines, v.T("%v已获得%v这一阶段或核定阶段的配额。",
				"%v has already received this stage of %v, or the final one.", v.name(cmp.Or(o.Beneficiary, o.To)), o.Instrument))
		} else if d.Parts[0].Body.Party == v.self.Id {
			needed = max(needed, int(op.GetSetPolicy().GetPersons()))
		}
	}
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

func (v *visit) issuedBefore(o *tx.IssueAllowances) bool {
	if o.Stage == tx.Adjustment {
		return false
	}
	out, err := v.desk.client.GetAllocation(v.ctx, &api.GetAllocationRequest{Entity: cmp.Or(o.Beneficiary, o.To), Instrument: o.Instrument})
	return err == nil && (out.Allocation.Final || out.Allocation.Pre && o.Stage == tx.PreAllocation)
}

// closedBy returns the account that an operation closes, if any.
func closedBy(op *tx.Operation) string {
	return cmp.Or(op.GetMergeAccounts().GetFrom(), op.GetCloseAccount().GetParty())
}

// openBusiness names the units that keep an account from being merged or closed.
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
	for _, h := range v.creditsOf(party) {
		lines = append(lines, v.T("%v尚持有CCER %v（%v），须先转出或注销。",
			"%v must first sell or retire its CCER: %v of %v.", v.name(party), h.Tonnes, h.Batch))
	}
	return lines
}
