package main

import (
	"bytes"
	"cmp"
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

// The values of CKA_EC_PARAMS, in DER. Ed25519 may be named by one of two OIDs or by a string.
const (
	curveEd25519     = "\x06\x03\x2b\x65\x70"
	curveEd25519Name = "\x13\x0cedwards25519"
	curveEd25519Luna = "\x06\x09\x2b\x06\x01\x04\x01\xda\x47\x0f\x01" // 1.3.6.1.4.1.11591.15.1
	curveSM2         = "\x06\x08\x2a\x81\x1c\xcf\x55\x01\x82\x2d"
)

const ed25519PointBytes, sm2PointBytes = 32, 65

type key struct {
	name      string
	handle    pkcs11.ObjectHandle
	id, point []byte
	// alwaysAuthenticate is set if each signature needs the PIN.
	alwaysAuthenticate bool
}

func (k key) isSM2() bool { return len(k.point) == sm2PointBytes }

func (k key) public() string {
	if k.isSM2() {
		return base64.StdEncoding.EncodeToString(k.point)
	}
	return "ed25519:" + hex.EncodeToString(k.point)
}

// unusable is the reason why a key is not offered.
type unusable struct{ error }

// findKeys returns the usable keys, sorted by name, and a reason for each of the others.
func (t *token) findKeys() (keys []key, omitted []string, err error) {
	template := []*pkcs11.Attribute{pkcs11.NewAttribute(pkcs11.CKA_CLASS, pkcs11.CKO_PRIVATE_KEY)}
	if t.options.key != "" {
		template = append(template, pkcs11.NewAttribute(pkcs11.CKA_LABEL, t.options.key))
	}
	handles, err := t.find(template...)
	if err != nil {
		return nil, nil, err
	}
	if len(handles) == 0 {
		return nil, []string{"no private key was found: generate one with the vendor's tool"}, nil
	}
	uses := map[string]int{}
	for _, h := range handles {
		switch k, err := t.readKey(h); {
		case errors.As(err, &unusable{}):
			omitted = append(omitted, fmt.Sprintf("the key %q is left out: %v", cmp.Or(k.name, fmt.Sprintf("#%x", k.id)), err))
		case err != nil:
			return nil, nil, err
		default:
			keys = append(keys, k)
			uses[k.name]++
		}
	}
	for i, k := range keys {
		if k.name == "" || uses[k.name] > 1 {
			keys[i].name = fmt.Sprintf("%s#%x", k.name, k.id)
		}
	}
	slices.SortFunc(keys, func(a, b key) int { return strings.Compare(a.name, b.name) })
	slices.Sort(omitted)
	return keys, omitted, nil
}

func (t *token) readKey(private pkcs11.ObjectHandle) (key, error) {
	a, err := t.attributes(private, pkcs11.CKA_LABEL, pkcs11.CKA_ID, pkcs11.CKA_SIGN, pkcs11.CKA_ALWAYS_AUTHENTICATE)
	if err != nil {
		return key{}, err
	}
	isSet := func(kind uint) bool { return len(a[kind]) > 0 && a[kind][0] != 0 }
	k := key{
		name: nameOf(string(a[pkcs11.CKA_LABEL])), handle: private, id: a[pkcs11.CKA_ID],
		alwaysAuthenticate: isSet(pkcs11.CKA_ALWAYS_AUTHENTICATE),
	}
	if !isSet(pkcs11.CKA_SIGN) {
		return k, unusable{errors.New("it may not sign: set CKA_SIGN")}
	}
	public, err := t.publicHalf(a)
	if err != nil {
		return k, err
	}
	if a, err = t.attributes(public, pkcs11.CKA_EC_PARAMS, pkcs11.CKA_EC_POINT); err != nil {
		return k, err
	}
	k.point, err = pointOn(a[pkcs11.CKA_EC_PARAMS], a[pkcs11.CKA_EC_POINT])
	return k, err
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

// publicHalf finds a public key by its private key's ID, or by its label where the ID does not settle it.
func (t *token) publicHalf(private map[uint][]byte) (_ pkcs11.ObjectHandle, err error) {
	template := []*pkcs11.Attribute{pkcs11.NewAttribute(pkcs11.CKA_CLASS, pkcs11.CKO_PUBLIC_KEY)}
	var found []pkcs11.ObjectHandle
	for _, kind := range []uint{pkcs11.CKA_ID, pkcs11.CKA_LABEL} {
		if len(private[kind]) == 0 {
			continue
		}
		template = append(template, pkcs11.NewAttribute(kind, private[kind]))
		if found, err = t.find(template...); err != nil {
			return 0, err
		}
		if len(found) == 1 {
			return found[0], nil
		}
	}
	return 0, unusable{fmt.Errorf("%d public keys have its ID and label: store exactly one on the token", len(found))}
}

// pointOn reads CKA_EC_POINT, which tokens give either bare or as a DER octet string.
func pointOn(curve, value []byte) ([]byte, error) {
	var size int
	switch string(curve) {
	case curveEd25519, curveEd25519Name, curveEd25519Luna:
		size = ed25519PointBytes
	case curveSM2:
		size = sm2PointBytes
	case "":
		return nil, unusable{errors.New("it is not an elliptic-curve key: use Ed25519 or SM2")}
	default:
		var name any // an OID or a string
		if _, err := asn1.Unmarshal(curve, &name); err != nil || name == nil {
			name = fmt.Sprintf("%.16x", curve)
		}
		return nil, unusable{fmt.Errorf("its curve %s is neither Ed25519 nor SM2", nameOf(fmt.Sprint(name)))}
	}
	point := bytes.Clone(value)
	if len(point) != size {
		if _, err := asn1.Unmarshal(value, &point); err != nil || len(point) != size {
			return nil, unusable{fmt.Errorf("its CKA_EC_POINT is not a point of %d bytes", size)}
		}
	}
	return point, nil
}

// signingInput returns the mechanism that signs a message with the key, and what it takes.
func (k key) signingInput(o options, message []byte) (mechanism uint, input []byte, err error) {
	switch {
	case !k.isSM2():
		return cmp.Or(o.eddsaMechanism, mechanismEdDSA), message, nil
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
