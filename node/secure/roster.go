package secure

import (
	"crypto/x509"
	"fmt"
	"slices"

	"carbonledger/internal/voterchain"
	"carbonledger/node/internal/rostertls"
	"carbonledger/tx"
)

// updated returns the trust that follows from the signed validator list in a handshake. It is t if there is no list,
// and with an error.
func (t *Trust) updated(shown []*x509.Certificate) (*Trust, error) {
	b := rostertls.Unwrap(shown)
	if b == nil {
		return t, nil
	}
	r, err := voterchain.ParseRoster(b)
	if err == nil {
		err = r.Succeeds(t.LogOrigin, t.Validators)
	}
	if err != nil {
		return t, fmt.Errorf("the server's list of validators was ignored: %w", err)
	}
	// A roster does not list the validators that a forced recovery dropped.
	return &Trust{Validators: r.Validators, removed: slices.Concat(r.Removed, t.Validators)}, nil
}

// expected are the validators that may answer at an endpoint. That of a removed validator passes to the validators of
// its site, so that replacing a machine changes no client's configuration.
func (t *Trust) expected(name, host string) []tx.Validator {
	elsewhere := func(v tx.Validator) bool {
		if name != "" {
			return v.Name != name
		}
		return v.Name != host && !sameHost(hostOf(&v), host)
	}
	if listed := slices.DeleteFunc(slices.Clone(t.Validators), elsewhere); len(listed) > 0 {
		return listed
	}
	return slices.DeleteFunc(slices.Clone(t.Validators), func(v tx.Validator) bool {
		return !slices.ContainsFunc(t.removed, func(old tx.Validator) bool { return !elsewhere(old) && old.Site == v.Site })
	})
}
