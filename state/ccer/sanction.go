package ccer

import (
	"fmt"

	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const sanctionExample = " --cosign ccer-registry-2.key --cosign region.key --cosign region-2.key"

const useBatch = ` [--batch {Batch|in place of PROJECT: a batch of "ccer register"}]`

var batchField = rule.Field{Chinese: "批次", English: "Batch"}

var sanctionRules = []*rule.Rule{
	{
		Operation: "RevokeProject", Chinese: "撤销项目登记", English: "revocation of a project",
		Roles: rule.CCERRegistry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Correct("ReopenProject").Note("if it is registered", "限于已登记的项目"),
		Effects:     effect.EndProject,
		Audience:    rule.Everybody,
		Says:        "revoke the project {Project} and ban its owner from applying, by document {Document}",
		SaysChinese: "依据文件{Document}撤销项目{Project}的登记，并禁止其业主提出申请",
		Command: rule.Command{
			Use:     "ccer revoke {Project} --document {Document|number of the decision}",
			Short:   "Revoke a project for forged data (CCER registry, with the province or ministry)",
			Example: "000002 --document S-1" + sanctionExample,
			By:      "ccer-registry", Heading: "Verification bodies and the CCER registry",
		},
		Source: measures + ", Art. 43",
		Promise: "Ends a project, also one that its owner has ended, and bans the owner for ccer.ban.years. Buyers keep their " +
			"units, and offsets stand. The project's province or the ministry also signs.",
		Reasons: []tx.Reason{tx.BadDocument, tx.UnknownProject, tx.MissingCosignature, tx.ProjectEnded},
		Run:     rule.By((*tx.Operation).GetRevokeProject, revokeProject),
	},
	{
		Operation: "OrderCompensation", Chinese: "责令等量注销", English: "order to compensate for false credits",
		Roles: rule.CCERRegistry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Correct("CorrectCompensation"),
		Effects:     effect.OrderCompensation,
		Audience:    rule.Everybody,
		Says:        "order the owner of project {Project} to retire {Tonnes} as compensation by {Deadline}, by document {Document}",
		SaysChinese: "依据文件{Document}责令项目{Project}的业主于{Deadline}前（含当日）等量注销{Tonnes}",
		Fields: map[string]rule.Field{
			"Batch": batchField,
			"Owner": {Chinese: "批次接收方", English: "Recipient of the batch", Account: true},
		},
		Command: rule.Command{
			Use: "ccer order-compensation [{Project}]" + useBatch +
				" [--owner {Owner|with --batch: id of its recipient, or of the successor}] " +
				"--tonnes {Tonnes} --by {Deadline|last day to retire them} " +
				"--document {Document|number of the decision}",
			Short:   "Order an owner to make up for false credits (CCER registry, with the province or ministry)",
			Example: "000002 --tonnes 5,000 --by 2026-03-31 --document S-2" + sanctionExample,
			By:      "ccer-registry", Heading: "Verification bodies and the CCER registry",
		},
		Source: measures + ", Art. 43",
		Promise: "Makes the owner owe tonnes, at most those that the project was issued. Until they are paid, it can only buy CCER " +
			"or retire them as compensation. The project's province or the ministry also signs. From version 3 on, the owner or its " +
			"successor must have an open account. From version 4 on, each order keeps its own deadline, and payments count for the " +
			"earliest. An order can then name a manually entered batch and its recipient, whose province or the ministry signs.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.UnknownProject, tx.MissingCosignature, tx.AmountNotPositive, tx.MoreThanOwed, tx.BadValue, tx.DocumentUsed,
			tx.UnknownCounterparty, tx.UnknownBatch,
		},
		Run: rule.By((*tx.Operation).GetOrderCompensation, orderCompensation),
	},
	{
		Operation: "CorrectCompensation", Chinese: "更正等量注销决定", English: "correction of an order to compensate",
		Roles: rule.CCERRegistry, Right: tx.RightPrepare, Persons: 2, Since: 3, Preparable: true,
		WayOut:   wayout.Correct("OrderCompensation CorrectCompensation"),
		Effects:  effect.OrderCompensation | effect.IssueUnits,
		Audience: rule.Everybody,
		Says: "correct the compensation for project {Project} by document {Document}[: {Tonnes} less][; the owner pays by {Deadline}]" +
			saysReason,
		SaysChinese: "依据文件{Document}更正项目{Project}的等量注销决定[，调减{Tonnes}][，期限改为{Deadline}]" +
			saysReasonChinese,
		Fields: correctionFields(map[string]rule.Field{
			"Tonnes":   {Chinese: "调减数量", English: "Tonnes less"},
			"Deadline": {Chinese: "新期限", English: "New deadline"},
			"Batch":    batchField,
		}),
		Command: rule.Command{
			Use: "ccer correct-compensation [{Project}]" + useBatch + " [--less {Tonnes|tonnes that were ordered in excess}] " +
				"[--by {Deadline|new last day for what the owner owes for this project}]" + useReason,
			Short:   "Lower an order to compensate, or move its deadline (CCER registry, with the province or ministry)",
			Example: "000002 --less 4,500 --document S-4 --reason '500 t were meant'" + sanctionExample,
			By:      "ccer-registry", Heading: "Changes and corrections",
		},
		Source: assumed,
		Promise: "Lowers a project's orders to compensate, or sets its owner's deadline. Unpaid tonnes lapse, and paid ones are " +
			"issued again to the present owner. The project's province or the ministry also signs. From version 4 on, the deadline is " +
			"that of this project's orders, and the ministry signs if it signed one of them. It then also corrects " +
			"the orders for a manually entered batch.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.UnknownProject, tx.MissingCosignature, tx.AmountNotPositive, tx.MoreThanOwed, tx.BadValue,
			tx.UnknownCounterparty, tx.NothingChanged, tx.UnknownBatch,
		},
		Run: rule.By((*tx.Operation).GetCorrectCompensation, correctCompensation),
	},
	{
		Operation: "ForceCompensation", Chinese: "强制注销", English: "forced compensation",
		Roles: rule.CCERRegistry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut: wayout.Correct("CorrectCompensation").
			Note("if the order was wrong, but the ban stays", "限于原决定有误，禁入不予解除"),
		Effects:     effect.SeizeUnits,
		Audience:    rule.Audience{Parties: "Owner"}, // it names batches that the owner holds
		Says:        "ban {Owner} permanently[, and cancel its units of {Batches} up to what it owes], by document {Document}",
		SaysChinese: "依据文件{Document}永久禁止{Owner}提出申请[，并在其应补偿数量内强制注销其持有的{Batches}]",
		Command: rule.Command{
			Use: "ccer force-compensation {Owner} [--batch {Batches|batch to take units from; repeat it, in order}] " +
				"--document {Document|number of the decision}",
			Short:   "Cancel an owner's units for overdue compensation (CCER registry)",
			Example: "owner --batch CCER.000002.2022 --document S-3 --cosign ccer-registry-2.key",
			By:      "ccer-registry", Heading: "Verification bodies and the CCER registry",
		},
		Source: measures + ", Art. 43",
		Promise: "After the deadline, cancels the owner's units of up to 100 batches, up to what it owes, and bans it permanently. " +
			"The rest stays a public debt. From version 4 on, it takes only what is overdue.",
		Reasons: []tx.Reason{tx.BadDocument, tx.CompensationNotDue, tx.TooMany, tx.UnknownBatch},
		Run:     rule.By((*tx.Operation).GetForceCompensation, forceCompensation),
	},
}

