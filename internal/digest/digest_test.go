package digest

import (
	"crypto/hmac"
	"crypto/sha256"
	"math/rand/v2"
	"testing"
)

// kernels are those that this processor runs.
var kernels = map[string]kernel{"standard library": nil}

func use(t testing.TB, k kernel) {
	usual := fastest
	fastest = k
	t.Cleanup(func() { fastest = usual })
}

// Every length up to three blocks is hashed in every lane, beside other lengths, and in batches of any size.
func TestAgainstStandardLibrary(t *testing.T) {
	for name, k := range kernels {
		t.Run(name, func(t *testing.T) {
			use(t, k)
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
	for name, k := range kernels {
		use(t, k)
		before := Hashed()
		NewMAC([Size]byte{}).Each(make([][Size]byte, 3), func(_ []byte, i int) []byte { return make([]byte, 100*i) })
		if got, want := Hashed()-before, uint64(300+3*(2*sha256.BlockSize+Size)); got != want {
			t.Errorf("%s counts %d bytes, want %d", name, got, want)
		}
	}
}

func BenchmarkNodes(b *testing.B) {
	for name, k := range kernels {
		b.Run(name, func(b *testing.B) {
			use(b, k)
			batch, sums, node := NewBatch(), make([][Size]byte, 1000), make([]byte, 1+2*Size)
			for b.Loop() {
				batch.Each(sums, func(b []byte, _ int) []byte { return append(b, node...) })
			}
		})
	}
}
