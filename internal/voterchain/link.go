package voterchain

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/tx"
)

// Link leads from the validators of one log to those of the next, across a forced recovery. See ADR 078.
type Link struct {
	// Chain is that of the log which the recovery ended, up to the kept size.
	Chain Chain
	// Transaction is the signed recovery. It and the other fields are empty in a link without proof.
	Transaction []byte
	// Applied is the proof of application by the node key of the validator that continued.
	Applied []byte
	Attested
}

// Links has a link for each forced recovery of a network, oldest first.
type Links []Link

// Recovery is what a link proves.
type Recovery struct {
	*tx.Refound
	ID tx.ID
}

var errMalformedLink = errors.New("is malformed")

// Origin returns the name of a network's log after a number of forced recoveries.
func Origin(founded string, recoveries int) string {
	if recoveries == 0 {
		return founded
	}
	return founded + "/" + strconv.Itoa(recoveries+1)
}

// AppliedMessage returns what is signed to prove that a recovery was applied.
func AppliedMessage(id tx.ID) []byte { return append([]byte("carbonledger/applied/v1\x00"), id[:]...) }

// Origins returns the name of the log that each link ends, followed by that of the current log.
func (l Links) Origins(current string) (all []string) {
	founded := strings.TrimSuffix(current, Origin("", len(l)))
	for i := range len(l) + 1 {
		all = append(all, Origin(founded, i))
	}
	return all
}

// Verify checks a link that ends the log with this origin. trusted selects the sets that its chain may start from.
// The error completes a sentence that begins with the recovery's name.
func (l Link) Verify(origin string, trusted func(c Chain, i int) bool) (r Recovery, err error) {
	if len(l.Transaction) == 0 {
		return r, errors.New("has no proof")
	}
	_, to, err := l.Chain.Follow(origin, func(i int) bool { return trusted(l.Chain, i) })
	if err != nil || to == 0 || to < len(l.Chain) {
		return r, errors.New("does not continue from the trusted validators")
	}
	t, err := tx.ReadTransaction(l.Transaction)
	if err != nil || len(t.Body.Operations) != 1 || t.Body.Operations[0].GetRefound() == nil {
		return r, errMalformedLink
	}
	r.Refound = t.Body.Operations[0].GetRefound()
	voter := slices.IndexFunc(r.Validators, func(v tx.Validator) bool { return v.Voter })
	if voter < 0 || len(r.Validators[voter].NodeKey) != ed25519.PublicKeySize || r.Kept.LogSize < l.Chain.Last().Size {
		return r, errMalformedLink
	}
	if err := l.InForce(origin, l.Chain.Last(), r.Kept.LogSize); err != nil {
		return r, err
	}
	if r.ID, err = l.Signers.authorize(t); err != nil {
		return r, err
	}
	if !ed25519.Verify(r.Validators[voter].NodeKey, AppliedMessage(r.ID), l.Applied) {
		return r, errors.New("was signed, but is not proven to have been applied")
	}
	return r, nil
}

// First returns the set with which the new log begins.
func (r Recovery) First() Set { return Beginning(new(tx.Founding), r.Refound).Set() }

// Begins reports whether set i of a chain is the one with which the new log begins.
func (r Recovery) Begins(c Chain, i int) bool { return i == 0 && c.Agrees(Chain{r.First()}) }

// Follow verifies the links that lead from the log from to the current log. trusted is for the first of them.
func (l Links) Follow(from, current string, trusted func(c Chain, i int) bool) (all []Recovery, err error) {
	origins := l.Origins(current)
	first := slices.Index(origins, from)
	if first < 0 || first == len(l) || origins[len(l)] != current {
		return nil, fmt.Errorf("no proof leads from the log %q to %q", from, current)
	}
	for i := first; i < len(l); i++ {
		r, err := l[i].Verify(origins[i], trusted)
		if err == nil && r.LogOrigin != origins[i+1] {
			err = errors.New("names another log")
		}
		if err != nil {
			return nil, fmt.Errorf("refounding %d %w", i+1, err)
		}
		all, trusted = append(all, r), r.Begins
	}
	return all, nil
}

// Complete adds the missing proofs to the links of a ledger from anybody's, and reports whether there were any.
// refoundings are those of that ledger.
func (l Links) Complete(offered Links, current string, refoundings []tx.Refounding) (added bool) {
	origins := l.Origins(current)
	for i := range min(len(l), len(offered)) {
		if len(l[i].Transaction) > 0 || len(offered[i].Chain) != len(l[i].Chain) {
			continue
		}
		r, err := offered[i].Verify(origins[i], func(c Chain, set int) bool { return set == 0 && c.Agrees(l[i].Chain) })
		if err == nil && bytes.Equal(r.ID[:], refoundings[i].Id) {
			l[i], added = offered[i], true
		}
	}
	return added
}

// WithoutProofs returns only the chains, without their signatures, for a reader that trusts them.
func (l Links) WithoutProofs() (bare Links) {
	for _, link := range l {
		chain := slices.Clone(link.Chain)
		for i := range chain {
			chain[i].Signatures = nil
		}
		bare = append(bare, Link{Chain: chain})
	}
	return bare
}

// Encode returns the links with five fields each.
func (l Links) Encode() (b []byte) {
	for _, link := range l {
		b = link.appendTo(appendFields(b, link.Chain.Encode(), link.Transaction, link.Applied))
	}
	return b
}

// DecodeLinks reads what Encode writes. It verifies no signature.
func DecodeLinks(b []byte) (l Links, err error) {
	parts, ok := splitFields(b)
	if !ok || len(parts)%5 != 0 {
		return nil, fmt.Errorf("the list of recoveries %w", errMalformedLink)
	}
	for f := range slices.Chunk(parts, 5) {
		link := Link{Transaction: f[1], Applied: f[2]}
		if link.Attested, ok = readAttested(f[3], f[4]); len(f[0]) > 0 {
			link.Chain, err = Decode(f[0])
		}
		if !ok || err != nil {
			return nil, fmt.Errorf("recovery %d of the list %w", len(l)+1, errMalformedLink)
		}
		l = append(l, link)
	}
	return l, nil
}
