package main

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/miekg/pkcs11"
)

// login logs in as CKU_USER or CKU_CONTEXT_SPECIFIC, and keeps the PIN only if the token accepts it.
func (t *token) login(userType uint) (err error) {
	if t.pin == nil {
		pin, err := readPIN(t.options, t.info)
		if err != nil {
			return err
		}
		t.pin = &pin
	}
	if t.pin.stored {
		err = t.sendStoredPIN(userType)
	} else {
		err = t.sendPIN(userType)
	}
	if err != nil {
		t.pin = nil
	}
	return err
}

// sendStoredPIN records the attempt first, and removes the record once it is known to have cost no try. A refusal
// is therefore remembered even if the library hangs or crashes, or the power fails.
func (t *token) sendStoredPIN(userType uint) error {
	record, err := lockRecord(t.options.stateDir, t.info, t.pin.text)
	if err != nil {
		return recordError(err)
	}
	defer record.unlock()
	defer postponeSignals()()
	switch err := record.create(); {
	case errors.Is(err, os.ErrExist):
		return record.refusal(fmt.Errorf("an earlier login to the token %q failed (%s)", t.info.Label, record.reason()))
	case err != nil:
		return recordError(err)
	}
	err = t.sendPIN(userType)
	if err != nil && !pinUnchecked(err) {
		record.setReason(err)
		return record.refusal(err)
	}
	return errors.Join(err, record.remove())
}

func (t *token) sendPIN(userType uint) error {
	err := t.device.Login(t.session, userType, t.pin.text)
	switch codeOf(err) {
	case pkcs11.CKR_USER_ALREADY_LOGGED_IN:
		return nil
	case pkcs11.CKR_PIN_INCORRECT, pkcs11.CKR_PIN_INVALID, pkcs11.CKR_PIN_LEN_RANGE:
		return fatal{fmt.Errorf("the PIN of the token %q is wrong: further attempts may lock it", t.info.Label)}
	case pkcs11.CKR_PIN_LOCKED, pkcs11.CKR_PIN_EXPIRED:
		return fatal{fmt.Errorf("the PIN of the token %q is locked or has expired: ask its security officer", t.info.Label)}
	}
	if err != nil {
		return fmt.Errorf("log in to the token %q: %w", t.info.Label, err)
	}
	return nil
}

// pinUnchecked reports whether C_Login failed before the token could compare the PIN. CKR_DEVICE_REMOVED and
// CKR_SESSION_CLOSED do not show that, because they report an event during the call.
func pinUnchecked(err error) bool {
	switch codeOf(err) {
	case pkcs11.CKR_CRYPTOKI_NOT_INITIALIZED, pkcs11.CKR_SESSION_HANDLE_INVALID, pkcs11.CKR_TOKEN_NOT_PRESENT,
		pkcs11.CKR_OPERATION_NOT_INITIALIZED, pkcs11.CKR_USER_PIN_NOT_INITIALIZED, pkcs11.CKR_USER_TYPE_INVALID,
		pkcs11.CKR_USER_ANOTHER_ALREADY_LOGGED_IN, pkcs11.CKR_USER_TOO_MANY_TYPES:
		return true
	}
	return false
}

// postponeSignals delays the effect of Ctrl-C and SIGTERM until resume is called, so that they do not leave a correct
// PIN recorded as refused.
func postponeSignals() (resume func()) {
	received := make(chan os.Signal, 1)
	signal.Notify(received, os.Interrupt, syscall.SIGTERM)
	return func() {
		if signal.Stop(received); len(received) > 0 {
			os.Exit(1)
		}
	}
}
