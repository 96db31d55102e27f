package dispute

import (
	"bytes"
	"slices"
	"sync"
	"time"

	"carbonledger/internal/doublesign"
	"carbonledger/tx"
)

// cooldown is how long a voter that has caused a wait, or made a false claim, cannot do so again.
const cooldown = 10 * time.Minute

// Replica is what a book reads of its validator.
type Replica struct {
	Domain tx.Domain
	// HashAt is the running hash at a height. It is false above the head.
	HashAt func(height uint64) (tx.ID, bool, error)
	// Validator finds a validator by its name.
	Validator func(name string) (tx.Validator, bool)
	Voters    func() []tx.Validator
	// Recoveries are the forced recoveries that are known.
	Recoveries func() ([]tx.Refound, error)
	// Changed is called under the book's lock when there is a new opponent, verdict or proof. It must not block.
	Changed func()
}

// Book holds who signed which history. It is safe for concurrent use.
type Book struct {
	replica Replica

	mu      sync.Mutex
	head    tx.Attestation
	signers map[string]*signer
	// doubt is a height that a majority has yet to confirm; 0 for none.
	doubt   uint64
	verdict Verdict
	// saved is what an earlier run knew. Its attestations leave it as the replica reaches their heights.
	saved Saved
}

// signer is what one validator has signed with one key.
type signer struct {
	key          []byte
	ours, theirs trail
	// divergedAt is the lowest height above ours at which it is known to have signed theirs; 0 unless it is an opponent.
	divergedAt uint64
	// claims are its attestations above the head, by the opponent that showed each.
	claims map[string]tx.Attestation
	// awaited is set until its testimony has come or is overdue.
	awaited bool
	// insistent is set if its opposition alone withholds receipts until a majority has confirmed ours.
	insistent bool
	// waitedAt is when it last caused a wait, and falseClaimAt when a claim by it last proved false.
	waitedAt, falseClaimAt time.Time
}

// Verdict is the state of all disputes.
type Verdict struct {
	// Height is the lowest height that is in dispute. Receipts are withheld unless it is 0.
	Height uint64
	// Excluded are the voters that count for neither side, because they signed both.
	Excluded []string
}

// Open continues a saved book. Call Advance before anything else.
func Open(r Replica, saved Saved) *Book {
	return &Book{replica: r, signers: map[string]*signer{}, saved: saved.clone()}
}

// Verdict returns the current state.
func (b *Book) Verdict() Verdict {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.verdict
}

// Advance takes the replica's own attestation of its new head.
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

// Observe takes a verified attestation from the validator that signed it, and reports whether it is ours. known is false
// if this replica has no hash of that height.
func (b *Book) Observe(a tx.Attestation, key []byte) (ours, known bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	defer b.decide()
	return b.classify(b.signer(a.Validator, key), a)
}

// Doubt withholds receipts until a majority has signed ours at the height. It is for conflicts that carry no signature.
func (b *Book) Doubt(height uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.doubt == 0 {
		b.doubt = height
	}
	b.decide()
}

// Agreed is the highest height at which a validator is known to have signed ours.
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

// signer returns the record to add to. It forgets what was signed with another key under the same name.
func (b *Book) signer(name string, key []byte) *signer {
	s := b.signers[name]
	if s == nil || !bytes.Equal(s.key, key) {
		s = &signer{key: key, claims: map[string]tx.Attestation{}}
		b.signers[name] = s
	}
	return s
}

// classify compares an attestation with this replica's history, and records it.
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

// record adds an attestation to its signer's trails, and keeps the proof that it completes. A signer whose highest
// attestation is now theirs becomes an opponent.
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

// decide works out the verdict. An opponent withholds receipts while its testimony is awaited, and then until a majority
// without the excluded voters has confirmed ours. One that has recently caused a wait needs a second opponent, or an
// excluded voter, for that.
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

// excluded lists the voters that signed both histories above a floor, or are claimed to.
func (b *Book) excluded(floor uint64) (names []string) {
	for name, s := range b.signers {
		signedTheirs := s.theirs.top.Height > floor || len(s.claims) > 0
		if signedTheirs && s.ours.top.Height > floor && b.votes(name, s) {
			names = append(names, name)
		}
	}
	return names
}

// confirmed reports whether a majority without the excluded voters has signed ours at the height or above.
func (b *Book) confirmed(height uint64, excluded []string) bool {
	count := 0
	for name, s := range b.signers {
		if s.ours.top.Height >= height && b.votes(name, s) && !slices.Contains(excluded, name) {
			count++
		}
	}
	return count > len(b.replica.Voters())/2
}
