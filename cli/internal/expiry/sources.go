package expiry

import (
	"context"
	"errors"
	"time"

	"carbonledger/internal/warning"
	"carbonledger/node/secure"
	"carbonledger/tx"
)

// Source reads an end date.
type Source func(context.Context) (warning.End, error)

// Certificate follows the chain that a service presents.
func Certificate(service string, certificate secure.CertificateFunc) Source {
	return func(context.Context) (warning.End, error) {
		from, until := secure.Validity(certificate)
		return warning.CertificateEnd(service, from, until), nil
	}
}

// readKeyEvery is long, because each read adds a line to the read log.
const readKeyEvery = time.Hour

// ErrKeyNotShown means that a party's record, as a validator returned it, lacks the service's key.
var ErrKeyNotShown = errors.New("the party's record does not show the key")

// Key follows the key with which a service reads the ledger. read returns its last instant.
func Key(service string, read func(context.Context) (tx.Instant, error)) Source {
	end := warning.End{
		Kind: warning.KindKeyExpiry, What: "the key of " + service, Stops: "it from reading the ledger",
		Remedy: `add a new key with "key add", and restart the service with it`,
	}
	var next time.Time
	return func(ctx context.Context) (warning.End, error) {
		if time.Now().Before(next) {
			return end, nil
		}
		at, err := read(ctx)
		if err == nil {
			end.At, next = at, time.Now().Add(readKeyEvery)
		}
		return end, err
	}
}
