package envelope

import (
	"bytes"
	"crypto/ecdh"
	"crypto/hpke"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"flag"
	"os"
	"slices"
	"testing"

	"carbonledger/internal/driver"
	"carbonledger/tx"
)

var rewrite = flag.Bool("rewrite", false, "write the test vectors")

var (
	genesis = tx.Domain(sha256.Sum256([]byte("genesis")))
	session = &tx.BiddingSession{Session: "A-2025-1", Day: 20250317, From: 600, Until: 630}
	terms   = tx.BidTerms{Price: 74_13, Tonnes: 31_007, Salt: [16]byte([]byte("0123456789abcdef"))}
)

func secretOf(keeper string) []byte { return new(sha256.Sum256([]byte(keeper)))[:] }

func newSeal(recovery uint32, keepers ...string) *tx.SessionSeal {
	seal := &tx.SessionSeal{Recovery: recovery}
	if recovery > 0 {
		seal.RecoveryId = secretOf("recovery")
	}
	seal.Slot = session.SlotID(genesis, seal)
	for _, id := range keepers {
		public, private := SlotKeys(secretOf(id), seal.Slot, id)
		seal.Keepers = append(seal.Keepers, tx.SlotKeeper{Party: id, PublicKey: public, PrivateKey: private})
	}
	return seal
}

func sealed(t testing.TB, seal *tx.SessionSeal, terms tx.BidTerms) *tx.SealedBid {
	bid := &tx.SealedBid{Reference: "B-19", Session: session.Session, MaxPrice: 90_00, MaxTonnes: 50_000, Seal: seal.Digest()}
	if err := Seal(seal, "plant", bid, terms); err != nil || len(bid.Envelope) != Size(seal) {
		t.Fatalf("an envelope of %d bytes: %v", len(bid.Envelope), err)
	}
	return bid
}

// open also opens the bid with the standard library's HPKE, which must agree.
func open(t *testing.T, seal *tx.SessionSeal, party string, bid *tx.SealedBid) bool {
	t.Helper()
	content := slices.Clone(bid.Envelope)
	opener, err := NewOpener(seal)
	if err != nil {
		t.Fatal(err)
	}
	got, ok := opener.Open(party, bid)
	if !bytes.Equal(content, bid.Envelope) {
		t.Fatal("opening changed the envelope")
	}
	for _, k := range slices.Backward(seal.Keepers) {
		key, err := hpke.DHKEM(ecdh.X25519()).NewPrivateKey(k.PrivateKey)
		if err != nil {
			t.Fatal(err)
		}
		content, _ = hpke.Open(key, hpke.HKDFSHA256(), hpke.AES128GCM(), bid.Context(party), content)
	}
	if content == nil && got != (tx.BidTerms{}) || content != nil && !bytes.Equal(content, got.Bytes()) {
		t.Fatalf("the standard library finds %x, and this package %v", content, got)
	}
	return ok
}

type object = map[string]any

func vectorsOf(t *testing.T, seal *tx.SessionSeal) object {
	text := hex.EncodeToString
	var keepers, bids []object
	for _, k := range seal.Keepers {
		keepers = append(keepers, object{
			"party": k.Party, "secret": text(secretOf(k.Party)), "public_key": text(k.PublicKey), "private_key": text(k.PrivateKey),
		})
	}
	add := func(name string, valid bool, party string, terms tx.BidTerms, change func(*tx.SealedBid)) {
		bid := sealed(t, seal, terms)
		if change != nil {
			change(bid)
		}
		if open(t, seal, party, bid) != valid {
			t.Errorf("%s: valid is not %t", name, valid)
		}
		v := object{
			"name": name, "valid": valid, "party": party, "reference": bid.Reference, "max_price": int64(bid.MaxPrice),
			"max_tonnes": int64(bid.MaxTonnes), "commitment": text(bid.Commitment), "envelope": text(bid.Envelope),
		}
		if valid {
			v["price"], v["tonnes"], v["salt"], v["code"] = int64(terms.Price), int64(terms.Tonnes), text(terms.Salt[:]), terms.Code()
			v["context"] = text(bid.Context(party))
		}
		bids = append(bids, v)
	}
	with := func(price tx.Fen, tonnes tx.Tonnes) tx.BidTerms {
		return tx.BidTerms{Price: price, Tonnes: tonnes, Salt: terms.Salt}
	}
	add("within its bounds", true, "plant", terms, nil)
	add("at its bounds", true, "plant", with(90_00, 50_000), nil)
	add("price above its bound", false, "plant", with(90_01, 1), nil)
	add("tonnes above their bound", false, "plant", with(74_13, 50_001), nil)
	add("no tonnes", false, "plant", with(74_13, 0), nil)
	add("negative price", false, "plant", with(-1, 1), nil)
	add("copied by another party", false, "mill", terms, nil)
	add("copied to another reference", false, "plant", terms, func(b *tx.SealedBid) { b.Reference = "B-20" })
	add("hash of other terms", false, "plant", terms, func(b *tx.SealedBid) { b.Commitment = with(80_00, 1).Commitment(b.Context("plant")) })
	add("damaged ciphertext", false, "plant", terms, func(b *tx.SealedBid) { b.Envelope[40] ^= 1 })
	add("ephemeral key with its highest bit set", false, "plant", terms, func(b *tx.SealedBid) { b.Envelope[31] |= 0x80 })
	add("ephemeral key of low order", false, "plant", terms, func(b *tx.SealedBid) { clear(b.Envelope[:32]) })
	return object{
		"session": session.Session, "starts": int64(session.Day.At(session.From)), "ends": int64(session.Day.At(session.Until)),
		"recovery": seal.Recovery, "recovery_id": text(seal.RecoveryId), "slot": text(seal.Slot), "seal": text(seal.Digest()),
		"keepers": keepers, "bids": bids,
	}
}

