// Package sm2der converts SM2 keys and signatures from the ASN.1 forms of OpenSSL and hardware security modules to
// the ledger's: a compressed point of 33 bytes, and r ‖ s of 64 bytes. crypto/x509 does not know the curve.
package sm2der

import (
	"encoding/asn1"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"math/big"
	"strings"

	"carbonledger/internal/textfile"
)

const scalarBytes = 32

var curveSM2 = asn1.ObjectIdentifier{1, 2, 156, 10197, 1, 301}

type algorithm struct{ Algorithm, Curve asn1.ObjectIdentifier }

// parse reports whether der is exactly one value of v's form.
func parse(der []byte, v any) bool {
	rest, err := asn1.Unmarshal(der, v)
	return err == nil && len(rest) == 0
}

// decode returns the content of the first PEM block whose type ends in kind, of hexadecimal text, or else the input.
func decode(input []byte, kind string) []byte {
	text := textfile.DecodeIfText(input)
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if strings.HasSuffix(block.Type, kind) {
			return block.Bytes
		}
	}
	if b, err := hex.DecodeString(strings.Join(strings.Fields(string(text)), "")); err == nil {
		return b
	}
	return input
}

// PublicKey compresses a SubjectPublicKeyInfo or a bare point, given as PEM, hexadecimal text or binary. It does not
// check that the point is on the curve.
func PublicKey(input []byte) ([]byte, error) {
	point := decode(input, "PUBLIC KEY")
	var info struct {
		Algorithm algorithm
		Key       asn1.BitString
	}
	if parse(point, &info) && info.Algorithm.Curve.Equal(curveSM2) {
		point = info.Key.RightAlign()
	}
	switch {
	case len(point) == 1+scalarBytes && (point[0] == 2 || point[0] == 3):
		return point, nil
	case len(point) == 1+2*scalarBytes && point[0] == 4:
		return append([]byte{2 | point[2*scalarBytes]&1}, point[1:1+scalarBytes]...), nil
	}
	return nil, errors.New(`not an SM2 public key: give the output of "openssl pkey -pubout", or a point of 33 or 65 bytes`)
}

// Signature converts a DER signature, given as hexadecimal text or binary, to r ‖ s. It also accepts r ‖ s.
func Signature(input []byte) ([]byte, error) {
	b := decode(input, "SIGNATURE")
	var rs struct{ R, S *big.Int }
	fits := func(n *big.Int) bool { return n.Sign() > 0 && n.BitLen() <= 8*scalarBytes }
	switch {
	case parse(b, &rs) && fits(rs.R) && fits(rs.S):
		return append(rs.R.FillBytes(make([]byte, scalarBytes)), rs.S.FillBytes(make([]byte, scalarBytes))...), nil
	case len(b) == 2*scalarBytes:
		return b, nil
	}
	return nil, errors.New(`not an SM2 signature: give the output of "openssl pkeyutl -sign", or r and s in 64 bytes`)
}

// PrivateKey returns the 32-byte scalar of an unencrypted key in PKCS #8 or SEC 1 form, given as PEM or DER.
func PrivateKey(input []byte) ([]byte, error) {
	der := decode(input, "PRIVATE KEY")
	var pkcs8 struct {
		Version   int
		Algorithm algorithm
		Key       []byte
	}
	var sec1 struct {
		Version int
		Scalar  []byte
		Curve   asn1.ObjectIdentifier `asn1:"optional,explicit,tag:0"`
	}
	if parse(der, &pkcs8) {
		der, sec1.Curve = pkcs8.Key, pkcs8.Algorithm.Curve
	}
	if !parse(der, &sec1) || !sec1.Curve.Equal(curveSM2) || len(sec1.Scalar) > scalarBytes {
		return nil, errors.New(`not an unencrypted SM2 private key: give the output of "openssl pkey -in KEY"`)
	}
	return append(make([]byte, scalarBytes-len(sec1.Scalar)), sec1.Scalar...), nil
}
