package chainkeeper

import (
	"bytes"
	"slices"
	"time"

	"carbonledger/internal/voterchain"
	"carbonledger/internal/warning"
	"carbonledger/tx"
)

const day = tx.Instant(24 * time.Hour / time.Millisecond)

// statement is a message that a majority of a set has to sign.
type statement struct {
	// set is the place in the chain of the set that is announced, or 0 for the roster.
	set        int
	size       uint64
	message    []byte
	signers    voterchain.Set
	signatures voterchain.Signatures
}

// unsigned returns the statements that lack a majority. The caller holds mu.
func (k *Keeper) unsigned() []statement {
	if len(k.periods) == 1 && k.links == nil {
		return nil // everybody knows the founding validators
	}
	r := k.own
	all := []statement{{0, r.Size, r.Message(), r.Chain.Last(), r.Signatures}}
	for i, message := range r.Chain.Messages(r.Origin)[1:] {
		all = append(all, statement{i + 1, r.Chain[i+1].Size, message, r.Chain[i], r.Chain[i+1].Signatures})
	}
	return slices.DeleteFunc(all, statement.complete)
}

func (s statement) complete() bool { return len(s.signatures) >= s.signers.Majority() }

// add keeps a valid signature, up to a majority: each one lengthens every later receipt. The caller holds mu.
func (k *Keeper) add(s statement, position int, signature []byte) {
	if !s.complete() && s.signatures[position] == nil && s.signers.Verify(position, s.message, signature) {
		s.signatures[position] = signature
		k.revision++
	}
}

// merge takes the missing signatures from another roster. The caller holds mu.
func (k *Keeper) merge(other *voterchain.Roster) {
	for _, s := range k.unsigned() {
		var offered voterchain.Signatures
		if s.set == 0 {
			offered = other.Signatures
		} else if s.set < len(other.Chain) {
			offered = other.Chain[s.set].Signatures
		}
		for position, signature := range offered {
			k.add(s, position, signature)
		}
	}
}

// sign adds this validator's signatures, also to changes from before its upgrade. It does not hold mu while it waits
// for a signer.
func (k *Keeper) sign() {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, s := range k.unsigned() {
		position := slices.IndexFunc(s.signers.Voters, func(v voterchain.Voter) bool { return v.Name == k.c.Self.Name })
		if position < 0 || s.signatures[position] != nil {
			continue
		}
		key, held := k.key(s.signers.Voters[position].Key[:])
		if !held {
			continue
		}
		k.mu.Unlock()
		signature, err := key.Sign(s.message)
		k.mu.Lock()
		if err != nil {
			k.c.Logger.Warn("cannot sign a change of validators; will retry", "size", s.size, "error", err)
			return
		}
		k.add(s, position, signature)
	}
}

// Warnings lists the changes that current validators could still complete, and unfinished rotations of keys.
func (k *Keeper) Warnings(ledgerTime tx.Instant) (all []warning.Warning) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if self, ok := k.listed(k.c.Self.Name); ok && k.ahead == nil {
		if !bytes.Equal(self.CosignKey, k.c.Self.CosignKey) || !bytes.Equal(self.TlsKeySha256, k.c.Self.TlsKeySha256) {
			all = append(all, warning.UnlistedKey(self.Name))
		}
		if self.Address != k.c.Self.Address {
			w := warning.UnlistedAddress(self.Name, self.Address, k.c.Self.Address)
			// Earlier releases could change an address only on the ledger, so there the descriptor is the outdated one.
			w.Advisory = !k.c.Moved
			all = append(all, w)
		}
	}
	// A rolling upgrade waits for a clean status after each validator, and completes the signatures by itself.
	upgrading := slices.ContainsFunc(k.own.Chain.Last().Voters, func(v voterchain.Voter) bool {
		_, upgraded := k.upgraded.Load(v.Name)
		return !upgraded && v.Name != k.c.Self.Name
	})
	if upgrading || time.Since(k.changed) < grace {
		return all
	}
	for _, s := range slices.Backward(k.unsigned()) {
		// Removed voters count for a day, while their machines may still exist.
		recent := slices.ContainsFunc(k.periods, func(p voterchain.Period) bool { return p.Size == s.size && ledgerTime-p.Time < day })
		var missing []string
		for position, v := range s.signers.Voters {
			now, listed := k.listed(v.Name)
			if s.signatures[position] == nil && (recent || listed && bytes.Equal(now.CosignKey, v.Key[:])) {
				missing = append(missing, v.Name)
			}
		}
		if lacking := s.signers.Majority() - len(s.signatures); len(missing) >= lacking {
			return append(all, warning.UnsignedChange(s.size, lacking, missing))
		}
	}
	return all
}

// listed returns a validator of the local ledger. The caller holds mu.
func (k *Keeper) listed(name string) (tx.Validator, bool) {
	if i := slices.IndexFunc(k.own.Validators, func(v tx.Validator) bool { return v.Name == name }); i >= 0 {
		return k.own.Validators[i], true
	}
	return tx.Validator{}, false
}
