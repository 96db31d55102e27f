package api

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"carbonledger/tx"
)

// Trailers about forced recoveries. A node sends none before the first refounding.
const (
	// metadataRefounding is the number of the node's refounding, metadataRefoundingID its transaction id.
	metadataRefounding   = "carbonledger-refounding"
	metadataRefoundingID = "carbonledger-refounding-id"
	// metadataStanding lists what else a client must know before it relies on these two.
	metadataStanding = "carbonledger-refounding-standing"

	standingRetired = "retired" // a later refounding was applied without the node
	standingUnsure  = "unsure"  // added by the client: the node does not serve, and may have missed one
	standingForked  = "forked"  // another refounding with the same number was applied too
)

// RecoveryBackend is a Backend that tells applied refoundings from signed ones, and two refoundings with
// one number from each other.
type RecoveryBackend interface {
	Recovery() RecoveryStatus
	// HearApplied is Backend.Hear with the proof that the refounding was applied. The proof may be empty.
	HearApplied(refounding, proof []byte) error
}

// RecoveryStatus completes Backend.Refounding.
type RecoveryStatus struct {
	// ID is the transaction id of the node's own refounding, nil before the first.
	ID []byte
	// Applied is the proof for the newest refounding that the node knows, nil if it has none.
	Applied []byte
	// Retired reports that the newest refounding was applied without this node.
	Retired bool
	// Conflict is the signed transaction of another applied refounding with the number of the node's own.
	Conflict []byte
}

func (s *Server) recovery() RecoveryStatus {
	if b, ok := s.backend.(RecoveryBackend); ok {
		return b.Recovery()
	}
	return RecoveryStatus{}
}

func (s *Server) ageUnary(ctx context.Context, in any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	out, err := next(ctx, in)
	if pairs := s.refoundingTrailer(); len(pairs) > 0 && ours(info.FullMethod) {
		// It fails only where nobody waits for the answer any more.
		_ = grpc.SetTrailer(ctx, metadata.Pairs(pairs...))
	}
	return out, err
}

func (s *Server) refoundingTrailer() (pairs []string) {
	r := s.recovery()
	if number, _ := s.backend.Refounding(); number > 0 {
		pairs = append(pairs, metadataRefounding, strconv.FormatUint(uint64(number), 10), metadataRefoundingID, hex.EncodeToString(r.ID))
	}
	if r.Retired {
		pairs = append(pairs, metadataStanding, standingRetired)
	}
	if r.Conflict != nil {
		pairs = append(pairs, metadataStanding, standingForked)
	}
	return pairs
}

func (s service) ListRefoundings(ctx context.Context, in *ListRefoundingsRequest) (*ListRefoundingsResponse, error) {
	if len(in.Known) > 0 {
		if err := s.hearRefounding(in); err != nil {
			return nil, badRequest("this refounding is not believed here: %v", err)
		}
	}
	return look(ctx, s.Server, 0, func(v View, h uint64) (*ListRefoundingsResponse, error) {
		all, err := v.Refoundings()
		_, newest := s.backend.Refounding()
		r := s.recovery()
		return &ListRefoundingsResponse{Refoundings: all, Newest: newest, Height: h, Applied: r.Applied, Conflict: r.Conflict}, err
	})
}

func (s *Server) hearRefounding(in *ListRefoundingsRequest) error {
	if b, ok := s.backend.(RecoveryBackend); ok {
		return b.HearApplied(in.Known, in.Applied)
	}
	return s.backend.Hear(in.Known)
}

// DescribeFork is the text of the alarm for two different applied refoundings with one number.
func DescribeFork(a *tx.Refound, aID []byte, b *tx.Refound, bID []byte) string {
	describe := func(r *tx.Refound, id []byte) string {
		voter := "no validator"
		for i := range r.Validators {
			if r.Validators[i].Voter {
				voter = r.Validators[i].Name
			}
		}
		return fmt.Sprintf("%.4x (%s) on %s at height %d", id, r.Document, voter, r.Kept.Height)
	}
	return fmt.Sprintf("the ledger has forked: refounding %d was applied twice, as %s and as %s: %s", a.Number, describe(a, aID), describe(b, bID), forkRemedy)
}

const forkRemedy = `stop submitting, decide which side counts, and see "carbonledger recover withdraw --help"`

// age is the newest refounding that a client knows. Its heights refer to the ledger after that refounding.
type age struct {
	number uint32
	// newest is the signed transaction and applied its proof of application. body identifies it, whoever signed.
	newest, applied, body []byte
	// id is the transaction id as a node's trailer gave it; empty until one has.
	id string
	// pinned: the caller named this refounding. unsure: only a node that does not serve has reported it.
	pinned, unsure bool
}

