package ceremony

import (
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/user"
	"slices"
	"strconv"

	"carbonledger/tx"

	"github.com/oasisprotocol/curve25519-voi/primitives/x25519"
)

// Service is a process that reads the ledger with a view-only key of an institution.
type Service struct {
	// Person marks the service's key in the genesis document.
	Person string
	// roles are those of the institutions that may run it.
	roles []tx.Role
	// user is the system user of the packaged unit.
	user string
	// peer is the service with which it shares the export token.
	peer string
}

// Services are the services by their names on the command line.
var Services = map[string]Service{
	"backup":    {"Backup", []tx.Role{tx.Auditor}, "carbonledger", "documents"},
	"documents": {"Documents", []tx.Role{tx.Registry, tx.Auditor}, "carbonledger-documents", "backup"},
}

// Key returns the service's key in a genesis document, or nil if it has none.
func (s Service) Key(f *tx.Founding) (key *tx.PublicKey, err error) {
	for _, p := range f.Parties {
		for _, k := range p.Keys {
			if k.Person != s.Person || !slices.Contains(s.roles, p.Role) {
				continue
			}
			if key != nil {
				return nil, fmt.Errorf(`several keys are for %s: found the network with one, and add others with "key add"`,
					s.Person)
			}
			key = &k.Key
		}
	}
	return key, nil
}

// ExportToken returns the secret that the backup and the document service share, or nil if the document lacks the
// other service. Each derives it by X25519 from its own key and the other's public key, so it never travels.
func (s Service) ExportToken(f *tx.Founding, own tx.PrivateKey) ([]byte, error) {
	peer, err := Services[s.peer].Key(f)
	if err != nil || peer == nil {
		return nil, err
	}
	point, valid := x25519.EdPublicKeyToX25519(peer.Key)
	if !valid || own.Scheme() != tx.Ed25519 || own.External() {
		return nil, errors.New(`both services need Ed25519 key files: create them with "carbonledger init service"`)
	}
	scalar := x25519.EdPrivateKeyToX25519([]byte(ed25519.NewKeyFromSeed(own.Secret())))
	shared, err := x25519.X25519(scalar, point)
	if err != nil {
		return nil, err
	}
	token, err := hkdf.Key(sha256.New, shared, f.Hash[:], "carbonledger export token v1", 32)
	return fmt.Appendf(nil, "%x\n", token), err
}

// Own gives a file to the service's user, if root runs the command on a machine that has this user.
func (s Service) Own(path string) error {
	u, err := user.Lookup(s.user)
	if err != nil || os.Geteuid() != 0 {
		return nil
	}
	id, err := strconv.Atoi(u.Uid)
	if err != nil {
		return err
	}
	return os.Lchown(path, id, -1)
}
