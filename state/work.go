package state

import (
	"encoding/binary"
	"fmt"

	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Limits of work from protocol version 3 on, in units. docs/reference/limits.md explains them.
const (
	MaxTransactionWork = int64(meter.PerTransaction / meter.Unit)
	MaxBlockWork       = int64(meter.PerBlock / meter.Unit)
)

// WorkLimitsSince is the first protocol version that limits the work of transactions and blocks.
const WorkLimitsSince = 3

const (
	priceTransaction     meter.Work = 20_000
	priceTransactionByte meter.Work = 15
	priceSignatureSM2    meter.Work = 150_000
	// priceSignedByte is charged for each byte and each of a transaction's own signatures, which all hash the whole
	// body.
	priceSignedByte    meter.Work = 3
	priceSignedByteSM2 meter.Work = 8
)

// verificationWork returns the work of decoding a transaction and verifying its signatures.
func verificationWork(v tx.Verified) meter.Work {
	if v.Raw() == nil {
		return 0
	}
	ed25519, sm2 := v.Signatures()
	perByte := priceTransactionByte
	for _, key := range v.Signers() {
		if key.Scheme == tx.SM2 {
			perByte += priceSignedByteSM2
		} else {
			perByte += priceSignedByte
		}
	}
	return priceTransaction + perByte*meter.Work(len(v.Raw())) +
		meter.Signature*meter.Work(ed25519) + priceSignatureSM2*meter.Work(sm2)
}

// budget tracks the work that the transactions of a block may still use.
type budget struct {
	// perTransaction is the work limit of each transaction, and left is the work that remains for executing the block.
	perTransaction, left meter.Work
	// admit replaces the check of the signing keys in a preview. It is nil in a block.
	admit func() *tx.Rejection
}

func (b *budget) admits(x *rule.Tx, v tx.Verified) *tx.Rejection {
	if b.admit != nil {
		return b.admit()
	}
	return admit(x, v)
}

// blockBudget returns the work budget of a block with these transactions. It deducts the verification of all of them
// first, because that precedes the execution of any. The budget is unlimited before WorkLimitsSince, and in a
// refounding (forced recovery).
func blockBudget(x *rule.Tx, all []tx.Verified) *budget {
	if x.Version < WorkLimitsSince || x.Refounding {
		return &budget{perTransaction: meter.Unlimited, left: meter.Unlimited}
	}
	b := &budget{perTransaction: meter.PerTransaction, left: meter.PerBlock}
	for _, v := range all {
		// One transaction always has room to reach its own limit.
		b.left -= min(verificationWork(v), meter.PerTransaction)
	}
	return b
}

// dryRunBudget returns the work budget of a dry run, which has a transaction's limit on every protocol version.
func dryRunBudget() *budget {
	return &budget{perTransaction: meter.PerTransaction, left: meter.Unlimited}
}

// execute runs the operations of the admitted transaction x.Verified within the budget, and deducts their work. It
// returns the first rejection, or nil.
func (b *budget) execute(x *rule.Tx) (n *tx.Rejection) {
	verification := verificationWork(x.Verified)
	available := min(b.perTransaction-verification, b.left)
	finished := x.Meter.Within(verification+available, func() { n = operations(x, x.Verified.Body()) })
	blockFull := available < b.perTransaction-verification
	b.left -= x.Meter.Used() - verification
	switch {
	case finished:
		return n
	case blockFull:
		return &tx.Rejection{Reason: tx.BlockFull, Operation: uint32(x.Op)}
	}
	return workLimit(x, verification)
}

// workLimit returns the rejection of a transaction that exceeded its work limit. The rejection estimates the total work
// from the operations that began, and says how many operations fit.
func workLimit(x *rule.Tx, verification meter.Work) *tx.Rejection {
	all := x.Verified.Body().Operations
	needed := verification + (x.Meter.Used()-verification)*meter.Work(len(all))/meter.Work(x.Op+1)
	subject := fmt.Sprintf("the first %d of %d operations fit", x.Op, len(all))
	switch {
	case x.Version < WorkLimitsSince:
		subject = "only the dry run is cut off: this protocol version does not limit the transaction"
	case verification > meter.PerTransaction:
		return tooManySignatures(verification)
	case x.Op == 0 && all[0].GetApprove() != nil:
		subject = "withdraw the prepared transaction, and prepare fewer operations at once"
	case x.Op == 0 && (all[0].GetFileReport() != nil || all[0].GetSubmitVerification() != nil):
		subject = "run emission compute, and then sign this again"
	case x.Op == 0:
		subject = "the " + rule.For(&all[0]).Operation + " alone does not fit"
	}
	n := rule.Counted(tx.WorkLimit, subject, MaxTransactionWork, needed.Units())
	n.Operation = uint32(x.Op)
	return n
}

func tooManySignatures(verification meter.Work) *tx.Rejection {
	return rule.Counted(tx.WorkLimit, "its signatures and key proofs alone do not fit", MaxTransactionWork, verification.Units())
}

// A receipt's Work and Stored stay out of the log, whose entries earlier clients must be able to verify. Each
// validator keeps them in a local record for each block.

// noteUsage sets Work, Stored and Orders in the receipt of the transaction that has just run.
func noteUsage(x *rule.Tx, r *tx.Receipt) {
	r.Work, r.Stored = x.Meter.Used().Units(), max(0, x.Meter.Stored)+int64(x.CarriedBytes)
	if !x.DryRun { // order numbers would reveal how many sealed bids exist
		r.Orders = x.Orders
	}
}

// encodeUsage encodes the receipt's Work and Stored for each of a block's log entries, in order, as uvarints.
func encodeUsage(outcomes []outcome) (b []byte) {
	for _, o := range outcomes {
		r := o.record.Receipt
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(r.GetWork())), uint64(r.GetStored()))
	}
	return b
}

// addUsage fills in Work, Stored and Orders, from node-local records, in a receipt that was read from the log. They
// stay empty if an earlier release executed the block.
func addUsage(store storeReader, r *tx.Receipt) error {
	b, err := getFrom(store, rule.HeightKey(rule.LocalUsage, r.Height))
	if err != nil {
		return err
	}
	next := func() int64 {
		n, size := binary.Uvarint(b)
		b = b[max(size, 0):]
		return int64(n)
	}
	for range r.Position + 1 {
		r.Work, r.Stored = next(), next()
	}
	if b, err = getFrom(store, rule.HeightKey(rule.LocalOrders, r.Index)); err != nil {
		return err
	}
	return r.Unmarshal(b)
}