// RefoundedError reports that a refounding was applied since this client's last call. It is returned once; the
// same call then succeeds. Transactions with a receipt above the kept height must be sent again.
type RefoundedError struct {
	Number uint32
	Kept   uint64
}

// Error says what to do.
func (e *RefoundedError) Error() string {
	return fmt.Sprintf("the network has had forced recovery %d since this client's last request: "+
		"receipts above height %d are void: send those transactions again, "+
		"and replace any file given as --refounding", e.Number, e.Kept)
}

// ErrForked reports that two of a client's nodes follow different refoundings with the same number.
var ErrForked = errors.New("the ledger has forked")

// Refounding is the number of the newest one that this client knows, 0 for none.
func (c *Client) Refounding() uint32 {
	if a := c.age.Load(); a != nil {
		return a.number
	}
	return 0
}

// RefoundingID is the transaction id of that refounding in hexadecimal. It is empty until a node has reported it.
func (c *Client) RefoundingID() string {
	if a := c.age.Load(); a != nil {
		return a.id
	}
	return ""
}

// greetEvery is how often a node is told again: it may have started from an old disk.
const greetEvery = 10 * time.Second

// greet shows a node the newest refounding that this client knows before any request. A node from before it, or
// from another refounding with its number, is not asked.
func (c *Client) greet(ctx context.Context, n *node) error {
	known := c.age.Load()
	if known == nil || known.newest == nil || time.Since(time.Unix(0, n.greeted.Load())) < greetEvery {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, longestTry)
	defer cancel()
	var trailer metadata.MD
	out, err := n.ledger.ListRefoundings(ctx, &ListRefoundingsRequest{Known: known.newest, Applied: known.applied}, grpc.Trailer(&trailer))
	if status.Code(err) == codes.InvalidArgument { // an old node may not know today's keys
		return skipNode("%s", status.Convert(err).Message())
	}
	if err != nil {
		return err
	}
	switch number := numberIn(trailer); {
	case number < known.number && known.pinned && known.applied == nil:
		return skipNode("this node does not follow refounding %d: ask a validator that does; if the refounding was signed but never applied, leave out --refounding", known.number)
	case number < known.number:
		return skipNode("the ledger continued without this node after refounding %d", known.number)
	case number > known.number:
	case refoundingOf(out.Newest).number > number:
		return skipNode("this validator was retired by a later refounding: ask a current one")
	case !bytes.Equal(refoundingOf(out.Newest).body, known.body):
		return c.forked(ctx, n, known, out)
	case known.applied == nil && len(out.Applied) > 0: // from now on, old validators can be retired
		proven := *known
		proven.applied = out.Applied
		c.age.CompareAndSwap(known, &proven)
	}
	n.greeted.Store(time.Now().UnixNano())
	return nil
}

// skipNode is an error after which the client tries its next node.
func skipNode(format string, args ...any) error {
	return failure{code: codes.Unavailable, reason: reasonNotDone, text: fmt.Sprintf(format, args...)}.err()
}

// forked handles a node that follows another refounding with the number of the known one.
func (c *Client) forked(ctx context.Context, n *node, known *age, theirs *ListRefoundingsResponse) error {
	if known.pinned && known.applied == nil {
		return skipNode("this node follows another refounding %d than the one given: get the applied one with \"carbonledger query refoundings --out\"", known.number)
	}
	text := fmt.Sprintf("this node follows another refounding %d than the one known here: %s", known.number, forkRemedy)
	c.alarm(n, ErrForked.Error()+": "+text)
	// Each side learns of the other, and raises its own alarm. A node that is down is not worth waiting for.
	ctx, cancel := context.WithTimeout(ctx, firstTry)
	defer cancel()
	_, _ = n.ledger.ListRefoundings(ctx, &ListRefoundingsRequest{Known: known.newest, Applied: known.applied})
	for _, other := range c.nodes {
		_, _ = other.ledger.ListRefoundings(ctx, &ListRefoundingsRequest{Known: theirs.Newest, Applied: theirs.Applied})
	}
	if known.pinned { // the caller has chosen a side
		return skipNode("%v: %s", ErrForked, text)
	}
	return fmt.Errorf("%w: %s", ErrForked, text)
}

func (c *Client) alarm(n *node, text string) {
	if c.cfg.OnAlarm != nil {
		c.cfg.OnAlarm(n.address, text)
	}
}

