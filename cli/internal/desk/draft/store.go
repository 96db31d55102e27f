package draft

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// Ledger is the part of api.Client that drafts need.
type Ledger interface {
	Check(context.Context, *api.CheckRequest) (*api.CheckResponse, error)
	SubmitDetailed(context.Context, [][]byte) ([]api.Answer, error)
}

// Config says who signs, and for which network.
type Config struct {
	Ledger  Ledger
	Domain  tx.Domain
	ChainID string
	Party   string
	Key     tx.PrivateKey
	// Preview asks the ledger what transactions would do, or did.
	Preview func(context.Context, *preview.PreviewRequest) (*preview.PreviewResponse, error)
	// Outdated lists what a draft without a preview is known to depend on, and has changed after a height.
	Outdated func(ctx context.Context, d *Draft, height uint64) ([]preview.Figure, error)
	// Version returns the ledger's protocol version.
	Version func(context.Context) (uint32, error)
	// Final reports whether a draft must not be signed while the ledger would refuse it, in a protocol version.
	Final func(d *Draft, version uint32) bool
	// Role returns the role of Party.
	Role func(context.Context) (tx.Role, error)
	// Dir keeps signed transactions until their receipts arrive. Without it, nothing can be sent.
	Dir string
	// Timeout bounds each request to the ledger.
	Timeout time.Duration
}

// Limits of the store.
const (
	// Lifetime is how long after its dry run a draft can be signed.
	Lifetime = 30 * time.Minute
	// maxDrafts are kept in memory. Unconfirmed drafts are never dropped.
	maxDrafts = 500
)

// Store holds one person's drafts. It is safe for concurrent use.
type Store struct {
	Config
	// signing is held while a draft is signed or sent, so that a second click waits for the first and sees its result.
	signing sync.Mutex
	// probes has the Part with which each prepared transaction of this person is previewed, by its ID.
	probes sync.Map

	mu     sync.Mutex
	drafts []*Draft // oldest first
}

// Open returns a store with the drafts that an earlier run left unconfirmed in c.Dir.
func Open(c Config) (*Store, error) {
	s := &Store{Config: c}
	if c.Dir == "" {
		return s, nil
	}
	return s, s.recoverPending()
}

// Proposal is what a new draft is made of.
type Proposal struct {
	// Party asks for the Operations. Before are transactions that compute in advance of them.
	Party      string
	Operations []tx.Operation
	Before     [][]tx.Operation
	Note       any
	// Inbox is called if more people must sign. It reports whether the inbox can take the draft, and until when.
	Inbox func() (expiry tx.Instant, ok bool)
}

// New makes a draft, and tries it in a dry run. It names the orders and applications that have no name.
func (s *Store) New(ctx context.Context, p Proposal) (Draft, error) {
	operations := p.Operations
	if len(operations) == 0 {
		return Draft{}, errors.New("a draft needs an operation")
	}
	d := Draft{ID: newID(), Created: time.Now(), Note: p.Note}
	for i := range operations {
		if name := OwnName(&operations[i]); name != nil && *name == "" {
			*name = fmt.Sprintf("%s%s-%d", namePrefix, d.ID, i+1)
		}
	}
	lists := slices.Concat(p.Before, Split(operations))
	err := s.try(ctx, &d, tx.Body{Party: p.Party}, lists)
	if err == nil && d.Route == Circulate && d.Refusal == nil {
		err = s.reroute(ctx, &d, p, lists)
	}
	if err == nil {
		d.Height = d.Preview.GetHeight()
		s.put(&d)
	}
	return d, err
}

// reroute finds a better way than a file to the other signers: the inbox, or else the ledger.
func (s *Store) reroute(ctx context.Context, d *Draft, p Proposal, lists [][]tx.Operation) error {
	if expiry, ok := p.Inbox(); ok {
		d.Inbox = true
		return s.try(ctx, d, tx.Body{Party: p.Party, Expiry: expiry}, lists)
	}
	if p.Party != s.Party || len(p.Before) > 0 || !s.preparable(ctx, p.Operations, d.Preview.GetMissing()) {
		return nil
	}
	prepared := *d
	for i := range lists {
		lists[i] = []tx.Operation{{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: lists[i]}}}}
	}
	err := s.try(ctx, &prepared, tx.Body{Party: p.Party}, lists)
	if err == nil && prepared.Refusal == nil && prepared.Route == Send { // a key without the right to prepare can still circulate
		*d, d.Route = prepared, Prepare
	}
	return err
}

// try gives a draft one part for each list, with the party and expiry of body, and runs it dry.
func (s *Store) try(ctx context.Context, d *Draft, body tx.Body, lists [][]tx.Operation) error {
	d.Parts = make([]Part, len(lists))
	for i, list := range lists {
		body.ChainId, body.Reference, body.Operations = s.ChainID, namePrefix+d.ID, list
		if len(lists) > 1 {
			body.Reference += fmt.Sprintf(".%03d", i+1)
		}
		var err error
		if d.Parts[i], err = newPart(s.Domain, body); err != nil {
			return err
		}
	}
	return s.dryRun(ctx, d)
}

// Get returns a draft by its ID.
func (s *Store) Get(id string) (Draft, bool) {
	found := s.filter(func(e *Draft) bool { return e.ID == id })
	if len(found) == 0 {
		return Draft{}, false
	}
	return found[0], true
}

// InState returns the drafts in a state, oldest first.
func (s *Store) InState(state State) []Draft {
	return s.filter(func(e *Draft) bool { return e.State == state })
}

// Signed returns the drafts that are signed and were neither rejected nor dismissed, the latest signature first.
func (s *Store) Signed() []Draft {
	found := s.filter(func(e *Draft) bool { return e.State != Unsigned && !e.Dismissed && e.Rejection() == nil })
	slices.SortFunc(found, func(a, b Draft) int { return b.Signed.Compare(a.Signed) })
	return found
}

// Dismiss stops waiting for the circulating drafts of a request. Their signatures stay valid.
func (s *Store) Dismiss(request tx.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, d := range s.drafts {
		d.Dismissed = d.Dismissed || d.State == Circulating && d.RequestID() == request
	}
}

func (s *Store) filter(keep func(*Draft) bool) (found []Draft) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range s.drafts {
		if keep(e) {
			found = append(found, e.clone())
		}
	}
	return found
}

// put adds or replaces a draft.
func (s *Store) put(d *Draft) {
	e := new(d.clone())
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.drafts, func(old *Draft) bool { return old.ID == d.ID }); i >= 0 {
		s.drafts[i] = e
		return
	}
	if len(s.drafts) >= maxDrafts {
		if i := slices.IndexFunc(s.drafts, func(old *Draft) bool { return old.State != Unconfirmed }); i >= 0 {
			s.drafts = slices.Delete(s.drafts, i, i+1)
		}
	}
	s.drafts = append(s.drafts, e)
}
