package consensus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"carbonledger/internal/voterchain"
	"carbonledger/tx"
)

// checkKeys refuses a change that relies on a cosigning key or log key which the validators do not hold. Checkpoints
// would stop, and a voter set that cannot sign would break the validator chain permanently. With an error, it returns
// the index of the offending transaction in its request.
func (mb *membership) checkKeys(ctx context.Context, now clusterConfig, outcomes []clusterConfig) (position int, err error) {
	if mb.cfg.Keeper == nil {
		return 0, nil
	}
	held := sync.OnceValue(func() map[string][][]byte { return mb.heldKeys(ctx, now.validators) })
	lacks := func(name string, key []byte) bool {
		keys := mb.cfg.Keeper.PublicKeys()
		if name != mb.cfg.Name {
			keys = held()[name]
		}
		return !slices.ContainsFunc(keys, func(k []byte) bool { return bytes.Equal(k, key) })
	}
	logKey := mb.cfg.Keeper.Chain().Last().LogKey
	// publishes reports whether a running voter of m holds the current log key. An earlier release is assumed to.
	publishes := func(m clusterConfig) bool {
		if self, _ := named(m.validators, mb.cfg.Name); self.Voter && !lacks(self.Name, logKey[:]) {
			return true // no need to poll the peers
		}
		return slices.ContainsFunc(votersOf(m.validators), func(v tx.Validator) bool {
			keys, answered := held()[v.Name]
			return answered && keys == nil || !lacks(v.Name, logKey[:])
		})
	}
	for _, then := range outcomes {
		if mb.stores.ledger().Head().ProtocolVersion < 3 {
			then.logKey = nil // the ledger rejects it, with a reason that names the version
		}
		if then.logKey == nil && logKey != (voterchain.Key{}) && !publishes(then) && publishes(now) {
			return then.transaction, errors.New(`no running voter would hold the log's key: first install it with "carbonledger init log-key"`)
		}
		voters := votersOf(then.validators)
		var without []string
		for _, v := range voters {
			old, _ := named(now.validators, v.Name)
			// A validator with a new node key is not running, and checkRunning has counted it so.
			rotated := !bytes.Equal(old.CosignKey, v.CosignKey) && bytes.Equal(old.NodeKey, v.NodeKey)
			if (rotated || !old.Voter && held()[v.Name] != nil) && lacks(v.Name, v.CosignKey) {
				return then.transaction, fmt.Errorf(`%s is not running with this cosigning key: `+
					`start it, and use the line in the file "validator" of its data directory`, v.Name)
			}
			if then.logKey != nil && lacks(v.Name, then.logKey) {
				without = append(without, v.Name)
			}
		}
		running := func(name string) bool { _, answered := held()[name]; return answered }
		if slices.ContainsFunc(without, running) || len(voters)-len(without) <= len(voters)/2 {
			return then.transaction, fmt.Errorf(`this log key is not installed on %s: `+
				`run "carbonledger init log-key" there, and restart`, strings.Join(without, ", "))
		}
	}
	return 0, nil
}

// heldKeys polls the validators for the public cosigning keys and log keys that they hold, and returns them by name. A
// validator that does not reply has no entry, and the entry of one that runs an earlier release is nil.
func (mb *membership) heldKeys(ctx context.Context, validators []tx.Validator) map[string][][]byte {
	ctx, cancel := context.WithTimeout(ctx, reportWait/2)
	defer cancel()
	held := map[string][][]byte{mb.cfg.Name: mb.cfg.Keeper.PublicKeys()}
	for s, a := range poll(ctx, servers(validators), mb.asker.askFunc(ctx, question{Keys: true})) {
		held[string(s.Address)] = a.Keys
	}
	return held
}
