package digest

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding"
	"math/rand/v2"
	"testing"
)

const standardLibrary = "standard library"

var kernels = map[string]kernel{standardLibrary: nil, "SHA extensions": available()}

// use selects a kernel for a test, or skips the test if this processor cannot run it.
func use(t testing.TB, name string) {
	if kernels[name] == nil && name != standardLibrary {
		t.Skip("this processor cannot run the kernel, or GODEBUG disables it")
	}
	usual := trusted
	trusted = func() kernel { return kernels[name] }
	t.Cleanup(func() { trusted = usual })
}

// portable is a kernel on any processor. It loads and reads the state of crypto/sha256, which follows a 4-byte tag.
func portable(sums *[lanes][Size]byte, start *[Size]byte, messages *[lanes]lane, blocks int) {
	for i := range messages {
		h := sha256.New()
		state, _ := h.(encoding.BinaryMarshaler).MarshalBinary()
		copy(state[4:], start[:])
		_ = h.(encoding.BinaryUnmarshaler).UnmarshalBinary(state)
		h.Write(messages[i][:blocks*sha256.BlockSize])
		state, _ = h.(encoding.BinaryMarshaler).MarshalBinary()
		sums[i] = [Size]byte(state[4:])
	}
}

func TestOnlyACorrectKernelIsUsed(t *testing.T) {
	if checked(portable) == nil || available() != nil && trusted() == nil {
		t.Error("a correct kernel is not used")
	}
	ignoresStart := func(sums *[lanes][Size]byte, _ *[Size]byte, messages *[lanes]lane, blocks int) {
		portable(sums, &initial, messages, blocks)
	}
	if checked(ignoresStart) != nil {
		t.Error("a kernel is used that ignores the start state")
	}
	for faultyLane := range lanes {
		for faultyBlocks := 1; faultyBlocks <= maxBlocks; faultyBlocks++ {
			faulty := func(sums *[lanes][Size]byte, start *[Size]byte, messages *[lanes]lane, blocks int) {
				portable(sums, start, messages, blocks)
				if blocks == faultyBlocks {
					sums[faultyLane][Size-1] ^= 1
				}
			}
			if checked(faulty) != nil {
				t.Errorf("a kernel is used that fails on %d blocks in lane %d", faultyBlocks, faultyLane)
			}
		}
	}
}

// Every length up to three blocks is hashed in every lane, beside other lengths, and in batches of any size.
func TestAgainstStandardLibrary(t *testing.T) {
	for name := range kernels {
		t.Run(name, func(t *testing.T) {
			use(t, name)
			random := rand.NewChaCha8([32]byte{})
			var key [Size]byte
			_, _ = random.Read(key[:])
			batch, mac := NewBatch(), NewMAC(key)
			for round := range 200 * lanes {
				messages := make([][]byte, lanes+round%19)
				for i := range messages {
					messages[i] = make([]byte, random.Uint64()%200)
					if i == round%lanes {
						messages[i] = make([]byte, round/lanes)
					}
					_, _ = random.Read(messages[i])
				}
				sums, macs := make([][Size]byte, len(messages)), make([][Size]byte, len(messages))
				batch.Each(sums, func(b []byte, i int) []byte { return append(b, messages[i]...) })
				mac.Each(macs, func(_ []byte, i int) []byte { return messages[i] })
				for i, m := range messages {
					want := hmac.New(sha256.New, key[:])
					want.Write(m)
					if sums[i] != sha256.Sum256(m) || macs[i] != [Size]byte(want.Sum(nil)) {
						t.Fatalf("message %d of %d, %x: hash %x, HMAC %x", i, len(messages), m, sums[i], macs[i])
					}
				}
			}
		})
	}
}

func TestEveryKernelCountsTheSameBytes(t *testing.T) {
	for name := range kernels {
		t.Run(name, func(t *testing.T) {
			use(t, name)
			before := Hashed()
			NewMAC([Size]byte{}).Each(make([][Size]byte, 3), func(_ []byte, i int) []byte { return make([]byte, 100*i) })
			if got, want := Hashed()-before, uint64(300+3*(2*sha256.BlockSize+Size)); got != want {
				t.Errorf("counts %d bytes, want %d", got, want)
			}
		})
	}
}

func BenchmarkNodes(b *testing.B) {
	for name := range kernels {
		b.Run(name, func(b *testing.B) {
			use(b, name)
			batch, sums, node := NewBatch(), make([][Size]byte, 1000), make([]byte, 1+2*Size)
			for b.Loop() {
				batch.Each(sums, func(b []byte, _ int) []byte { return append(b, node...) })
			}
		})
	}
}
