package datadir

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"carbonledger/node/internal/filetree"
	"carbonledger/node/internal/storeformat"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/keyfile"
)

const (
	lineFile        = "validator"
	incarnationFile = "incarnation"
	nodeKeyFile     = "node.key"
	cosignKeyFile   = "cosign.key"
	originKeyFile   = "origin.key"
	tlsKeyFile      = "tls.key"
	tlsFile         = "tls.pem"
	signerFile      = "signer"
	genesisFile     = "genesis.toml"
	lockFile        = "lock"
	refoundingFile  = "refounding.tx"
	begunFile       = "refounding-begun.tx"
	supersededFile  = "superseded.tx"
	conflictFile    = "conflict.tx"
	withdrawnDir    = "withdrawn"
)

// Options of Create.
type Options struct {
	Name, Site string
	// P2PAddress is the multiaddr under which the peers reach the node.
	P2PAddress string
	Passphrase string
	// Keys says how the key files are protected.
	Keys keyfile.Options
	// NodeKey and CosignKey are Ed25519 keys to use instead of new ones, or nil. The directory holds only a link to
	// an external key.
	NodeKey, CosignKey *tx.PrivateKey
}

// Create makes a data directory with a random incarnation and new keys, and
// returns the validator that it is. The directory must not exist, or be empty
// but for names such as lost+found and for empty directories of the stores.
// A crash before the public line is written leaves a directory that Open
// refuses and that is to be removed.
func Create(dir string, o Options) (tx.Validator, error) {
	v := tx.Validator{Name: o.Name, Site: o.Site, Address: o.P2PAddress}
	if err := o.checkKeys(); err != nil {
		return v, err
	}
	if err := makeEmpty(dir); err != nil {
		return v, err
	}
	incarnation := make([]byte, 32)
	if _, err := rand.Read(incarnation); err != nil {
		return v, fmt.Errorf("datadir: read randomness: %w", err)
	}
	sum := sha256.Sum256(incarnation)
	v.IncarnationSha256 = sum[:]
	if err := durable.Create(filepath.Join(dir, incarnationFile), incarnation, 0o600); err != nil {
		return v, fmt.Errorf("datadir: %w", err)
	}
	for _, k := range []struct {
		file   string
		public *[]byte
		given  *tx.PrivateKey
	}{{nodeKeyFile, &v.NodeKey, o.NodeKey}, {cosignKeyFile, &v.CosignKey, o.CosignKey}} {
		key, err := givenOrNew(k.given)
		if err != nil {
			return v, err
		}
		if err := keyfile.Write(filepath.Join(dir, k.file), key, o.Passphrase, o.Keys); err != nil {
			return v, err
		}
		*k.public = key.Public().Key
	}
	if err := createTLS(dir, &v, &o); err != nil {
		return v, err
	}
	// What this validator cosigned last: nothing yet. The file belongs in no
	// backup (see package publish).
	if err := durable.Create(filepath.Join(dir, signerFile), []byte(NewSigner), 0o600); err != nil {
		return v, fmt.Errorf("datadir: %w", err)
	}
	line := FormatLine(v)
	if _, err := ParseLine(line); err != nil {
		return v, err
	}
	if err := durable.Create(filepath.Join(dir, lineFile), []byte(line+"\n"), 0o600); err != nil {
		return v, fmt.Errorf("datadir: %w", err)
	}
	// The operator sends the line away: after this it survives a power cut.
	if err := durable.SyncDirectory(filepath.Dir(filepath.Clean(dir))); err != nil {
		return v, fmt.Errorf("datadir: %w", err)
	}
	return v, nil
}

// NewSigner is the content of the signer file of a validator that has cosigned
// nothing yet.
const NewSigner = "new\n"

func makeEmpty(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("datadir: %w", err)
	}
	entries, err := filetree.Entries(dir)
	if err != nil {
		return fmt.Errorf("datadir: %w", err)
	}
	for _, e := range entries {
		// A store may have a volume of its own, mounted or linked before the directory is initialised.
		if slices.Contains([]string{"state", "raft", "snapshots", "reads"}, e.Name()) {
			inside, err := filetree.Entries(filepath.Join(dir, e.Name()))
			if err != nil {
				return fmt.Errorf("datadir: %w", err)
			}
			if len(inside) == 0 {
				continue
			}
		}
		return fmt.Errorf("datadir: %s is not empty: a node's identity is never overwritten; choose another directory (it contains %s)", dir, e.Name())
	}
	// One that was there before may be open to others.
	if err := os.Chmod(dir, 0o700); err != nil {
		return fmt.Errorf("datadir: %w", err)
	}
	return nil
}

