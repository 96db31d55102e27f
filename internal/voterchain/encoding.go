package voterchain

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
)

const (
	name = "carbonledger/validator-chain/v1"
	// PolicyPrefix begins the comment in which a policy lists its earlier sets.
	PolicyPrefix = "# " + name + " "

	// MaxBytes bounds an encoded chain, so that its line stays within the 64 KiB that readers of receipts accept.
	MaxBytes  = 48_000
	maxVoters = 255

	// Header, with the value 1, marks a request whose sender reads checkpoints with a chain of any length. Earlier
	// releases refuse a checkpoint above 16 KiB.
	Header = "carbonledger-validator-chain"
)

var (
	errSignature = errors.New("has an invalid signature")
	errMalformed = errors.New("the validator chain is malformed")
)

// appendBody encodes set i without its signatures. What the previous set has is not repeated.
func (c Chain) appendBody(b []byte, i int) []byte {
	s, previous := c[i], Set{}
	if i > 0 {
		previous = c[i-1]
	}
	b = binary.BigEndian.AppendUint64(b, s.Size)
	if i > 0 && s.LogKey == previous.LogKey {
		b = append(b, 0)
	} else {
		b = append(append(b, 1), s.LogKey[:]...)
	}
	b = append(b, byte(len(s.Voters)))
	for _, v := range s.Voters {
		reference := slices.Index(previous.Voters, v) + 1
		if b = append(b, byte(reference)); reference == 0 {
			b = append(append(append(b, byte(len(v.Name))), v.Name...), v.Key[:]...)
		}
	}
	return b
}

// encode leaves out the signatures of the first sets.
func (c Chain) encode(unsigned int) (b []byte) {
	for i, s := range c {
		if i < unsigned {
			s.Signatures = nil
		}
		b = append(c.appendBody(b, i), byte(len(s.Signatures)))
		for _, position := range slices.Sorted(maps.Keys(s.Signatures)) {
			b = append(append(b, byte(position)), s.Signatures[position]...)
		}
	}
	return b
}

// Encode returns at most MaxBytes. A longer chain loses its oldest signatures, and the result is nil if that is not enough.
func (c Chain) Encode() []byte {
	b, unsigned := c.encode(0), 0
	for excess := len(b) - MaxBytes; excess > 0 && unsigned < len(c); unsigned++ {
		excess -= len(c[unsigned].Signatures) * (1 + ed25519.SignatureSize)
	}
	if unsigned > 0 {
		b = c.encode(unsigned)
	}
	if len(b) > MaxBytes || slices.ContainsFunc(c, func(s Set) bool { return len(s.Voters) > maxVoters }) {
		return nil
	}
	return b
}

// input yields zeros beyond its end. Decode then finds that the result has another encoding.
type input []byte

func (in *input) take(n int) []byte {
	b := make([]byte, n)
	*in = (*in)[copy(b, *in):]
	return b
}

func (in *input) number() int { return int(in.take(1)[0]) }

func (in *input) set(previous Set) (s Set, ok bool) {
	s = Set{Size: binary.BigEndian.Uint64(in.take(8)), LogKey: previous.LogKey, Signatures: Signatures{}}
	if in.number() != 0 {
		s.LogKey = Key(in.take(len(Key{})))
	}
	last := ""
	for range in.number() {
		var v Voter
		if reference := in.number(); reference == 0 {
			v.Name = string(in.take(in.number()))
			v.Key = Key(in.take(len(Key{})))
		} else if reference <= len(previous.Voters) {
			v = previous.Voters[reference-1]
		}
		if v.Name <= last || !validName(v.Name) || slices.ContainsFunc(s.Voters, func(w Voter) bool { return w.Key == v.Key }) {
			return s, false
		}
		s.Voters, last = append(s.Voters, v), v.Name
	}
	for range in.number() {
		position := in.number()
		if position >= len(previous.Voters) {
			return s, false
		}
		s.Signatures[position] = in.take(ed25519.SignatureSize)
	}
	return s, len(s.Voters) > 0 && s.Size > previous.Size
}

var validName = regexp.MustCompile(`^[A-Za-z0-9-]{1,24}$`).MatchString

// Decode reads what Encode writes, and no other encoding. It verifies no signature.
func Decode(b []byte) (c Chain, err error) {
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("a validator chain of %d bytes: the limit is %d", len(b), MaxBytes)
	}
	var s Set
	for in, ok := input(b), true; len(in) > 0; c = append(c, s) {
		if s, ok = in.set(s); !ok {
			return nil, errMalformed
		}
	}
	if len(c) == 0 || !bytes.Equal(c.encode(0), b) {
		return nil, errMalformed
	}
	return c, nil
}

// DecodeText is Decode for base64.
func DecodeText(text string) (Chain, error) {
	b, err := base64.StdEncoding.DecodeString(text)
	if err != nil || base64.StdEncoding.EncodeToString(b) != text {
		return nil, errMalformed
	}
	return Decode(b)
}

// PolicyLine returns the comment for a policy. The reader trusts a policy, so it needs no signatures.
func (c Chain) PolicyLine() string {
	return PolicyPrefix + base64.StdEncoding.EncodeToString(c.encode(len(c))) + "\n"
}

// Attach returns a signed checkpoint with the chain as its last line. A chain without changes adds nothing.
func (c Chain) Attach(note []byte) []byte {
	if len(c) < 2 {
		return note
	}
	return attachLine(note, name, c.Encode())
}

// Cut separates a signed checkpoint from the text of its chain, which is empty if it has none.
func Cut(note []byte) (bare []byte, chain string) { return cutLine(note, name) }
