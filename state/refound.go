package state

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"slices"

	"carbonledger/state/governance"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

var refoundRules = []*rule.Rule{
	{
		Operation: "Refound", Chinese: "重新奠基", English: "refounding",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 1, Opening: true,
		Says:        "let the register go on behind height {Kept.Height}, which has {Kept.LogSize} entries: what came after that does not count any more",
		SaysChinese: "以高度{Kept.Height}（日志{Kept.LogSize}条）为准继续登记：其后的记录不再有效",
		Source:      "design: the register goes on after a majority of its validators is lost for ever",
		Promise: "Ends the office of all validators and names new ones, behind the history that is kept and nowhere else. Registry and an auditor sign too. The log goes on under a new name and key, and one site is enough again (sites.acknowledged). " +
			"No validator takes it from a leader: \"carbonledger recover apply\" writes it.",
		Reasons: []tx.Reason{
			tx.NotARefounding, tx.NotAlone, tx.BadDocument, tx.MissingCosignature, tx.KeptDiffers, tx.BadRefounding, tx.BadValidator,
		},
		Run: rule.By((*tx.Operation).GetRefound, refound),
	},
}

const rangeRefounding byte = 0x35

var refoundRecords = []rule.Record{
	{Range: rangeRefounding, Name: "refounding", Key: "number", Message: rule.A[tx.Refounding]},
}

// refound ends the office of all validators, names new ones, and gives the log a new
// name and key. It holds behind one history alone, and once: its own block is the next
// height. The three institutions that sign it decide together where the register goes on.
func refound(x *rule.Tx, o *tx.Refound) *tx.Rejection {
	switch {
	case !x.Refounding:
		return rule.No(tx.NotARefounding)
	case len(x.Verified.Body().Operations) != 1:
		return rule.No(tx.NotAlone)
	}
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if n := agreedRefounding(x); n != nil {
		return n
	}
	if n := checkKept(x, o); n != nil {
		return n
	}
	if n := checkRefounding(x, o); n != nil {
		return n
	}
	if n := checkSuccessors(x, o.Validators); n != nil {
		return n
	}
	// Past this point the register is refounded.
	governance.PutValidators(x, slices.Clone(o.Validators))
	governance.AskOneSite(x)
	id := x.Verified.ID()
	x.SetMessage(x.At(rule.HeightKey(rangeRefounding, uint64(o.Number))), &tx.Refounding{Refound: *o, Id: id[:], Height: x.Height, Time: x.Facts.Time})
	return nil
}

// agreedRefounding: the ministry does not decide alone where the register goes on.
func agreedRefounding(x *rule.Tx) *tx.Rejection {
	for _, role := range []tx.Role{tx.Registry, tx.Auditor} {
		if n := x.AgreesByRole(role, "Refound"); n != nil {
			return n
		}
	}
	return nil
}

// checkSuccessors: the validator whose history is kept votes alone, since nobody else has that
// history yet; the ministry gives the others their votes once they have caught up. They begin
// with new directories: one from before may have executed what is not kept.
func checkSuccessors(x *rule.Tx, all []tx.Validator) *tx.Rejection {
	before, voters := governance.Validators(x), 0
	for i := range all {
		v := &all[i]
		if n := governance.CheckAmong(v, all[:i]); n != nil {
			return n
		}
		if slices.ContainsFunc(all[:i], func(o tx.Validator) bool { return o.Name == v.Name }) {
			return rule.About(tx.BadValidator, "second line of "+v.Name)
		}
		if v.Voter {
			voters++
		} else if slices.ContainsFunc(before, func(o tx.Validator) bool { return bytes.Equal(o.IncarnationSha256, v.IncarnationSha256) }) {
			return rule.About(tx.BadValidator, "directory of "+v.Name+", which is one from before,")
		}
	}
	if voters != 1 {
		return rule.Counted(tx.BadRefounding, "voters", 1, voters)
	}
	return nil
}