func TestVectors(t *testing.T) {
	const path = "../../testdata/vectors/sealed-bids.json"
	const about = "Sealed bids, as specified in docs/format.md. A bid that is not valid is void."
	got, err := json.MarshalIndent(object{"about": about, "genesis_hash": hex.EncodeToString(genesis[:]), "slots": []object{
		vectorsOf(t, newSeal(0, "registry")),
		vectorsOf(t, newSeal(0, "registry", "auditor")),
		vectorsOf(t, newSeal(2, "registry", "exchange", "auditor")),
	}}, "", " ")
	got = append(got, '\n')
	if err == nil && *rewrite {
		err = os.WriteFile(path, got, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if want, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
		t.Fatalf("%s differs, and it is part of the protocol: %v", path, err)
	}
}

func TestEveryKeeperIsNeeded(t *testing.T) {
	for absent := range 3 {
		seal := newSeal(0, "registry", "exchange", "auditor")
		bid := sealed(t, seal, terms)
		if !open(t, seal, "plant", bid) { // this also caches its content
			t.Fatal("the bid does not open with all keys")
		}
		k := &seal.Keepers[absent]
		_, k.PrivateKey = SlotKeys(secretOf(k.Party), newSeal(1).Slot, k.Party) // its key for the slot after a recovery
		if open(t, seal, "plant", bid) {
			t.Errorf("the bid opens without %s", k.Party)
		}
	}
}

func TestDamagedEnvelopesAreVoid(t *testing.T) {
	seal := newSeal(0, "registry", "auditor")
	whole := sealed(t, seal, terms)
	for i := range whole.Envelope {
		flipped, short := *whole, *whole
		flipped.Envelope, short.Envelope = slices.Clone(whole.Envelope), whole.Envelope[:i]
		flipped.Envelope[i] ^= 1 << (i % 8)
		if open(t, seal, "plant", &flipped) || open(t, seal, "plant", &short) {
			t.Fatalf("damage at byte %d goes unnoticed", i)
		}
	}
}

func TestSaltsAndEphemeralKeysDoNotRepeat(t *testing.T) {
	seal, seen := newSeal(0, "registry"), map[string]bool{}
	for _, c := range []struct {
		key, context string
		price        tx.Fen
	}{{"a", "x", 1}, {"b", "x", 1}, {"a", "y", 1}, {"a", "x", 2}, {"", "x", 1}, {"", "x", 1}} {
		var key *tx.PrivateKey
		if c.key != "" {
			key = new(driver.Key(c.key))
		}
		terms, err := tx.NewBidTerms(c.price, 1, []byte(c.context), key)
		again, _ := tx.NewBidTerms(c.price, 1, []byte(c.context), key)
		salt, ephemeral := string(terms.Salt[:]), string(sealed(t, seal, terms).Envelope[:keyBytes])
		if err != nil || seen[salt] || seen[ephemeral] || (terms == again) != (key != nil) {
			t.Errorf("%v: got %v and %v: %v", c, terms, again, err)
		}
		seen[salt], seen[ephemeral] = true, true
	}
}
