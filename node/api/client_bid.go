package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/internal/envelope"
	"carbonledger/tx"
)

// BidBounds are the upper bounds that a sealed bid shows in place of its terms. Locks and limits apply to them.
type BidBounds struct {
	Price  tx.Fen
	Tonnes tx.Tonnes
}

var (
	// ErrBidBounds means that a bid's price or tonnes exceed the bounds that the caller chose.
	ErrBidBounds = errors.New("a bound is below the bid's price or tonnes: raise it, or leave it out")
	// ErrNoKeepers means that the caller chose bounds for a bid that cannot be sealed.
	ErrNoKeepers = errors.New("the session has no keepers, so validators could read the bid: to accept that, give no bounds")
)

// ProposeBounds returns bounds that say little about a bid in a session with keepers. The price is the session's
// ceiling. For an auction, it is the reserve price, raised by half until it exceeds the bid. The tonnes are rounded up
// to 1, 2, 5, 10, 20 and so on, but are no more than one party can win unless the bid is.
func ProposeBounds(s *tx.BiddingSession, bid *tx.Bid) BidBounds {
	b := BidBounds{Price: s.Ceiling, Tonnes: nextRoundNumber(bid.Tonnes)}
	if s.Auction {
		price := max(s.Floor, 1)
		for price <= min(bid.Price, math.MaxInt64/2) {
			price += (price + 1) / 2
		}
		b.Price = min(price, s.Ceiling)
	}
	if most := s.Seal.GetMaxTonnes(); bid.Tonnes <= most {
		b.Tonnes = min(b.Tonnes, most)
	}
	return b
}

func nextRoundNumber(n tx.Tonnes) tx.Tonnes {
	for power := tx.Tonnes(1); power <= math.MaxInt64/10; power *= 10 {
		for _, round := range []tx.Tonnes{power, 2 * power, 5 * power} {
			if round >= n {
				return round
			}
		}
	}
	return n
}

// NewBid returns the operation for a party's bid, which needs its reference. If the session has keepers, that is a
// SealedBid, and terms are what a cosigner needs to check it. Otherwise it is the bid itself, and terms is nil. Zero
// bounds default to ProposeBounds. With the signer's key, which may be nil, the same bid gives the same operation.
//
// NewBid sends no term of the bid anywhere. An error wraps a *tx.Rejection if the bid could not count.
func (c *Client) NewBid(ctx context.Context, party string, key *tx.PrivateKey, bid *tx.Bid, bounds BidBounds,
) (op tx.Operation, terms *tx.BidTerms, err error) {
	s, err := c.agreedSession(ctx, bid.Session)
	if err != nil {
		return op, nil, err
	}
	if s.Seal == nil {
		if err := c.checkOpenBid(ctx, s, bid); err != nil {
			return op, nil, err
		}
		if bounds != (BidBounds{}) {
			return op, nil, ErrNoKeepers
		}
		return tx.Operation{Operation: &tx.Operation_Bid{Bid: bid}}, nil, nil
	}
	if err := checkTerms(s, bid); err != nil {
		return op, nil, err
	}
	proposed := ProposeBounds(s, bid)
	sealed := &tx.SealedBid{
		Reference: bid.Reference, Session: bid.Session, Seal: s.Seal.Digest(),
		MaxPrice: cmp.Or(bounds.Price, proposed.Price), MaxTonnes: cmp.Or(bounds.Tonnes, proposed.Tonnes),
	}
	if sealed.MaxPrice < bid.Price || sealed.MaxTonnes < bid.Tonnes {
		return op, nil, ErrBidBounds
	}
	salted, err := tx.NewBidTerms(bid.Price, bid.Tonnes, sealed.Context(party), key)
	if err != nil {
		return op, nil, err
	}
	if err := envelope.Seal(s.Seal, party, sealed, salted); err != nil {
		return op, nil, fmt.Errorf("api: %w", err)
	}
	booked := c.bookedBid(ctx, party, sealed)
	if booked == nil && keysMayBePublic(s) { // only a repetition reveals nothing
		return op, nil, &tx.Rejection{Reason: tx.SessionConcluded, Subject: bid.Session}
	}
	if booked != nil && bounds.Tonnes == 0 {
		// Earlier releases raised a round number to the next one. A repetition must have the first bid's bound.
		first := c.boundOf(ctx, booked)
		sealed.MaxTonnes = max(sealed.MaxTonnes, min(first, nextRoundNumber(bid.Tonnes+1)))
	}
	return tx.Operation{Operation: &tx.Operation_SealedBid{SealedBid: sealed}}, &salted, nil
}

func keysMayBePublic(s *tx.BiddingSession) bool { return s.Concluded || s.Seal.KeysDue != 0 }

// bookedBid returns the record of this very bid, if the ledger has it and the client may read it.
func (c *Client) bookedBid(ctx context.Context, party string, bid *tx.SealedBid) *tx.OrderRecord {
	out, err := c.GetOrder(ctx, &GetOrderRequest{Party: party, Reference: bid.Reference})
	if err != nil || !slices.Equal(out.Order.Commitment, bid.Commitment) {
		return nil
	}
	return &out.Order
}