// ReadLine reads the validator that a directory is, without its secrets.
func ReadLine(dir string) (tx.Validator, error) {
	b, err := os.ReadFile(filepath.Join(dir, lineFile))
	if errors.Is(err, fs.ErrNotExist) {
		return tx.Validator{}, fmt.Errorf("datadir: %s is not a validator's data directory: make one with \"carbonledger init node --dir %s\"", dir, dir)
	}
	if err != nil {
		return tx.Validator{}, fmt.Errorf("datadir: %w", err)
	}
	v, err := ParseLine(strings.TrimSpace(string(b)))
	if err != nil {
		return v, fmt.Errorf("datadir: %s: %w", filepath.Join(dir, lineFile), err)
	}
	return v, nil
}

// CosignKeyFile is the file with the directory's cosigning key. It may be read
// while a node uses the directory.
func CosignKeyFile(dir string) string { return filepath.Join(dir, cosignKeyFile) }

// NodeKeyFile is the file with the directory's node key, which may be read meanwhile too.
func NodeKeyFile(dir string) string { return filepath.Join(dir, nodeKeyFile) }

// Protected reports whether the directory's keys need a passphrase.
func Protected(dir string) (bool, error) { return keyfile.Protected(SecretFile(dir)) }

// Dir is a data directory in use. Only one process has it at a time.
type Dir struct {
	path        string
	lock        *os.File
	validator   tx.Validator
	incarnation [32]byte
	keys        Keys
	extraKeys   []tx.PrivateKey
	certificate *tls.Certificate
}

// Open takes the directory's lock and reads its identity. The caller closes it.
func Open(dir, passphrase string) (*Dir, error) { return OpenWith(dir, passphrase, nil) }

// OpenWith is Open for a directory whose keys may be links to those of a signer. signer may be nil.
func OpenWith(dir, passphrase string, signer keyfile.Signer) (*Dir, error) {
	v, err := ReadLine(dir)
	if err != nil {
		return nil, err
	}
	d := &Dir{path: dir, validator: v}
	if err := d.takeLock(); err != nil {
		return nil, err
	}
	if err := d.readIdentity(passphrase, signer); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	if err := os.RemoveAll(UnusedKeysDir(dir)); err != nil {
		return nil, errors.Join(fmt.Errorf("datadir: %w", err), d.Close())
	}
	return d, nil
}

// Hold takes the directory's lock without its keys. The caller closes it.
func Hold(dir string) (*Dir, error) {
	v, err := ReadLine(dir)
	if err != nil {
		return nil, err
	}
	d := &Dir{path: dir, validator: v}
	return d, d.takeLock()
}

// takeLock holds a lock that ends with the process. The file says whose it is.
func (d *Dir) takeLock() error {
	if err := storeformat.Check(d.path); err != nil {
		return fmt.Errorf("datadir: %w", err)
	}
	path := filepath.Join(d.path, lockFile)
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("datadir: %w", err)
	}
	if err := durable.Lock(f); err != nil {
		if !durable.InUse(err) {
			return errors.Join(fmt.Errorf("datadir: lock %s: %w", path, err), f.Close())
		}
		// Empty for the moment between its lock and its number.
		holder, _ := io.ReadAll(io.LimitReader(f, 32))
		return errors.Join(fmt.Errorf("datadir: %s is in use by process %s: stop that node first", d.path, strings.TrimSpace(string(holder))), f.Close())
	}
	err = errors.Join(f.Truncate(0), writeAt(f, strconv.Itoa(os.Getpid())+"\n"))
	if err != nil {
		return errors.Join(fmt.Errorf("datadir: write %s: %w", path, err), f.Close())
	}
	d.lock = f
	return nil
}

// Inspect keeps nodes out of a directory, or of a copy of one, while somebody reads
// it. It changes nothing there; the caller closes it.
func Inspect(dir string) (io.Closer, error) {
	path := filepath.Join(dir, lockFile)
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return io.NopCloser(nil), nil // no node ever ran here
	}
	if err != nil {
		return nil, fmt.Errorf("datadir: %w", err)
	}
	if err := durable.LockShared(f); err != nil {
		if !durable.InUse(err) {
			return nil, errors.Join(fmt.Errorf("datadir: lock %s: %w", path, err), f.Close())
		}
		holder, _ := io.ReadAll(io.LimitReader(f, 32))
		return nil, errors.Join(fmt.Errorf("datadir: %s is in use by process %s: stop that node, or ask it: give the address of its API in place of its directory", dir, strings.TrimSpace(string(holder))), f.Close())
	}
	return f, nil
}

// StateDir is the directory of the ledger's stores in a data directory.
func StateDir(dir string) string { return filepath.Join(dir, "state") }

func writeAt(f *os.File, s string) error {
	_, err := f.WriteAt([]byte(s), 0)
	return err
}

