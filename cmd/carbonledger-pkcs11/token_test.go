package main

import (
	"bytes"
	"crypto/rand"
	"encoding/asn1"
	"encoding/base64"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/emmansun/gmsm/sm2"
	"github.com/miekg/pkcs11"
)

const withSM3, overDigest = 0x80000101, 0x80000102

// sm2Device simulates a token with one SM2 key pair and two vendor mechanisms. test/production runs the program
// against SoftHSM2, which has only Ed25519.
type sm2Device struct {
	key       *sm2.PrivateKey
	objects   [][]*pkcs11.Attribute
	found     []pkcs11.ObjectHandle
	flags     uint
	logins    int
	mechanism uint
}

func newSM2Device(t *testing.T) *sm2Device {
	key, err := sm2.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	point, _ := asn1.Marshal(slices.Concat([]byte{4}, key.X.FillBytes(make([]byte, 32)), key.Y.FillBytes(make([]byte, 32))))
	a := pkcs11.NewAttribute
	t.Setenv(pinVariable, "1234")
	t.Setenv(stateVariable, t.TempDir())
	return &sm2Device{key: key, objects: [][]*pkcs11.Attribute{
		{a(pkcs11.CKA_CLASS, pkcs11.CKO_PRIVATE_KEY), a(pkcs11.CKA_SIGN, true), a(pkcs11.CKA_LABEL, "交易 1"), a(pkcs11.CKA_ID, "1")},
		{a(pkcs11.CKA_CLASS, pkcs11.CKO_PUBLIC_KEY), a(pkcs11.CKA_ID, "1"), a(pkcs11.CKA_EC_PARAMS, curveSM2), a(pkcs11.CKA_EC_POINT, point)},
		{a(pkcs11.CKA_CLASS, pkcs11.CKO_PRIVATE_KEY), a(pkcs11.CKA_SIGN, true), a(pkcs11.CKA_LABEL, "rsa"), a(pkcs11.CKA_ID, "2")},
		{a(pkcs11.CKA_CLASS, pkcs11.CKO_PUBLIC_KEY), a(pkcs11.CKA_ID, "2")},
		{a(pkcs11.CKA_CLASS, pkcs11.CKO_PRIVATE_KEY), a(pkcs11.CKA_SIGN, false), a(pkcs11.CKA_LABEL, "decrypt")},
	}}
}

func (d *sm2Device) Initialize(...pkcs11.InitializeOption) error          { return nil }
func (d *sm2Device) Finalize() error                                      { return nil }
func (d *sm2Device) GetSlotList(bool) ([]uint, error)                     { return []uint{7}, nil }
func (d *sm2Device) OpenSession(uint, uint) (pkcs11.SessionHandle, error) { return 1, nil }
func (d *sm2Device) FindObjectsFinal(pkcs11.SessionHandle) error          { return nil }

func (d *sm2Device) GetTokenInfo(uint) (pkcs11.TokenInfo, error) {
	return pkcs11.TokenInfo{Label: "card", Flags: d.flags | pkcs11.CKF_TOKEN_INITIALIZED | pkcs11.CKF_LOGIN_REQUIRED}, nil
}

func (d *sm2Device) Login(_ pkcs11.SessionHandle, _ uint, pin string) error {
	if d.logins++; pin != "1234" {
		return pkcs11.Error(pkcs11.CKR_PIN_INCORRECT)
	}
	return nil
}

func (d *sm2Device) FindObjectsInit(s pkcs11.SessionHandle, template []*pkcs11.Attribute) error {
	for i := range d.objects {
		differs := func(want *pkcs11.Attribute) bool {
			have, err := d.GetAttributeValue(s, pkcs11.ObjectHandle(i), []*pkcs11.Attribute{want})
			return err != nil || !bytes.Equal(have[0].Value, want.Value)
		}
		if !slices.ContainsFunc(template, differs) {
			d.found = append(d.found, pkcs11.ObjectHandle(i))
		}
	}
	return nil
}

func (d *sm2Device) FindObjects(pkcs11.SessionHandle, int) (found []pkcs11.ObjectHandle, _ bool, _ error) {
	found, d.found = d.found, nil
	return found, false, nil
}

func (d *sm2Device) GetAttributeValue(_ pkcs11.SessionHandle, o pkcs11.ObjectHandle, wanted []*pkcs11.Attribute) ([]*pkcs11.Attribute, error) {
	for _, a := range d.objects[o] {
		if a.Type == wanted[0].Type {
			return []*pkcs11.Attribute{a}, nil
		}
	}
	return nil, pkcs11.Error(pkcs11.CKR_ATTRIBUTE_TYPE_INVALID)
}

