package p2p

import (
	stdcrypto "crypto"
	"crypto/ed25519"
	"errors"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/crypto/pb"
)

// identity returns the host's private key in libp2p's form. It wraps Config.Signer if that is set.
func (c *Config) identity() (crypto.PrivKey, error) {
	if c.Signer == nil {
		return crypto.UnmarshalEd25519PrivateKey(c.Key)
	}
	raw, ok := c.Signer.Public().(ed25519.PublicKey)
	if !ok {
		return nil, errors.New("it is not an Ed25519 key")
	}
	public, err := crypto.UnmarshalEd25519PublicKey(raw)
	return signerKey{c.Signer, public}, err
}

// signerKey adapts a crypto.Signer to libp2p's PrivKey. The private key cannot be exported.
type signerKey struct {
	signer stdcrypto.Signer
	public crypto.PubKey
}

func (k signerKey) Type() pb.KeyType         { return pb.KeyType_Ed25519 }
func (k signerKey) GetPublic() crypto.PubKey { return k.public }
func (k signerKey) Raw() ([]byte, error)     { return nil, errors.New("the key cannot be exported") }

func (k signerKey) Sign(message []byte) ([]byte, error) {
	return k.signer.Sign(nil, message, stdcrypto.Hash(0))
}

func (k signerKey) Equals(other crypto.Key) bool {
	private, ok := other.(crypto.PrivKey)
	return ok && k.public.Equals(private.GetPublic())
}
