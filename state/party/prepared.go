package party

import (
	"fmt"
	"slices"
	"strconv"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var preparedRules = []*rule.Rule{
	{
		Operation: "Prepare", Chinese: "制单", English: "preparation for other persons to approve",
		Roles: nil, Right: tx.RightPrepare, Persons: 1, Since: 1, Opening: true,
		WayOut:   wayout.Withdraw("WithdrawPrepared").Note("until the last approval", "限于最后一人批准前"),
		Effects:  effect.Unique,
		Audience: rule.SenderOnly,
		Source:   "design: maker and checker",
		Promise: "Stores operations on the ledger until other persons approve them. They can be withdrawn, and lapse after " +
			"prepared.days days or when the transaction expires, whichever is first.",
		Reasons: []tx.Reason{
			tx.NotAlone, tx.NotPreparable, tx.WrongRole, tx.MissingRight, tx.PreparedTooLarge, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetPrepare, prepare),
	},
	{
		Operation: "Approve", Chinese: "复核", English: "approval of what was prepared",
		Roles: nil, Right: tx.RightApprove, Persons: 1, Since: 1, Opening: true,
		WayOut: wayout.Withdraw("WithdrawPrepared").
			Note("unless this is the last approval, which carries it out", "但最后一人批准后即执行"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "approve what {party} prepared with the transaction {Prepared}",
		SaysChinese: "复核{party}在交易{Prepared}中提交的制单内容",
		Source:      "design: maker and checker",
		Promise: "Adds the signers' approval to a prepared transaction. The last required approval executes the operations with all " +
			"their checks, and its log record contains them. If one fails, the approval is rejected with that reason and nothing " +
			"changes.",
		Reasons: []tx.Reason{
			tx.UnknownPrepared, tx.PreparedDone, tx.PreparedLapsed, tx.SamePerson, tx.PreparedTooLarge,
		},
		Run: rule.By((*tx.Operation).GetApprove, approve),
	},
	{
		Operation: "WithdrawPrepared", Chinese: "撤回制单", English: "withdrawal of what was prepared",
		Roles: nil, Right: tx.RightPrepare, Persons: 1, Since: 1, Opening: true,
		WayOut:      wayout.Final.Note("it can be prepared again", "可以重新提交"),
		Effects:     effect.Withdraw,
		Audience:    rule.SenderOnly,
		Says:        "take back what {party} prepared with the transaction {Prepared}",
		SaysChinese: "撤回{party}在交易{Prepared}中提交的制单内容",
		Command: rule.Command{
			Use:     "prepared withdraw {Prepared|ID}",
			Short:   "Withdraw a prepared transaction of your party (any party)",
			Example: "3f60…",
			By:      "hubei",
		},
		Source:  "design: maker and checker",
		Promise: "Withdraws a prepared transaction.",
		Reasons: []tx.Reason{
			tx.UnknownPrepared, tx.PreparedDone,
		},
		Run: rule.By((*tx.Operation).GetWithdrawPrepared, withdrawPrepared),
	},
}

const parameterPrepared = "prepared.days"

var preparedParameters = []*rule.Parameter{
	{Name: parameterPrepared, Default: "5", Values: rule.ANumber,
		Means: "calendar days after which a prepared transaction lapses if it is not approved", Source: rule.OperatorsChoice},
}

// maxPreparedBytes bounds the body of a transaction that prepares: the record of the
// approval that carries it out holds it, beside the approval's own transaction of
// tx.MaxTransactionBytes together at most.
const maxPreparedBytes = 50_000

const rangePrepared byte = 0x1a

var preparedRecords = []rule.Record{
	{Range: rangePrepared, Name: "prepared transaction", Key: "id", Message: rule.A[tx.Prepared], Parties: preparedParties},
}

func preparedParties(m rule.Message) []string { return []string{m.(*tx.Prepared).Party} }

// prepare lays operations down for other persons of the asking party to approve
// (maker and checker). What an operation's own rule says is checked when it is
// carried out.
func prepare(x *rule.Tx, o *tx.Prepare) *tx.Rejection {
	body := x.Verified.Body()
	if len(body.Operations) > 1 {
		return rule.Counted(tx.NotAlone, "", 1, len(body.Operations))
	}
	if len(o.Operations) == 0 {
		return rule.About(tx.NotPreparable, "no operation")
	}
	x.Meter.Add(pricePreparedOperation * meter.Work(len(o.Operations)))
	for i := range o.Operations {
		r := rule.For(&o.Operations[i])
		if !r.Preparable {
			return rule.About(tx.NotPreparable, r.Operation)
		}
		if n := x.RoleMayAsk(r); n != nil {
			return n
		}
		if !slices.ContainsFunc(x.Own, func(k rule.KeyFacts) bool { return k.Rights&r.Right != 0 }) {
			return rule.About(tx.MissingRight, r.Right.String())
		}
	}
	if n := body.Size(); n > maxPreparedBytes {
		return rule.Counted(tx.PreparedTooLarge, "", maxPreparedBytes, n)
	}
	lapses := x.Facts.Time + tx.Instant(x.WholeOn(parameterPrepared, x.Facts.Day()))*rule.DayLength
	if body.Expiry != 0 {
		lapses = min(lapses, body.Expiry)
	}
	if n := places.Prepared.Take(x, lastDay(lapses)); n != nil {
		return n
	}
	// Past this point the operations wait.
	id := x.Verified.ID()
	c := prepared(x, id[:])
	p := &tx.Prepared{
		Id: id[:], Party: x.Asker.Id, Operations: o.Operations, Signers: ownKeys(x),
		Lapses: lapses, State: tx.PreparedWaiting,
		Reference: body.Reference, Expiry: body.Expiry, Salt: body.Salt, Persons: neededByAll(x, o.Operations),
	}
	if x.Version >= rightsSince {
		p.SignedAfter = slices.Repeat([]uint64{x.Facts.Transactions}, len(p.Signers))
	}
	x.SetMessage(c, p)
	return nil
}

// lastDay is the day until whose end a prepared transaction keeps its place, unless it is carried out or withdrawn.
func lastDay(lapses tx.Instant) tx.Day { return min(max(lapses, 0), rule.MaxInstant).Day() }

func prepared(x *rule.Tx, id []byte) *rule.Cell {
	return x.At(append(append(x.Key(), rangePrepared), id...))
}

// ownKeys are the asker's signing keys that may do more than view.
func ownKeys(x *rule.Tx) (own []tx.PublicKey) {
	for _, k := range x.Verified.Signers() {
		if f, ok := x.KeyOwner(&k); ok && f.Party == x.Asker.Id && f.Rights&^tx.RightView != 0 {
			own = append(own, k)
		}
	}
	return own
}

// approve adds persons to a prepared transaction. With the last one that its
// operations need they are carried out, each with all its checks.
func approve(x *rule.Tx, o *tx.Approve) *tx.Rejection {
	c, p, n := waiting(x, o.Prepared)
	if n != nil {
		return n
	}
	if p.Lapses < x.Facts.Time {
		return rule.Counted(tx.PreparedLapsed, "", p.Lapses, x.Facts.Time)
	}
	_, signed := acting(x, &p)
	fresh, person := false, ""
	for _, k := range ownKeys(x) {
		f, _ := x.KeyOwner(&k)
		if f.Rights&^changedAfter(x, &k, x.Facts.Transactions)&tx.RightApprove == 0 {
			continue
		}
		if person = f.Person; !slices.Contains(signed, person) {
			fresh = true
		}
		addSigner(x, &p, k)
	}
	approving := x.Own
	defer func() { x.Own = approving }()
	x.Own, _ = acting(x, &p)
	needed := neededByAll(x, p.Operations)
	// If fewer persons are needed than at the last signature, there may be nobody left who has not signed.
	relaxed := x.Version >= effect.Since && needed < p.Persons
	if !fresh && !relaxed {
		return rule.About(tx.SamePerson, person)
	}
	// Past this point the approval counts, unless an operation refuses.
	p.Persons = needed
	if n := carryOut(x, o.Prepared, &p); n != nil {
		return n
	}
	x.SetMessage(c, &p)
	return nil
}

// neededByAll is how many persons must sign for the operations together.
func neededByAll(x *rule.Tx, operations []tx.Operation) uint32 {
	most := 1
	for i := range operations {
		r := rule.For(&operations[i])
		if most = max(most, x.Needed(r, &x.Asker)); most == 1 && x.Limited(r) {
			most = 2
		}
	}
	return uint32(most)
}

// carryOut runs what was prepared once all its persons have signed, and leaves it
// waiting before. The transaction's record will hold what was carried out.
func carryOut(x *rule.Tx, id []byte, p *tx.Prepared) *tx.Rejection {
	for i := range p.Operations {
		if x.SignedBy(rule.For(&p.Operations[i])) != nil {
			return nil
		}
	}
	if n := record(x, id, p); n != nil {
		return n
	}
	for i := range p.Operations {
		if n := x.Operation(&p.Operations[i]); n != nil {
			subject := "prepared operation " + strconv.Itoa(i) + ": " + n.Subject
			return &tx.Rejection{Reason: n.Reason, Subject: subject, Have: n.Have, Want: n.Want}
		}
	}
	p.State = tx.PreparedCarriedOut
	places.Prepared.Free(x, p.Party, lastDay(p.Lapses))
	return nil
}

// record puts a prepared transaction into the record of the one that carries it out,
// as it was signed: its parts have one encoding. A refusal takes it out again.
func record(x *rule.Tx, id []byte, p *tx.Prepared) *tx.Rejection {
	raw, err := p.Body(x.Chain.ChainID).Marshal()
	if err != nil {
		panic(fmt.Sprintf("state: encode what was prepared: %v", err))
	}
	c := tx.CarriedOut{Operation: uint32(x.Op), Index: x.IndexOf((*tx.ID)(id)), Body: raw}
	all := len(x.Verified.Raw()) + x.CarriedBytes + c.Size() + maxFieldBytes
	if all > tx.MaxTransactionBytes {
		return rule.Counted(tx.PreparedTooLarge, "", tx.MaxTransactionBytes, all)
	}
	x.CarriedOut, x.CarriedBytes = append(x.CarriedOut, c), x.CarriedBytes+c.Size()+maxFieldBytes
	return nil
}

// maxFieldBytes are the tag and the length of a message in a record.
const maxFieldBytes = 4

// addSigner records that a key signs a prepared transaction now, for the first time or again.
func addSigner(x *rule.Tx, p *tx.Prepared, key tx.PublicKey) {
	i := slices.IndexFunc(p.Signers, func(s tx.PublicKey) bool { return s.Equal(&key) })
	if i < 0 {
		i, p.Signers = len(p.Signers), append(p.Signers, key)
	}
	if x.Version >= rightsSince {
		p.SignedAfter = append(p.SignedAfter, make([]uint64, len(p.Signers)-len(p.SignedAfter))...)
		p.SignedAfter[i] = x.Facts.Transactions
	}
}

// Approvers returns the keys that have signed a prepared transaction, with the rights that count for it.
func Approvers(x *rule.Tx, p *tx.Prepared) []rule.KeyFacts {
	keys, _ := acting(x, p)
	return keys
}

// acting returns the signers that may act now, each with the rights that it has had ever since it signed. It also
// returns the persons who signed with a key whose rights have not changed; the others may sign again.
func acting(x *rule.Tx, p *tx.Prepared) (keys []rule.KeyFacts, signed []string) {
	for i := range p.Signers {
		f, ok := x.KeyOwner(&p.Signers[i])
		if !ok || f.Revoked != 0 || !f.Valid(x.Facts.Time) {
			continue
		}
		var after uint64
		if i < len(p.SignedAfter) {
			after = p.SignedAfter[i]
		}
		changed := changedAfter(x, &p.Signers[i], after)
		if changed == 0 {
			signed = append(signed, f.Person)
		}
		f.Rights &^= changed
		keys = append(keys, f)
	}
	return keys, signed
}

// pricePreparedOperation is for decoding and encoding a stored operation, which can be as short as four bytes.
const pricePreparedOperation meter.Work = 300

// waiting is a prepared transaction of the asking party that is neither carried
// out nor withdrawn.
func waiting(x *rule.Tx, id []byte) (c *rule.Cell, p tx.Prepared, n *tx.Rejection) {
	c = prepared(x, id)
	if !c.Exists() {
		return c, p, rule.No(tx.UnknownPrepared)
	}
	rule.Decode(c.Value, &p)
	x.Meter.Add(pricePreparedOperation * meter.Work(len(p.Operations)))
	switch {
	case p.Party != x.Asker.Id:
		return c, p, rule.No(tx.UnknownPrepared)
	case p.State != tx.PreparedWaiting:
		return c, p, rule.No(tx.PreparedDone)
	}
	return c, p, nil
}

// withdrawPrepared takes a prepared transaction back, lapsed or not.
func withdrawPrepared(x *rule.Tx, o *tx.WithdrawPrepared) *tx.Rejection {
	c, p, n := waiting(x, o.Prepared)
	if n != nil {
		return n
	}
	// Past this point it is withdrawn.
	p.State = tx.PreparedWithdrawn
	places.Prepared.Free(x, p.Party, lastDay(p.Lapses))
	x.SetMessage(c, &p)
	return nil
}
