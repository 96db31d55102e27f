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

// zip215 selects the Ed25519 validation rules of ZIP-215. Under them batch and single verification agree on every
// input, so replicas cannot disagree about a signature.
var zip215 = &ed25519.Options{Verify: ed25519.VerifyOptionsZIP_215}

// Ed25519 signatures are verified in batches, with one equation per batch (ADR 018). Each signature gets a random
// 128-bit coefficient z. With h = SHA-512(R ‖ A ‖ message),
//
//	[8]( Σ [z]R + Σ [z·h]A − [Σ z·s]B ) = 0
//
// holds if all signatures are valid, and otherwise with probability 2⁻¹²⁵. The terms that share a public key A are
// combined into one by first summing their factors z·h.
const (
	// batchSignatures is the maximum number of signatures in one batch. The larger a batch, the more of its signatures
	// share a key.
	batchSignatures = 4096
	// batchParts is the number of parts into which a failed batch is split, to locate the invalid signatures.
	batchParts = 8
	// randomBytes is the size of the random coefficient that each signature gets in the batch equation.
	randomBytes = 16
)

// signature is a well-formed Ed25519 signature, parsed into the points and scalars of the batch equation.
type signature struct {
	at   int // index of the signature in the batch's claims
	key  *curve.EdwardsPoint
	r    curve.EdwardsPoint
	s, h scalar.Scalar
}

// read parses the signature of c into s. key is the signer's decompressed public key, and sha is a SHA-512 hasher to
// reuse. read returns false if the signature is malformed, and therefore invalid.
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

// allValid reports whether all signatures are valid, by evaluating a single batch equation.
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
			panic("tx: " + err.Error()) // unreachable: a 128-bit number always fits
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

// verifyBatch sets valid[s.at] for each valid signature s in all. If a large batch fails, verifyBatch splits it and
// verifies signatures individually only in the parts that fail, which is cheaper when few are invalid.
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

// pointCache caches the decompressed curve points of recently used Ed25519 public keys. It has two generations, and
// drops the old one when the young one is full.
type pointCache struct {
	mu         sync.Mutex
	young, old map[[ed25519KeyBytes]byte]*curve.EdwardsPoint
}

// pointsPerGeneration is the number of keys in a full generation of a pointCache. Each key takes about 250 bytes.
const pointsPerGeneration = 1 << 15

// get returns the decompressed curve point of an Ed25519 public key, or nil if key does not encode a point.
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

// PlainBatch returns a function that verifies the given number of signatures, made by up to 64 keys, in one batch on
// one core. It uses the Ed25519 library's own batch verifier, and is the baseline with which the bench command compares
// a network's throughput.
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
