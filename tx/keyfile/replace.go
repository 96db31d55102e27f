package keyfile

import (
	"carbonledger/tx"
	"carbonledger/tx/durable"
)

// Replace stores a key over an existing file in one rename: readers see the old file or the new one, whole.
func Replace(path string, key tx.PrivateKey, passphrase string, o Options) error {
	if key.External() {
		return durable.Replace(path, encodeLink(key.Public()), keyMode)
	}
	return ReplaceSecret(path, key.Public().String(), key.Secret(), passphrase, o)
}
