package tx

import (
	"bytes"
	"crypto/sha256"
	"crypto/sha512"
	"hash/maphash"
	"runtime"
	"slices"
	"sync"

	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

const (
	// verifiedBytes bounds the size of one generation of the cache of verified transactions. A transaction counts with
	// its encoded size, plus operationBytes for each decoded operation.
	verifiedBytes  = 32 << 20
	operationBytes = 256
)

// Verified is a canonically encoded transaction whose signatures are all valid, including those nested in its
// operations. Only a Verifier creates one.
type Verified struct {
	d   *Decoded
	raw []byte
	id  ID
	// signatures is the number of the transaction's signatures, including nested ones. sm2 is how many of them use SM2.
	signatures, sm2 uint16
}

// Clone returns a copy of v that does not share its decoded body.
func (v Verified) Clone() Verified {
	if d, err := Decode(v.raw); err == nil { // only the zero value fails
		v.d = d
	}
	return v
}

// Signatures counts the signatures of each scheme, including those of orders and the proofs of new keys.
func (v Verified) Signatures() (ed25519, sm2 int) { return int(v.signatures - v.sm2), int(v.sm2) }

func (v *Verified) count(signer *PublicKey) {
	if v.signatures++; signer.Scheme == SM2 {
		v.sm2++
	}
}

// ID returns the transaction's ID.
func (v Verified) ID() ID { return v.id }

// Body returns the decoded body. It is shared, so the caller must not modify it.
func (v Verified) Body() *Body { return &v.d.Body }

// Raw returns the encoded transaction. The caller must not modify it.
func (v Verified) Raw() []byte { return v.raw }

// Signers are the keys that signed, in the order of the signatures.
func (v Verified) Signers() []PublicKey {
	keys := make([]PublicKey, len(v.d.Transaction.Signatures))
	for i := range keys {
		keys[i] = v.d.Transaction.Signatures[i].Key
	}
	return keys
}

// Order is a trader's signed order whose signature has been verified. Key is the key that signed it.
type Order struct {
	OrderBody
	ID  ID
	Key PublicKey
}

// Order returns the signed order in the operation at index op, which must be a RegisterOrder.
func (v Verified) Order(d Domain, op int) Order {
	s := &v.d.Body.Operations[op].GetRegisterOrder().Order
	body, ok := s.Read()
	if !ok {
		panic("tx: a verified order does not decode")
	}
	return Order{OrderBody: body, ID: sha256.Sum256(message(orderTag, d, s.Body)), Key: s.Signature.Key}
}

// Verifier verifies the transactions of one network. It is safe for concurrent use. It caches each verified transaction
// until it appears in a block, so that a transaction submitted through the API is not verified again for execution.
type Verifier struct {
	domain  Domain
	keys    pointCache
	batcher batcher

	// The cache of verified transactions has two generations, young and old. It is keyed by a 64-bit hash of the
	// encoded transaction, so a lookup must also compare the bytes. youngLen is young's approximate size in bytes.
	seed     maphash.Seed
	mu       sync.Mutex
	young    map[uint64]Verified
	old      map[uint64]Verified
	youngLen int
}

// NewVerifier makes a verifier of the chain with this genesis hash.
func NewVerifier(d Domain) *Verifier {
	return &Verifier{
		domain:  d,
		seed:    maphash.MakeSeed(),
		young:   map[uint64]Verified{},
		batcher: batcher{large: make(chan struct{}, runtime.GOMAXPROCS(0))},
	}
}

// Domain returns the genesis hash of the network whose signatures v accepts.
func (v *Verifier) Domain() Domain { return v.domain }

// Verify checks one transaction. Its error is a *Rejection.
func (v *Verifier) Verify(raw []byte) (Verified, error) {
	all, errs := v.VerifyAll([][]byte{raw})
	return all[0], errs[0]
}

// claim is one signature to verify, with the indexes of its transaction and operation, and the rejection reason to
// report if it is invalid.
type claim struct {
	transaction, operation int
	key                    PublicKey
	message, signature     []byte
	reason                 Reason
}

// VerifyAll verifies many transactions, checking their signatures in batches on all cores. Both results have the length
// of raws, and each non-nil error is a *Rejection. It retains the bytes of valid transactions, so the caller must not
// modify them afterwards.
func (v *Verifier) VerifyAll(raws [][]byte) ([]Verified, []error) { return v.verifyAll(raws, true) }

// VerifyBlock is like VerifyAll, for the transactions of a block that is about to be executed. They will not be
// verified again, so it evicts them from the cache instead of adding them.
func (v *Verifier) VerifyBlock(raws [][]byte) ([]Verified, []error) { return v.verifyAll(raws, false) }

func (v *Verifier) verifyAll(raws [][]byte, keep bool) ([]Verified, []error) {
	out, errs := make([]Verified, len(raws)), make([]error, len(raws))
	var claims []claim
	for i, raw := range raws {
		if known, ok := v.recall(raw, keep); ok {
			out[i] = known
			continue
		}
		d, err := Decode(raw)
		if err != nil {
			errs[i] = err
			continue
		}
		own := message(transactionTag, v.domain, d.Transaction.Body)
		out[i] = Verified{d: d, raw: raw, id: sha256.Sum256(own)}
		claims = v.claims(slices.Grow(claims, len(raws)-i), i, d, own)
	}
	for i, ok := range v.check(claims) {
		c := &claims[i]
		if out[c.transaction].count(&c.key); !ok && errs[c.transaction] == nil {
			errs[c.transaction] = &Rejection{Reason: c.reason, Operation: uint32(c.operation), Subject: c.key.String()}
		}
	}
	for i := range raws {
		switch {
		case errs[i] != nil:
			out[i] = Verified{}
		case keep:
			v.remember(out[i])
		}
	}
	return out, errs
}

// claims appends to all a claim for each signature of d, including nested ones. i is the transaction's index, and own
// is the message that the transaction's own signatures cover.
func (v *Verifier) claims(all []claim, i int, d *Decoded, own []byte) []claim {
	for _, s := range d.Transaction.Signatures {
		all = append(all, claim{i, 0, s.Key, own, s.Signature, BadSignature})
	}
	for op := range d.Body.Operations {
		all = v.nested(all, i, op, d.Body.Party, &d.Body.Operations[op])
	}
	return all
}

// nested appends to all a claim for each key proof and order signature inside o, which is operation op of transaction
// i, sent by party.
func (v *Verifier) nested(all []claim, i, op int, party string, o *Operation) []claim {
	prove := func(party string, keys []ProvenKey) {
		for _, k := range keys {
			all = append(all, claim{i, op, k.Key, message(keyTag, v.domain, []byte(party)), k.Proof, BadProof})
		}
	}
	switch o := o.Operation.(type) {
	case *Operation_OpenAccount:
		prove(o.OpenAccount.Id, o.OpenAccount.Keys)
	case *Operation_AddKey:
		prove(party, []ProvenKey{o.AddKey.Key})
	case *Operation_RecoverKeys:
		prove(o.RecoverKeys.Party, o.RecoverKeys.Keys)
	case *Operation_RegisterOrder:
		s := &o.RegisterOrder.Order
		all = append(all, claim{i, op, s.Signature.Key, message(orderTag, v.domain, s.Body), s.Signature.Signature, BadSignature})
		for _, c := range s.Cosignatures {
			all = append(all, claim{i, op, c.Key, message(orderTag, v.domain, s.Body), c.Signature, BadSignature})
		}
	case *Operation_Prepare:
		for k := range o.Prepare.Operations {
			all = v.nested(all, i, op, party, &o.Prepare.Operations[k])
		}
	}
	return all
}

// check reports for each claim whether its signature is valid. It verifies them in batches, on several cores if there
// are enough claims.
func (v *Verifier) check(claims []claim) []bool {
	valid := make([]bool, len(claims))
	batches := max(1, min(runtime.GOMAXPROCS(0), len(claims)/minBatchPerCore), (len(claims)+batchSignatures-1)/batchSignatures)
	size := (len(claims) + batches - 1) / batches
	var wg sync.WaitGroup
	for from := 0; from < len(claims); from += size {
		to := min(from+size, len(claims))
		if to == len(claims) { // verify the last batch on this goroutine
			v.checkBatch(claims[from:to], valid[from:to])
			break
		}
		wg.Go(func() { v.checkBatch(claims[from:to], valid[from:to]) })
	}
	wg.Wait()
	return valid
}

// minBatchPerCore is the smallest batch of signatures that is given a core of its own. In smaller batches each
// signature costs more to verify.
const minBatchPerCore = 512

func (v *Verifier) checkBatch(claims []claim, valid []bool) {
	var all []signature
	sha := sha512.New()
	for i := range claims {
		c := &claims[i]
		if c.key.Scheme != Ed25519 || len(c.key.Key) != ed25519KeyBytes || len(claims) == 1 {
			valid[i] = verifyOne(c.key, c.message, c.signature)
			continue
		}
		if all == nil {
			all = make([]signature, 0, len(claims)-i)
		}
		if key := v.keys.get(c.key.Key); key != nil {
			all = append(all, signature{at: i})
			if !all[len(all)-1].read(c, key, sha) {
				all = all[:len(all)-1]
			}
		}
	}
	verifyBatch(all, claims, valid)
}

// verifyOne checks a single signature without any cache.
func verifyOne(key PublicKey, message, sig []byte) bool {
	switch key.Scheme {
	case Ed25519:
		return len(key.Key) == ed25519KeyBytes && ed25519.VerifyWithOptions(key.Key, message, sig, zip215)
	case SM2:
		return verifySM2(key.Key, message, sig)
	}
	return false
}

// recall looks up an encoded transaction in the cache of verified transactions, and reports whether it was found.
// Unless keep is set, it also evicts the transaction.
func (v *Verifier) recall(raw []byte, keep bool) (Verified, bool) {
	sum := maphash.Bytes(v.seed, raw)
	v.mu.Lock()
	defer v.mu.Unlock()
	t, young := v.young[sum]
	if !young {
		t = v.old[sum]
	}
	if t.d == nil || !bytes.Equal(t.raw, raw) {
		return Verified{}, false
	}
	if !keep {
		delete(v.old, sum)
		if young {
			delete(v.young, sum)
			v.youngLen -= t.size()
		}
	}
	return t, true
}

// size returns the approximate memory, in bytes, that the transaction occupies in the verifier's cache.
func (v Verified) size() int {
	size := len(v.raw) + operationBytes*len(v.d.Body.Operations)
	for i := range v.d.Body.Operations {
		if p := v.d.Body.Operations[i].GetPrepare(); p != nil {
			size += operationBytes * len(p.Operations)
		}
	}
	return size
}

// remember adds t to the young generation of the cache of verified transactions. If that generation is full, it first
// replaces the old one, which is dropped.
func (v *Verifier) remember(t Verified) {
	sum := maphash.Bytes(v.seed, t.raw)
	v.mu.Lock()
	defer v.mu.Unlock()
	if _, ok := v.young[sum]; ok {
		return
	}
	size := t.size()
	if v.youngLen += size; v.youngLen > verifiedBytes {
		v.old, v.young, v.youngLen = v.young, map[uint64]Verified{}, size
	}
	v.young[sum] = t
}
