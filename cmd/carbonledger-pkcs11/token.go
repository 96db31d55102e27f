package main

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/miekg/pkcs11"
)

// device is the part of PKCS #11 that this program uses. Tests replace it, because SoftHSM2 has no SM2.
type device interface {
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
	keys    []key
}

func loadModule(path string) (*pkcs11.Ctx, error) {
	if _, err := os.Stat(path); err != nil {
		return nil, fmt.Errorf("--module: %w", err)
	}
	d := pkcs11.New(path)
	if d == nil {
		return nil, fmt.Errorf("--module %s is not a PKCS #11 library for this machine, or a library that it needs is missing", path)
	}
	if err := d.Initialize(); err != nil {
		return nil, fmt.Errorf("initialize %s: %w: check the vendor's configuration", path, err)
	}
	return d, nil
}

func openToken(d device, o options) (*token, error) {
	slot, info, err := findToken(d, o.token)
	if err != nil {
		return nil, err
	}
	t := &token{device: d, options: o}
	if t.session, err = d.OpenSession(slot, pkcs11.CKF_SERIAL_SESSION); err != nil {
		return nil, fmt.Errorf("open a session with the token %q: %w", info.Label, err)
	}
	if info.Flags&pkcs11.CKF_LOGIN_REQUIRED != 0 {
		if err := t.login(info); err != nil {
			return nil, err
		}
	}
	if t.keys, err = t.findKeys(); err != nil {
		return nil, fmt.Errorf("list the keys of the token %q: %w", info.Label, err)
	}
	if o.key != "" && len(t.keys) == 0 {
		return nil, fmt.Errorf("the token %q has no Ed25519 or SM2 key pair with the label %q", info.Label, o.key)
	}
	return t, nil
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
		err = errors.New("no initialized token is present: insert it, or check the vendor's configuration")
	case matches == 0:
		err = fmt.Errorf("no token has the label %q: there are %q", label, labels)
	case matches > 1:
		err = fmt.Errorf("there are several tokens %q: give --token with a label that only one has", labels)
	}
	return slot, info, err
}

func (t *token) login(info pkcs11.TokenInfo) error {
	pin, err := readPIN(t.options, info)
	if err != nil {
		return err
	}
	err = t.device.Login(t.session, pkcs11.CKU_USER, pin)
	code, _ := errors.AsType[pkcs11.Error](err)
	switch code {
	case pkcs11.CKR_USER_ALREADY_LOGGED_IN:
		return nil
	case pkcs11.CKR_PIN_INCORRECT, pkcs11.CKR_PIN_INVALID, pkcs11.CKR_PIN_LEN_RANGE:
		return fatal{fmt.Errorf("the PIN of the token %q is wrong: further attempts may lock it", info.Label)}
	case pkcs11.CKR_PIN_LOCKED, pkcs11.CKR_PIN_EXPIRED:
		return fatal{fmt.Errorf("the PIN of the token %q is locked or has expired: ask its security officer", info.Label)}
	}
	if err != nil {
		return fmt.Errorf("log in to the token %q: %w", info.Label, err)
	}
	return nil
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

// attribute returns nil if the object has no such attribute.
func (t *token) attribute(object pkcs11.ObjectHandle, kind uint) []byte {
	values, err := t.device.GetAttributeValue(t.session, object, []*pkcs11.Attribute{{Type: kind}})
	if err != nil {
		return nil
	}
	return values[0].Value
}

func (t *token) sign(name string, message []byte) ([]byte, error) {
	at := slices.IndexFunc(t.keys, func(k key) bool { return k.name == name })
	if at < 0 {
		return nil, fmt.Errorf("there is no key %s", name)
	}
	k := t.keys[at]
	mechanism, input, err := k.signingInput(t.options, message)
	if err != nil {
		return nil, err
	}
	if err := t.device.SignInit(t.session, []*pkcs11.Mechanism{pkcs11.NewMechanism(mechanism, nil)}, k.handle); err != nil {
		return nil, fmt.Errorf("start signing with %s and mechanism %#x: %w", name, mechanism, err)
	}
	signature, err := t.device.Sign(t.session, input)
	if err != nil {
		return nil, fmt.Errorf("sign %d bytes with %s: %w", len(input), name, err)
	}
	return signature, nil
}
