package state_test

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"carbonledger/internal/envelope"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// sealDefaults fills in the bytes of a sealed bid or of a keeper's operation, for the session as it was before the
// block. A keeper derives its keys from secret=WORD, or from an empty secret. like=LABEL copies the bytes of an earlier
// transaction instead.
func (s *script) sealDefaults(message any, sender string, given map[string]string) {
	take := func(name string) string {
		defer delete(given, name)
		return given[name]
	}
	switch o := message.(type) {
	case *tx.PublishSlotKey:
		o.Slot = s.sealOf(given["session"]).GetSlot()
		o.PublicKey, _ = envelope.SlotKeys([]byte(take("secret")), o.Slot, sender)
	case *tx.ConfirmSlotEnd:
		o.Slot = s.sealOf(given["session"]).GetSlot()
	case *tx.RevealSlotKey:
		o.Slot = s.sealOf(given["session"]).GetSlot()
		_, o.PrivateKey = envelope.SlotKeys([]byte(take("secret")), o.Slot, sender)
	case *tx.SealedBid: // price= and t= are the true terms, and the default bounds
		o.Reference, o.Session = given["reference"], given["session"]
		o.MaxPrice, o.MaxTonnes = tx.Fen(whole(cmp.Or(take("price"), "0"))), tx.Tonnes(whole(cmp.Or(take("t"), "0")))
		s.sealBid(sender, o)
		if take("damaged") == "yes" && len(o.Envelope) > 0 {
			o.Envelope[len(o.Envelope)-1] ^= 1
		}
	default:
		return
	}
	if label := take("like"); label != "" {
		earlier, err := tx.Decode(s.raws[label])
		s.must(err)
		original := reflect.ValueOf(earlier.Body.Operations[0].Operation).Elem().Field(0)
		reflect.ValueOf(message).Elem().Set(original.Elem())
	}
}

// sealBid seals a bid's bounds as its terms. It leaves the envelope empty if a key is missing.
func (s *script) sealBid(sender string, o *tx.SealedBid) {
	seal := s.sealOf(o.Session)
	o.Seal = seal.Digest()
	if seal != nil && len(seal.Awaited()) == 0 {
		s.must(envelope.Seal(seal, sender, o, tx.BidTerms{Price: o.MaxPrice, Tonnes: o.MaxTonnes}))
	}
}

func (s *script) sealOf(session string) *tx.SessionSeal {
	v, err := s.ledger.View()
	s.must(err)
	defer v.Close()
	b, _, err := v.Session(session)
	s.must(err)
	return b.Seal
}

// showSeals has a line for each of the named sessions.
func (s *script) showSeals(v *state.View, names []datadriven.CmdArg) (text string) {
	for _, name := range names {
		b, _, err := v.Session(name.Key)
		s.must(err)
		text += fmt.Sprintf("%s %s, sold %d, keepers %v, awaited %v", b.Session, b.State, b.Sold, b.Seal.Parties(), b.Seal.Awaited())
		if due := b.Seal.GetKeysDue(); due != 0 {
			text += ", due " + due.String()
		}
		if b.NotHeld != tx.NotHeldReasonUnspecified {
			text += ", " + b.NotHeld.String()
		}
		text += "\n"
	}
	return text
}

// showBids has a line for each order, which is named PARTY/REFERENCE.
func (s *script) showBids(v *state.View, names []datadriven.CmdArg) (text string) {
	for _, name := range names {
		party, reference, _ := strings.Cut(name.Key, "/")
		o, _, err := v.Order(party, reference)
		s.must(err)
		text += fmt.Sprintf("%s %s, %d t at %d, filled %d", name.Key, o.State, o.Quantity, o.LimitPrice, o.Filled)
		if o.Sealed {
			text += ", sealed"
		}
		if o.EndCause != tx.EndCauseUnspecified {
			text += ", " + o.EndCause.String()
		}
		text += "\n"
	}
	return text
}
