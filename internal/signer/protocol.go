package signer

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"carbonledger/internal/sm2der"
	"carbonledger/tx"
)

// mistakeSuffix ends an "error" answer whose cause is the program's configuration.
const mistakeSuffix = " [configuration]"

// request sends one line and returns the fields of the answer after "ok".
func (p *process) request(ctx context.Context, line string, timeout time.Duration) ([]string, error) {
	answer, err := p.exchange(ctx, line, timeout)
	if err != nil {
		return nil, err
	}
	switch word, rest, _ := strings.Cut(answer, " "); word {
	case "ok":
		return strings.Fields(rest), nil
	case "error":
		text, mistake := strings.CutSuffix(rest, mistakeSuffix)
		if err = fmt.Errorf("refused: %s", printable(text)); !mistake {
			err = unavailable{err}
		}
		return nil, err
	case "fatal":
		return nil, fmt.Errorf("%w: %s", ErrFatal, printable(rest))
	}
	return nil, fmt.Errorf("answered %.60q, which does not begin with ok, error or fatal: see docs/reference/signers.md", answer)
}

func (p *process) listKeys(ctx context.Context, timeout time.Duration) error {
	fields, err := p.request(ctx, "keys", timeout)
	if err != nil {
		return err
	}
	if len(fields)%2 != 0 {
		return errors.New("listed its keys incorrectly: each needs a name without spaces, and a public key")
	}
	for pair := range slices.Chunk(fields, 2) {
		name := pair[0]
		if name != printable(name) || slices.ContainsFunc(p.keys, func(k Key) bool { return k.Name == name }) {
			return fmt.Errorf("listed the name %.60q, which is not printable, too long or used twice", name)
		}
		public, err := parsePublic(pair[1])
		if err != nil {
			return fmt.Errorf("listed an invalid key as %s: %s", name, printable(err.Error()))
		}
		p.keys = append(p.keys, Key{name, public})
	}
	return nil
}

// parsePublic reads a key in the ledger's form, or in base64 as a SubjectPublicKeyInfo or an SM2 point.
func parsePublic(text string) (tx.PublicKey, error) {
	if strings.Contains(text, ":") {
		return tx.ParsePublicKey(text)
	}
	der, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return tx.PublicKey{}, errors.New("neither SCHEME:HEX nor base64")
	}
	public := tx.PublicKey{Scheme: tx.SM2}
	standard, _ := x509.ParsePKIXPublicKey(der)
	if key, ok := standard.(ed25519.PublicKey); ok {
		public = tx.PublicKey{Scheme: tx.Ed25519, Key: key}
	} else if public.Key, err = sm2der.PublicKey(der); err != nil {
		return public, errors.New("neither an Ed25519 nor an SM2 public key")
	}
	return public, public.Validate()
}

func (p *process) nameOf(public tx.PublicKey) (string, error) {
	for _, k := range p.keys {
		if k.Public.Equal(&public) {
			return k.Name, nil
		}
	}
	return "", fmt.Errorf("does not have the key %s: \"carbonledger keys list\" shows its keys", public.String())
}

// sign returns a verified signature in the ledger's form.
func (p *process) sign(ctx context.Context, public tx.PublicKey, message []byte, timeout time.Duration) ([]byte, error) {
	name, err := p.nameOf(public)
	if err != nil {
		return nil, err
	}
	fields, err := p.request(ctx, "sign "+name+" "+base64.StdEncoding.EncodeToString(message), timeout)
	if err != nil {
		return nil, err
	}
	signature, err := base64.StdEncoding.DecodeString(strings.Join(fields, " "))
	if err != nil || len(signature) == 0 {
		return nil, errors.New("answered without a signature in base64")
	}
	if public.Verify(message, signature) {
		return signature, nil
	}
	hint := "it must sign the message itself with pure Ed25519"
	if public.Scheme == tx.SM2 {
		if converted, err := sm2der.Signature(signature); err == nil && public.Verify(message, converted) {
			return converted, nil
		}
		hint = "it must sign with SM3 and the user ID 1234567812345678"
	}
	return nil, fmt.Errorf("returned a signature that is not valid for its key %s: %s", name, hint)
}

// printable makes a program's text safe and short enough for a terminal or a log.
func printable(text string) string {
	return fmt.Sprintf("%.500s", strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, text))
}
