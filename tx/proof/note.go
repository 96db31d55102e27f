package proof

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"carbonledger/tx"

	cosig "github.com/transparency-dev/formats/note"
	"golang.org/x/mod/sumdb/note"
)

// Signature type bytes of c2sp.org/signed-note, for the log's own key and for cosigners' keys.
const (
	typeEd25519     = 0x01
	typeCosignature = 0x04
)

// MaxCheckpointBytes bounds a checkpoint with all its signatures, without its validator chain.
const MaxCheckpointBytes = 16 << 10

// Checkpoint is the head of a transparency log: its name (origin), its number of entries and its Merkle root.
type Checkpoint struct {
	Origin string
	Size   uint64
	Root   Hash
}

// Text returns the checkpoint's signed body: origin, size and root, one per line (c2sp.org/tlog-checkpoint).
func (c *Checkpoint) Text() string {
	return fmt.Sprintf("%s\n%d\n%s\n", c.Origin, c.Size, base64.StdEncoding.EncodeToString(c.Root[:]))
}

// ParseCheckpoint parses a checkpoint's body, without signatures. It rejects extension lines, a size or root that is
// not in the form that Checkpoint.Text writes, and an origin that is not allowed in a signed note.
func ParseCheckpoint(text string) (Checkpoint, error) {
	lines := strings.Split(text, "\n")
	if len(lines) != 4 || lines[3] != "" {
		return Checkpoint{}, errors.New("proof: a checkpoint has three lines: origin, size, root")
	}
	c := Checkpoint{Origin: lines[0]}
	if c.Origin == "" || !utf8.ValidString(c.Origin) || strings.ContainsFunc(c.Origin, func(r rune) bool { return r < ' ' }) {
		return c, fmt.Errorf("proof: the checkpoint's origin %q is no line of text", c.Origin)
	}
	var err error
	if c.Size, err = strconv.ParseUint(lines[1], 10, 64); err != nil {
		return c, fmt.Errorf("proof: the checkpoint's size %q is no number", lines[1])
	}
	root, err := base64.StdEncoding.DecodeString(lines[2])
	if err != nil || len(root) != len(c.Root) {
		return c, fmt.Errorf("proof: the checkpoint's root %q is no hash", lines[2])
	}
	if copy(c.Root[:], root); c.Text() != text {
		return c, errors.New("proof: the checkpoint is not written as it must be")
	}
	return c, nil
}

// CheckOrigin returns an error unless name is valid as the name of a log or a key: 1 to 200 printable ASCII characters,
// without spaces or plus signs.
func CheckOrigin(name string) error {
	if name == "" || len(name) > 200 || strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r == '+' || r > '~' }) {
		return fmt.Errorf("proof: %q is not a valid log name: use something like register.example/chain, without spaces and plus signs", name)
	}
	return nil
}

// RefoundedOrigin returns the log's name after the refounding (forced recovery) with the given number, where founded is
// its name at genesis. The name changes so that two different histories never share one, even if old validators keep
// signing the previous log.
func RefoundedOrigin(founded string, number uint32) string {
	return fmt.Sprintf("%s/%d", founded, number+1)
}

// Succeeds reports whether newer is a name that the log named older can have after one or more forced recoveries.
func Succeeds(newer, older string) bool {
	split := func(origin string) (string, uint64) {
		if i := strings.LastIndexByte(origin, '/'); i > 0 {
			if n, err := strconv.ParseUint(origin[i+1:], 10, 32); err == nil && n > 1 {
				return origin[:i], n
			}
		}
		return origin, 1
	}
	a, n := split(newer)
	b, m := split(older)
	return n > m && a == b || n > 1 && a == older // the genesis origin may itself end with a number
}

// CosignerName returns the key name under which a validator cosigns the checkpoints of the log named origin.
func CosignerName(origin, validator string) string { return origin + "/" + validator }

// OriginVKey formats a log's own public key as a verifier key (vkey) of c2sp.org/signed-note.
func OriginVKey(origin string, key ed25519.PublicKey) string {
	return vkey(origin, typeEd25519, key)
}

// CosignerVKey formats a cosigner's public key as a verifier key (vkey) of c2sp.org/signed-note.
func CosignerVKey(name string, key ed25519.PublicKey) string {
	return vkey(name, typeCosignature, key)
}

