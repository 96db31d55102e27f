package main

import (
	"fmt"
	"os"
	"slices"

	"github.com/miekg/pkcs11"
)

// sign repeats a signature once, in a new session, if the device may have dropped the old one.
func (t *token) sign(name string, message []byte) ([]byte, error) {
	signature, err := t.signOnce(name, message)
	if !sessionLost(err) && !unspecific(err) {
		return signature, err
	}
	fmt.Fprintf(os.Stderr, "carbonledger-pkcs11: opening a new session: %v\n", err)
	_ = t.device.Finalize() // makes the library reconnect; it may fail if the device is gone
	if err := t.open(); err != nil {
		return nil, err
	}
	return t.signOnce(name, message)
}

func (t *token) signOnce(name string, message []byte) ([]byte, error) {
	at := slices.IndexFunc(t.keys, func(k key) bool { return k.name == name })
	if at < 0 {
		return nil, fmt.Errorf("there is no key %s", name)
	}
	k := t.keys[at]
	mechanism, input, err := k.signingInput(t.options, message)
	if err != nil {
		return nil, mistake{err}
	}
	if err := t.device.SignInit(t.session, []*pkcs11.Mechanism{pkcs11.NewMechanism(mechanism, nil)}, k.handle); err != nil {
		err = fmt.Errorf("start signing with %s and mechanism %#x: %w", name, mechanism, err)
		switch codeOf(err) {
		case pkcs11.CKR_MECHANISM_INVALID, pkcs11.CKR_MECHANISM_PARAM_INVALID, pkcs11.CKR_KEY_TYPE_INCONSISTENT:
			err = mistake{fmt.Errorf("%w: give the vendor's number with --eddsa-mechanism or --sm2-mechanism", err)}
		}
		return nil, err
	}
	if k.alwaysAuthenticate {
		if err := t.login(pkcs11.CKU_CONTEXT_SPECIFIC); err != nil {
			return nil, err
		}
	}
	signature, err := t.device.Sign(t.session, input)
	if err != nil {
		return nil, fmt.Errorf("sign %d bytes with %s: %w", len(input), name, err)
	}
	return signature, nil
}

// sessionLost reports whether an error says that the session, its login or its handles are gone.
func sessionLost(err error) bool {
	switch codeOf(err) {
	case pkcs11.CKR_SESSION_HANDLE_INVALID, pkcs11.CKR_SESSION_CLOSED, pkcs11.CKR_USER_NOT_LOGGED_IN,
		pkcs11.CKR_KEY_HANDLE_INVALID, pkcs11.CKR_OBJECT_HANDLE_INVALID,
		pkcs11.CKR_OPERATION_ACTIVE, pkcs11.CKR_OPERATION_NOT_INITIALIZED,
		pkcs11.CKR_DEVICE_ERROR, pkcs11.CKR_DEVICE_REMOVED, pkcs11.CKR_TOKEN_NOT_PRESENT, pkcs11.CKR_CRYPTOKI_NOT_INITIALIZED:
		return true
	}
	return false
}

// unspecific reports whether an error's code leaves its cause open.
func unspecific(err error) bool {
	code := codeOf(err)
	return code == pkcs11.CKR_GENERAL_ERROR || code == pkcs11.CKR_FUNCTION_FAILED || code >= pkcs11.CKR_VENDOR_DEFINED
}
