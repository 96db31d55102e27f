package service

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/tx"
)

// Every object's key ends with ID/HASH. A request or an application is the set of its events. Bodies and index entries
// are written before the event that needs them, and grant nothing, so an interrupted write has no effect.
const (
	root            = "inbox"
	dirRequests     = root + "/requests"     // events
	dirBodies       = root + "/bodies"       // the transactions of a request
	dirApplications = root + "/applications" // events

	indexAll       = root + "/all"       // PARTY: its requests
	indexCurrent   = root + "/current"   // PARTY/SENDER: those that may need attention
	indexUsage     = root + "/usage"     // SENDER/BYTES
	indexApplicant = root + "/applicant" // KEY: its applications
	indexWaiting   = root + "/waiting"   // ROLE: the applications that it may have to decide
	indexAddress   = root + "/address"   // ADDRESS: its recent applications
)

// event is one change. Events commute, except that the earliest creation and the earliest closing count.
type event struct {
	Time  tx.Instant `json:"time"`
	Party string     `json:"party,omitempty"`

	// One of these is set by the creation.
	Request     *header `json:"request,omitempty"`
	Application []byte  `json:"application,omitempty"`

	To         []string     `json:"to,omitempty"`
	Signatures []signatures `json:"signatures,omitempty"`
	Closes     inbox.State  `json:"closes,omitempty"`
	Reason     string       `json:"reason,omitempty"`

	// signed is the object from which outline has dropped signatures.
	signed *store.Object
	// leading are those of them that sign the first transaction.
	leading []signatures
}

func (e event) creates() bool { return e.Request != nil || e.Application != nil }

// largeEvent is the size from which an event's outline is cached.
const largeEvent = 16 << 10

// outline reads an event without its signatures, which can take megabytes.
func (s *Service) outline(ctx context.Context, o store.Object) (e event, err error) {
	if cached, found := s.outlines.Load(o.Key); found {
		return cached.(event), nil
	}
	if err := admission.Hold(ctx, textCopies*o.Size); err != nil {
		return e, err
	}
	err = s.get(ctx, o.Key, &e)
	for _, all := range e.Signatures {
		all.Booking = slices.Clone(all.Booking[:min(1, len(all.Booking))])
		all.Dry = slices.Clone(all.Dry[:min(1, len(all.Dry))])
		e.leading = append(e.leading, all)
	}
	if e.Signatures != nil {
		e.Signatures, e.signed = nil, &o
	}
	if err == nil && o.Size > largeEvent {
		s.outlines.Store(o.Key, e)
	}
	return e, err
}

// history is the events of one item, by time.
type history struct {
	events   []event
	creation event
	// Status does not include what the ledger says.
	inbox.Status
}

// load returns nil if the item does not exist.
func (s *Service) load(ctx context.Context, dir, id string) (*history, error) {
	if parsed, err := tx.ParseID(id); err != nil || parsed.String() != id {
		return nil, documents.Invalid("an ID has 64 lower-case hexadecimal digits")
	}
	objects, err := s.Stores.List(ctx, dir+"/"+id)
	if err != nil {
		return nil, err
	}
	h := &history{events: make([]event, len(objects))}
	for i, o := range objects {
		if h.events[i], err = s.outline(ctx, o); errors.Is(err, fs.ErrNotExist) {
			return nil, nil // without all its events, a closed item could appear open
		} else if err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(h.events, func(a, b event) int { return cmp.Compare(a.Time, b.Time) })
	i := slices.IndexFunc(h.events, event.creates)
	if i < 0 {
		return nil, nil
	}
	h.creation = h.events[i]
	h.Status = inbox.Status{ID: id, State: inbox.Open, Created: h.creation.Time, Expires: after(h.creation.Time, inbox.Lifetime)}
	if i := slices.IndexFunc(h.events, func(e event) bool { return e.Closes != "" }); i >= 0 {
		h.State, h.ClosedBy, h.Reason = h.events[i].Closes, h.events[i].Party, h.events[i].Reason
	} else if s.now() > h.Expires {
		now, err := s.Clocks(ctx)
		if err != nil {
			return nil, err
		}
		if now.Elapsed(h.Created, inbox.Lifetime) {
			h.State = inbox.Expired
		}
	}
	return h, nil
}

func after(t tx.Instant, d time.Duration) tx.Instant { return t + tx.Instant(d.Milliseconds()) }

// closeWith stores a closing event, unless it repeats the one that closed the item.
func (s *Service) closeWith(ctx context.Context, dir string, status inbox.Status, e event) error {
	switch {
	case status.State == inbox.Open:
		_, err := s.put(ctx, dir, status.ID, e)
		return err
	case status.State == e.Closes && status.ClosedBy == e.Party && status.Reason == e.Reason:
		return nil
	}
	return closed(status)
}

func (s *Service) put(ctx context.Context, dir, id string, value any) (key string, err error) {
	content, err := json.Marshal(value)
	if err != nil {
		return "", err
	}
	return s.Stores.PutBytes(ctx, dir+"/"+id, content)
}

func (s *Service) get(ctx context.Context, key string, into any) error {
	return s.getAtPrice(ctx, key, into, admission.PriceJSONByte)
}

// getAtPrice reports a damaged object as absent, so that one lost item does not block every list that has it.
func (s *Service) getAtPrice(ctx context.Context, key string, into any, perByte time.Duration) error {
	content, err := s.Stores.GetBytes(ctx, key)
	if errors.Is(err, store.ErrDamaged) {
		s.Logger.Error("an inbox item has no good copy: restore it from a backup, or have a new one sent", "key", key)
		return fs.ErrNotExist
	} else if err != nil {
		return err
	}
	admission.Spend(ctx, time.Duration(len(content))*perByte)
	return json.Unmarshal(content, into)
}

// index returns a directory of an index. Names are hashed, because some file systems ignore case.
func index(dir string, names ...string) string {
	for _, name := range names {
		sum := sha256.Sum256([]byte(name))
		dir += "/" + hex.EncodeToString(sum[:16])
	}
	return dir
}

// enter adds an item to indexes.
func (s *Service) enter(ctx context.Context, id string, indexes ...string) error {
	for _, dir := range indexes {
		if _, err := s.put(ctx, dir, id, id); err != nil {
			return err
		}
	}
	return nil
}

// leave removes an item from an index. If that fails, the next reader tries again.
func (s *Service) leave(ctx context.Context, id, dir string) {
	entries, _ := s.Stores.List(ctx, dir+"/"+id)
	for _, o := range entries {
		_ = s.Stores.Delete(ctx, o.Key)
	}
}

func sizeOf(objects []store.Object) (size int64) {
	for _, o := range objects {
		size += o.Size
	}
	return size
}

func isEvent(key string) bool {
	return strings.HasPrefix(key, dirRequests+"/") || strings.HasPrefix(key, dirApplications+"/")
}

// RestoreRank orders the objects of one item: bodies, events, index entries. It is 0 for a key outside the inbox.
func RestoreRank(key string) int {
	switch {
	case strings.HasPrefix(key, dirBodies+"/"):
		return 1
	case isEvent(key):
		return 2
	case strings.HasPrefix(key, root+"/"):
		return 3
	}
	return 0
}

// Maintain frees the places of applications that have ended.
func (s *Service) Maintain(ctx context.Context) error {
	s.ended.Clear()
	s.outlines.Clear()
	waiting, err := s.Stores.List(ctx, indexWaiting)
	for i := 0; err == nil && i < len(waiting); i++ {
		_, err = s.loadApplication(ctx, ItemOf(waiting[i].Key))
	}
	return err
}