// checkKept compares the end of the history that is kept with that of this ledger.
func checkKept(x *rule.Tx, o *tx.Refound) *tx.Rejection {
	next := uint32(1)
	for x.At(rule.HeightKey(rangeRefounding, uint64(next))).Exists() {
		next++
	}
	k := &o.Kept
	switch {
	case o.Number != next:
		return rule.Counted(tx.KeptDiffers, "number", next, o.Number)
	case k.Height != x.Height-1:
		return rule.Counted(tx.KeptDiffers, "height", int64(x.Height-1), int64(k.Height))
	case string(k.Hash) != string(x.Before[:]):
		return rule.About(tx.KeptDiffers, "hash")
	case k.LogSize != x.LogSize:
		return rule.Counted(tx.KeptDiffers, "size", int64(x.LogSize), int64(k.LogSize))
	}
	var root []byte
	if x.Chain.LogOrigin != "" {
		h, err := proof.Root(x.LogSize, nodesOf(storeOf(x)))
		if err != nil {
			panic(rule.Failure{Err: fmt.Errorf("state: the root of the log: %w", err)})
		}
		root = h[:]
	}
	if string(k.Root) != string(root) {
		return rule.About(tx.KeptDiffers, "root")
	}
	return nil
}

func checkRefounding(x *rule.Tx, o *tx.Refound) *tx.Rejection {
	switch logs := x.Chain.LogOrigin != ""; {
	case !rule.PrintableText(o.Off, rule.MaxDocument):
		return rule.About(tx.BadRefounding, "off")
	case !logs && (o.LogOrigin != "" || len(o.LogKey) > 0):
		return rule.About(tx.BadRefounding, "log")
	case logs && (o.LogOrigin != proof.RefoundedOrigin(x.Chain.LogOrigin, o.Number) || len(o.LogKey) != ed25519.PublicKeySize):
		return rule.About(tx.BadRefounding, "log")
	}
	return nil
}

// Superseded says whether a transaction proves that the register went on without this ledger: a
// refounding does that those have signed who may, unless it is one of this ledger's own. What
// proves nothing is an error. Where its history ends is not asked: this ledger may have another
// end.
func (v *View) Superseded(raw []byte) (without bool, err error) {
	defer rule.Recover(&err)
	verified, err := v.ledger.verifier.Verify(raw)
	if err != nil {
		return false, err
	}
	operations := verified.Body().Operations
	if len(operations) != 1 || operations[0].GetRefound() == nil {
		return false, rule.No(tx.NotARefounding)
	}
	all, err := v.Refoundings()
	if err != nil {
		return false, err
	}
	id := verified.ID()
	if slices.ContainsFunc(all, func(r tx.Refounding) bool { return bytes.Equal(r.Id, id[:]) }) {
		return false, nil
	}
	if number := operations[0].GetRefound().Number; int(number) <= len(all) {
		return false, rule.Counted(tx.KeptDiffers, "number", int64(len(all)+1), int64(number))
	}
	x := newTx(v.at.chain, v.store, v.at.facts)
	n := admit(x, verified)
	if n == nil {
		n = x.RoleMayAsk(rule.Named["Refound"])
	}
	if n == nil {
		n = x.SignedBy(rule.Named["Refound"])
	}
	if n == nil {
		n = agreedRefounding(x)
	}
	if n != nil {
		return false, n
	}
	return true, nil
}

// Refoundings of the register, in order.
func (v *View) Refoundings() (all []tx.Refounding, err error) {
	for n := uint64(1); ; n++ {
		r, ok, err := one[tx.Refounding](&v.reader, rule.HeightKey(rangeRefounding, n))
		if err != nil || !ok {
			return all, err
		}
		all = append(all, r)
	}
}

// Refound writes the block of a refounding behind what this ledger holds: for "recover
// apply" alone, since every other block comes from a leader.
func (l *Ledger) Refound(index uint64, proposer string, stamp tx.Instant, raw []byte) (tx.Receipt, error) {
	head := l.Head()
	b := tx.Block{Proposer: proposer, Stamp: stamp, AppliedHeight: head.Height, AppliedHash: head.Hash, Transactions: [][]byte{raw}, Refounding: true}
	block, err := b.Marshal()
	if err != nil {
		return tx.Receipt{}, fmt.Errorf("state: encode the refounding: %w", err)
	}
	applied, err := l.Apply([]Entry{{Index: index, Block: block}})
	if err != nil {
		return tx.Receipt{}, err
	}
	return applied[0].Receipts[0], nil
}
