package tx

import (
	"bytes"
	"crypto/sha512"
	"encoding/hex"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"

	"carbonledger/internal/longtest"
)

// oddPoints are encodings on which implementations differ: of small order, and not canonical.
// Source: "Taming the many EdDSAs", table 6; ZIP-215 accepts all of them.
var oddPoints = []string{
	"0100000000000000000000000000000000000000000000000000000000000000",
	"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"0000000000000000000000000000000000000000000000000000000000000080",
	"0000000000000000000000000000000000000000000000000000000000000000",
	"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
	"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
	"0100000000000000000000000000000000000000000000000000000000000080",
	"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
}

// claimOf returns a random Ed25519 claim: a valid one, one with a corrupted part, or an edge case of ZIP-215.
func claimOf(t testing.TB, r *rand.Rand, keys []PrivateKey) claim {
	k := keys[r.IntN(len(keys))]
	message := []byte{byte(r.Uint32()), byte(r.Uint32())}
	signature, _ := k.Sign(message)
	c := claim{key: PublicKey{Scheme: Ed25519, Key: bytes.Clone(k.Public().Key)}, message: message, signature: signature}
	odd := func() []byte {
		b, _ := hex.DecodeString(oddPoints[r.IntN(len(oddPoints))])
		return b
	}
	switch r.IntN(24) {
	case 0:
		c.signature[r.IntN(64)] ^= 1 << r.IntN(8)
	case 1:
		c.message = append(c.message, 1)
	case 2:
		c.key.Key[r.IntN(32)] ^= 1 << r.IntN(8)
	case 3:
		c.signature = c.signature[:r.IntN(64)]
	case 4: // s + L, a non-canonical encoding of the same scalar
		s := c.signature[32:]
		carry := 0
		for i, l := range unhex(t, groupOrder) {
			sum := int(s[i]) + int(l) + carry
			s[i], carry = byte(sum), sum>>8
		}
	case 5, 6, 7: // R and A of small order, s = 0: holds for every message
		c.key.Key, c.signature = odd(), append(odd(), make([]byte, 32)...)
	case 8: // R is off by a point of small order: valid, because the cofactor 8 cancels it
		c.signature = shifted(k, message, odd())
	}
	return c
}

// shifted signs message with a nonce of 0, and uses the point r in place of the signature's R.
func shifted(k PrivateKey, message, r []byte) []byte {
	digest := sha512.Sum512(k.Secret())
	digest[0] &= 248
	digest[31] = digest[31]&127 | 64
	secret, _ := scalar.NewFromBits(digest[:32])
	h := sha512.New()
	h.Write(r)
	h.Write(k.Public().Key)
	h.Write(message)
	hram, _ := scalar.NewFromBytesModOrderWide(h.Sum(nil))
	s := make([]byte, 32)
	_ = scalar.New().Mul(hram, secret).ToBytes(s)
	return append(bytes.Clone(r), s...)
}

// TestBatchIsSingle checks that each signature in a batch gets the same verdict as from the library's single
// verification.
func TestBatchIsSingle(t *testing.T) {
	longtest.Slow(t)
	r := rand.New(rand.NewPCG(1, 2))
	var keys []PrivateKey
	for i := range 40 {
		keys = append(keys, testKey(t, Ed25519, string(rune('a'+i))))
	}
	hold, fail, odd := 0, 0, 0
	for _, size := range []int{1, 2, 3, 9, 64, 65, 300, 1500} {
		for range 6 {
			claims := make([]claim, size)
			for i := range claims {
				claims[i] = claimOf(t, r, keys)
			}
			v := NewVerifier(testDomain)
			for i, holds := range v.check(claims) {
				c := &claims[i]
				alone := len(c.key.Key) == 32 && ed25519.VerifyWithOptions(c.key.Key, c.message, c.signature, zip215)
				if holds != alone {
					t.Fatalf("in a batch of %d, number %d: %v, alone %v: key %x, signature %x", size, i, holds, alone, c.key.Key, c.signature)
				}
				switch {
				case !holds:
					fail++
				case slices.ContainsFunc(keys, func(k PrivateKey) bool { return bytes.Equal(k.Public().Key, c.key.Key) }):
					hold++
				default:
					odd++
				}
			}
		}
	}
	if hold == 0 || fail == 0 || odd == 0 {
		t.Errorf("%d true, %d false, %d odd ones that hold", hold, fail, odd)
	}
}

// FuzzBatch checks that a signature gets the same verdict in a batch with a valid one as it gets alone.
func FuzzBatch(f *testing.F) {
	k := testKey(f, Ed25519, "a")
	signature, _ := k.Sign([]byte("m"))
	f.Add(k.Public().Key, []byte("m"), signature)
	f.Add(k.Public().Key, []byte("n"), signature)
	for _, p := range oddPoints {
		b, _ := hex.DecodeString(p)
		f.Add(b, []byte("m"), append(bytes.Clone(b), make([]byte, 32)...))
	}
	f.Fuzz(func(t *testing.T, key, message, signed []byte) {
		c := claim{key: PublicKey{Scheme: Ed25519, Key: key}, message: message, signature: signed}
		mate := claim{key: k.Public(), message: []byte("m"), signature: signature}
		holds := NewVerifier(testDomain).check([]claim{mate, c, mate})
		if alone := verifyOne(c.key, message, signed); !holds[0] || !holds[2] || holds[1] != alone {
			t.Errorf("together %v, alone %v", holds, alone)
		}
	})
}

// TestGate checks that concurrent callers each get their own results, even if a shared batch has invalid signatures.
func TestGate(t *testing.T) {
	raws := manyTransfers(t, 200)
	v := NewVerifier(testDomain)
	var wg sync.WaitGroup
	for i, raw := range raws {
		wg.Go(func() {
			bad := i%23 == 5
			if bad {
				raw = spoil(raw)
			}
			all, _, err := v.Enter([][]byte{raw}, func(int) error { return nil })
			if bad != (reasonOf(err) == BadSignature) || !bad && (err != nil || !bytes.Equal(all[0].Raw(), raw)) {
				t.Errorf("%d: %v", i, err)
			}
		})
	}
	wg.Wait()
}
