package state

import (
	"cmp"
	"errors"
	"strings"

	"carbonledger/state/internal/outage"
	"carbonledger/state/internal/renewal"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The frame is what every transaction passes before its operations' rules, in
// this order, which is part of the protocol (DESIGN.md):
//
//  1. Encoding and signatures hold, and the block's protocol version has everything that the
//     transaction contains.
//  2. The same body has a receipt: that is the answer, for ever. Otherwise, from version 3 on, ledger time
//     must have reached the block's stamp, and the block must have work left.
//  3. Chain, party, keys: may these keys act for this party?
//  4. The reference is free.
//
// Up to here a no is an answer only: it consumes no reference and leaves no
// record, because anybody can make such a transaction in anybody's name. From
// here on the outcome is stored and the reference is used up:
//
//  5. The expiry has not passed.
//  6. Each operation, in order: opening position, role, right of the
//     signing keys, number of persons, its rule. From version 3 on, they are cut off at the limit of work.
//  7. From version 4 on, the governing parties can still renew their keys.

// run executes one transaction of a block, with what the block has recorded so
// far, and answers with its receipt and whether that is a record of this block.
// The receipt's bytes belong to the caller.
func run(x *rule.Tx, v tx.Verified, verifyError error, raw []byte, recorded int, stamp tx.Instant, b *budget) (tx.Receipt, bool) {
	s := x.Save()
	x.Meter.Reset()
	x.Meter.Add(verificationWork(v))
	x.CarriedOut, x.CarriedBytes, x.Orders = nil, 0, nil
	r := tx.Receipt{Height: x.Height, Position: uint32(recorded), Time: x.Facts.Time, ScriptClock: x.Chain.ScriptClock}
	if verifyError != nil {
		unverified(x, &r, verifyError, raw)
		return r, false
	}
	body, id := v.Body(), v.ID()
	r.Id, r.Party, r.Reference = append(x.Room(32)[:0], id[:]...), body.Party, body.Reference
	reference := x.At(rule.KeyOf2(x.Key(), rule.RangeReference, body.Party, body.Reference))
	if string(reference.Value) == string(id[:]) {
		return x.ReceiptAt(x.IndexOf(&id)), false
	}
	if outage.Trails(x, stamp) {
		refuse(&r, rule.Counted(tx.LedgerTimeBehind, "", x.Facts.Time, stamp))
		return r, false
	}
	if b.left < 0 {
		refuse(&r, rule.No(tx.BlockFull))
		return r, false
	}
	if n := b.admits(x, v); n != nil {
		refuse(&r, n)
		return r, false
	}
	if reference.Exists() {
		refuse(&r, rule.No(tx.ReferenceReused))
		r.FirstId = reference.Value
		return r, false
	}
	x.Verified, x.Op = v, 0
	if n := b.execute(x); n != nil {
		x.Restore(s)
		refuse(&r, n)
	} else {
		x.Facts.Accepted++
	}
	if noteUsage(x, &r); r.Reason == tx.BlockFull {
		return r, false
	}
	// Past this point the outcome stands, accepted or not.
	x.Facts.Transactions++
	r.Time, r.Index = x.Facts.Time, x.LogSize+uint64(recorded)
	x.Set(reference, r.Id)
	// Its reference was free, so no transaction with this id has a receipt.
	x.SetNumber(x.Fresh(rule.ReceiptKey(x.Key(), &id)), int64(r.Index))
	return r, true
}

// ellipsis ends a subject that was cut, so that the outcome record fits an entry of
// the log; names of the market are far shorter.
const ellipsis = "…"

func refuse(r *tx.Receipt, n *tx.Rejection) {
	r.Reason, r.Operation, r.Have, r.Want = n.Reason, n.Operation, n.Have, n.Want
	if r.Subject = n.Subject; len(r.Subject) > tx.MaxSubjectBytes-len(ellipsis) {
		r.Subject = strings.ToValidUTF8(r.Subject[:tx.MaxSubjectBytes-len(ellipsis)], "") + ellipsis
	}
}

// unverified answers a transaction whose encoding or signatures do not hold.
func unverified(x *rule.Tx, r *tx.Receipt, verifyError error, raw []byte) {
	refuse(r, rejectionOf(verifyError))
	if id, err := tx.TransactionID(x.Chain.Hash, raw); err == nil {
		r.Id = id[:]
	}
}

// rejectionOf returns the rejection in an error of verification. Any other error is a failure of this machine.
func rejectionOf(err error) *tx.Rejection {
	n, is := errors.AsType[*tx.Rejection](err)
	if !is {
		panic(rule.Failure{Err: err})
	}
	return n
}

// checkVersion is the version gate. A program that does not know an operation, field or enumeration value cannot
// decode the transaction and records nothing, so no newer program may record anything before the version begins.
func checkVersion(x *rule.Tx, body *tx.Body) *tx.Rejection {
	if x.Version == rule.ProtocolVersion {
		return nil
	}
	for i := range body.Operations {
		if required := body.Operations[i].RequiredVersion(); required > x.Version {
			return &tx.Rejection{Reason: tx.OperationNotInVersion, Operation: uint32(i), Have: int64(x.Version), Want: int64(required)}
		}
	}
	return nil
}

// admit checks the protocol version, and whether the signing keys may act for the asking party.
func admit(x *rule.Tx, v tx.Verified) *tx.Rejection {
	if n := checkVersion(x, v.Body()); n != nil {
		return n
	}
	return admitBy(x, v.Body().ChainId, v.Body().Party, v.Signers())
}

func admitBy(x *rule.Tx, chain, party string, signers []tx.PublicKey) *tx.Rejection {
	if chain != x.Chain.ChainID {
		return rule.About(tx.WrongChain, chain)
	}
	asker, ok := x.Account(party)
	if !ok {
		return rule.About(tx.UnknownParty, party)
	}
	x.Asker, x.Own, x.Others = asker, x.Own[:0], x.Others[:0]
	for i := range signers {
		k, ok := x.KeyOwner(&signers[i])
		switch {
		case !ok:
			return rule.About(tx.UnknownKey, signers[i].String())
		case k.Revoked != 0:
			return rule.About(tx.KeyRevoked, signers[i].String()+" of "+k.Party)
		case !k.Valid(x.Facts.Time):
			return rule.About(tx.KeyNotValid, signers[i].String()+" of "+k.Party)
		case k.Party == asker.Id:
			x.Own = append(x.Own, k)
		default:
			x.Others = append(x.Others, k)
		}
	}
	if len(x.Own) == 0 {
		return rule.About(tx.NotSignedByParty, party)
	}
	return nil
}

// operations runs all operations of a transaction, or returns the first no.
func operations(x *rule.Tx, body *tx.Body) *tx.Rejection {
	if body.Expiry != 0 && body.Expiry < x.Facts.Time {
		return rule.Counted(tx.Expired, "", body.Expiry, x.Facts.Time)
	}
	var n *tx.Rejection
	for i := 0; i < len(body.Operations) && n == nil; i++ {
		x.Op = i
		n = x.Operation(&body.Operations[i])
	}
	// The last check also follows a refusal, so that operations never cost less for being rolled back.
	if n = cmp.Or(n, renewal.CheckTransaction(x)); n != nil {
		n.Operation = uint32(x.Op)
	}
	return n
}
