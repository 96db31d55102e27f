package keyfile

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime/debug"
	"strings"

	"carbonledger/internal/textfile"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"filippo.io/age"
	"filippo.io/age/armor"
)

var (
	// ErrPassphrase is returned if the passphrase does not decrypt the key.
	ErrPassphrase = errors.New("the passphrase does not open this key")
	// ErrNoKey is returned if a file is not a valid key file.
	ErrNoKey = errors.New("this is no carbonledger key file")
)

const (
	firstLine         = "carbonledger key v1"
	publicField       = "public: "
	protectedField    = "protected: "
	byPassphrase      = "passphrase"
	unprotected       = "no"
	bySigner          = "signer"
	keyMode           = 0o600
	maxFileBytes      = 16 << 10
	maxWorkFactor     = 22
	defaultWorkFactor = 18
)

// Options controls how a key is protected when it is written to a file.
type Options struct {
	// Unprotected stores the key unencrypted, without a passphrase. It is for tests and demonstrations.
	Unprotected bool
	// WorkFactor is the base-2 logarithm of scrypt's cost N. Zero means 18, with which decryption takes about a second.
	WorkFactor int
}

// Write stores key in a new file and syncs it. It never overwrites a file. A crash during Write can leave a truncated
// file, which Read rejects with ErrNoKey and which must be removed. For an external key, Write stores only a link with
// the public key: see Open.
func Write(path string, key tx.PrivateKey, passphrase string, o Options) error {
	if key.External() {
		return writeNew(path, encodeLink(key.Public()))
	}
	return WriteSecret(path, key.Public().String(), key.Secret(), passphrase, o)
}

// WriteSecret is like Write for a secret that is not a transaction key, such as a TLS key. public is one line of text
// that identifies the key, and is stored unencrypted.
func WriteSecret(path, public string, secret []byte, passphrase string, o Options) error {
	content, err := encode(public, secret, passphrase, o)
	if err != nil {
		return fmt.Errorf("keyfile: %s: %w", path, err)
	}
	return writeNew(path, content)
}

// ReplaceSecret is like WriteSecret, but atomically replaces an existing file: readers see either the old file or the
// new one.
func ReplaceSecret(path, public string, secret []byte, passphrase string, o Options) error {
	content, err := encode(public, secret, passphrase, o)
	if err != nil {
		return fmt.Errorf("keyfile: %s: %w", path, err)
	}
	if err := durable.Replace(path, content, keyMode); err != nil {
		return fmt.Errorf("keyfile: %w", err)
	}
	return nil
}

func encode(public string, key []byte, passphrase string, o Options) ([]byte, error) {
	var b bytes.Buffer
	secret := hex.EncodeToString(key) + "\n"
	if o.Unprotected {
		if passphrase != "" {
			return nil, errors.New("a passphrase is given for a key that is to be written without one")
		}
		fmt.Fprintf(&b, "%s\n%s%s\n%s%s\n%s", firstLine, publicField, public, protectedField, unprotected, secret)
		return b.Bytes(), nil
	}
	if passphrase == "" {
		return nil, errors.New("a key needs a passphrase")
	}
	recipient, err := age.NewScryptRecipient(passphrase)
	if err != nil {
		return nil, err
	}
	if o.WorkFactor == 0 {
		o.WorkFactor = defaultWorkFactor
	}
	if o.WorkFactor < 1 || o.WorkFactor > maxWorkFactor {
		return nil, fmt.Errorf("a work factor of %d: use 1 to %d; Read would refuse the key", o.WorkFactor, maxWorkFactor)
	}
	recipient.SetWorkFactor(o.WorkFactor)
	fmt.Fprintf(&b, "%s\n%s%s\n%s%s\n", firstLine, publicField, public, protectedField, byPassphrase)
	armored := armor.NewWriter(&b)
	w, err := age.Encrypt(armored, recipient)
	if err != nil {
		return nil, err
	}
	if _, err := io.WriteString(w, secret); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	if err := armored.Close(); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}

func writeNew(path string, content []byte) error {
	err := durable.Create(path, content, keyMode)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("keyfile: %s exists: a key is never overwritten; choose another name", path)
	}
	if err != nil {
		return fmt.Errorf("keyfile: %w", err)
	}
	return nil
}

// file is a parsed key file: the values of its plain-text header, and in rest the secret as it is stored.
type file struct {
	public    string
	protected bool
	link      bool
	rest      string
}

