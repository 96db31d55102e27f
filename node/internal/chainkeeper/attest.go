package chainkeeper

import (
	"bytes"
	"errors"
	"slices"
	"time"

	"carbonledger/internal/voterchain"
	"carbonledger/state"
)

const (
	// attestEvery is how often a validator looks for a change of the recovery signers.
	attestEvery = time.Second
	// searchEvery is how often it reads all accounts, to find signing parties that were opened before protocol version 4.
	searchEvery = 30 * time.Second
	// keptSigners is how many successive sets of signers it keeps, for a recovery that goes back to an earlier block.
	keptSigners = 4
)

// observation is the last look at the ledger's recovery signers. Keeper.attesting guards it.
type observation struct {
	size uint64
	// parties were found at the time searched, in a log of the size searchedSize.
	parties      []string
	searched     time.Time
	searchedSize uint64
}

// Attested returns who can sign a forced recovery. A voter first extends its attestation to a published size. It
// tries that once for each size, because anybody can ask.
func (k *Keeper) Attested(published uint64) voterchain.SignerHistory {
	if k.attempted.Load() < published {
		k.attest()
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.history)
}

// SignersSince returns the log size at which the recovery signers last changed, or 0 if no change is known.
func (k *Keeper) SignersSince() uint64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	changed := k.history[:max(len(k.history)-1, 0)]
	return changed.Since(k.c.Origin, k.own.Chain.Last())
}

// attest reads the ledger's recovery signers, and signs for them if this validator votes.
func (k *Keeper) attest() {
	k.mu.Lock()
	ledger := k.ledger
	k.mu.Unlock()
	if ledger == nil || !k.c.HasLog {
		return
	}
	select {
	case k.attesting <- struct{}{}:
		defer func() { <-k.attesting }()
	case <-time.After(2 * tick): // another call waits for the disk or the signer
		return
	}
	signers, size, err := k.observe(ledger())
	defer k.attempted.Store(max(k.attempted.Load(), k.observed.size))
	if err == nil && signers != nil {
		err = k.attestTo(signers, size)
	}
	if err != nil {
		k.observed.size = 0
		k.c.Logger.Debug("cannot attest the recovery signers", "error", err)
	}
}

// observe returns no signers if nothing can have changed since its last call.
func (k *Keeper) observe(l *state.Ledger) (_ voterchain.Signers, size uint64, err error) {
	v, err := l.LogView()
	if err != nil {
		return nil, 0, err
	}
	o, size := &k.observed, v.LogSize()
	search := size != o.searchedSize && time.Since(o.searched) > searchEvery
	if err := v.Close(); err != nil || size == o.size && !search || size < k.c.Beginning.Size {
		return nil, 0, err
	}
	if v, err = l.View(); err != nil {
		return nil, 0, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	if o.size = v.LogSize(); search {
		if o.parties, err = v.RecoveryParties(); err != nil {
			return nil, 0, err
		}
		o.searched, o.searchedSize = time.Now(), o.size
	}
	signers, err := v.RecoverySigners(o.parties)
	return signers, o.size, err
}

// attestTo extends this validator's attestation, or begins a new one if the signers have changed.
func (k *Keeper) attestTo(signers voterchain.Signers, size uint64) error {
	k.sync()
	own := voterchain.Attestation{Since: size, Until: size}
	k.mu.Lock()
	self, _ := k.listed(k.c.Self.Name)
	copy(own.Key[:], self.CosignKey)
	if len(k.history) > 0 {
		newest := k.history[0]
		i := slices.IndexFunc(newest.By, func(a voterchain.Attestation) bool { return a.Key == own.Key })
		if i >= 0 && newest.By[i].Until > size { // the ledger is being replayed after a crash
			k.mu.Unlock()
			return nil
		}
		if i >= 0 && bytes.Equal(newest.Signers, signers) {
			own.Since = newest.By[i].Since
		}
	}
	k.mu.Unlock()
	key, held := k.key(self.CosignKey)
	if held = held && self.Voter; held {
		signature, err := key.Sign(own.Message(k.c.Origin, signers))
		if err != nil {
			return err
		}
		copy(own.Signature[:], signature)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.history) == 0 || !bytes.Equal(k.history[0].Signers, signers) {
		k.history = slices.Insert(k.history[:min(len(k.history), keptSigners-1)], 0, voterchain.Attested{Signers: signers})
		k.revision++
	}
	if held {
		k.addAttestation(&k.history[0], own)
	}
	return nil
}

// mergeAttested takes the voters' attestations of signers that the local ledger has had. The caller holds mu.
func (k *Keeper) mergeAttested(theirs voterchain.SignerHistory) {
	for _, offered := range theirs[:min(len(theirs), keptSigners)] {
		i := slices.IndexFunc(k.history, func(t voterchain.Attested) bool { return bytes.Equal(t.Signers, offered.Signers) })
		if i < 0 {
			continue
		}
		for _, a := range offered.Valid(k.c.Origin, k.own.Chain.Last()) {
			k.addAttestation(&k.history[i], a)
		}
	}
}

// addAttestation keeps the newest attestation of each current or previous voter. It replaces t.By, which readers
// share. The caller holds mu.
func (k *Keeper) addAttestation(t *voterchain.Attested, a voterchain.Attestation) {
	i := slices.IndexFunc(t.By, func(b voterchain.Attestation) bool { return b.Key == a.Key })
	if i >= 0 && t.By[i].Until >= a.Until {
		return
	}
	if i < 0 {
		k.revision++
	}
	chain := k.own.Chain
	voters := slices.Concat(chain.Last().Voters, chain[max(len(chain)-2, 0)].Voters)
	t.By = append(slices.DeleteFunc(slices.Clone(t.By), func(b voterchain.Attestation) bool {
		return b.Key == a.Key || !slices.ContainsFunc(voters, func(v voterchain.Voter) bool { return v.Key == b.Key })
	}), a)
}

// Links returns a link for each of the ledger's refoundings, with its proof if one is known.
func (k *Keeper) Links() voterchain.Links {
	k.sync()
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.links)
}

// readLinks lists the ledger's refoundings once it has reached the newest, and takes the stored proofs.
func (k *Keeper) readLinks(v *state.View) error {
	k.mu.Lock()
	done := len(k.links) == k.c.Refoundings
	k.mu.Unlock()
	if done || v.LogSize() < k.c.Beginning.Size {
		return nil
	}
	links, err := v.EndedChains()
	refoundings, errList := v.Refoundings()
	if err = errors.Join(err, errList); err != nil || len(links) != k.c.Refoundings || len(refoundings) != len(links) {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.links == nil {
		k.links, k.refoundings = links, refoundings
		k.mergeLinks(k.storedLinks)
		k.revision++
	}
	return nil
}

// mergeLinks takes the missing proofs from anybody's links. The caller holds mu.
func (k *Keeper) mergeLinks(encoded []byte) {
	theirs, _ := voterchain.DecodeLinks(encoded)
	if k.links.Complete(theirs, k.c.Origin, k.refoundings) {
		k.revision++
	}
}
