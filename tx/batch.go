package tx

import (
	"crypto/rand"
	"crypto/sha512"
	"hash"
	"sync"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// zip215 makes batch and single verification agree on every input (ZIP-215), so that no
// two replicas can differ.
var zip215 = &ed25519.Options{Verify: ed25519.VerifyOptionsZIP_215}

// Ed25519 signatures are verified many at a time, in one equation (ADR 018). With a random
// number z of 128 bits and h = SHA-512(R ‖ A ‖ message) for each,
//
//	[8]( Σ [z]R + Σ [z·h]A − [Σ z·s]B ) = 0
//
// holds for signatures that hold, and else by a chance of 2⁻¹²⁵. The terms of one key are
// one term: its numbers z·h are added up first.
const (
	// batchSignatures is how many are in one equation; the more there are, the more share a key.
	batchSignatures = 4096
	// batchParts is into how many a batch is cut that holds a false signature, to find it.
	batchParts = 8
	// randomBytes of z for each signature.
	randomBytes = 16
)

// signature is an Ed25519 signature that can be true: its numbers and points.
type signature struct {
	at   int // of its claim
	key  *curve.EdwardsPoint
	r    curve.EdwardsPoint
	s, h scalar.Scalar
}

// read takes a signature apart; false where it cannot hold.
func (s *signature) read(c *claim, key *curve.EdwardsPoint, sha hash.Hash) bool {
	var r curve.CompressedEdwardsY
	if len(c.signature) != ed25519.SignatureSize || !scalar.ScMinimalVartime(c.signature[32:]) {
		return false
	}
	if _, err := r.SetBytes(c.signature[:32]); err != nil {
		return false
	}
	if _, err := s.r.SetCompressedY(&r); err != nil {
		return false
	}
	if _, err := s.s.SetBytesModOrder(c.signature[32:]); err != nil {
		return false
	}
	var sum [sha512.Size]byte
	sha.Reset()
	_, _ = sha.Write(c.signature[:32])
	_, _ = sha.Write(c.key.Key)
	_, _ = sha.Write(c.message)
	_, err := s.h.SetBytesModOrderWide(sha.Sum(sum[:0]))
	s.key = key
	return err == nil
}

// allValid verifies signatures in one equation.
func allValid(all []signature) bool {
	random := make([]byte, randomBytes*len(all))
	_, _ = rand.Read(random) // never fails
	numbers := make([]scalar.Scalar, 1+len(all), 1+2*len(all))
	points := make([]*curve.EdwardsPoint, 1+len(all), 1+2*len(all))
	points[0] = curve.ED25519_BASEPOINT_POINT
	keys := make(map[*curve.EdwardsPoint]int, len(all))
	for i := range all {
		var bits [scalar.ScalarSize]byte
		copy(bits[:], random[randomBytes*i:randomBytes*(i+1)])
		z := &numbers[1+i]
		if _, err := z.SetBits(bits[:]); err != nil {
			panic("tx: " + err.Error()) // they are 128 bits
		}
		points[1+i] = &all[i].r
		var part scalar.Scalar
		numbers[0].Add(&numbers[0], part.Mul(z, &all[i].s))
		at, ok := keys[all[i].key]
		if !ok {
			at = len(numbers)
			keys[all[i].key] = at
			numbers, points = append(numbers, scalar.Scalar{}), append(points, all[i].key)
		}
		numbers[at].Add(&numbers[at], part.Mul(z, &all[i].h))
	}
	numbers[0].Neg(&numbers[0])
	factors := make([]*scalar.Scalar, len(numbers))
	for i := range numbers {
		factors[i] = &numbers[i]
	}
	var sum curve.EdwardsPoint
	return sum.MultiscalarMulVartime(factors, points).IsSmallOrder()
}

// verifyBatch says of each signature whether it holds. Where not all do, parts are tried before
// each alone: a false one among many costs less.
func verifyBatch(all []signature, claims []claim, valid []bool) {
	if len(all) > 1 && allValid(all) {
		for i := range all {
			valid[all[i].at] = true
		}
		return
	}
	size := (len(all) + batchParts - 1) / batchParts
	for from := 0; from < len(all); from += size {
		part := all[from:min(from+size, len(all))]
		if len(all) > batchParts*batchParts && allValid(part) {
			for i := range part {
				valid[part[i].at] = true
			}
			continue
		}
		for i := range part {
			c := &claims[part[i].at]
			valid[part[i].at] = verifyOne(c.key, c.message, c.signature)
		}
	}
}

// pointCache are the keys that signed lately, decompressed. They live for one to two
// generations.
type pointCache struct {
	mu         sync.Mutex
	young, old map[[ed25519KeyBytes]byte]*curve.EdwardsPoint
}

// pointsPerGeneration is how many a generation has: 250 bytes each.
const pointsPerGeneration = 1 << 15

// get is the point of a key; nil where it is none.
func (p *pointCache) get(key []byte) *curve.EdwardsPoint {
	k := [ed25519KeyBytes]byte(key)
	p.mu.Lock()
	defer p.mu.Unlock()
	point := p.young[k]
	if point != nil {
		return point
	}
	if point = p.old[k]; point == nil {
		var compressed curve.CompressedEdwardsY
		point = new(curve.EdwardsPoint)
		if _, err := compressed.SetBytes(key); err != nil {
			return nil
		}
		if _, err := point.SetCompressedY(&compressed); err != nil {
			return nil
		}
	}
	if p.young == nil || len(p.young) == pointsPerGeneration {
		p.old, p.young = p.young, map[[ed25519KeyBytes]byte]*curve.EdwardsPoint{}
	}
	p.young[k] = point
	return point
}

// PlainBatch verifies so many signatures of 64 keys as the library does alone, in one batch on one core,
// each time it is called: what bench compares networks with.
func PlainBatch(signatures int) (verify func() bool, err error) {
	batch := ed25519.NewBatchVerifierWithCapacity(signatures)
	type signed struct {
		key       *ed25519.ExpandedPublicKey
		signature []byte
	}
	message := make([]byte, 150)
	all := make([]signed, signatures)
	for i := range all {
		if i >= 64 {
			all[i] = all[i%64]
			continue
		}
		public, private, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			return nil, err
		}
		if all[i].key, err = ed25519.NewExpandedPublicKey(public); err != nil {
			return nil, err
		}
		all[i].signature = ed25519.Sign(private, message)
	}
	return func() bool {
		batch.Reset()
		for i := range all {
			batch.AddExpandedWithOptions(all[i].key, message, all[i].signature, zip215)
		}
		ok, _ := batch.Verify(rand.Reader)
		return ok
	}, nil
}
