package tx

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	stded25519 "crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/asn1"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/big"
	"strings"
	"sync"

	"github.com/emmansun/gmsm/sm2"
	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// sm2UserID is the default user ID of GM/T 0009-2012, which is hashed into every SM2 signature.
var sm2UserID = []byte("1234567812345678")

const (
	ed25519KeyBytes = 32
	sm2KeyBytes     = 33
	secretBytes     = 32
	signatureBytes  = 64
)

// PrivateKey is an Ed25519 or SM2 signing key. The zero value cannot sign.
type PrivateKey struct {
	public  PublicKey
	secret  []byte
	ed25519 ed25519.PrivateKey
	sm2     *sm2.PrivateKey
	// external is set if the secret is held outside this process. Of the other fields, only public is then set.
	external *externalKey
}

// ErrSigner matches every error of a key that signs outside this process. The key may work again later.
var ErrSigner = errors.New("the signer failed")

type externalKey struct {
	sign func(message []byte) ([]byte, error)

	mu         sync.Mutex
	saltSecret []byte
}

// NewExternalKey returns a key whose secret is elsewhere, such as in a hardware security module. sign must return
// 64 bytes and be safe for concurrent use. The key verifies each signature before it returns it.
func NewExternalKey(public PublicKey, sign func(message []byte) ([]byte, error)) (PrivateKey, error) {
	if err := public.Validate(); err != nil {
		return PrivateKey{}, fmt.Errorf("tx: %w", err)
	}
	return PrivateKey{public: public, external: &externalKey{sign: sign}}, nil
}

// External reports whether the key is from NewExternalKey. Such a key has no Secret.
func (k PrivateKey) External() bool { return k.external != nil }

func (k PrivateKey) signExternally(message []byte) ([]byte, error) {
	signature, err := k.external.sign(message)
	switch {
	case errors.Is(err, ErrSigner):
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrSigner, err)
	case !k.public.Verify(message, signature):
		return nil, fmt.Errorf("%w: its signature is not valid for %s", ErrSigner, k.public.String())
	}
	return signature, nil
}

// Signer adapts an Ed25519 key to crypto.Signer. It returns nil for any other key.
func (k PrivateKey) Signer() crypto.Signer {
	if k.public.Scheme != Ed25519 {
		return nil
	}
	return ed25519Signer{k}
}

type ed25519Signer struct{ key PrivateKey }

func (s ed25519Signer) Public() crypto.PublicKey { return stded25519.PublicKey(s.key.public.Key) }

func (s ed25519Signer) Sign(_ io.Reader, message []byte, opts crypto.SignerOpts) ([]byte, error) {
	if opts.HashFunc() != 0 {
		return nil, errors.New("tx: Ed25519 signs the message, not its hash")
	}
	return s.key.Sign(message)
}

// Verify reports whether signature is this key's signature of message, by the ledger's rules.
func (m PublicKey) Verify(message, signature []byte) bool { return verifyOne(m, message, signature) }

// GenerateKey generates a private key from 32 random bytes read from r.
func GenerateKey(scheme KeyScheme, r io.Reader) (PrivateKey, error) {
	secret := make([]byte, secretBytes)
	for {
		if _, err := io.ReadFull(r, secret); err != nil {
			return PrivateKey{}, fmt.Errorf("tx: read randomness: %w", err)
		}
		// An SM2 scalar must be below the group order. A random one is out of range with probability 2^-32: retry.
		key, err := NewPrivateKey(scheme, secret)
		if !errors.Is(err, errScalarRange) {
			return key, err
		}
	}
}

var errScalarRange = errors.New("tx: the secret is not a scalar of SM2")

// NewPrivateKey returns the key with the given 32-byte secret: an Ed25519 seed or a big-endian SM2 scalar. It copies
// secret.
func NewPrivateKey(scheme KeyScheme, secret []byte) (PrivateKey, error) {
	if len(secret) != secretBytes {
		return PrivateKey{}, fmt.Errorf("tx: a secret has %d bytes, not %d", secretBytes, len(secret))
	}
	k := PrivateKey{secret: bytes.Clone(secret), public: PublicKey{Scheme: scheme}}
	switch scheme {
	case Ed25519:
		k.ed25519 = ed25519.NewKeyFromSeed(secret)
		k.public.Key = bytes.Clone(k.ed25519[secretBytes:])
	case SM2:
		d := new(big.Int).SetBytes(secret)
		order := new(big.Int).Sub(sm2.P256().Params().N, big.NewInt(1))
		if d.Sign() == 0 || d.Cmp(order) >= 0 {
			return PrivateKey{}, errScalarRange
		}
		k.sm2 = new(sm2.PrivateKey)
		k.sm2.Curve, k.sm2.D = sm2.P256(), d
		//lint:ignore SA1019 crypto/ecdh, which replaces it, does not know SM2's curve.
		k.sm2.X, k.sm2.Y = sm2.P256().ScalarBaseMult(secret)
		k.public.Key = elliptic.MarshalCompressed(sm2.P256(), k.sm2.X, k.sm2.Y)
	default:
		return PrivateKey{}, fmt.Errorf("tx: unknown key scheme %d", scheme)
	}
	return k, nil
}

