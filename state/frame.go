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

// The frame is the sequence of checks that every transaction passes. Their order is part of the protocol (DESIGN.md):
//
//  1. The encoding and the signatures are valid, and the block's protocol version supports everything that the
//     transaction contains.
//  2. If the same body already has a receipt, that receipt is always the answer. Otherwise, from version 3 on,
//     ledger time must have reached the block's stamp, and the block must have work left.
//  3. The chain ID matches, the party exists, and the signing keys may act for it.
//  4. The reference (idempotency key) is unused.
//
// A rejection up to this point is only returned to the client. It consumes no reference and leaves no record, because
// anyone can create such a transaction in any party's name. From step 5 on, the outcome is stored and the reference is
// consumed:
//
//  5. The expiry has not passed.
//  6. Each operation, in order, passes the checks of the opening position, the role, the signing keys' rights and
//     the number of persons, and then its rule. From version 3 on, operations are cut off at the limit of work.
//  7. From version 4 on, the governing parties can still renew their keys.

// run executes one transaction of a block. recorded is the number of log entries that the block has so far, and stamp
// is the block's timestamp. It returns the receipt, whose bytes the caller owns, and whether the transaction gets a log
// entry in this block.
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
	// Past this point the outcome is recorded, whether accepted or rejected.
	x.Facts.Transactions++
	r.Time, r.Index = x.Facts.Time, x.LogSize+uint64(recorded)
	x.Set(reference, r.Id)
	// The reference was unused, so no transaction with this ID has a receipt.
	x.SetNumber(x.Fresh(rule.ReceiptKey(x.Key(), &id)), int64(r.Index))
	return r, true
}

// ellipsis ends a rejection's Subject that was truncated so that the outcome record fits in a log entry. Legitimate
// names are far shorter than the limit.
const ellipsis = "…"

func refuse(r *tx.Receipt, n *tx.Rejection) {
	r.Reason, r.Operation, r.Have, r.Want = n.Reason, n.Operation, n.Have, n.Want
	if r.Subject = n.Subject; len(r.Subject) > tx.MaxSubjectBytes-len(ellipsis) {
		r.Subject = strings.ToValidUTF8(r.Subject[:tx.MaxSubjectBytes-len(ellipsis)], "") + ellipsis
	}
}

// unverified fills in the receipt r of a transaction whose encoding or signatures are invalid.
func unverified(x *rule.Tx, r *tx.Receipt, verifyError error, raw []byte) {
	refuse(r, rejectionOf(verifyError))
	if id, err := tx.TransactionID(x.Chain.Hash, raw); err == nil {
		r.Id = id[:]
	}
}

// rejectionOf returns the rejection that a verification error wraps. Any other error is a local fault, for which it
// panics with a rule.Failure.
func rejectionOf(err error) *tx.Rejection {
	n, is := errors.AsType[*tx.Rejection](err)
	if !is {
		panic(rule.Failure{Err: err})
	}
	return n
}

// checkVersion rejects a transaction that needs a later protocol version than the block's. An older release cannot
// decode an unknown operation, field or enumeration value, and records nothing. A newer release must therefore record
// nothing either until that version is active.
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

// admit checks the protocol version, and that the signing keys may act for the sender on this chain.
func admit(x *rule.Tx, v tx.Verified) *tx.Rejection {
	if n := checkVersion(x, v.Body()); n != nil {
		return n
	}
	return admitBy(x, v.Body().ChainId, v.Body().Party, v.Signers())
}

// admitBy checks the chain ID, that the party exists, that all signing keys are valid, and that at least one of them is
// the party's. It stores the sender and the keys in x.Asker, x.Own and x.Others.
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

// operations checks a transaction's expiry, runs its operations in order, and checks that the governing keys stay
// renewable. It returns the first rejection, or nil.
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