func open(path string) (file, error) {
	var f file
	info, err := os.Stat(path)
	if err != nil {
		return f, fmt.Errorf("keyfile: %w", err)
	}
	if info.Size() > maxFileBytes || !info.Mode().IsRegular() {
		return f, fmt.Errorf("keyfile: %s: %w", path, ErrNoKey)
	}
	if err := checkMode(path, info); err != nil {
		return f, err
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return f, fmt.Errorf("keyfile: %w", err)
	}
	lines := strings.SplitN(string(textfile.Tidy(textfile.DecodeIfText(content))), "\n", 4)
	if len(lines) != 4 || lines[0] != firstLine {
		return f, fmt.Errorf("keyfile: %s: %w", path, ErrNoKey)
	}
	public, ok1 := strings.CutPrefix(lines[1], publicField)
	protected, ok2 := strings.CutPrefix(lines[2], protectedField)
	if !ok1 || !ok2 || protected != byPassphrase && protected != unprotected && protected != bySigner {
		return f, fmt.Errorf("keyfile: %s: %w", path, ErrNoKey)
	}
	f.public, f.protected, f.rest = public, protected == byPassphrase, lines[3]
	f.link = protected == bySigner
	return f, nil
}

// ReadPublic reads the public key without a passphrase.
func ReadPublic(path string) (tx.PublicKey, error) {
	f, err := open(path)
	if err != nil {
		return tx.PublicKey{}, err
	}
	return publicKey(path, f.public)
}

func publicKey(path, text string) (tx.PublicKey, error) {
	public, err := tx.ParsePublicKey(text)
	if err != nil {
		return public, fmt.Errorf("keyfile: %s: %w", path, err)
	}
	return public, nil
}

// Protected reports whether the file needs a passphrase.
func Protected(path string) (bool, error) {
	f, err := open(path)
	return f.protected, err
}

// Read reads and decrypts the private key in a key file. It ignores passphrase if the key is unprotected.
func Read(path, passphrase string) (tx.PrivateKey, error) {
	text, secret, err := ReadSecret(path, passphrase)
	if err != nil {
		return tx.PrivateKey{}, err
	}
	public, err := publicKey(path, text)
	if err != nil {
		return tx.PrivateKey{}, err
	}
	key, err := tx.NewPrivateKey(public.Scheme, secret)
	if err != nil {
		return tx.PrivateKey{}, fmt.Errorf("keyfile: %s: %w", path, err)
	}
	if own := key.Public(); !own.Equal(&public) {
		return tx.PrivateKey{}, fmt.Errorf("keyfile: %s: its public line does not belong to its key: %w", path, ErrNoKey)
	}
	return key, nil
}

// ReadSecret returns the public line and the decrypted secret of a file that WriteSecret wrote. It does not check that
// the two match: that is up to the caller.
func ReadSecret(path, passphrase string) (public string, secret []byte, err error) {
	f, err := open(path)
	if err != nil {
		return "", nil, err
	}
	if f.link {
		return "", nil, fmt.Errorf("keyfile: %s: %w", path, ErrLink)
	}
	text := f.rest
	if f.protected {
		if text, err = decrypt(f.rest, passphrase); err != nil {
			return "", nil, fmt.Errorf("keyfile: %s: %w", path, err)
		}
	}
	if secret, err = hex.DecodeString(strings.TrimSpace(text)); err != nil {
		return "", nil, fmt.Errorf("keyfile: %s: %w", path, ErrNoKey)
	}
	return f.public, secret, nil
}

// decrypt decrypts an ASCII-armored age message with passphrase. scrypt needs 256 MiB at the default work factor.
// decrypt returns that memory to the OS at once, because a validator opens four keys in a row.
func decrypt(armored, passphrase string) (string, error) {
	defer debug.FreeOSMemory()
	identity, err := age.NewScryptIdentity(passphrase)
	if err != nil {
		return "", ErrPassphrase
	}
	identity.SetMaxWorkFactor(maxWorkFactor)
	r, err := age.Decrypt(armor.NewReader(strings.NewReader(armored)), identity)
	var wrong *age.NoIdentityMatchError
	if errors.As(err, &wrong) {
		return "", ErrPassphrase
	}
	if err != nil {
		return "", fmt.Errorf("%w (%w)", ErrNoKey, err)
	}
	secret, err := io.ReadAll(io.LimitReader(r, maxFileBytes))
	if err != nil {
		return "", fmt.Errorf("%w (%w)", ErrNoKey, err)
	}
	return string(secret), nil
}
