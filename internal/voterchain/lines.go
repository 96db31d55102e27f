package voterchain

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"math"
	"slices"
)

const (
	linksName = "carbonledger/recoveries/v1"
	// LinksPolicyPrefix begins the comment in which a policy lists the validators of earlier logs.
	LinksPolicyPrefix = "# " + linksName + " "
	// FollowPolicyPrefix begins the comment with the least kept size of a recovery that a policy follows, or "never".
	FollowPolicyPrefix = "# carbonledger/follow-recoveries/v1 "

	// MaxLinkBytes bounds the links in a checkpoint or a roster, and the history of signers.
	MaxLinkBytes = 20_000

	// ReadsAll is the value of Header for a reader that removes all attached lines before it checks a checkpoint's length.
	ReadsAll = "1,recoveries"
)

// appendFields appends each field after its length in two bytes. One that is too long is left empty.
func appendFields(b []byte, fields ...[]byte) []byte {
	for _, f := range fields {
		if len(f) > math.MaxUint16 {
			f = nil
		}
		b = append(binary.BigEndian.AppendUint16(b, uint16(len(f))), f...)
	}
	return b
}

func splitFields(b []byte) (fields [][]byte, ok bool) {
	for len(b) >= 2 {
		end := 2 + int(binary.BigEndian.Uint16(b))
		if end > len(b) {
			break
		}
		fields, b = append(fields, b[2:end:end]), b[end:]
	}
	return fields, len(b) == 0
}

// attachLine adds a line that looks like the signature of an unknown key, which readers of signed notes ignore.
func attachLine(note []byte, name string, content []byte) []byte {
	if len(content) == 0 {
		return note
	}
	return slices.Concat(note, []byte("— "+name+" "), base64.StdEncoding.AppendEncode(nil, content), []byte("\n"))
}

// cutLine separates a signed checkpoint from the text of its first line with a name, which is empty if it has none.
func cutLine(note []byte, name string) (without []byte, text string) {
	before, rest, _ := bytes.Cut(note, []byte("\n— "+name+" "))
	line, after, found := bytes.Cut(rest, []byte("\n"))
	if !found || len(line) == 0 {
		return note, ""
	}
	return slices.Concat(before, []byte("\n"), after), string(line)
}

// lineOf returns the content of a line, or nil if it is absent or not in base64.
func lineOf(note []byte, name string) []byte {
	_, text := cutLine(note, name)
	b, err := base64.StdEncoding.DecodeString(text)
	if err != nil || base64.StdEncoding.EncodeToString(b) != text {
		return nil
	}
	return b
}

// Bare returns a signed checkpoint without the lines that a validator attaches when it is read.
func Bare(note []byte) []byte {
	for _, line := range []string{name, linksName, signersName} {
		note, _ = cutLine(note, line)
	}
	return note
}

// Readable leaves out the lines that would make a reader of an earlier release find a checkpoint longer than limit.
// header is the reader's value of Header.
func Readable(note []byte, header string, limit int) []byte {
	if len(note) <= limit || header == ReadsAll {
		return note
	}
	note, _ = cutLine(note, signersName)
	note, _ = cutLine(note, linksName)
	if len(note) > limit && header == "" {
		note, _ = Cut(note)
	}
	return note
}

// Offered returns the links for a checkpoint or a roster: the newest that have proofs and fit into MaxLinkBytes, after
// empty ones for all others. It returns nil if not even the last one is of use.
func (l Links) Offered() []byte {
	offered := make(Links, len(l))
	var b []byte
	for i := len(l) - 1; i >= 0 && len(l[i].Transaction) > 0; i-- {
		offered[i] = l[i]
		longer := offered.Encode()
		if len(longer) > MaxLinkBytes {
			break
		}
		b = longer
	}
	return b
}

// Attach adds the links to a signed checkpoint.
func (l Links) Attach(note []byte) []byte { return attachLine(note, linksName, l.Offered()) }

// LinksOf returns the links of a signed checkpoint.
func LinksOf(note []byte) (Links, error) { return DecodeLinks(lineOf(note, linksName)) }

// PolicyLine returns the comment for a policy.
func (l Links) PolicyLine() string {
	return LinksPolicyPrefix + base64.StdEncoding.EncodeToString(l.WithoutProofs().Encode()) + "\n"
}

// Attach adds the history to a signed checkpoint.
func (h SignerHistory) Attach(note []byte) []byte { return attachLine(note, signersName, h.Encode()) }

// SignersOf returns the history in a signed checkpoint.
func SignersOf(note []byte) SignerHistory { return DecodeSignerHistory(lineOf(note, signersName)) }
