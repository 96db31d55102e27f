package state_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"testing"

	"carbonledger/state"
	"carbonledger/tx/proof"
)

func plainLeaf(key, value []byte) proof.Hash {
	sum := sha256.Sum256(value)
	return proof.LeafHash(proof.AppendPut(nil, key, sum[:]))
}

// TestNeighbourCannotBeGuessed plays the firms beside one that has pledged. They try every amount against the hashes
// in the proofs of their own holdings. That finds the pledge under protocol version 1, and not under later ones.
func TestNeighbourCannotBeGuessed(t *testing.T) {
	const held, pledged = 8000, 3137
	for version, want := range map[uint32]int{1: pledged, 2: -1, 3: -1} {
		s := newScript(t)
		s.f.ProtocolVersion = version
		s.open()
		defer s.close()
		block := func(lines ...string) { s.apply(benchBlockOf(s, lines)) }
		block("registry a with=hubei: issue to=e0 of=CEA22 t=8000 doc=a ; issue to=e1 of=CEA22 t=8000 doc=b",
			"registry b with=hunan: issue to=e2 of=CEA22 t=8000 doc=c")
		block("e1 p: pledge pledgee=bank of=CEA22 t=3137 doc=P-1")
		block("exchange a: open-day day=20240102 ; close-day day=20240102")
		block("registry c: take-state-root")
		v, err := s.ledger.View()
		s.must(err)
		defer func() { s.must(v.Close()) }()
		prove := func(height uint64, party string) (file, value []byte) {
			key := state.HoldingKey(party, "CEA22")
			file, root, err := v.ProveState(height, key)
			s.must(err)
			value, _, err = proof.VerifyState(root, file, key)
			s.must(err)
			return file, value
		}
		left, value := prove(3, "e0")
		right, _ := prove(3, "e2")
		if h, err := proof.DecodeHolding(state.HoldingKey("e0", "CEA22"), value); err != nil || h.Tonnes != held {
			t.Fatalf("version %d: the proof shows %v, %v", version, h, err)
		}
		found, guess := -1, bytes.Clone(value)
		for tonnes := range held + 1 {
			binary.BigEndian.PutUint64(guess, uint64(held-tonnes))
			binary.BigEndian.PutUint64(guess[4*8:], uint64(tonnes))
			if leaf := plainLeaf(state.HoldingKey("e1", "CEA22"), guess); bytes.Contains(left, leaf[:]) || bytes.Contains(right, leaf[:]) {
				found = tonnes
			}
		}
		if found != want {
			t.Errorf("version %d: guessing finds %d, want %d", version, found, want)
		}
		if version == 1 {
			continue
		}

		// A company's own salt does not reveal its neighbour's record either, even with the right value.
		_, neighbour := prove(3, "e1")
		for _, file := range [][]byte{left, right} {
			salt, leaf := file[len(file)-len(value)-32:][:32], plainLeaf(state.HoldingKey("e1", "CEA22"), neighbour)
			sum := sha256.Sum256(append(bytes.Clone(salt), leaf[:]...))
			if blinded := plainLeaf(state.HoldingKey("e1", "CEA22"), append([]byte("\x00blinded\x00"), sum[:]...)); bytes.Contains(file, blinded[:]) {
				t.Error("two records have the same salt")
			}
		}
		// No holding changed between the two roots, and their proofs must not show that.
		later, _ := prove(4, "e0")
		for i := 0; i+32 <= len(left)-len(value); i++ {
			if bytes.Contains(later, left[i:i+32]) {
				t.Fatalf("the proofs to two roots share the bytes %x", left[i:i+32])
			}
		}
		// A proof of absence names the neighbours, but not what they hold.
		absent, _, err := v.ProveState(3, state.HoldingKey("e1", "CEA23"))
		if err != nil || bytes.Contains(absent, neighbour) {
			t.Errorf("the proof of absence has the neighbour's holding (%v)", err)
		}
	}
}
