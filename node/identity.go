package node

import (
	"errors"
	"fmt"

	"carbonledger/node/datadir"
	"carbonledger/tx"
)

// CheckIdentity refuses a data directory that lacks a key, or that belongs to another network. It needs no passphrase.
func (c *Config) CheckIdentity(f *tx.Founding) error {
	self, err := datadir.ReadLine(c.Data)
	if err != nil {
		return err
	}
	return errors.Join(datadir.CheckKeys(c.Data, self), c.checkIdentity(f, self, false), c.checkLogKey(f, self))
}

// checkIdentity refuses a data directory that is not the one which genesis
// names: its incarnation is another's, or its node key before the first start. Later, keys can be rotated.
func (c *Config) checkIdentity(f *tx.Founding, self tx.Validator, firstStart bool) error {
	for _, v := range f.Validators {
		otherKey := firstStart && string(v.NodeKey) != string(self.NodeKey)
		if v.Name == self.Name && (otherKey || string(v.IncarnationSha256) != string(self.IncarnationSha256)) {
			return fmt.Errorf("node: genesis names the validator %s with a node key or incarnation that differs from that in %s: "+
				"use the data directory of that line, or a genesis made with this one's line; "+
				"after a lost disk make a directory with a new name and have it admitted", v.Name, c.Data)
		}
	}
	return nil
}
