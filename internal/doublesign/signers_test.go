package doublesign

import (
	"crypto/ed25519"
	"crypto/sha256"
	"slices"
	"testing"

	"carbonledger/tx/proof"
)

func TestCosigners(t *testing.T) {
	// by cosigns with the key of each seed, under the name before it.
	by := func(namesAndSeeds ...string) (all []proof.Cosignature) {
		c := proof.Checkpoint{Origin: "log", Size: 1}
		for pair := range slices.Chunk(namesAndSeeds, 2) {
			seed := sha256.Sum256([]byte(pair[1]))
			line, err := c.Cosign(pair[0], ed25519.NewKeyFromSeed(seed[:]), 1)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, proof.Cosignature{Name: pair[0], Line: line})
		}
		return all
	}
	first := by("log/n2", "2", "log/n1", "1", "witness", "w")
	for name, c := range map[string]struct {
		second []proof.Cosignature
		want   Signers
	}{
		"one in common":              {by("log/n2", "2", "log/n3", "3"), Signers{"n2"}},
		"all, but a witness":         {first, Signers{"n1", "n2"}},
		"a successor with that name": {by("log/n2", "new"), nil},
		"after a forced recovery":    {by("log/2/n2", "2"), nil},
		"unsigned":                   {nil, nil},
	} {
		if got := Cosigners("log", first, c.second); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q", name, []string(got))
		}
	}
}

func TestVotersToFork(t *testing.T) {
	for voters, want := range []int{0, 1, 2, 1, 2, 1, 2, 1} {
		if got := VotersToFork(voters); got != want {
			t.Errorf("%d of %d voters", got, voters)
		}
	}
}
