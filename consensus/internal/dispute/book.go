package dispute

import (
	"bytes"
	"slices"
	"sync"
	"time"

	"carbonledger/internal/doublesign"
	"carbonledger/tx"
)

// cooldown is how long a voter must wait before it can again make this replica withhold receipts for its testimony, or
// submit claims after one proved false. It bounds the delay that a Byzantine voter can cause.
const cooldown = 10 * time.Minute

// Replica gives a Book read access to the local validator's ledger.
type Replica struct {
	Domain tx.Domain
	// HashAt returns the local running hash at a height. It returns false for a height above the newest block.
	HashAt func(height uint64) (tx.ID, bool, error)
	// Validator finds a validator by its name.
	Validator func(name string) (tx.Validator, bool)
	Voters    func() []tx.Validator
	// Recoveries returns the forced recoveries that this validator knows.
	Recoveries func() ([]tx.Refound, error)
	// Changed is called, under the book's lock, when another validator is found to be on a conflicting history, the
	// verdict changes, or a proof of double signing is added. It must not block.
	Changed func()
}

// Book records which validators have signed the local history and which a conflicting one, and decides from that
// whether receipts must be withheld. It is safe for concurrent use.
type Book struct {
	replica Replica

	mu      sync.Mutex
	head    tx.Attestation
	signers map[string]*signer
	// doubt is the height passed to Doubt. Receipts are withheld until a majority has signed the local history at that
	// height. It is 0 if there is none.
	doubt   uint64
	verdict Verdict
	// saved holds the proofs of double signing, and the state from before the last restart. Its attestations are moved
	// to signers once the replica reaches their heights.
	saved Saved
}

// signer records the attestations (signed running hashes) of one validator under one key. ours holds those that match
// the local history, and theirs those that conflict with it.
type signer struct {
	key          []byte
	ours, theirs trail
	// divergedAt is the height of the conflicting attestation that made the validator an opponent: one whose highest
	// attestation conflicts with the local history. It is 0 if the validator is not an opponent.
	divergedAt uint64
	// claims holds this validator's attestations that cannot be checked yet, because they are above the local head. The
	// key is the name of the opponent (a validator on a conflicting history) that presented the attestation.
	claims map[string]tx.Attestation
	// awaited is set from the moment that the validator is found on a conflicting history until its Testimony arrives
	// or times out. Receipts are withheld meanwhile.
	awaited bool
	// insistent is set if this validator's conflicting attestation is enough by itself to withhold receipts until a
	// majority has signed the local history. It is false if the validator had caused a wait within the last cooldown.
	insistent bool
	// waitedAt is when the validator last made this replica wait for its Testimony. falseClaimAt is when an attestation
	// that it presented as conflicting last turned out to match the local history.
	waitedAt, falseClaimAt time.Time
}

// Verdict summarizes all open disputes about the history: whether receipts are withheld, and whose votes do not count.
type Verdict struct {
	// Height is the lowest height that is in dispute. Receipts are withheld unless it is 0.
	Height uint64
	// Excluded names the voters that count for neither of two conflicting histories, because they signed both.
	Excluded []string
}

// Open returns a book that resumes from saved, which may be empty. Call Advance before any other method.
func Open(r Replica, saved Saved) *Book {
	return &Book{replica: r, signers: map[string]*signer{}, saved: saved.clone()}
}

// Verdict returns the current summary of all disputes.
func (b *Book) Verdict() Verdict {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.verdict
}

// Advance records this replica's own attestation of its newest block; key is its public node key. It then checks the
// saved and claimed attestations that the new height covers, and updates the verdict.
func (b *Book) Advance(head tx.Attestation, key []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.head = head
	b.record(b.signer(head.Validator, key), head, true)
	b.restore()
	for _, s := range b.signers {
		for by, claim := range s.claims {
			ours, known := b.classify(s, claim)
			if known {
				delete(s.claims, by)
			}
			if claimant := b.signers[by]; ours && claimant != nil {
				claimant.falseClaimAt = time.Now()
			}
		}
	}
	b.decide()
}

// Observe records a verified attestation that was received from its signer, whose public node key is key. ours reports
// whether it matches the local history. known is false if this replica has no hash for that height.
func (b *Book) Observe(a tx.Attestation, key []byte) (ours, known bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	defer b.decide()
	return b.classify(b.signer(a.Validator, key), a)
}

// Doubt withholds receipts until a majority has signed the local history at the height or above. It is for evidence of
// a conflict that carries no signature.
func (b *Book) Doubt(height uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.doubt == 0 {
		b.doubt = height
	}
	b.decide()
}

// Agreed returns the highest height at which v is known to have signed the local history, or 0.
func (b *Book) Agreed(v tx.Validator) uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.lookUp(v).ours.top.Height
}