func vkey(name string, kind byte, key ed25519.PublicKey) string {
	return fmt.Sprintf("%s+%08x+%s", name, keyID(name, kind, key), base64.StdEncoding.EncodeToString(append([]byte{kind}, key...)))
}

// keyID returns the key ID of c2sp.org/signed-note: the first 4 bytes of SHA-256(name ‖ newline ‖ kind ‖ key).
func keyID(name string, kind byte, key ed25519.PublicKey) uint32 {
	h := sha256.Sum256(append([]byte(name+"\n"+string([]byte{kind})), key...))
	return binary.BigEndian.Uint32(h[:])
}

// signer implements note.Signer with a key name, a key ID and a signing function.
type signer struct {
	name string
	id   uint32
	sign func(text []byte) ([]byte, error)
}

func (s signer) Name() string                     { return s.name }
func (s signer) KeyHash() uint32                  { return s.id }
func (s signer) Sign(text []byte) ([]byte, error) { return s.sign(text) }
func (s signer) line(text string) ([]byte, error) { return signLine(text, s) }
func publicOf(k crypto.Signer) ed25519.PublicKey  { return k.Public().(ed25519.PublicKey) }

// signLine signs text with s, and returns only the signature line of the signed note, including its newline.
func signLine(text string, s note.Signer) ([]byte, error) {
	b, err := note.Sign(&note.Note{Text: text}, s)
	if err != nil {
		return nil, fmt.Errorf("proof: sign: %w", err)
	}
	return b[len(text)+1:], nil
}

// SignOrigin signs the checkpoint with the log's own key, and returns the signature line. Ed25519 is deterministic, so
// the same checkpoint always gets the same line.
func (c *Checkpoint) SignOrigin(key ed25519.PrivateKey) ([]byte, error) { return c.SignOriginWith(key) }

// SignOriginWith is like SignOrigin, but signs with any crypto.Signer that has an Ed25519 key.
func (c *Checkpoint) SignOriginWith(key crypto.Signer) ([]byte, error) {
	s := signer{c.Origin, keyID(c.Origin, typeEd25519, publicOf(key)), func(text []byte) ([]byte, error) {
		return key.Sign(nil, text, crypto.Hash(0))
	}}
	return s.line(c.Text())
}

// Cosign returns a cosignature line (c2sp.org/tlog-cosignature). By it the named cosigner states that it saw the
// checkpoint at the given Unix time, in seconds, and has seen no conflicting history.
func (c *Checkpoint) Cosign(name string, key ed25519.PrivateKey, unix uint64) ([]byte, error) {
	return c.CosignWith(name, key, unix)
}

// CosignWith is like Cosign, but signs with any crypto.Signer that has an Ed25519 key.
func (c *Checkpoint) CosignWith(name string, key crypto.Signer, unix uint64) ([]byte, error) {
	s := signer{name, keyID(name, typeCosignature, publicOf(key)), func(text []byte) ([]byte, error) {
		signature, err := key.Sign(nil, fmt.Appendf(nil, "cosignature/v1\ntime %d\n%s", unix, text), crypto.Hash(0))
		return append(binary.BigEndian.AppendUint64(nil, unix), signature...), err
	}}
	return s.line(c.Text())
}

// Note returns the checkpoint as a signed note: its text, an empty line, and the given signature lines.
func (c *Checkpoint) Note(lines ...[]byte) []byte {
	return append([]byte(c.Text()+"\n"), bytes.Join(lines, nil)...)
}

// Cosignature is a verified signature of a checkpoint by a validator or an external witness.
type Cosignature struct {
	Name string
	// Unix is the time at which the cosigner saw the checkpoint, in seconds since the Unix epoch.
	Unix uint64
	Line []byte
	id   uint32 // key ID of the cosigner's key
}

// ClaimedTime returns the timestamp of the newest validator cosignature on a signed checkpoint, or 0 if there is none.
// It does not verify any signature.
func ClaimedTime(checkpoint []byte) (newest tx.Instant) {
	byValidator := "— " + CosignerName(parseUnverified(checkpoint).Origin, "")
	for line := range strings.SplitSeq(string(checkpoint), "\n") {
		rest, found := strings.CutPrefix(line, byValidator)
		validator, signature, _ := strings.Cut(rest, " ")
		if !found || strings.Contains(validator, "/") {
			continue
		}
		if at, err := cosig.CoSigV1Timestamp(note.Signature{Base64: signature}); err == nil {
			newest = max(newest, tx.Instant(at.UnixMilli()))
		}
	}
	return newest
}