// boundOf returns the tonnes that a sealed bid showed. Once it is opened, only its transaction has them.
func (c *Client) boundOf(ctx context.Context, bid *tx.OrderRecord) tx.Tonnes {
	if bid.Sealed {
		return bid.Quantity
	}
	out, _ := c.GetTransaction(ctx, &GetTransactionRequest{Id: bid.OrderId})
	first, err := tx.Decode(out.GetTransaction())
	if err != nil {
		return 0
	}
	return first.Body.Operations[0].GetSealedBid().GetMaxTonnes()
}

// checkTerms makes the checks that the ledger can make only after the slot, when a mistake has voided the bid.
func checkTerms(s *tx.BiddingSession, bid *tx.Bid) error {
	keyless := len(s.Seal.Keepers) == 0 || s.Seal.KeysDue == 0 && len(s.Seal.Awaited()) > 0
	switch {
	case bid.Tonnes <= 0:
		return &tx.Rejection{Reason: tx.AmountNotPositive, Subject: "tonnes", Want: int64(bid.Tonnes)}
	case s.Concluded && (keyless || s.Ceiling == 0):
		return &tx.Rejection{Reason: tx.SessionConcluded, Subject: bid.Session}
	case keyless || s.Ceiling == 0: // both are there when the slot begins
		return &tx.Rejection{Reason: tx.OutsideHours, Subject: bid.Session}
	case bid.Price < s.Floor || bid.Price > s.Ceiling:
		limit := min(max(bid.Price, s.Floor), s.Ceiling)
		return &tx.Rejection{Reason: tx.PriceOutOfLimit, Subject: s.Instrument, Have: int64(limit), Want: int64(bid.Price)}
	case s.Auction && bid.Tonnes > s.Seal.MaxTonnes:
		return &tx.Rejection{Reason: tx.BidOverShare, Subject: bid.Session, Have: int64(s.Seal.MaxTonnes), Want: int64(bid.Tonnes)}
	}
	return nil
}

// checkOpenBid keeps a bid for a mistyped session off a network with keepers, whose log would record its terms.
func (c *Client) checkOpenBid(ctx context.Context, s *tx.BiddingSession, bid *tx.Bid) error {
	if s.Day != 0 && !s.Concluded {
		return nil
	}
	out, err := c.ListParameters(ctx, &ListParametersRequest{})
	namesKeepers := func(p tx.ParameterValue) bool { return p.Name == "bidding.keepers" && p.Value != "none" }
	switch {
	case !slices.ContainsFunc(out.GetParameters(), namesKeepers):
		return err
	case s.Session == "":
		return &tx.Rejection{Reason: tx.UnknownSession, Subject: bid.Session}
	case s.Concluded:
		return &tx.Rejection{Reason: tx.SessionConcluded, Subject: bid.Session}
	}
	return &tx.Rejection{Reason: tx.OutsideHours, Subject: bid.Session}
}

// agreedSession compares a session among all nodes, because a single one could name its own keys, or deny that there
// are keepers. Most nodes must agree, or else all that answer, and keys need a second node if the client has one. An
// unknown session is empty.
func (c *Client) agreedSession(ctx context.Context, name string) (*tx.BiddingSession, error) {
	request := &GetSessionRequest{Session: name}
	first, err := sessionOrEmpty(c.GetSession(ctx, request))
	if err != nil || len(c.nodes) == 1 {
		return first, err
	}
	ctx, _ = WithStaleReads(ctx) // otherwise a leader could silence the others by causing an election
	ctx, cancel := context.WithTimeout(c.consistency(ctx), firstTry)
	defer cancel()
	answers := make(chan *tx.BiddingSession, len(c.nodes))
	for _, n := range c.nodes {
		go func() {
			s, _ := sessionOrEmpty(n.ledger.GetSession(ctx, request))
			answers <- s
		}()
	}
	votes := map[string]int{sealingTerms(first): 0}
	for range c.nodes {
		s := <-answers
		if s == nil {
			continue
		}
		terms := sealingTerms(s)
		votes[terms]++
		switch {
		case 2*votes[terms] <= len(c.nodes):
		case terms == sealingTerms(first):
			return first, nil
		case s.Seal != nil: // stale answers must not turn a sealed bid into an open one
			return s, nil
		}
	}
	if len(votes) == 1 && (first.Seal == nil || votes[sealingTerms(first)] > 1) {
		return first, nil
	}
	return nil, status.Errorf(codes.Unavailable, "too few validators agree on the keepers' keys of the session %q, "+
		"so the bid was not sent: try again, with the addresses of all running validators and no others", name)
}

func sessionOrEmpty(out *GetSessionResponse, err error) (*tx.BiddingSession, error) {
	if err != nil && status.Code(err) != codes.NotFound {
		return nil, err
	}
	return new(out.GetSession()), nil
}

// sealingTerms has everything of a session on which a bid's envelope and bounds depend.
func sealingTerms(s *tx.BiddingSession) string {
	if s.Seal == nil {
		return ""
	}
	return fmt.Sprintf("%x %q %d %d %d %t %t",
		s.Seal.Digest(), s.Seal.Parties(), s.Floor, s.Ceiling, s.Seal.MaxTonnes, s.Auction, keysMayBePublic(s))
}
