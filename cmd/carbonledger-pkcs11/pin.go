package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"unicode/utf16"

	"github.com/miekg/pkcs11"
	"golang.org/x/term"
)

const (
	pinVariable = "CARBONLEDGER_PKCS11_PIN"
	maxPINBytes = 1024
)

// credential is a user PIN. Its text is empty for a token with a keypad.
type credential struct {
	text string
	// stored is set if the PIN is from a file or the environment.
	stored bool
}

func readPIN(o options, info pkcs11.TokenInfo) (pin credential, err error) {
	pin.text, pin.stored = os.LookupEnv(pinVariable)
	switch {
	case o.pinFile != "":
		pin.text, err = readPINFile(o.pinFile)
		pin.stored = true
	case pin.stored:
	case info.Flags&pkcs11.CKF_PROTECTED_AUTHENTICATION_PATH != 0:
		return pin, nil
	default:
		pin.text, err = askPIN(info.Label)
	}
	switch {
	case err != nil:
		return pin, mistake{err}
	case pin.text == "":
		return pin, mistake{errors.New("the PIN is empty")}
	case pin.stored && info.Flags&pkcs11.CKF_USER_PIN_FINAL_TRY != 0:
		return pin, fatal{errors.New("one more wrong PIN would lock the token: log in once with a typed PIN")}
	}
	return pin, nil
}

func readPINFile(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("--pin-file: %w", err)
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && openToAll(info) {
		return "", fmt.Errorf("every user of this machine can read or change %s: run chmod 600 %s", path, path)
	}
	b, err := io.ReadAll(io.LimitReader(f, maxPINBytes+1))
	if err != nil {
		return "", fmt.Errorf("--pin-file: %w", err)
	}
	// Editors add a byte order mark and line ends, and cmd.exe a space. Anything else that is not one line would waste
	// a login attempt.
	pin := strings.TrimRight(strings.TrimPrefix(fromUTF16(b), "\ufeff"), " \t\r\n")
	if len(b) > maxPINBytes || strings.ContainsAny(pin, "\x00\r\n") {
		return "", fmt.Errorf("%s is not a PIN file: write the PIN as one line of UTF-8", path)
	}
	return pin, nil
}

// fromUTF16 decodes text that has the byte order mark of UTF-16, as PowerShell writes it, and returns other text as it is.
func fromUTF16(b []byte) string {
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		units := make([]uint16, len(b)/2)
		if n, _ := binary.Decode(b, order, units); n > 0 && n == len(b) && units[0] == 0xfeff {
			return string(utf16.Decode(units))
		}
	}
	return string(b)
}

func askPIN(label string) (string, error) {
	tty, err := os.OpenFile(terminalPath, os.O_RDWR, 0)
	if err != nil {
		return "", errors.New("the PIN is needed and there is no terminal: give --pin-file, or set " + pinVariable)
	}
	defer tty.Close()
	fd := int(tty.Fd())
	before, err := term.GetState(fd)
	if err != nil {
		return "", fmt.Errorf("read the PIN: %w", err)
	}
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(interrupted)
	go func() {
		<-interrupted
		_ = term.Restore(fd, before)
		os.Exit(1)
	}()
	fmt.Fprintf(os.Stderr, "PIN of the token %q: ", label)
	pin, err := term.ReadPassword(fd)
	fmt.Fprintln(os.Stderr)
	return string(pin), err
}