const maxForcedBatches = 100

// sanctioned returns a project if its province or the ministry agrees to the operation.
func sanctioned(x *rule.Tx, number tx.ProjectNumber, document, operation string) (*tx.Project, *tx.Rejection) {
	if n := rule.ValidDocument(document); n != nil {
		return nil, n
	}
	c, p := projectAt(x, number)
	if !c.Exists() {
		return nil, rule.About(tx.UnknownProject, number.String())
	}
	if n := (consent{x, p, operation}).byAuthority(); n != nil {
		return nil, n
	}
	return p, nil
}

func revokeProject(x *rule.Tx, o *tx.RevokeProject) *tx.Rejection {
	p, n := sanctioned(x, o.Project, o.Document, "RevokeProject")
	if n != nil {
		return n
	}
	if p.Revoked {
		return rule.About(tx.ProjectEnded, o.Project.String())
	}
	// Past this point the project is revoked.
	if p.Ended == 0 {
		closeProject(x, p, o.Document)
	}
	p.Revoked, p.EndDocument = true, o.Document
	noteMinistry(x, p, ministryRevoked, "RevokeProject")
	putProject(x, p)
	c, s := book.StandingOf(x, x.Successor(p.Owner))
	s.BannedUntil = max(s.BannedUntil, addYears(x.Today(), x.WholeOn(parameterBanYears, x.Today())))
	x.SetMessage(c, s)
	return nil
}

func orderCompensation(x *rule.Tx, o *tx.OrderCompensation) *tx.Rejection {
	if o.Batch != "" || o.Owner != "" {
		return orderForBatch(x, o)
	}
	p, n := sanctioned(x, o.Project, o.Document, "OrderCompensation")
	if n != nil {
		return n
	}
	return order(x, p, o.Project.String(), o, func() { putProject(x, p) })
}

