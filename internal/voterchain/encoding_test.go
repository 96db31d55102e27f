package voterchain

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"carbonledger/tx"
)

// replacements is a chain of five voters in which each change replaces one, with signatures of the right size.
func replacements(changes int) (c Chain) {
	for i := range changes + 1 {
		s := Set{Size: uint64(i + 1), Signatures: Signatures{}}
		for j := i; j < i+5; j++ {
			s.Voters = append(s.Voters, Voter{fmt.Sprintf("wuhan-%04d", j), Key{byte(j), byte(j >> 8)}})
		}
		for j := range min(i, 1) * s.Majority() {
			s.Signatures[j] = make([]byte, 64)
		}
		c = append(c, s)
	}
	return c
}

func TestLongChainLosesItsOldestSignatures(t *testing.T) {
	for changes, kept := range map[int]int{180: 180, 300: 154} {
		whole := replacements(changes)
		c, err := Decode(whole.Encode())
		if err != nil || len(c) != len(whole) || !c.Agrees(whole) {
			t.Fatalf("%d changes: %d sets, %v", changes, len(c), err)
		}
		if first := slices.IndexFunc(c, func(s Set) bool { return len(s.Signatures) > 0 }); len(c)-first != kept {
			t.Errorf("%d changes: the last %d are signed, want %d", changes, len(c)-first, kept)
		}
	}
	if note := []byte("note\n"); !bytes.Equal(replacements(1000).Attach(note), note) {
		t.Error("a chain that cannot be encoded was attached")
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(replacements(3).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := Decode(b)
		if err != nil || len(c) < 2 {
			return
		}
		bare, text := Cut(c.Attach([]byte("note\n")))
		if again, err := DecodeText(text); err != nil || string(bare) != "note\n" || !bytes.Equal(again.Encode(), b) {
			t.Errorf("the chain changed in a checkpoint: %v", err)
		}
	})
}

// FuzzParseRoster: a client follows no list that the voters it trusts have not signed. Nobody has their private keys.
func FuzzParseRoster(f *testing.F) {
	chain := replacements(2)
	var trusted []tx.Validator
	for _, v := range chain[0].Voters {
		trusted = append(trusted, tx.Validator{Name: v.Name, CosignKey: v.Key[:], Voter: true})
	}
	for _, c := range []Chain{chain[:1], chain} {
		seed, err := json.Marshal(Roster{Origin: "log.test/1", Chain: c, Validators: trusted, Signatures: chain[1].Signatures})
		if _, parseErr := ParseRoster(seed); err != nil || parseErr != nil {
			f.Fatal(err, parseErr)
		}
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := ParseRoster(b)
		if err == nil && r.Succeeds("log.test/1", trusted) == nil {
			t.Errorf("an unsigned list is followed: %s", b)
		}
	})
}
