//go:build unix

package canary

import (
	"strings"

	"carbonledger/internal/envelope"
	"carbonledger/node/api"
	"carbonledger/tx"
)

var keepers = []string{"registry", "bank"}

func init() { samples["upcoming"] = values(nil, true) }

func (n *network) slotOf(session string) []byte {
	out, err := n.client.GetSession(n.t.Context(), &api.GetSessionRequest{Session: session})
	must(n.t, err)
	return out.Session.Seal.GetSlot()
}

// publishKeys names keepers for one day, and lets them publish their keys for a session.
func publishKeys(n *network, session string, day tx.Day) {
	n.send("ministry", &tx.SetParameter{Name: "bidding.keepers", Value: strings.Join(keepers, " "), From: day},
		&tx.SetParameter{Name: "bidding.keepers", Value: "none", From: day.Next()})
	slot := n.slotOf(session)
	for _, keeper := range keepers {
		public, _ := envelope.SlotKeys(nil, slot, keeper)
		n.send(keeper, &tx.PublishSlotKey{Session: session, Slot: slot, PublicKey: public})
	}
}

// sealAndOpen plays a sealed bid. Until the last key, not even a reader of the whole log finds its true tonnes.
// Afterwards they are as confidential as any order, also towards a keeper.
func sealAndOpen(n *network, session string, day tx.Day) {
	const tonnes = 234_567_891
	n.watch(tonnes, "true tonnes of a sealed bid", "ListOrders")
	bid := &tx.Bid{Reference: "K-4", Session: session, Price: 80_00, Tonnes: tonnes}
	bounds := api.BidBounds{Tonnes: n.tonnes("bound of a sealed bid", "ListOrders")}
	op, _, err := n.client.NewBid(n.t.Context(), canary, nil, bid, bounds)
	must(n.t, err)
	n.send(canary, op.GetSealedBid())
	n.setClock(day, 14)
	slot := n.slotOf(session)
	reveal := func(keeper string) {
		_, private := envelope.SlotKeys(nil, slot, keeper)
		n.send(keeper, &tx.ConfirmSlotEnd{Session: session, Slot: slot})
		n.send(keeper, &tx.RevealSlotKey{Session: session, Slot: slot, PrivateKey: private})
	}
	reveal(keepers[0])
	n.search(n.observe("auditor"), func(_ question, f *figure) bool { return f.number != tonnes })
	reveal(keepers[1])
}
