package node

import (
	"errors"
	"fmt"

	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/tx"
)

// CheckIdentity returns an error if the data directory lacks a key or does not match the genesis document f, or if the
// voters that it knows did not sign the validator-set update in c.Introduce. It also refuses DrillBug on a network
// without a script clock. It needs no passphrase.
func (c *Config) CheckIdentity(f *tx.Founding) error {
	self, err := datadir.ReadLine(c.Data)
	if err != nil {
		return err
	}
	return errors.Join(datadir.CheckKeys(c.Data, self), c.checkIdentity(f, self, false), c.checkLogKey(f, self),
		c.checkIntroduction(f), c.checkDrill(f))
}

func (c *Config) checkIntroduction(f *tx.Founding) error {
	if c.Introduce == "" {
		return nil
	}
	introduction, err := genesis.ReadIntroduction(c.Introduce)
	if err != nil {
		return err
	}
	trusted, _, err := c.storedValidators(f)
	if err != nil {
		return err
	}
	if _, err := introduction.Current(f.Hash, trusted); err != nil {
		return fmt.Errorf("node: --introduce %s: %w; or remove the setting, if this validator has caught up",
			c.Introduce, err)
	}
	return nil
}

// checkIdentity returns an error if the genesis document lists a validator with self's name but another incarnation
// (the random ID of a data directory). On the first start the node key must match too. Later it may have been rotated.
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
