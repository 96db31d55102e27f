package chainkeeper

import (
	"bytes"
	"crypto"

	"carbonledger/tx"
)

func (k *Keeper) key(public []byte) (tx.PrivateKey, bool) {
	for _, key := range k.c.Keys {
		if bytes.Equal(key.Public().Key, public) {
			return key, true
		}
	}
	return tx.PrivateKey{}, false
}

// PublicKeys returns the cosigning keys and log keys that this validator can sign with.
func (k *Keeper) PublicKeys() (all [][]byte) {
	for _, key := range k.c.Keys {
		all = append(all, key.Public().Key)
	}
	return all
}

// CosignSigner returns the cosigning key that the ledger lists for this validator, or else the data directory's.
func (k *Keeper) CosignSigner() crypto.Signer {
	k.sync()
	k.mu.Lock()
	defer k.mu.Unlock()
	self, _ := k.listed(k.c.Self.Name)
	key, held := k.key(self.CosignKey)
	if !held {
		key, _ = k.key(k.c.Self.CosignKey)
	}
	return key.Signer()
}

// LogSigner returns the log's current key, or nil if this validator lacks it. It never waits for the disk.
func (k *Keeper) LogSigner() crypto.Signer {
	k.mu.Lock()
	defer k.mu.Unlock()
	current := k.own.Chain.Last().LogKey
	key, _ := k.key(current[:])
	return key.Signer()
}
