package main

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"strings"

	"github.com/miekg/pkcs11"
)

// device is the part of PKCS #11 that this program uses. Tests replace it, because SoftHSM2 has no SM2.
type device interface {
	Initialize(...pkcs11.InitializeOption) error
	Finalize() error
	GetSlotList(tokenPresent bool) ([]uint, error)
	GetTokenInfo(slot uint) (pkcs11.TokenInfo, error)
	OpenSession(slot uint, flags uint) (pkcs11.SessionHandle, error)
	Login(s pkcs11.SessionHandle, userType uint, pin string) error
	FindObjectsInit(s pkcs11.SessionHandle, template []*pkcs11.Attribute) error
	FindObjects(s pkcs11.SessionHandle, most int) ([]pkcs11.ObjectHandle, bool, error)
	FindObjectsFinal(s pkcs11.SessionHandle) error
	GetAttributeValue(s pkcs11.SessionHandle, o pkcs11.ObjectHandle, wanted []*pkcs11.Attribute) ([]*pkcs11.Attribute, error)
	SignInit(s pkcs11.SessionHandle, m []*pkcs11.Mechanism, key pkcs11.ObjectHandle) error
	Sign(s pkcs11.SessionHandle, message []byte) ([]byte, error)
}

// token is a session in which the user is logged in.
type token struct {
	device  device
	session pkcs11.SessionHandle
	options options
	info    pkcs11.TokenInfo
	// pin is nil until the token has accepted one.
	pin  *credential
	keys []key
	// omitted says why each other private key is not offered.
	omitted []string
}

func loadModule(path string) (*pkcs11.Ctx, error) {
	if _, err := os.Stat(path); err != nil {
		return nil, fmt.Errorf("--module: %w", err)
	}
	d := loadLibrary(path)
	if d == nil {
		return nil, fmt.Errorf("--module %s is not a 64-bit PKCS #11 library for this machine, or a library that it needs is missing", path)
	}
	return d, nil
}

func openToken(d device, o options) (*token, error) {
	t := &token{device: d, options: o}
	return t, t.open()
}

// open connects to the device, logs in and finds the keys.
func (t *token) open() error {
	if err := t.device.Initialize(); err != nil && codeOf(err) != pkcs11.CKR_CRYPTOKI_ALREADY_INITIALIZED {
		return fmt.Errorf("initialize %s: %w: check the device, the vendor's configuration and that %s may read it", t.options.module, err, userName())
	}
	slot, info, err := findToken(t.device, t.options.token)
	if err != nil {
		return err
	}
	// A stored PIN may have been changed. A typed one is kept, but only for the token that accepted it.
	if t.pin != nil && (t.pin.stored || tokenID(info) != tokenID(t.info) || info.Flags&pkcs11.CKF_USER_PIN_FINAL_TRY != 0) {
		t.pin = nil
	}
	t.info = info
	if t.session, err = t.device.OpenSession(slot, pkcs11.CKF_SERIAL_SESSION); err != nil {
		return fmt.Errorf("open a session with the token %q: %w", info.Label, err)
	}
	if info.Flags&pkcs11.CKF_LOGIN_REQUIRED != 0 {
		if err := t.login(pkcs11.CKU_USER); err != nil {
			return err
		}
	}
	if t.keys, t.omitted, err = t.findKeys(); err != nil {
		return fmt.Errorf("list the keys of the token %q: %w", info.Label, err)
	}
	if t.options.key != "" && len(t.keys) == 0 {
		return mistake{fmt.Errorf("the token %q has no Ed25519 or SM2 key pair with the label %q: %s",
			info.Label, t.options.key, strings.Join(t.omitted, "; "))}
	}
	return nil
}

// codeOf returns the PKCS #11 code in an error, or CKR_OK if it has none.
func codeOf(err error) pkcs11.Error {
	code, _ := errors.AsType[pkcs11.Error](err)
	return code
}

func userName() string {
	if u, err := user.Current(); err == nil {
		return "the user " + u.Username
	}
	return "this user"
}

func findToken(d device, label string) (slot uint, info pkcs11.TokenInfo, err error) {
	slots, err := d.GetSlotList(true)
	if err != nil {
		return 0, info, fmt.Errorf("list the tokens: %w", err)
	}
	var labels []string
	matches := 0
	for _, s := range slots {
		i, err := d.GetTokenInfo(s)
		if err != nil || i.Flags&pkcs11.CKF_TOKEN_INITIALIZED == 0 {
			continue // another slot may hold the wanted token
		}
		if labels = append(labels, i.Label); label == "" || label == i.Label {
			slot, info = s, i
			matches++
		}
	}
	switch {
	case len(labels) == 0:
		err = fmt.Errorf("no initialized token is present: insert it, or check the vendor's configuration and that %s may open the token", userName())
	case matches == 0:
		err = fmt.Errorf("no token has the label %q: there are %q", label, labels)
	case matches > 1:
		err = mistake{fmt.Errorf("there are several tokens %q: give --token with a label that only one has", labels)}
	}
	return slot, info, err
}

// find returns all objects with these attributes.
func (t *token) find(template ...*pkcs11.Attribute) (all []pkcs11.ObjectHandle, err error) {
	if err := t.device.FindObjectsInit(t.session, template); err != nil {
		return nil, err
	}
	for {
		more, _, err := t.device.FindObjects(t.session, 64)
		if err != nil || len(more) == 0 {
			return all, errors.Join(err, t.device.FindObjectsFinal(t.session))
		}
		all = append(all, more...)
	}
}

// attributes reads those of an object's attributes that it has. Devices report a missing one with many codes, so only
// a lost session is an error.
func (t *token) attributes(object pkcs11.ObjectHandle, kinds ...uint) (map[uint][]byte, error) {
	all := map[uint][]byte{}
	for _, kind := range kinds {
		values, err := t.device.GetAttributeValue(t.session, object, []*pkcs11.Attribute{{Type: kind}})
		if sessionLost(err) {
			return nil, err
		}
		if err == nil {
			all[kind] = values[0].Value
		}
	}
	return all, nil
}
