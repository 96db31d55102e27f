//go:build unix

package binary

import (
	"flag"
	"fmt"
	"testing"
	"time"

	"carbonledger/internal/envelope"
	"carbonledger/node/api"
	"carbonledger/tx"
)

var (
	sealedBids       = flag.Int("sealed-bids", 400, "number of bids in TestOpeningInParts, a multiple of 20")
	sealedValidators = flag.Int("sealed-validators", 3, "number of validators in TestOpeningInParts")
)

// TestOpeningInParts logs how long an opening takes. docs/design/performance.md has the command.
func TestOpeningInParts(t *testing.T) {
	t.Parallel()
	const bidsEach = 20
	keepers := []string{"registry", "auditor", "exchange"}
	n := startKeptAuctionOf(t, *sealedValidators, *sealedBids/bidsEach, keepers)
	slot := n.await("A-1", func(*tx.BiddingSession) bool { return true }).Seal.Slot
	var reveals, bids [][]byte
	for _, party := range keepers {
		private := n.slotKey(party, slot)
		publish := &tx.PublishSlotKey{Session: "A-1", Slot: slot, PublicKey: envelope.PublicKey(private)}
		reveal := &tx.RevealSlotKey{Session: "A-1", Slot: slot, PrivateKey: private}
		n.Commit(n.Sign(party, tx.Operation{Operation: &tx.Operation_PublishSlotKey{PublishSlotKey: publish}}))
		reveals = append(reveals, n.Sign(party, tx.Operation{Operation: &tx.Operation_RevealSlotKey{RevealSlotKey: reveal}}))
	}
	s := n.await("A-1", hasAllKeys)
	tonnes := 2 * s.Tonnes / tx.Tonnes(*sealedBids) // half of the bids win
	for i := range *sealedBids / bidsEach {
		party := fmt.Sprint("entity-", i+1)
		var operations []tx.Operation
		for k := range bidsEach {
			bid := &tx.SealedBid{Reference: fmt.Sprint(k), Session: "A-1", MaxPrice: 9000, MaxTonnes: 2 * tonnes, Seal: s.Seal.Digest()}
			n.must(envelope.Seal(s.Seal, party, bid, tx.BidTerms{Price: tx.Fen(7000 + (37*i+k)%500), Tonnes: tonnes}))
			operations = append(operations, tx.Operation{Operation: &tx.Operation_SealedBid{SealedBid: bid}})
		}
		bids = append(bids, n.Sign(party, operations...))
	}
	n.clock("10:00")
	for _, raw := range bids {
		n.Commit(raw)
	}
	n.clock("10:30")
	client := n.Client("", n.Leader())
	began := time.Now()
	first := n.Commit(reveals...)[2].Height
	height, longest := first, time.Duration(0)
	for !s.Concluded {
		seen := time.Now()
		out, err := client.GetSession(t.Context(), &api.GetSessionRequest{Session: "A-1", MinHeight: height + 1})
		n.must(err)
		s, height, longest = &out.Session, out.Height, max(longest, time.Since(seen))
	}
	t.Logf("%d bids are opened and awarded in %v and %d blocks; the longest takes %v", *sealedBids, time.Since(began), height-first, longest)
	if s.Sold != s.Tonnes || height-first < 4 {
		t.Errorf("after %d blocks: %v", height-first, s)
	}
	n.AwaitSame()
}
