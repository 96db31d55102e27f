package readwork

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"strings"
)

// A page that ends early may stop at a record that its reader must not see. Its cursor is therefore
//
//	the last position that the reader has seen, marker, hints
//
// A hint is the position that one node has reached, encrypted with a key that only this node has. A node without a
// hint of its own starts at the visible position, which repeats work but loses nothing. It keeps the other nodes'
// hints, so that a reader behind a load balancer makes progress too.

// marker sorts before the rest of any key, so that an earlier release also continues at the visible position.
const marker = "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00more"

const (
	// padding hides the length of a position.
	padding = 128
	// maxHintBytes has room for the hints of nine nodes.
	maxHintBytes = 2000
)

var encoding = base64.RawURLEncoding

// Cursors holds a node's key, which lasts until it restarts.
type Cursors struct{ aead cipher.AEAD }

// NewCursors draws a key.
func NewCursors() (*Cursors, error) {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	return &Cursors{aead}, err
}

// Position is where a page begins.
type Position struct {
	// After is the position behind which the list continues. It may be hidden from the reader.
	After string

	cursors       *Cursors
	list, visible string
	otherHints    []string
}

// Resume reads a cursor. list names the range of records: in another one, a hint would reveal its position.
func (m *Meter) Resume(list, cursor string) Position {
	visible, hints, _ := strings.Cut(cursor, marker)
	p := Position{After: visible, list: list, visible: visible}
	if m == nil || m.Cursors == nil {
		return p
	}
	p.cursors = m.Cursors
	for hint := range strings.FieldsSeq(hints) {
		sealed, _ := encoding.DecodeString(hint) // Open refuses what is left of a malformed one
		if padded, err := p.cursors.aead.Open(nil, nil, sealed, p.binding()); err == nil {
			p.After = string(padded[:bytes.LastIndexByte(padded, 1)])
		} else {
			p.otherHints = append(p.otherHints, hint)
		}
	}
	return p
}

func (p Position) binding() []byte { return fmt.Appendf(nil, "%q%q", p.list, p.visible) }

// Suspend returns the cursor of a page that ends early. shown is the position of its last item, empty if it has none,
// and reached that of the last record that it read.
func (p Position) Suspend(shown, reached string) string {
	if shown == reached {
		return shown + marker
	}
	if shown != "" {
		p.visible, p.otherHints = shown, nil
	}
	padded := make([]byte, (len(reached)/padding+1)*padding)
	padded[copy(padded, reached)] = 1
	hints := encoding.EncodeToString(p.cursors.aead.Seal(nil, nil, padded, p.binding()))
	for _, hint := range p.otherHints {
		if len(hints)+len(hint) < maxHintBytes {
			hints += " " + hint
		}
	}
	return p.visible + marker + hints
}

// EndedEarly reports whether a cursor, as the API sends it, is that of a page that reached its limit of work.
func EndedEarly(cursor string) bool {
	b, err := encoding.DecodeString(cursor)
	return err == nil && bytes.Contains(b, []byte(marker))
}
