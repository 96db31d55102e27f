package signing

import (
	"slices"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Prepared returns what the own party has prepared on the ledger: all of it, or that with an ID.
func Prepared(v *core.Visit, id []byte) []tx.Prepared {
	all := core.List(v, v.Client.ListPrepared, &api.ListPreparedRequest{Party: v.Self.Id, Id: id},
		(*api.ListPreparedResponse).GetPrepared)
	return slices.DeleteFunc(all, func(p tx.Prepared) bool { return len(p.Operations) == 0 || len(p.Id) != len(tx.ID{}) })
}

// Approvable reports whether a prepared transaction, which may be nil, still waits for approval.
func Approvable(v *core.Visit, p *tx.Prepared) bool {
	return p != nil && p.State == tx.PreparedWaiting && p.Lapses >= v.Head.Time
}

// approvalDeadline returns when a prepared transaction can no longer be approved. It ignores orders that name no day.
func approvalDeadline(p *tx.Prepared) tx.Instant { return withinOrderDay(p.Lapses, p.Operations, 1) }

func IsApproval(op tx.Operation) bool { return op.GetApprove() != nil }

// PreparedID returns the ID of the prepared transaction that an operation approves or withdraws.
func PreparedID(op *tx.Operation) (tx.ID, bool) {
	id := slices.Concat(op.GetApprove().GetPrepared(), op.GetWithdrawPrepared().GetPrepared())
	if len(id) != len(tx.ID{}) {
		return tx.ID{}, false
	}
	return tx.ID(id), true
}

// Effective returns a draft's operations, with what it approves in place of each approval.
func Effective(d *draft.Draft) (operations []tx.Operation) {
	for _, op := range d.Operations() {
		if id, ok := PreparedID(&op); ok && op.GetApprove() != nil {
			operations = append(operations, OriginOf(d).prepared[id].GetOperations()...)
		} else {
			operations = append(operations, op)
		}
	}
	return operations
}

// Described returns a draft's operations together with those that it approves or withdraws.
func Described(d *draft.Draft) (all []tx.Operation) {
	for _, op := range d.Operations() {
		all = append(all, op)
		if id, ok := PreparedID(&op); ok {
			all = append(all, OriginOf(d).prepared[id].GetOperations()...)
		}
	}
	return all
}

// allSigners returns the keys that have signed a draft, or what it approves or withdraws.
func allSigners(d *draft.Draft) (keys []tx.PublicKey) {
	for _, op := range d.Operations() {
		if id, ok := PreparedID(&op); ok {
			keys = append(keys, OriginOf(d).prepared[id].GetSigners()...)
		}
	}
	return append(keys, d.Signers()...)
}

// ReturnSlip is the unsigned approval of a prepared transaction, the same at every desk. The ledger has no place for
// the reason of a return, so the inbox records it as that of this request.
func ReturnSlip(v *core.Visit, id tx.ID) inbox.Series {
	founding := &v.Config.Founding
	t := inbox.Transaction{Body: &tx.Body{
		ChainId: founding.ChainID, Party: v.Self.Id, Reference: "returned-" + id.String()[:16], Salt: id[:tx.SaltBytes],
		Operations: []tx.Operation{form.Wrap(&tx.Approve{Prepared: id[:]})},
	}}
	t.Signed.Body, _ = t.Body.Marshal() // these fields always encode
	t.ID, _ = tx.BodyID(founding.Hash, t.Body)
	return inbox.Series{t}
}

// ProposeAbout proposes the approval or the withdrawal of a prepared transaction.
func ProposeAbout(v *core.Visit, id tx.ID, message any) {
	from, operations := &Origin{Back: RequestPath(id)}, []tx.Operation{form.Wrap(message)}
	lookUpPrepared(v, from, "", v.Self.Id, operations)
	ProposeFor(v, v.Self.Id, operations, from)
}

// lookUpPrepared finds what approvals are about, so that nobody signs a bare ID. It recomputes the ID, and so does not
// have to trust the node. What it cannot show is an error of the field.
func lookUpPrepared(v *core.Visit, from *Origin, field, party string, operations []tx.Operation) {
	from.prepared = map[tx.ID]*tx.Prepared{}
	for i := range operations {
		id, ok := PreparedID(&operations[i])
		if !ok {
			continue
		}
		if party != v.Self.Id {
			v.In.Fail(field,
				"该文件复核的是其他单位制单的内容，工作台无法显示，因此不予签署。请对方改发业务本身。",
				"This file approves something that another institution prepared, which the desk cannot show you. "+
					"Ask for the action itself.")
			return
		}
		found := slices.DeleteFunc(Prepared(v, id[:]), func(p tx.Prepared) bool { return !Approvable(v, &p) })
		if len(found) == 0 {
			v.In.Fail(field, "该业务已被复核、撤回或已过期。", "This has been approved or withdrawn already, or it has lapsed.")
			return
		}
		if !tx.KnownOperations(found[0].Operations...) {
			v.Fail(cosigning.ErrLater)
			return
		}
		founding := &v.Config.Founding
		if actual, err := tx.BodyID(founding.Hash, found[0].Body(founding.ChainID)); err != nil || actual != id {
			v.In.Fail(field, "节点显示的内容与其编号不符，不予签署。请告知网络运营方。",
				"What the node shows does not match its ID, so it cannot be signed. Tell the network's operators.")
			return
		}
		from.prepared[id] = &found[0]
	}
}

// Inspect looks up what others' transactions name only by a hash, and reports whether all of it can be shown.
func Inspect(v *core.Visit, d *draft.Draft, field string, from *Origin) bool {
	lookUpPrepared(v, from, field, d.Sender(), d.Operations())
	for _, check := range v.Catalog.Inspect {
		check(v, field, d.Operations())
	}
	d.Note = from
	return v.Err == nil && !v.In.Failed()
}

// ImportDraft leads to the page on which others' transactions are signed.
func ImportDraft(v *core.Visit, d *draft.Draft, field string, from *Origin) {
	if !Inspect(v, d, field, from) {
		return
	}
	switch err := v.Drafts.Import(v.Ctx, d); {
	case err != nil:
		v.Fail(err)
	case d.State == draft.Answered:
		v.Redirect(v.Link("check/"+d.ID, "repeated", 1))
	default:
		v.Redirect(v.Link("check/" + d.ID))
	}
}
