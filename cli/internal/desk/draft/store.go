package draft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// Ledger is the part of api.Client that drafts need.
type Ledger interface {
	Check(context.Context, *api.CheckRequest) (*api.CheckResponse, error)
	Submit(context.Context, [][]byte) ([]tx.Receipt, error)
}

// Config says who signs, and for which network.
type Config struct {
	Ledger  Ledger
	Domain  tx.Domain
	ChainID string
	Party   string
	Key     tx.PrivateKey
	// Version returns the ledger's protocol version.
	Version func(context.Context) (uint32, error)
	// Role returns the role of Party.
	Role func(context.Context) (tx.Role, error)
	// Dir keeps signed transactions until their receipts arrive. Without it, nothing can be sent.
	Dir string
	// Timeout bounds each request to the ledger.
	Timeout time.Duration
	// Memory may be that of an earlier store for the same party and key, whose drafts then carry over.
	Memory *Memory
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
	*Memory
}

// Memory is the part of a store that holds no key, and can therefore outlast a lock. Its zero value is ready for use.
type Memory struct {
	// signing is held while a draft is signed or sent, so that a second click waits for the first and sees its result.
	signing sync.Mutex

	mu     sync.Mutex
	drafts []*entry // oldest first
}

type entry struct {
	Draft
	fingerprint [32]byte
}

// Open returns a store with the drafts that an earlier run left unconfirmed in c.Dir.
func Open(c Config) (*Store, error) {
	s := &Store{Config: c, Memory: cmp.Or(c.Memory, &Memory{})}
	if c.Dir == "" {
		return s, nil
	}
	return s, s.recoverPending()
}

// New makes a draft of operations that party asks for, and tries it in a dry run. It names the orders and
// applications that have no name. before are transactions that compute in advance of the operations.
func (s *Store) New(ctx context.Context, party string, operations []tx.Operation, note any, before ...[]tx.Operation) (Draft, error) {
	if len(operations) == 0 {
		return Draft{}, errors.New("a draft needs an operation")
	}
	d := Draft{ID: newID(), Created: time.Now(), Note: note}
	for i := range operations {
		if name := OwnName(&operations[i]); name != nil && *name == "" {
			*name = fmt.Sprintf("%s%s-%d", namePrefix, d.ID, i+1)
		}
	}
	lists := slices.Concat(before, split(operations))
	if err := s.try(ctx, &d, party, lists); err != nil {
		return d, err
	}
	if d.Route == Circulate && party == s.Party && len(before) == 0 && s.preparable(ctx, operations) {
		prepared := d
		for i := range lists {
			lists[i] = []tx.Operation{{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: lists[i]}}}}
		}
		if err := s.try(ctx, &prepared, party, lists); err != nil {
			return d, err
		}
		if prepared.Refusal == nil && prepared.Route == Send { // a key without the right to prepare can still circulate
			d, d.Route = prepared, Prepare
		}
	}
	s.put(&d)
	return d, nil
}

// TryOrder names an order and runs it dry, without keeping a draft. It returns the ledger's refusal, or nil.
func (s *Store) TryOrder(ctx context.Context, order tx.Operation) (*tx.Rejection, error) {
	d := Draft{ID: newID()}
	*order.OrderReference() = namePrefix + d.ID
	err := s.try(ctx, &d, s.Party, [][]tx.Operation{{order}})
	return d.Refusal, err
}

// try gives a draft one part for each list, and runs it dry.
func (s *Store) try(ctx context.Context, d *Draft, party string, lists [][]tx.Operation) error {
	d.Parts = make([]Part, len(lists))
	for i, list := range lists {
		body := tx.Body{ChainId: s.ChainID, Party: party, Reference: namePrefix + d.ID, Operations: list}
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
	found := s.filter(func(e *entry) bool { return e.ID == id })
	if len(found) == 0 {
		return Draft{}, false
	}
	return found[0], true
}

// InState returns the drafts in a state, oldest first.
func (s *Store) InState(state State) []Draft {
	return s.filter(func(e *entry) bool { return e.State == state })
}

// Twin returns the newest other draft that asks for the same as d, is signed, and was not rejected.
func (s *Store) Twin(d *Draft) (Draft, bool) {
	fingerprint := d.fingerprint()
	found := s.filter(func(e *entry) bool {
		return e.State != Unsigned && e.fingerprint == fingerprint && e.Parts[0].ID != d.Parts[0].ID && e.Rejection() == nil
	})
	if len(found) == 0 {
		return Draft{}, false
	}
	return slices.MaxFunc(found, func(a, b Draft) int { return a.Signed.Compare(b.Signed) }), true
}

func (s *Store) filter(keep func(*entry) bool) (found []Draft) {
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
	e := &entry{d.clone(), d.fingerprint()}
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.drafts, func(old *entry) bool { return old.ID == d.ID }); i >= 0 {
		s.drafts[i] = e
		return
	}
	if len(s.drafts) >= maxDrafts {
		if i := slices.IndexFunc(s.drafts, func(old *entry) bool { return old.State != Unconfirmed }); i >= 0 {
			s.drafts = slices.Delete(s.drafts, i, i+1)
		}
	}
	s.drafts = append(s.drafts, e)
}
