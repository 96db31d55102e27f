package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

// cosigners are who signs an operation beside its sender and its addressees.
type cosigners struct {
	parties []string
	// roles each need one of their institutions.
	roles []tx.Role
	// condition says who signs in cases that only the ledger can tell.
	condition string
}

func (l *lookup) cosigners(op *tx.Operation) (c cosigners) {
	v, m := l.v, form.Message(op)
	project := func() tx.Project { return l.Project(signed.Get[tx.ProjectNumber](m, "Project")) }
	switch o := m.Addr().Interface().(type) {
	case *tx.AbandonOpening, *tx.BringForward, *tx.ApproveBody, *tx.WithdrawBody, *tx.CreateInstrument, *tx.AmendInstrument:
		c.roles = []tx.Role{tx.Ministry}
	case *tx.AnnounceAuction, *tx.AmendAuction, *tx.CancelAuction:
		c.roles = []tx.Role{tx.Registry}
	case *tx.CorrectEmissions:
		c.roles = []tx.Role{tx.VerificationBody}
	case *tx.RecordDrill:
		c.roles = []tx.Role{tx.Auditor}
	case *tx.ReverseSurrender:
		c.parties = []string{l.successorOf(o.Applicant)}
	case *tx.RecoverKeys:
		if l.record(o.Party).Role == tx.Ministry {
			c.roles = []tx.Role{tx.Exchange, tx.Auditor}
		}
	case *tx.AddKey, *tx.SetKeyRights:
		if v.is(tx.CCERRegistry, tx.VerificationBody) {
			c.condition = v.T("授予签署人以外的人员办理或复核权限的，还须生态环境部会签。",
				"The ministry signs too if somebody other than the signers gets the right to act or approve.")
		}
	case *tx.ChangeAccount:
		if region := v.account(o.Party).region; o.Region != "" && o.Region != region {
			c.parties = []string{region}
		} else if region != "" && region != v.self.Id && o.Sector != 0 {
			c.condition = v.T("变更行业的，还须%v会签。", "%v signs too if the sectors change.", v.name(region))
		}
	case *tx.AmendBidding:
		c.condition = v.T("变更竞价条件，缩短、提前竞价时段，或推迟至申请有效期之后的，还须卖方会签。",
			"The seller signs too if the terms change, or the session is shorter, earlier, or later than its application allows.")
	case *tx.RevokeProject, *tx.OrderCompensation, *tx.CorrectCompensation:
		if !v.is(tx.Ministry) {
			c.parties = []string{project().Design.Region}
		}
	case *tx.TransferProject:
		c.parties, c.roles = []string{project().Owner, o.To}, []tx.Role{tx.CCERRegistry}
	case *tx.ReopenProject:
		c.parties, c.roles = []string{project().Owner}, []tx.Role{tx.CCERRegistry}
		if o.LiftBan {
			c.roles = append(c.roles, tx.Ministry)
		} else if project().Revoked && !v.is(tx.Ministry) {
			c.parties = append(c.parties, project().Design.Region)
		}
	case *tx.CorrectProject:
		c.condition = v.T("更正项目设计或报告的，须由项目业主，以及已签署该文件的审定与核查机构和注册登记机构共同签署。",
			"A corrected design or report is signed by the owner, and by the body and the registry if they have signed the original.")
	}
	return c
}

// cosignerLines announce the institutions that a dry run asks for only later. They leave out the parties in named.
func (v *visit) cosignerLines(d *draft.Draft, named []string) (lines []string) {
	defer v.tolerate()()
	known, named := v.newLookup(d), append(slices.Clip(named), v.self.Id)
	for _, op := range d.Operations() {
		c := known.cosigners(&op)
		for _, party := range c.parties {
			if party != "" && !slices.Contains(named, party) {
				lines = appendNew(lines, v.cosignerLine(v.name(party)))
			}
		}
		for _, role := range c.roles {
			if !v.is(role) && !slices.ContainsFunc(named, func(party string) bool { return known.record(party).Role == role }) {
				lines = appendNew(lines, v.cosignerLine(v.T("%v", "the %v", v.Term(role))))
			}
		}
		if c.condition != "" {
			lines = appendNew(lines, c.condition)
		}
	}
	return lines
}

func (v *visit) cosignerLine(name string) string {
	return v.T("会签单位：%v。", "It also needs the signatures of %v.", name)
}
