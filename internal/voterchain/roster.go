package voterchain

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"carbonledger/tx"
)

// MaxRosterBytes bounds an encoded Roster.
const MaxRosterBytes = 160 << 10

// Roster is the whole list of validators, with addresses, node keys and TLS keys, signed by its own voters. Its chain
// leads to these voters. Clients and joining nodes learn the current validators from it.
type Roster struct {
	Origin string `json:"origin"`
	Chain  Chain  `json:"chain"`
	// Size is the size of the log after the block that last changed the list or the log key.
	Size       uint64         `json:"size"`
	Validators []tx.Validator `json:"validators"`
	// Removed has the name, site and address of each former validator.
	Removed []tx.Validator `json:"removed"`
	// Replaces has the listHash of each earlier list with the same voters. Without it, an old roster could bring back
	// a TLS key that the reader knows to be withdrawn.
	Replaces   [][]byte   `json:"replaces"`
	Signatures Signatures `json:"signatures"`
	// Links are encoded Links, and Attested is an encoded SignerHistory. They have signatures of their own.
	Links    []byte `json:"recoveries,omitempty"`
	Attested []byte `json:"recovery_signers,omitempty"`
}

// MarshalJSON writes the encoded chain in base64.
func (c Chain) MarshalJSON() ([]byte, error) { return json.Marshal(c.Encode()) }

// UnmarshalText is DecodeText.
func (c *Chain) UnmarshalText(text []byte) (err error) {
	*c, err = DecodeText(string(text))
	return err
}

// listHash identifies a list of validators in any order.
func listHash(validators []tx.Validator) []byte {
	message, _ := tx.IntroduceMessage(tx.Domain{}, validators) // encoding a Validator cannot fail
	return message[len(message)-sha256.Size:]
}

// ParseRoster reads a roster in JSON. It verifies no signature.
func ParseRoster(b []byte) (*Roster, error) {
	if len(b) > MaxRosterBytes {
		return nil, fmt.Errorf("a validator list of %d bytes: the limit is %d", len(b), MaxRosterBytes)
	}
	r := new(Roster)
	if err := json.Unmarshal(b, r); err != nil {
		return nil, fmt.Errorf("the validator list is malformed: %w", err)
	}
	// The origin is part of each set's message, so it must be short.
	if len(r.Chain) == 0 || len(r.Origin) > 256 || slices.ContainsFunc(r.Replaces, func(h []byte) bool { return len(h) != sha256.Size }) {
		return nil, errors.New("the validator list is malformed")
	}
	return r, nil
}

// Message returns what the voters sign.
func (r *Roster) Message() []byte {
	sum := sha256.Sum256(slices.Concat(r.Chain.Messages(r.Origin)[len(r.Chain)-1],
		binary.BigEndian.AppendUint64(nil, r.Size), listHash(r.Validators), listHash(r.Removed), slices.Concat(r.Replaces...)))
	return append([]byte("carbonledger/validator-list/v1\x00"), sum[:]...)
}

// Succeeds returns an error unless the roster is a later list of the network that had the trusted validators.
// origin, unless it is empty, is their log: the roster must be of that log, or prove the forced recoveries since.
func (r *Roster) Succeeds(origin string, trusted []tx.Validator) error {
	voters := VotersOf(trusted)
	starts := func(c Chain, i int) bool { return slices.Equal(c[i].Voters, voters) }
	recovered := origin != "" && r.Origin != origin
	if recovered {
		links, _ := DecodeLinks(r.Links) // without any, Follow fails
		all, err := links.Follow(origin, r.Origin, starts)
		if err != nil {
			return fmt.Errorf("it is of the log %q, not %q: %w; after a forced recovery give --refounding", r.Origin, origin, err)
		}
		starts = all[len(all)-1].Begins
	}
	_, to, err := r.Chain.Follow(r.Origin, func(i int) bool { return starts(r.Chain, i) })
	switch {
	case err != nil:
		return err
	case to == 0:
		return errors.New("its chain does not contain the trusted voters")
	case to < len(r.Chain):
		return fmt.Errorf("the change of validators at log size %d is not signed by a majority of the previous voters", r.Chain[to].Size)
	}
	hash := listHash(trusted)
	replaces := slices.ContainsFunc(r.Replaces, func(h []byte) bool { return slices.Equal(h, hash) })
	if slices.Equal(r.Chain.Last().Voters, voters) && !replaces && !recovered {
		return errors.New("it is not newer than the trusted list")
	}
	signed, err := r.Chain.Last().signed(r.Message(), r.Signatures)
	if err != nil || !signed {
		return errors.New("it is not signed by a majority of the voters")
	}
	return nil
}