// lookUp returns a copy of a validator's record, which is empty if its key has signed nothing.
func (b *Book) lookUp(v tx.Validator) signer {
	if s := b.signers[v.Name]; s != nil && bytes.Equal(s.key, v.NodeKey) {
		return *s
	}
	return signer{}
}

// signer returns the named validator's record, and creates it if needed. A record under another key is discarded.
func (b *Book) signer(name string, key []byte) *signer {
	s := b.signers[name]
	if s == nil || !bytes.Equal(s.key, key) {
		s = &signer{key: key, claims: map[string]tx.Attestation{}}
		b.signers[name] = s
	}
	return s
}

// classify compares an attestation with the local history, and records it in s. ours reports whether the hashes match.
// If the replica has no hash for that height, known is false and nothing is recorded.
func (b *Book) classify(s *signer, a tx.Attestation) (ours, known bool) {
	if a.Height > b.head.Height {
		return false, false
	}
	hash, known, err := b.replica.HashAt(a.Height)
	if err != nil || !known {
		return false, false
	}
	ours = bytes.Equal(hash[:], a.Hash)
	b.record(s, a, ours)
	return ours, true
}

// record adds an attestation to s; ours tells whether it matches the local history. If s has signed another hash at the
// same height, the pair is kept as a proof of double signing. If the highest attestation of s now conflicts with the
// local history, s becomes an opponent.
func (b *Book) record(s *signer, a tx.Attestation, ours bool) {
	if rival, found := s.theirs.conflicting(a); found {
		b.prove(doublesign.Proof{NodeKey: s.key, First: rival, Second: a})
	}
	if ours {
		s.ours.add(a)
		if a.Height >= s.divergedAt {
			s.divergedAt = 0
		}
	} else {
		if rival, found := s.ours.conflicting(a); found {
			b.prove(doublesign.Proof{NodeKey: s.key, First: rival, Second: a})
		}
		s.theirs.add(a)
	}
	if s.divergedAt != 0 || s.theirs.top.Height <= s.ours.top.Height {
		return
	}
	s.divergedAt = s.theirs.top.Height
	s.insistent = time.Since(s.waitedAt) > cooldown
	if s.insistent {
		s.awaited = true
		s.waitedAt = time.Now()
	}
	b.replica.Changed()
}

// decide recomputes the verdict. An opponent (a voter on a conflicting history) withholds receipts while its testimony
// is awaited, and then until a majority without the excluded voters has signed the local history. An opponent that has
// recently caused a wait withholds them only if there is a second opponent or an excluded voter.
func (b *Book) decide() {
	var v Verdict
	hold := func(height uint64) {
		if v.Height == 0 || height < v.Height {
			v.Height = height
		}
	}
	if b.doubt != 0 && b.confirmed(b.doubt, nil) {
		b.doubt = 0
	}
	if b.doubt != 0 {
		hold(b.doubt)
	}
	if b.saved.Disputed != 0 {
		hold(b.saved.Disputed)
	}
	var opponents []*signer
	for name, s := range b.signers {
		if s.divergedAt != 0 && b.votes(name, s) {
			opponents = append(opponents, s)
		}
	}
	for _, s := range opponents {
		excluded := b.excluded(s.ours.top.Height)
		credible := s.insistent || len(excluded) > 0 || len(opponents) > 1
		if s.awaited || credible && !b.confirmed(s.divergedAt, excluded) {
			hold(s.divergedAt)
			v.Excluded = append(v.Excluded, excluded...)
		}
	}
	slices.Sort(v.Excluded)
	v.Excluded = slices.Compact(v.Excluded)
	if (v.Height == 0) != (b.verdict.Height == 0) || !slices.Equal(v.Excluded, b.verdict.Excluded) {
		b.replica.Changed()
	}
	b.verdict = v
}

func (b *Book) votes(name string, s *signer) bool {
	v, listed := b.replica.Validator(name)
	return listed && v.Voter && bytes.Equal(v.NodeKey, s.key)
}

// excluded returns the voters that signed both the local history and a conflicting one above the height floor. An
// unchecked claim about a voter counts as its signature of a conflicting history.
func (b *Book) excluded(floor uint64) (names []string) {
	for name, s := range b.signers {
		signedTheirs := s.theirs.top.Height > floor || len(s.claims) > 0
		if signedTheirs && s.ours.top.Height > floor && b.votes(name, s) {
			names = append(names, name)
		}
	}
	return names
}

// confirmed reports whether a majority of all voters has signed the local history at the height or above. The
// signatures of the excluded voters do not count.
func (b *Book) confirmed(height uint64, excluded []string) bool {
	count := 0
	for name, s := range b.signers {
		if s.ours.top.Height >= height && b.votes(name, s) && !slices.Contains(excluded, name) {
			count++
		}
	}
	return count > len(b.replica.Voters())/2
}