func onlyValue(trailer metadata.MD, key string) string {
	if values := trailer.Get(key); len(values) == 1 {
		return values[0]
	}
	return ""
}

func numberIn(trailer metadata.MD) uint32 {
	n, err := strconv.ParseUint(onlyValue(trailer, metadataRefounding), 10, 32)
	if err != nil {
		return 0
	}
	return uint32(n)
}

// withStanding marks the trailer of an answer from a node that does not serve.
func withStanding(trailer, header metadata.MD, answer any) metadata.MD {
	if s, ok := answer.(*StatusResponse); ok && !s.Serving || len(header.Get(metadataProblem)) > 0 {
		return metadata.Join(trailer, metadata.Pairs(metadataStanding, standingUnsure))
	}
	return trailer
}

// aged compares the refounding behind an answer with the one that this client knows, and learns of a newer one.
// It returns the error of the call, or its own.
func (c *Client) aged(ctx context.Context, n *node, trailer metadata.MD, err error) error {
	standing := trailer.Get(metadataStanding)
	if slices.Contains(standing, standingRetired) { // nothing is learned from it
		if err == nil && len(c.nodes) > 1 {
			return skipNode("this validator was retired by a refounding: ask a current one")
		}
		return err
	}
	if slices.Contains(standing, standingForked) {
		c.alarm(n, fmt.Sprintf("%v: this node has seen another refounding with the number of its own: %s", ErrForked, forkRemedy))
	}
	number, id, known := numberIn(trailer), onlyValue(trailer, metadataRefoundingID), c.age.Load()
	unsure := slices.Contains(standing, standingUnsure)
	switch {
	case number == 0:
		if err == nil && (known == nil || known.number == 0 && known.unsure && !unsure) {
			c.age.CompareAndSwap(known, &age{unsure: unsure})
		}
		return err
	case known != nil && (number < known.number || number == known.number && (id == "" || id == known.id) && (unsure || !known.unsure)):
		return err
	}
	out, failed := n.ledger.ListRefoundings(ctx, &ListRefoundingsRequest{})
	if failed != nil {
		return failed
	}
	next := refoundingOf(out.Newest)
	next.number, next.applied, next.id, next.unsure = number, out.Applied, id, unsure
	if known != nil && number == known.number {
		if !bytes.Equal(next.body, known.body) {
			return c.forked(ctx, n, known, out)
		}
		next.pinned, next.unsure = known.pinned, known.unsure && unsure
		if len(next.applied) == 0 {
			next.applied = known.applied
		}
		c.age.CompareAndSwap(known, next)
		return err
	}
	c.age.Store(next)
	if c.cfg.OnRefounded != nil {
		c.cfg.OnRefounded(number, keptSince(0, out))
	}
	if known == nil {
		return err
	}
	kept := keptSince(known.number, out)
	holdsVoid := c.minHeight.Load() > kept
	if holdsVoid {
		c.minHeight.Store(kept)
	}
	if known.unsure && !holdsVoid { // the client never relied on the earlier ledger
		return err
	}
	return &RefoundedError{number, kept}
}

// keptSince is the lowest height that the refoundings after a given one kept.
func keptSince(number uint32, list *ListRefoundingsResponse) uint64 {
	kept := uint64(math.MaxUint64)
	if t, err := tx.Decode(list.Newest); err == nil && len(t.Body.Operations) == 1 && t.Body.Operations[0].GetRefound() != nil {
		kept = t.Body.Operations[0].GetRefound().Kept.Height // a node that is catching up does not list it yet
	}
	for i := range list.Refoundings {
		if r := &list.Refoundings[i].Refound; r.Number > number {
			kept = min(kept, r.Kept.Height)
		}
	}
	return kept
}

// refoundingOf reads a signed refounding. The number is 0 for anything else.
func refoundingOf(raw []byte) *age {
	t, err := tx.Decode(raw)
	if err != nil || len(t.Body.Operations) != 1 || t.Body.Operations[0].GetRefound() == nil {
		return &age{}
	}
	return &age{number: t.Body.Operations[0].GetRefound().Number, newest: raw, body: t.Transaction.Body}
}

// know pins the refounding that the caller has a file of.
func (c *Client) know(raw []byte) error {
	a := refoundingOf(raw)
	if a.newest == nil {
		return errors.New("api: not a signed refounding")
	}
	a.applied, a.pinned = c.cfg.RefoundingApplied, true
	c.age.Store(a)
	return nil
}
