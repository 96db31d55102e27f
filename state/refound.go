package state

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"

	"carbonledger/state/governance"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

var refoundRules = []*rule.Rule{
	{
		Operation: "Refound", Chinese: "重新奠基", English: "refounding",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 1, Opening: true,
		WayOut:      wayout.Final,
		Effects:     effect.SetValidators,
		Audience:    rule.Everybody,
		Says:        "let the register go on behind height {Kept.Height}, which has {Kept.LogSize} entries: what came after that does not count any more",
		SaysChinese: "以高度{Kept.Height}（日志{Kept.LogSize}条）为准继续登记：其后的记录不再有效",
		Source:      "design: the ledger continues after a majority of its validators is lost permanently",
		Promise: "Forced recovery: replaces all validators. It is valid only directly after the retained history that it names. The " +
			"registry and an auditor also sign. The log continues under a new name and key, and sites.acknowledged returns to 1. " +
			"Validators never accept it from a leader: `carbonledger recover apply` writes it.",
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

// refound executes a refounding (forced recovery): it replaces all validators, and gives the log a new name and key. It
// is valid only in the block directly after the history that it names, and so only once. The ministry, the registry and
// an auditor all sign it, and thereby decide together from where the ledger continues.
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
	// Past this point the refounding is accepted.
	governance.PutValidators(x, slices.Clone(o.Validators))
	governance.AskOneSite(x)
	id := x.Verified.ID()
	x.SetMessage(x.At(rule.HeightKey(rangeRefounding, uint64(o.Number))), &tx.Refounding{Refound: *o, Id: id[:], Height: x.Height, Time: x.Facts.Time})
	return nil
}

// agreedRefounding checks that a registry and an auditor have cosigned a refounding (forced recovery), so that the
// ministry cannot decide alone from where the ledger continues.
func agreedRefounding(x *rule.Tx) *tx.Rejection {
	for _, role := range []tx.Role{tx.Registry, tx.Auditor} {
		if n := x.AgreesByRole(role, "Refound"); n != nil {
			return n
		}
	}
	return nil
}

// checkSuccessors checks the new validator set of a refounding (forced recovery). It must have exactly one voter,
// because only the validator whose history is kept has that history yet. The ministry promotes the others once they
// have caught up. They need new data directories, because an old one may have executed blocks that are being discarded.
func checkSuccessors(x *rule.Tx, all []tx.Validator) *tx.Rejection {
	before, voters := governance.Validators(x), 0
	for i := range all {
		v := &all[i]
		x.Meter.Add(2 * meter.KeyCheck)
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

// checkKept checks that a refounding has the next number, and that the history that it keeps ends at this ledger's
// head: height, running hash, log size and log root must match.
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

// Superseded reports whether raw is a validly signed refounding (forced recovery) that is later than all that this
// ledger has applied. It returns false for one of the ledger's own refoundings, and an error for anything else. It does
// not compare histories, since this ledger may end differently. The caller must still establish that the refounding was
// applied.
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
	if n := authorizeRefounding(x, verified.Body().ChainId, verified.Body().Party, verified.Signers()); n != nil {
		return false, n
	}
	return true, nil
}

// Refoundings returns the ledger's refoundings (forced recoveries), oldest first.
func (v *View) Refoundings() (all []tx.Refounding, err error) {
	for n := uint64(1); ; n++ {
		r, ok, err := readMessage[tx.Refounding](&v.reader, rule.HeightKey(rangeRefounding, n))
		if err != nil || !ok {
			return all, err
		}
		all = append(all, r)
	}
}

// Refound applies a block that holds the refounding (forced recovery) raw on top of this ledger's head, as the Raft
// entry index. Only "recover apply" may call it, since every other block comes from a leader.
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

// VerifyRefounding checks that raw is a refounding (forced recovery) signed by enough persons of the ministry, a
// registry and an auditor, according to the keys on this ledger. It does not compare histories, and the signatures do
// not show that the refounding was ever applied.
func (v *View) VerifyRefounding(raw []byte) (err error) {
	defer rule.Recover(&err)
	verified, err := v.ledger.verifier.Verify(raw)
	if err != nil {
		return err
	}
	if operations := verified.Body().Operations; len(operations) != 1 || operations[0].GetRefound() == nil {
		return rule.No(tx.NotARefounding)
	}
	if n := authorizeRefounding(newTx(v.at.chain, v.store, v.at.facts), verified.Body().ChainId, verified.Body().Party, verified.Signers()); n != nil {
		return n
	}
	return nil
}

// authorizeRefounding checks that signers suffice for a refounding (forced recovery) that party sends, including the
// cosignatures of a registry and an auditor.
func authorizeRefounding(x *rule.Tx, chain, party string, signers []tx.PublicKey) *tx.Rejection {
	if n := admitBy(x, chain, party, signers); n != nil {
		return n
	}
	if n := x.RoleMayAsk(rule.Named["Refound"]); n != nil {
		return n
	}
	if n := x.SignedBy(rule.Named["Refound"]); n != nil {
		return n
	}
	return agreedRefounding(x)
}

// RefoundingSigner is a party that can sign a refounding (forced recovery), and how many of its persons must sign.
type RefoundingSigner struct {
	Party   string
	Role    tx.Role
	Persons int
}

// maxSigningParties bounds how many parties of one role PlanRefounding considers.
const maxSigningParties = 1000

// PlanRefounding checks an unsigned refounding (forced recovery) against the ledger, as if it were the next block at
// the given ledger time. It returns every party whose valid keys suffice to sign it: ministries first, then registries,
// then auditors. The error names the first obstacle, and wraps a *tx.Rejection.
func (v *View) PlanRefounding(o *tx.Refound, at tx.Instant) (signers []RefoundingSigner, err error) {
	defer rule.Recover(&err)
	x := newTx(v.at.chain, v.store, v.at.facts)
	x.Height, x.LogSize, x.Facts.Time = v.at.height+1, v.at.size, max(at, x.Facts.Time)
	if n := cmp.Or(rule.ValidDocument(o.Document), checkRefounding(x, o), checkSuccessors(x, o.Validators)); n != nil {
		return nil, n
	}
	for _, role := range refoundingRoles {
		parties, _, _, err := v.Parties(role, "", "", maxSigningParties)
		if err != nil {
			return nil, err
		}
		found, obstacle := len(signers), rule.About(tx.MissingCosignature, role.String())
		for i := range parties {
			persons, n := canSignRefounding(x, &parties[i])
			if n == nil {
				signers = append(signers, RefoundingSigner{Party: parties[i].Id, Role: role, Persons: persons})
			} else {
				obstacle = n
			}
		}
		if len(signers) == found {
			return nil, fmt.Errorf("no party with the role %s has valid keys of enough persons to sign: %w",
				strings.Map(lowerASCII, strings.TrimPrefix(role.String(), "ROLE_")), obstacle)
		}
	}
	return signers, nil
}

// canSignRefounding returns how many of a party's persons must sign a refounding (forced recovery), and a rejection if
// all its valid keys together do not suffice.
func canSignRefounding(x *rule.Tx, p *tx.Party) (persons int, n *tx.Rejection) {
	if n := admitBy(x, x.Chain.ChainID, p.Id, validKeys(x, p)); n != nil {
		return 0, n
	}
	r := rule.Named["Refound"]
	if p.Role == tx.Ministry {
		return x.Needed(r, &x.Asker), x.SignedBy(r)
	}
	x.Others = append(x.Others, x.Own...)
	return x.Needed(r, &x.Asker), x.Agrees(p.Id, r.Operation, rule.Consenting)
}

// lowerASCII converts an ASCII letter to lower case. Unlike unicode.ToLower, it does not depend on the Unicode tables
// of a Go release.
func lowerASCII(r rune) rune {
	if r >= 'A' && r <= 'Z' {
		return r - 'A' + 'a'
	}
	return r
}
