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

// Types of keys and signatures (c2sp.org/signed-note).
const (
	typeEd25519     = 0x01
	typeCosignature = 0x04
)

// MaxCheckpointBytes bounds a checkpoint with all its signatures, without its validator chain.
const MaxCheckpointBytes = 16 << 10

// Checkpoint names a log, its size and the root of its tree.
type Checkpoint struct {
	Origin string
	Size   uint64
	Root   Hash
}

// Text is the body that is signed: three lines (c2sp.org/tlog-checkpoint).
func (c *Checkpoint) Text() string {
	return fmt.Sprintf("%s\n%d\n%s\n", c.Origin, c.Size, base64.StdEncoding.EncodeToString(c.Root[:]))
}

// ParseCheckpoint reads the three lines. It takes no extension lines, no number
// or root that Text would write otherwise, and no origin that no note can have.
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

// CheckOrigin refuses what cannot name a log or a key: it is a line, without
// spaces and plus signs.
func CheckOrigin(name string) error {
	if name == "" || len(name) > 200 || strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r == '+' || r > '~' }) {
		return fmt.Errorf("proof: %q is no name of a log: use something like register.example/chain, without spaces and plus signs", name)
	}
	return nil
}

// RefoundedOrigin is the name under which a network's log goes on after a refounding. Two logs
// of one name never differ, whoever still signs the old one.
func RefoundedOrigin(founded string, number uint32) string {
	return fmt.Sprintf("%s/%d", founded, number+1)
}

// Succeeds says whether a log of the name newer may go on from one of the name older.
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
	return n > m && a == b || n > 1 && a == older // the first name may end with a number too
}

// CosignerName is the key name of a validator of a log.
func CosignerName(origin, validator string) string { return origin + "/" + validator }

// OriginVKey and CosignerVKey are public keys in the form of signed-note.
func OriginVKey(origin string, key ed25519.PublicKey) string {
	return vkey(origin, typeEd25519, key)
}

// CosignerVKey is OriginVKey for a key of cosignatures.
func CosignerVKey(name string, key ed25519.PublicKey) string {
	return vkey(name, typeCosignature, key)
}

func vkey(name string, kind byte, key ed25519.PublicKey) string {
	return fmt.Sprintf("%s+%08x+%s", name, keyID(name, kind, key), base64.StdEncoding.EncodeToString(append([]byte{kind}, key...)))
}

// keyID is the beginning of SHA-256(name ‖ newline ‖ type ‖ key).
func keyID(name string, kind byte, key ed25519.PublicKey) uint32 {
	h := sha256.Sum256(append([]byte(name+"\n"+string([]byte{kind})), key...))
	return binary.BigEndian.Uint32(h[:])
}

// signer makes one signature line.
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

// signLine is the line of one signature, with its newline.
func signLine(text string, s note.Signer) ([]byte, error) {
	b, err := note.Sign(&note.Note{Text: text}, s)
	if err != nil {
		return nil, fmt.Errorf("proof: sign: %w", err)
	}
	return b[len(text)+1:], nil
}

// SignOrigin is the log's own signature line. Ed25519 is deterministic: the same
// checkpoint has the same line.
func (c *Checkpoint) SignOrigin(key ed25519.PrivateKey) ([]byte, error) { return c.SignOriginWith(key) }

// SignOriginWith is SignOrigin for any signer with an Ed25519 key.
func (c *Checkpoint) SignOriginWith(key crypto.Signer) ([]byte, error) {
	s := signer{c.Origin, keyID(c.Origin, typeEd25519, publicOf(key)), func(text []byte) ([]byte, error) {
		return key.Sign(nil, text, crypto.Hash(0))
	}}
	return s.line(c.Text())
}

// Cosign is a cosigner's signature line, which says that it saw the checkpoint
// at unix seconds and has seen no other history (c2sp.org/tlog-cosignature).
func (c *Checkpoint) Cosign(name string, key ed25519.PrivateKey, unix uint64) ([]byte, error) {
	return c.CosignWith(name, key, unix)
}

