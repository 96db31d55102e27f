//go:build unix

package canary

import (
	"crypto/rand"

	"carbonledger/tx"
)

func init() {
	steps = append(steps, step{3, func(n *network) {
		key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
		must(n.t, err)
		proven, err := tx.ProveKey(n.domain, canary, key)
		must(n.t, err)
		n.send(canary, &tx.AddKey{Key: proven}, &tx.SetKeyLimit{
			Key: proven.Key, Amount: n.fen("limit of a key", "GetParty"), DayAmount: n.fen("daily limit of a key", "GetParty"),
		}, &tx.SetKeyRights{Key: proven.Key, Rights: uint32(tx.RightTrade)})
	}})
}
