package main

import (
	"bytes"
	"crypto/ecdsa"
	"encoding/asn1"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"unicode"

	"github.com/emmansun/gmsm/sm2"
	"github.com/emmansun/gmsm/sm3"
	"github.com/miekg/pkcs11"
)

// mechanismEdDSA is CKM_EDDSA of PKCS #11 3.0.
const mechanismEdDSA = 0x1057

// The values of CKA_EC_PARAMS, in DER. Ed25519 may be named by its OID or by a string.
const (
	curveEd25519     = "\x06\x03\x2b\x65\x70"
	curveEd25519Name = "\x13\x0cedwards25519"
	curveSM2         = "\x06\x08\x2a\x81\x1c\xcf\x55\x01\x82\x2d"
)

const ed25519PointBytes, sm2PointBytes = 32, 65

type key struct {
	name   string
	handle pkcs11.ObjectHandle
	point  []byte
}

func (k key) isSM2() bool { return len(k.point) == sm2PointBytes }

func (k key) public() string {
	if k.isSM2() {
		return base64.StdEncoding.EncodeToString(k.point)
	}
	return "ed25519:" + hex.EncodeToString(k.point)
}

// findKeys returns the signing keys on a supported curve whose public half is on the token too, sorted by name.
func (t *token) findKeys() ([]key, error) {
	template := []*pkcs11.Attribute{
		pkcs11.NewAttribute(pkcs11.CKA_CLASS, pkcs11.CKO_PRIVATE_KEY), pkcs11.NewAttribute(pkcs11.CKA_SIGN, true),
	}
	if t.options.key != "" {
		template = append(template, pkcs11.NewAttribute(pkcs11.CKA_LABEL, t.options.key))
	}
	handles, err := t.find(template...)
	if err != nil {
		return nil, err
	}
	var keys []key
	uses := map[string]int{}
	for _, h := range handles {
		point, err := t.publicPoint(h)
		if err != nil {
			return nil, err
		}
		if point != nil {
			k := key{name: nameOf(string(t.attribute(h, pkcs11.CKA_LABEL))), handle: h, point: point}
			keys = append(keys, k)
			uses[k.name]++
		}
	}
	for i, k := range keys {
		if k.name == "" || uses[k.name] > 1 {
			keys[i].name = fmt.Sprintf("%s#%x", k.name, t.attribute(k.handle, pkcs11.CKA_ID))
		}
	}
	slices.SortFunc(keys, func(a, b key) int { return strings.Compare(a.name, b.name) })
	return keys, nil
}

// nameOf replaces what the protocol does not allow in a name.
func nameOf(label string) string {
	return strings.Map(func(r rune) rune {
		if r == ' ' || !unicode.IsPrint(r) {
			return '_'
		}
		return r
	}, label)
}

// publicPoint finds a private key's public half by its ID, or by its label where the ID does not settle it. It returns
// nil if there is none, or if it is on another curve.
func (t *token) publicPoint(private pkcs11.ObjectHandle) ([]byte, error) {
	template := []*pkcs11.Attribute{pkcs11.NewAttribute(pkcs11.CKA_CLASS, pkcs11.CKO_PUBLIC_KEY)}
	for _, kind := range []uint{pkcs11.CKA_ID, pkcs11.CKA_LABEL} {
		value := t.attribute(private, kind)
		if len(value) == 0 {
			continue
		}
		template = append(template, pkcs11.NewAttribute(kind, value))
		found, err := t.find(template...)
		if err != nil {
			return nil, err
		}
		if len(found) == 1 {
			return pointOn(string(t.attribute(found[0], pkcs11.CKA_EC_PARAMS)), t.attribute(found[0], pkcs11.CKA_EC_POINT)), nil
		}
	}
	return nil, nil
}

// pointOn reads CKA_EC_POINT, which tokens give either bare or as a DER octet string.
func pointOn(curve string, value []byte) []byte {
	size := map[string]int{curveEd25519: ed25519PointBytes, curveEd25519Name: ed25519PointBytes, curveSM2: sm2PointBytes}[curve]
	point := bytes.Clone(value)
	if len(point) != size {
		if _, err := asn1.Unmarshal(value, &point); err != nil {
			return nil
		}
	}
	if size == 0 || len(point) != size {
		return nil
	}
	return point
}

// signingInput returns the mechanism that signs a message with the key, and what it takes.
func (k key) signingInput(o options, message []byte) (mechanism uint, input []byte, err error) {
	switch {
	case !k.isSM2():
		return mechanismEdDSA, message, nil
	case o.sm2Mechanism == 0:
		return 0, nil, errors.New("PKCS #11 defines no SM2 mechanism: give the vendor's number with --sm2-mechanism")
	case !o.sm2Digest:
		return o.sm2Mechanism, message, nil
	}
	x, y := new(big.Int).SetBytes(k.point[1:33]), new(big.Int).SetBytes(k.point[33:])
	//lint:ignore SA1019 ecdsa.ParseUncompressedPublicKey, which replaces it, does not know SM2's curve.
	z, err := sm2.CalculateZA(&ecdsa.PublicKey{Curve: sm2.P256(), X: x, Y: y}, []byte("1234567812345678"))
	digest := sm3.Sum(append(z, message...))
	return o.sm2Mechanism, digest[:], err
}
