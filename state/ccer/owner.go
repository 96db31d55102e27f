package ccer

import (
	"cmp"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var ownerRules = []*rule.Rule{
	{
		Operation: "TransferProject", Chinese: "变更项目业主", English: "change of a project's owner",
		Roles: ownerOrRegistry, Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: 3, Since: 3, Preparable: true,
		WayOut:   wayout.Correct("TransferProject").Note("if the new owner signs", "须经新业主签署"),
		Effects:  effect.GiveUnits,
		Audience: rule.Audience{Public: true, Parties: "From To"},
		Says: "transfer the project {Project} from {From} to {To} with its files and duties[, including a debt of {Owed}], " +
			"by document {Document}" + saysReason,
		SaysChinese: "依据文件{Document}将项目{Project}连同其文件和义务[（含待补偿的{Owed}）]由{From}转给{To}" +
			saysReasonChinese,
		Fields: correctionFields(map[string]rule.Field{
			"From": {Chinese: "原业主", English: "Present owner", Account: true},
			"To":   {Chinese: "新业主", English: "New owner", Account: true},
			"Owed": {Chinese: "待补偿数量", English: "Unpaid compensation"},
		}),
		Command: rule.Command{
			Use: "ccer transfer-project {Project} --from {From|ID of the present owner} --to {To|ID of the new owner} " +
				"[--owed {Owed|the project's unpaid compensation, which the new owner takes over}]" + useReason,
			Short: "Give a project to a new owner (project owners and CCER registry)",
			Long: `Give a project to a new owner, with its open submissions, unpaid compensation and carried loss. Issued
units stay where they are. If the owner's account is closed, the project's province or the ministry
signs in its place. An ended project stays ended until "ccer reopen".`,
			Example: "000002 --from owner --to plant --document T-1 --reason 'Sold' " +
				"--cosign ccer-registry-2.key --cosign owner.key --cosign plant.key",
			By: "ccer-registry", Heading: "Changes and corrections",
		},
		Source: assumed,
		Promise: "Moves a project, its open submissions and its unpaid compensation to an owner that is not banned. Both owners and " +
			"the CCER registry sign; the province or the ministry signs for a closed account. Issued units and bans stay where they " +
			"are.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.UnknownProject, tx.ProjectEnded, tx.NotOwnFile, tx.SameParty, tx.UnknownCounterparty,
			tx.MissingCosignature, tx.AccountRestricted, tx.OwnerBanned, tx.TonnesDiffer, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetTransferProject, transferProject),
	},
}

// heir returns the account that holds an owner's projects today. A merger rewrites no project, because an owner can
// have any number of them.
func heir(x *rule.Tx, owner string) string {
	if x.Version < correction.Since {
		return owner
	}
	if a, _ := x.Account(owner); !a.Closed {
		return owner
	}
	return x.Successor(owner)
}

func setOwner(p *tx.Project, owner string) {
	if owner != p.Owner && !slices.Contains(p.FormerOwners, p.Owner) {
		p.FormerOwners = append(p.FormerOwners, p.Owner)
	}
	p.Owner = owner
}

func firstOwner(p *tx.Project) string {
	if len(p.FormerOwners) > 0 {
		return p.FormerOwners[0]
	}
	return p.Owner
}

// filesOf returns the design and the reports that are neither withdrawn nor refused.
func filesOf(x *rule.Tx, p *tx.Project) []*tx.ProjectFile {
	_, design := fileAt(x, p.Number, 0)
	files := []*tx.ProjectFile{design}
	for _, period := range p.Periods {
		_, f := fileAt(x, p.Number, period.Report)
		files = append(files, f)
	}
	return files
}

func openFilesOf(x *rule.Tx, p *tx.Project) []*tx.ProjectFile {
	return slices.DeleteFunc(filesOf(x, p), func(f *tx.ProjectFile) bool { return f.Closed != 0 })
}

func checkTransfer(x *rule.Tx, p *tx.Project, o *tx.TransferProject) *tx.Rejection {
	switch {
	case o.From != p.Owner, x.Asker.Role != tx.CCERRegistry && x.Asker.Id != o.From && x.Asker.Id != o.To:
		return rule.About(tx.NotOwnFile, o.Project.String())
	case o.From == o.To:
		return rule.About(tx.SameParty, o.To)
	}
	to, n := x.CCERHolder(o.To)
	if n != nil {
		return n
	}
	signed := consent{x, p, "TransferProject"}
	if n := cmp.Or(signed.byOwner(), signed.by(o.To), signed.byRegistry()); n != nil {
		return n
	}
	if from, _ := x.Account(o.From); !from.Closed {
		n = from.CheckMayTrade(tx.Registry) // no exchange has a say in projects
	}
	if n := cmp.Or(n, to.CheckMayTrade(tx.Registry), checkNotBanned(x, o.To)); n != nil {
		return n
	}
	if owed := debtsOf(x, o.From).of(p); owed != o.Owed {
		return rule.Counted(tx.TonnesDiffer, "unpaid compensation", owed, o.Owed)
	}
	return nil
}

func transferProject(x *rule.Tx, o *tx.TransferProject) *tx.Rejection {
	p, n := correctable(x, o.Project, o.Document, o.Reason)
	if n != nil {
		return n
	}
	if n := checkTransfer(x, p, o); n != nil {
		return n
	}
	for _, f := range openFilesOf(x, p) {
		if p.Ended == 0 {
			kind := places.Reports
			if f.Report == 0 {
				kind = places.Projects
			}
			if n := kind.TakeFor(x, o.To, places.Forever); n != nil {
				return n
			}
			kind.Free(x, o.From, places.Forever)
		}
		f.Owner = o.To
		putFile(x, f)
	}
	// Past this point the project changes hands.
	if p.Ended == 0 {
		countProjects(x, o.From, -1)
		countProjects(x, o.To, 1)
	}
	if o.Owed > 0 {
		_, s := book.StandingOf(x, o.From)
		moved := debt{p.Number, o.Owed, deadlineOf(x, s, p)}
		relieve(x, p, o.Owed)
		charge(x, o.To, s.Document, moved)
	}
	setOwner(p, o.To)
	putProject(x, p)
	record(x, "project-owner", p, "", o, correction.Text("owner", o.From, o.To))
	return nil
}
