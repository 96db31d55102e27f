package ccer

import (
	"cmp"

	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var reopenRules = []*rule.Rule{
	{
		Operation: "ReopenProject", Chinese: "恢复项目", English: "reopening of a project",
		Roles: ownerOrRegistry, Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: 3, Since: 3, Preparable: true,
		WayOut:      wayout.Correct("EndProject RevokeProject"),
		Effects:     effect.EndProject,
		Audience:    rule.Everybody,
		Says:        "reopen the project {Project}{LiftBan? and lift its owner's temporary ban|}, by document {Document}" + saysReason,
		SaysChinese: "依据文件{Document}恢复项目{Project}{LiftBan?，并解除其业主的限期禁入|}" + saysReasonChinese,
		Fields:      correctionFields(map[string]rule.Field{"LiftBan": {Chinese: "解除禁入", English: "Lift the ban"}}),
		Command: rule.Command{
			Use: "ccer reopen {Project} [--lift-ban {LiftBan|for a revoked project: also end its owner's temporary ban (the ministry signs)}]" +
				useReason,
			Short: "Continue a registered project that was ended (project owner and CCER registry)",
			Long: `Continue a registered project that was ended, with its credited periods and its open reports.
For a revoked project, its province or the ministry also signs. The ministry must sign if it
signed the revocation.`,
			Example: "000002 --document T-2 --reason 'Ended by mistake' --cosign ccer-registry-2.key --cosign owner.key",
			By:      "ccer-registry", Heading: "Changes and corrections",
		},
		Source: assumed,
		Promise: "Undoes the end of a registered project. The owner and the CCER registry sign, and after a revocation also the " +
			"province or the ministry. Credited periods stay credited. An interrupted comment period starts again. From version 4 " +
			"on, the ministry signs if it signed the revocation.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.UnknownProject, tx.ProjectEnded, tx.NotOwnFile, tx.NothingChanged, tx.BadValue,
			tx.UnknownCounterparty, tx.MissingCosignature, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetReopenProject, reopenProject),
	},
}

func checkReopening(x *rule.Tx, p *tx.Project, o *tx.ReopenProject) *tx.Rejection {
	switch {
	case x.Asker.Role != tx.CCERRegistry && x.Asker.Id != p.Owner:
		return rule.About(tx.NotOwnFile, o.Project.String())
	case p.Ended == 0:
		return rule.About(tx.NothingChanged, o.Project.String())
	case o.LiftBan && !p.Revoked:
		return rule.About(tx.BadValue, "lift ban: the project is not revoked")
	}
	signed := consent{x, p, "ReopenProject"}
	if n := cmp.Or(checkOwnerOpen(x, p), signed.by(p.Owner), signed.byRegistry()); n != nil || !p.Revoked {
		return n
	}
	if o.LiftBan { // the ban may also rest on another province's project
		return x.AgreesByRole(tx.Ministry, "ReopenProject")
	}
	return cmp.Or(signed.byMinistryIfSigned(ministryRevoked), signed.byAuthority())
}

func reopenProject(x *rule.Tx, o *tx.ReopenProject) *tx.Rejection {
	p, n := correctable(x, o.Project, o.Document, o.Reason)
	if n != nil {
		return n
	}
	if n := checkReopening(x, p, o); n != nil {
		return n
	}
	for _, f := range openFilesOf(x, p) {
		if n := places.Reports.TakeFor(x, p.Owner, places.Forever); n != nil {
			return n
		}
		if f.State == tx.FilePublished && p.Ended < x.Today() && p.Ended <= commentsUntil(x, f) {
			f.Published = x.Today()
			putFile(x, f)
		}
	}
	// Past this point the project continues.
	changes := []tx.ValueChange{dayChange("ended", p.Ended, 0)}
	if p.Revoked {
		changes = append(changes, correction.Text("revocation", p.EndDocument, ""))
	}
	c, s := book.StandingOf(x, p.Owner)
	if o.LiftBan {
		changes, s.BannedUntil = append(changes, dayChange("banned-until", s.BannedUntil, 0)), 0
	}
	s.LiveProjects++
	x.SetMessage(c, s)
	record(x, "project", p, p.EndDocument, o, changes...)
	p.Ended, p.EndDocument, p.Revoked = 0, "", false
	if x.Version >= ownSanctionsSince {
		x.Set(ministrySigned(x, p, ministryRevoked), nil)
	}
	putProject(x, p)
	return nil
}
