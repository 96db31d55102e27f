package certificate_test

import (
	"testing"

	"carbonledger/cli/internal/pagetest"
	"carbonledger/internal/driver"
	"carbonledger/tx"
	"carbonledger/tx/proof/prooftest"
)

func TestSealedBidsAndKeepersAreCertified(t *testing.T) {
	l, hash := prooftest.New(t), make([]byte, 32)
	for want, message := range map[string]any{
		"sealed bid of at most 90.00": &tx.SealedBid{
			Reference: "b", Session: "A", MaxPrice: 9000, MaxTonnes: 2000, Seal: hash, Commitment: hash, Envelope: make([]byte, 176),
		},
		"Public key of the slot":  &tx.PublishSlotKey{Session: "A", Slot: hash, PublicKey: hash},
		"has ended":               &tx.ConfirmSlotEnd{Session: "A", Slot: hash},
		"Private key of the slot": &tx.RevealSlotKey{Session: "A", Slot: hash, PrivateKey: hash},
	} {
		page := certified(t, l, l.Book("plant", tx.Receipt{}, driver.Operation(message)))
		pagetest.RequireShown(t, pagetest.ShownIn(t, page), want)
	}
}