// CosignWith is Cosign for any signer with an Ed25519 key.
func (c *Checkpoint) CosignWith(name string, key crypto.Signer, unix uint64) ([]byte, error) {
	s := signer{name, keyID(name, typeCosignature, publicOf(key)), func(text []byte) ([]byte, error) {
		signature, err := key.Sign(nil, fmt.Appendf(nil, "cosignature/v1\ntime %d\n%s", unix, text), crypto.Hash(0))
		return append(binary.BigEndian.AppendUint64(nil, unix), signature...), err
	}}
	return s.line(c.Text())
}

// Note puts a checkpoint and signature lines together.
func (c *Checkpoint) Note(lines ...[]byte) []byte {
	return append([]byte(c.Text()+"\n"), bytes.Join(lines, nil)...)
}

// Cosignature is one that holds.
type Cosignature struct {
	Name string
	// Unix seconds at which the cosigner saw the checkpoint.
	Unix uint64
	Line []byte
	id   uint32 // of the key
}

// ClaimedTime is that of the newest cosignature by a validator, or 0 for none. It verifies nothing.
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

// VerifyCosignature finds a key's signature among lines over a checkpoint, and
// ignores those of strangers: a witness may answer with more than its own.
func (c *Checkpoint) VerifyCosignature(lines []byte, vkey string) (Cosignature, error) {
	v, _, err := parseCosignerKey(vkey)
	if err != nil {
		return Cosignature{}, fmt.Errorf("proof: the key %q: %w", vkey, err)
	}
	n, err := note.Open(c.Note(lines), newSingleUseVerifiers([]note.Verifier{v}))
	if err == nil && n.Text != c.Text() { // an empty line ends the text
		err = errors.New("something stands before the signatures")
	}
	if err != nil {
		return Cosignature{}, fmt.Errorf("proof: a cosignature of %s that does not hold: %w", v.Name(), err)
	}
	return parseCosignature(n.Sigs[0])
}

// parseCosignerKey reads a key of cosignatures, and gives its bytes as well. The library
// takes keys of the log's type, any id, and newlines.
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

// parseVKey takes a key apart that is written as vkey does.
func parseVKey(text string) (kind byte, key []byte, ok bool) {
	name, rest, _ := strings.Cut(text, "+")
	_, rest, _ = strings.Cut(rest, "+")
	raw, err := base64.StdEncoding.DecodeString(rest)
	if err != nil || len(raw) == 0 || vkey(name, raw[0], raw[1:]) != text {
		return 0, nil, false
	}
	return raw[0], raw[1:], true
}

// parseCosignature reads one that holds.
func parseCosignature(s note.Signature) (Cosignature, error) {
	if err := checkStrictBase64(s); err != nil {
		return Cosignature{}, err
	}
	at, err := cosig.CoSigV1Timestamp(s)
	if err != nil {
		return Cosignature{}, fmt.Errorf("proof: a cosignature of %s: %w", s.Name, err)
	}
	if at.Unix() < 0 { // 2^63 and more, c2sp.org/tlog-cosignature
		return Cosignature{}, fmt.Errorf("proof: a cosignature of %s at no time there is", s.Name)
	}
	return Cosignature{Name: s.Name, Unix: uint64(at.Unix()), Line: []byte("— " + s.Name + " " + s.Base64 + "\n"), id: s.Hash}, nil
}

// checkStrictBase64 refuses a second way to write a signature.
func checkStrictBase64(s note.Signature) error {
	if _, err := base64.StdEncoding.Strict().DecodeString(s.Base64); err != nil {
		return fmt.Errorf("proof: the signature of %s is not written as it must be: %w", s.Name, err)
	}
	return nil
}

// singleUseVerifiers is a list of keys that sign at most once: note.Open passes over a second
// signature of a key without a look at it.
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

// Verifier is what note.Open asks for each signature.
func (o singleUseVerifiers) Verifier(name string, id uint32) (note.Verifier, error) {
	v, err := o.Verifiers.Verifier(name, id)
	if err == nil && o.seen[keyName{name, id}] {
		return nil, fmt.Errorf("two signatures by one key of %s", name)
	}
	o.seen[keyName{name, id}] = true
	return v, err
}