// VerifyCosignature finds and verifies the cosignature of c by vkey among the given signature lines. It ignores the
// lines of other keys, because a witness may return more than its own.
func (c *Checkpoint) VerifyCosignature(lines []byte, vkey string) (Cosignature, error) {
	v, _, err := parseCosignerKey(vkey)
	if err != nil {
		return Cosignature{}, fmt.Errorf("proof: the key %q: %w", vkey, err)
	}
	n, err := note.Open(c.Note(lines), newSingleUseVerifiers([]note.Verifier{v}))
	if err == nil && n.Text != c.Text() { // an empty line in lines would extend the signed text
		err = errors.New("unexpected text before the signatures")
	}
	if err != nil {
		return Cosignature{}, fmt.Errorf("proof: a cosignature of %s that does not hold: %w", v.Name(), err)
	}
	return parseCosignature(n.Sigs[0])
}

// parseCosignerKey parses a cosigner's verifier key (vkey), and returns its verifier and the raw public key. It is
// stricter than the library, which also accepts a key of the log's type, a wrong key ID, and newlines.
func parseCosignerKey(text string) (v note.Verifier, key string, err error) {
	if v, err = cosig.NewVerifierForCosignatureV1(text); err != nil {
		return nil, "", err
	}
	kind, raw, ok := parseVKey(text)
	if !ok || kind == typeEd25519 {
		return nil, "", fmt.Errorf("the key of %s is none of cosignatures, or has another id", v.Name())
	}
	return v, string(raw), nil
}

// parseVKey returns the type byte and the raw public key of a verifier key. ok is false unless text is exactly in the
// form that vkey writes, with the correct key ID.
func parseVKey(text string) (kind byte, key []byte, ok bool) {
	name, rest, _ := strings.Cut(text, "+")
	_, rest, _ = strings.Cut(rest, "+")
	raw, err := base64.StdEncoding.DecodeString(rest)
	if err != nil || len(raw) == 0 || vkey(name, raw[0], raw[1:]) != text {
		return 0, nil, false
	}
	return raw[0], raw[1:], true
}

// parseCosignature converts an already verified note signature to a Cosignature. It rejects non-canonical base64 and a
// timestamp that is out of range.
func parseCosignature(s note.Signature) (Cosignature, error) {
	if err := checkStrictBase64(s); err != nil {
		return Cosignature{}, err
	}
	at, err := cosig.CoSigV1Timestamp(s)
	if err != nil {
		return Cosignature{}, fmt.Errorf("proof: a cosignature of %s: %w", s.Name, err)
	}
	if at.Unix() < 0 { // c2sp.org/tlog-cosignature forbids timestamps of 2^63 and above
		return Cosignature{}, fmt.Errorf("proof: a cosignature of %s at no time there is", s.Name)
	}
	return Cosignature{Name: s.Name, Unix: uint64(at.Unix()), Line: []byte("— " + s.Name + " " + s.Base64 + "\n"), id: s.Hash}, nil
}

// checkStrictBase64 returns an error if the signature's base64 is not canonical, so that a signature has only one
// encoding.
func checkStrictBase64(s note.Signature) error {
	if _, err := base64.StdEncoding.Strict().DecodeString(s.Base64); err != nil {
		return fmt.Errorf("proof: the signature of %s is not written as it must be: %w", s.Name, err)
	}
	return nil
}

// singleUseVerifiers is a note.Verifiers that rejects a second signature by the same key, which note.Open would
// otherwise skip without verifying it. It keeps state, so it serves for one note only.
type singleUseVerifiers struct {
	note.Verifiers
	seen map[keyName]bool
}

type keyName struct {
	name string
	id   uint32
}

func newSingleUseVerifiers(all []note.Verifier) singleUseVerifiers {
	return singleUseVerifiers{note.VerifierList(all...), map[keyName]bool{}}
}

// Verifier returns the verifier for a key name and ID, or an error if that key was already looked up. note.Open calls
// it for each signature.
func (o singleUseVerifiers) Verifier(name string, id uint32) (note.Verifier, error) {
	v, err := o.Verifiers.Verifier(name, id)
	if err == nil && o.seen[keyName{name, id}] {
		return nil, fmt.Errorf("two signatures by one key of %s", name)
	}
	o.seen[keyName{name, id}] = true
	return v, err
}