// Scheme returns the key's signature scheme.
func (k PrivateKey) Scheme() KeyScheme { return k.public.Scheme }

// Secret returns a copy of the 32-byte secret that NewPrivateKey accepts, or nil for an external key.
func (k PrivateKey) Secret() []byte { return bytes.Clone(k.secret) }

// Public returns the corresponding public key.
func (k PrivateKey) Public() PublicKey { return k.public }

// Sign returns a 64-byte signature of message, which may have any length. It adds no domain tag: callers outside this
// package should build a tagged message with a function such as AttestMessage, or use NewTransaction, NewOrder or
// ProveKey.
func (k PrivateKey) Sign(message []byte) ([]byte, error) {
	if k.external != nil {
		return k.signExternally(message)
	}
	switch k.public.Scheme {
	case Ed25519:
		return ed25519.Sign(k.ed25519, message), nil
	case SM2:
		var numbers sm2Signature
		der, err := k.sm2.Sign(rand.Reader, message, sm2.NewSM2SignerOption(true, sm2UserID))
		if err == nil {
			_, err = asn1.Unmarshal(der, &numbers)
		}
		if err != nil {
			return nil, fmt.Errorf("tx: sign with SM2: %w", err)
		}
		sig := make([]byte, signatureBytes)
		numbers.R.FillBytes(sig[:32])
		numbers.S.FillBytes(sig[32:])
		return sig, nil
	}
	return nil, errors.New("tx: an empty key cannot sign")
}

// String returns the scheme and the key in hexadecimal: "ed25519:…" or "sm2:…".
func (m PublicKey) String() string { return schemeName(m.Scheme) + ":" + hex.EncodeToString(m.Key) }

func schemeName(s KeyScheme) string {
	switch s {
	case Ed25519:
		return "ed25519"
	case SM2:
		return "sm2"
	}
	return fmt.Sprintf("scheme%d", s)
}

// ParseScheme parses the name of a signature scheme: "ed25519" or "sm2".
func ParseScheme(s string) (KeyScheme, error) {
	switch s {
	case "ed25519":
		return Ed25519, nil
	case "sm2":
		return SM2, nil
	}
	return 0, fmt.Errorf("%q is no key scheme: use ed25519 or sm2", s)
}

// ParsePublicKey parses a key in the form "ed25519:HEX" or "sm2:HEX", and validates it.
func ParsePublicKey(s string) (PublicKey, error) {
	name, digits, _ := strings.Cut(s, ":")
	scheme, err := ParseScheme(name)
	if err != nil {
		return PublicKey{}, err
	}
	b, err := hex.DecodeString(digits)
	if err != nil {
		return PublicKey{}, fmt.Errorf("%q is not a valid public key: %w", s, err)
	}
	p := PublicKey{Scheme: scheme, Key: b}
	if err := p.Validate(); err != nil {
		return PublicKey{}, fmt.Errorf("%q: %w", s, err)
	}
	return p, nil
}

// Validate returns an error unless the key is a canonically encoded curve point that is not of small order. Under
// ZIP-215, one fixed signature by a small-order Ed25519 key is valid for every message.
func (m PublicKey) Validate() error {
	switch m.Scheme {
	case Ed25519:
		var c curve.CompressedEdwardsY
		var point curve.EdwardsPoint
		if _, err := c.SetBytes(m.Key); err != nil {
			return fmt.Errorf("an Ed25519 key has %d bytes, not %d", ed25519KeyBytes, len(m.Key))
		}
		if _, err := point.SetCompressedY(&c); err != nil || !c.IsCanonicalVartime() {
			return errors.New("not the canonical encoding of a point of Ed25519")
		}
		if point.IsSmallOrder() {
			return errors.New("an Ed25519 key of small order, for which one signature is valid for every message")
		}
		return nil
	case SM2:
		if _, err := sm2Point(m.Key); err != nil {
			return err
		}
		return nil
	}
	return fmt.Errorf("unknown key scheme %d", m.Scheme)
}

func sm2Point(compressed []byte) (*ecdsa.PublicKey, error) {
	if len(compressed) != sm2KeyBytes {
		return nil, fmt.Errorf("an SM2 key has %d bytes (compressed), not %d", sm2KeyBytes, len(compressed))
	}
	x, y := elliptic.UnmarshalCompressed(sm2.P256(), compressed)
	if x == nil {
		return nil, errors.New("not a point of SM2")
	}
	//lint:ignore SA1019 ecdsa.ParseUncompressedPublicKey, which replaces it, does not know SM2's curve.
	return &ecdsa.PublicKey{Curve: sm2.P256(), X: x, Y: y}, nil
}

// sm2Signature is the ASN.1 form of a signature, which the library uses. The ledger stores 32 bytes of each number.
type sm2Signature struct{ R, S *big.Int }

func verifySM2(key, message, sig []byte) bool {
	public, err := sm2Point(key)
	if err != nil || len(sig) != signatureBytes {
		return false
	}
	r, s := new(big.Int).SetBytes(sig[:32]), new(big.Int).SetBytes(sig[32:])
	der, err := asn1.Marshal(sm2Signature{r, s})
	return err == nil && sm2.VerifyASN1WithSM2(public, sm2UserID, message, der)
}