func readIncarnation(dir string, v tx.Validator) ([]byte, error) {
	path := filepath.Join(dir, incarnationFile)
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("datadir: %w", err)
	}
	if sum := sha256.Sum256(b); len(b) != 32 || string(sum[:]) != string(v.IncarnationSha256) {
		return nil, fmt.Errorf("datadir: %s does not fit the public line beside it: restore both, "+
			"or make a new directory with init node and have it admitted", path)
	}
	return b, nil
}

func (d *Dir) readIdentity(passphrase string, signer keyfile.Signer) error {
	b, err := readIncarnation(d.path, d.validator)
	if err != nil {
		return err
	}
	copy(d.incarnation[:], b)
	for _, k := range []struct {
		file   string
		public []byte
		into   *tx.PrivateKey
	}{{nodeKeyFile, d.validator.NodeKey, &d.keys.Node}, {cosignKeyFile, d.validator.CosignKey, &d.keys.Cosign}} {
		path := filepath.Join(d.path, k.file)
		key, err := keyfile.Open(path, passphrase, signer)
		if err != nil {
			return err
		}
		if string(key.Public().Key) != string(k.public) {
			return notOwnKey(path)
		}
		*k.into = key
	}
	if err := d.readTLS(passphrase); err != nil {
		return fmt.Errorf("%w; \"carbonledger init tls --dir %s\" makes a new one", err, d.path)
	}
	if err := d.readExtraKeys(passphrase, signer); err != nil {
		return err
	}
	key, err := keyfile.Open(OriginKeyFile(d.path), passphrase, signer)
	if errors.Is(err, fs.ErrNotExist) && !errors.Is(err, tx.ErrSigner) {
		return nil
	}
	if err != nil {
		return err
	}
	if key.Public().Scheme != tx.Ed25519 {
		return fmt.Errorf("datadir: %s is no Ed25519 key", OriginKeyFile(d.path))
	}
	d.keys.Origin = key
	return nil
}

// OriginKeyFile is the file with the log's own key, the same on every validator.
func OriginKeyFile(dir string) string { return filepath.Join(dir, originKeyFile) }

// Path of the directory.
func (d *Dir) Path() string { return d.path }

// Name of the validator.
func (d *Dir) Name() string { return d.validator.Name }

// P2PAddress is the multiaddr of the public line.
func (d *Dir) P2PAddress() string { return d.validator.Address }

// Validator is the one that the public line describes.
func (d *Dir) Validator() tx.Validator { return d.validator }

// Incarnation is random and secret; its SHA-256 is public.
func (d *Dir) Incarnation() [32]byte { return d.incarnation }

// Certificate is the node's own for TLS.
func (d *Dir) Certificate() *tls.Certificate { return d.certificate }

// Signer is the file with what this validator cosigned last; Checkpoint the one
// with the newest checkpoint that it published.
func (d *Dir) Signer() string     { return filepath.Join(d.path, signerFile) }
func (d *Dir) Checkpoint() string { return filepath.Join(d.path, "checkpoint") }

// Reads is the directory of who read what.
func (d *Dir) Reads() string { return filepath.Join(d.path, "reads") }

// Evidence is a directory for what contradicts this validator's log.
func (d *Dir) Evidence() string { return filepath.Join(d.path, "evidence") }

// Genesis is where the genesis document is looked for.
func (d *Dir) Genesis() string { return GenesisFile(d.path) }

// GenesisFile is where it lies in a data directory.
func GenesisFile(dir string) string { return filepath.Join(dir, genesisFile) }

// RefoundingFile is the newest refounding of the network that the directory is of; there is
// none before the first. BegunFile is one that is being written into the directory: no node
// starts there before that is done. SupersededFile is one by which the register went on
// without this validator.
func RefoundingFile(dir string) string { return filepath.Join(dir, refoundingFile) }
func BegunFile(dir string) string      { return filepath.Join(dir, begunFile) }
func SupersededFile(dir string) string { return filepath.Join(dir, supersededFile) }

// ConflictFile holds another applied refounding with the same number as the directory's own.
func ConflictFile(dir string) string { return filepath.Join(dir, conflictFile) }

// WithdrawnFile holds a refounding that the operator has withdrawn in this directory.
func WithdrawnFile(dir string, id tx.ID) string {
	return filepath.Join(dir, withdrawnDir, id.String()+".tx")
}

// Withdrawn reports whether the operator has withdrawn a refounding in this directory.
func Withdrawn(dir string, id tx.ID) bool {
	_, err := os.Stat(WithdrawnFile(dir, id))
	return err == nil
}

// State, RaftLog and Snapshots are directories of the node's stores.
func (d *Dir) State() string     { return StateDir(d.path) }
func (d *Dir) RaftLog() string   { return filepath.Join(d.path, "raft") }
func (d *Dir) Snapshots() string { return filepath.Join(d.path, "snapshots") }

// Close gives the lock back.
func (d *Dir) Close() error {
	if err := d.lock.Close(); err != nil {
		return fmt.Errorf("datadir: close the lock: %w", err)
	}
	return nil
}