// order charges the owner of a project or a proxy, which store writes. Refusals call it name.
func order(x *rule.Tx, p *tx.Project, name string, o *tx.OrderCompensation, store func()) *tx.Rejection {
	used := x.At(rule.DocumentKey(nil, firstOwner(p), "CCER."+p.Number.String(), o.Document, ""))
	switch {
	case o.Tonnes <= 0:
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, o.Tonnes)
	case o.Tonnes > p.Issued-p.Ordered:
		return rule.Counted(tx.MoreThanOwed, name, p.Issued-p.Ordered, o.Tonnes)
	case !o.Deadline.Valid() || o.Deadline < x.Today():
		return rule.About(tx.BadValue, "deadline")
	case used.Exists():
		return rule.About(tx.DocumentUsed, o.Document)
	}
	debtor := x.Successor(p.Owner)
	if a, _ := x.Account(debtor); a.Closed && x.Version >= 3 {
		return rule.About(tx.UnknownCounterparty, debtor+" is closed and has no successor that could compensate")
	}
	// Past this point the owner owes.
	x.Set(used, rule.Mark)
	p.Ordered += o.Tonnes
	store()
	noteMinistry(x, p, ministryOrdered, "OrderCompensation")
	charge(x, debtor, o.Document, debt{p.Number, o.Tonnes, o.Deadline})
	return nil
}

func correctCompensation(x *rule.Tx, o *tx.CorrectCompensation) *tx.Rejection {
	if n := correction.Check(o.Document, o.Reason); n != nil {
		return n
	}
	if o.Batch != "" {
		return correctForBatch(x, o)
	}
	_, p := projectAt(x, o.Project)
	if n := (consent{x, p, "CorrectCompensation"}).byMinistryIfSigned(ministryOrdered); n != nil {
		return n
	}
	p, n := sanctioned(x, o.Project, o.Document, "CorrectCompensation")
	if n != nil {
		return n
	}
	if n := checkAmendment(x, p, o.Project.String(), o); n != nil {
		return n
	}
	r := newRecomputation(x, p, o.Document)
	r.note(amendOrders(x, p, o)...)
	// No order stands behind these tonnes any more, so the settlement gives them back.
	p.Excess += o.Tonnes
	continued := p.Correcting != nil
	if !continued {
		p.Correcting = &tx.ProjectCorrection{Loss: p.Loss}
	}
	if n := r.advance(); n != nil {
		return n
	}
	if !record(x, "compensation", p, "", o, r.changes...) && !continued {
		return rule.About(tx.NothingChanged, o.Project.String())
	}
	putProject(x, p)
	return nil
}

func checkAmendment(x *rule.Tx, p *tx.Project, name string, o *tx.CorrectCompensation) *tx.Rejection {
	ordered := p.Ordered - p.Excess
	switch {
	case o.Tonnes < 0:
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, o.Tonnes)
	case o.Tonnes > ordered:
		return rule.Counted(tx.MoreThanOwed, name, ordered, o.Tonnes)
	case o.Deadline != 0 && (!o.Deadline.Valid() || o.Deadline < x.Today() || debtsOf(x, p.Owner).of(p) == 0):
		return rule.About(tx.BadValue, "deadline")
	}
	return nil
}

// amendOrders moves the deadline, and returns what the correction changes. The caller gives the tonnes back.
func amendOrders(x *rule.Tx, p *tx.Project, o *tx.CorrectCompensation) []tx.ValueChange {
	ordered := p.Ordered - p.Excess
	changes := []tx.ValueChange{correction.Tonnes("ordered", ordered, ordered-o.Tonnes)}
	if o.Deadline != 0 {
		changes = append(changes, dayChange("deadline", setDeadline(x, p, o.Deadline), o.Deadline))
	}
	return changes
}

func forceCompensation(x *rule.Tx, o *tx.ForceCompensation) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	c, s := book.StandingOf(x, o.Owner)
	switch deadline := extended(x, s.Deadline); {
	case s.Owed == 0:
		return rule.About(tx.CompensationNotDue, o.Owner)
	case x.Today() <= deadline:
		return rule.Counted(tx.CompensationNotDue, o.Owner, deadline, x.Today())
	case len(o.Batches) > maxForcedBatches:
		return rule.Counted(tx.TooMany, "batches", maxForcedBatches, len(o.Batches))
	}
	for _, batch := range o.Batches {
		if known, _ := book.ReductionNamed(x, batch); !known.Exists() {
			return rule.About(tx.UnknownBatch, batch)
		}
	}
	// Past this point the units are taken.
	due := overdue(x, s)
	for _, batch := range o.Batches {
		tonnes := min(due, book.ReductionFree(x, o.Owner, batch))
		if tonnes == 0 {
			continue
		}
		due, s.Owed, s.Forced = due-tonnes, s.Owed-tonnes, s.Forced+tonnes
		book.ChangeReduction(x, o.Owner, batch, -tonnes)
		// The total only grows, and no party's id has a point, so the number is unique.
		number := fmt.Sprintf("forced.%s/%d", o.Owner, s.Forced)
		book.RetireReduction(x, &tx.Cancellation{Cancellation: number, Owner: o.Owner, Batch: batch, Tonnes: tonnes, Kind: tx.Compensation},
			tx.SerialRange{Purpose: o.Document})
	}
	s.BannedPermanently = true
	x.SetMessage(c, s)
	renewDeadline(x, o.Owner)
	return nil
}