func (d *sm2Device) SignInit(_ pkcs11.SessionHandle, m []*pkcs11.Mechanism, _ pkcs11.ObjectHandle) error {
	if d.mechanism = m[0].Mechanism; d.mechanism != withSM3 && d.mechanism != overDigest {
		return pkcs11.Error(pkcs11.CKR_MECHANISM_INVALID)
	}
	return nil
}

func (d *sm2Device) Sign(_ pkcs11.SessionHandle, input []byte) ([]byte, error) {
	return d.key.Sign(rand.Reader, input, sm2.NewSM2SignerOption(d.mechanism == withSM3, nil))
}

func converse(t *testing.T, d device, o options, requests string) []string {
	t.Helper()
	token, err := openToken(d, o)
	if err != nil {
		return []string{failure(err)}
	}
	var out strings.Builder
	if err := serve(token, strings.NewReader(requests), &out); err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(out.String()), "\n")
}

func TestSM2(t *testing.T) {
	d := newSM2Device(t)
	for _, o := range []options{{sm2Mechanism: withSM3}, {sm2Mechanism: overDigest, sm2Digest: true}} {
		answers := converse(t, d, o, "keys\nsign 交易_1 aGVsbG8=\n")
		if keys := strings.Fields(answers[0]); len(keys) != 3 || keys[1] != "交易_1" {
			t.Fatalf("keys: %q", answers)
		}
		signature, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(answers[1], "ok "))
		if !sm2.VerifyASN1WithSM2(&d.key.PublicKey, []byte("1234567812345678"), []byte("hello"), signature) {
			t.Errorf("%+v: %q does not verify", o, answers[1])
		}
	}
}

func TestRefusals(t *testing.T) {
	for _, c := range []struct {
		options       options
		request, want string
	}{
		{options{}, "sign 交易_1 AA==", "give the vendor's number with --sm2-mechanism"},
		{options{sm2Mechanism: 5}, "sign 交易_1 AA==", "CKR_MECHANISM_INVALID"},
		{options{}, "sign rsa AA==", "there is no key rsa"},
		{options{}, "sign 交易_1 !", "not in base64"},
		{options{}, "decrypt", "unknown request"},
		{options{token: "other"}, "keys", `no token has the label "other": there are ["card"]`},
		{options{key: "decrypt"}, "keys", "it may not sign"},
		{options{key: "rsa"}, "keys", `no Ed25519 or SM2 key pair with the label "rsa"`},
	} {
		got := converse(t, newSM2Device(t), c.options, c.request)[0]
		if !strings.HasPrefix(got, "error ") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want an error with %q", c.request, got, c.want)
		}
	}
}

func TestTypedPINIsKeptOnlyForItsToken(t *testing.T) {
	d := newSM2Device(t)
	token, err := openToken(d, options{})
	if err != nil {
		t.Fatal(err)
	}
	token.pin.stored = false
	t.Setenv(pinVariable, "")
	if err := token.open(); err != nil {
		t.Fatal(err)
	}
	token.info.SerialNumber = "another"
	if err := token.open(); err == nil || d.logins != 2 {
		t.Errorf("error %v after %d logins, want one after 2", err, d.logins)
	}
}

func TestPINFile(t *testing.T) {
	for _, c := range []struct {
		content string
		mode    os.FileMode
		flags   uint
		want    string
		logins  int
	}{
		{"1234\n", 0o640, 0, "ok", 1},
		{"\ufeff1234\r\n", 0o600, 0, "ok", 1},
		{"4321\n", 0o600, 0, "fatal the PIN", 1},
		{"1234\n", 0o600, pkcs11.CKF_USER_PIN_FINAL_TRY, "fatal one more wrong PIN", 0},
		{"1234\n", 0o644, 0, "error every user", 0},
		{"\n", 0o600, 0, "error the PIN is empty", 0},
		{"\xff\xfe1\x002\x003\x004\x00\r\x00\n\x00", 0o600, 0, "ok", 1},
		{"\xfe\xff\x001\x002\x003\x004", 0o600, 0, "ok", 1},
		{"1234 \r\n", 0o600, 0, "ok", 1},
		{"\xff\xfe1\x002\x003\x004", 0o600, 0, "error ", 0},
		{strings.Repeat("1", 2000), 0o600, 0, "error ", 0},
	} {
		if c.mode == 0o644 && runtime.GOOS == "windows" {
			continue // it has no such modes
		}
		d, file := newSM2Device(t), filepath.Join(t.TempDir(), "pin")
		if os.WriteFile(file, []byte(c.content), 0o600) != nil || os.Chmod(file, c.mode) != nil {
			t.Fatal("cannot write the PIN file")
		}
		d.flags = c.flags
		if got := converse(t, d, options{pinFile: file}, "keys")[0]; !strings.HasPrefix(got, c.want) || d.logins != c.logins {
			t.Errorf("%.20q: got %q after %d logins, want %q after %d", c.content, got, d.logins, c.want, c.logins)
		}
	}
}
