package desk

import (
	"slices"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// prepared returns what the own party has prepared on the ledger: all of it, or that with an ID.
func (v *visit) prepared(id []byte) []tx.Prepared {
	all := list(v, func(cursor string) ([]tx.Prepared, api.Page, error) {
		out, err := v.client.ListPrepared(v.ctx, &api.ListPreparedRequest{Party: v.self.Id, Id: id, Cursor: cursor})
		return out.GetPrepared(), out.GetPage(), err
	})
	return slices.DeleteFunc(all, func(p tx.Prepared) bool { return len(p.Operations) == 0 || len(p.Id) != len(tx.ID{}) })
}

// waiting is prepared, without what can no longer be approved.
func (v *visit) waiting(id []byte) []tx.Prepared {
	return slices.DeleteFunc(v.prepared(id), func(p tx.Prepared) bool { return !v.approvable(&p) })
}

func (v *visit) approvable(p *tx.Prepared) bool {
	return p != nil && p.State == tx.PreparedWaiting && p.Lapses >= v.head.Time
}

// lapse returns the deadline for approval. Day 0 means that an order names no day.
func lapse(p *tx.Prepared) tx.Instant { return withinOrderDay(p.Lapses, p.Operations, 1) }

// returnSlip is the unsigned approval of a prepared transaction, the same at every desk. The ledger has no place for
// the reason of a return, so the inbox records it as that of this request.
func (v *visit) returnSlip(id tx.ID) inbox.Series {
	founding := &v.config.Founding
	t := inbox.Transaction{Body: &tx.Body{
		ChainId: founding.ChainID, Party: v.self.Id, Reference: "returned-" + id.String()[:16], Salt: id[:tx.SaltBytes],
		Operations: []tx.Operation{form.Wrap(&tx.Approve{Prepared: id[:]})},
	}}
	t.Signed.Body, _ = t.Body.Marshal() // these fields always encode
	t.ID, _ = tx.BodyID(founding.Hash, t.Body)
	return inbox.Series{t}
}

// proposeAbout proposes the approval or the withdrawal of a prepared transaction.
func (v *visit) proposeAbout(id tx.ID, message any) {
	from, operations := &origin{back: requestPath(id)}, []tx.Operation{form.Wrap(message)}
	v.lookUpPrepared(from, "", v.self.Id, operations)
	v.proposeFor(v.self.Id, operations, from)
}

// lookUpPrepared finds what approvals are about, so that nobody signs a bare ID. It recomputes the ID, and so does not
// have to trust the node. What it cannot show is an error of the field.
func (v *visit) lookUpPrepared(from *origin, field, party string, operations []tx.Operation) {
	from.prepared = map[tx.ID]*tx.Prepared{}
	for i := range operations {
		id, ok := preparedID(&operations[i])
		if !ok {
			continue
		}
		if party != v.self.Id {
			v.in.Fail(field,
				"该文件复核的是其他单位制单的内容，工作台无法显示，因此不予签署。请对方改发业务本身。",
				"This file approves something that another institution prepared, which the desk cannot show you. Ask for the action itself.")
			return
		}
		found := v.waiting(id[:])
		if len(found) == 0 {
			v.in.Fail(field, "该业务已被复核、撤回或已过期。", "This has been approved or withdrawn already, or it has lapsed.")
			return
		}
		if !tx.KnownOperations(found[0].Operations...) {
			v.fail(cosigning.ErrLater)
			return
		}
		founding := &v.config.Founding
		if actual, err := tx.BodyID(founding.Hash, found[0].Body(founding.ChainID)); err != nil || actual != id {
			v.in.Fail(field, "节点显示的内容与其编号不符，不予签署。请告知网络运营方。",
				"What the node shows does not match its ID, so it cannot be signed. Tell the network's operators.")
			return
		}
		from.prepared[id] = &found[0]
	}
}
