package node

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"carbonledger/genesis"
	"carbonledger/internal/voterchain"
	"carbonledger/internal/warning"
	"carbonledger/node/datadir"
	"carbonledger/node/internal/chainkeeper"
	"carbonledger/node/internal/rostertls"
	"carbonledger/node/secure"
	"carbonledger/tx"
)

// rosterOrigin returns the name that identifies the network in its rosters (signed lists of validators): the
// transparency log's origin, or the network ID in hexadecimal if there is no log.
func rosterOrigin(f *tx.Founding, r *genesis.Refounding) string {
	return cmp.Or(r.At(*f).LogOrigin, fmt.Sprintf("%x", networkID(f, r)))
}

// storedValidators returns the newest validator set and public log key that the data directory's files record, without
// opening the ledger.
func (c *Config) storedValidators(f *tx.Founding) (validators []tx.Validator, logKey []byte, err error) {
	refounding, err := genesis.ReadRefounding(datadir.RefoundingFile(c.Data), f.Hash)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	first := voterchain.Beginning(f, refounding.Operation())
	validators, key := first.Validators, first.LogKey
	stored, _ := chainkeeper.Read(c.Data) // a running node restores what is damaged
	if r := stored.Roster; r != nil && r.Origin == rosterOrigin(f, refounding) {
		validators, key = r.Validators, r.Chain.Last().LogKey
	}
	return validators, key[:], nil
}

// checkLogKey fails if the data directory is that of a voter and lacks the log's current key.
// Such a node starts, but cannot lead.
func (c *Config) checkLogKey(f *tx.Founding, self tx.Validator) error {
	if f.LogOrigin == "" {
		return nil
	}
	validators, key, err := c.storedValidators(f)
	if err != nil {
		return err
	}
	votes := slices.ContainsFunc(validators, func(v tx.Validator) bool { return v.Name == self.Name && v.Voter })
	if votes && !datadir.HasLogKey(c.Data, key) {
		return errors.New(warning.NoLogKey(self.Name)[0].String())
	}
	return nil
}

// openChain creates the keeper of the validator chain (the signed history of voter sets). It also wraps n.certificate,
// so that a TLS handshake carries the signed list of validators, and a client that pins the node's own key gets that
// key.
func (n *Node) openChain(f *tx.Founding) {
	keys := append(n.dir.ExtraKeys(), n.dir.Keys().Cosign)
	if key := n.dir.Keys().Origin; key.Signer() != nil {
		keys = append(keys, key)
	}
	refoundings := 0
	if n.refounding != nil && f.LogOrigin != "" {
		refoundings = int(n.refounding.Number)
	}
	n.chain = chainkeeper.New(chainkeeper.Config{
		Self: n.dir.Validator(), Moved: n.dir.Moved(),
		Origin: rosterOrigin(f, n.refounding),
		HasLog: f.LogOrigin != "", Beginning: voterchain.Beginning(f, n.refounding.Operation()), Refoundings: refoundings,
		Keys: keys, Dir: n.dir.Path(), Gossip: n.host.Gossip, Logger: n.log,
	})
	plain := n.certificate
	n.certificate = func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		c, err := plain(hello)
		if err != nil {
			return nil, err
		}
		if n.config.TLSCert != "" && secure.WantsPinnedKey(hello, c, func() []tx.Validator { return n.pinnedAs(f) }) {
			c = n.dir.Certificate()
		}
		return rostertls.Append(hello, c, n.chain.Wrapped()), nil
	}
}

// pinnedAs returns the validator descriptors with this node's TLS key that a client of release 0e068f1e can know from
// the genesis document. That release cannot follow a forced recovery, so after one only the descriptors in the document
// itself count.
func (n *Node) pinnedAs(f *tx.Founding) []tx.Validator {
	all := slices.Clone(f.Validators)
	if n.refounding == nil {
		all = append(all, n.consensus.Validators()...)
	}
	own := n.dir.Validator().TlsKeySha256
	return slices.DeleteFunc(all, func(v tx.Validator) bool { return !bytes.Equal(v.TlsKeySha256, own) })
}

func (n *Node) keepChain() {
	if n.superseded.Load() != nil {
		return
	}
	ctx, cancel := n.untilStopping()
	defer cancel()
	n.host.SetGossip(n.chain.Document, n.chain.Receive)
	n.chain.Run(ctx)
}

// ValidatorChain returns the encoded validator chain: every voter set, each signed by a majority of the one before.
func (b *backend) ValidatorChain() []byte { return b.n.chain.Chain().Encode() }

// RecoveryLinks returns the encoded proofs that carry a client's trust across forced recoveries. signersSince is the
// log size at which the signers of the next recovery last changed, or 0 if no change is known.
func (b *backend) RecoveryLinks() (links []byte, signersSince uint64) {
	return b.n.chain.Links().Encode(), b.n.chain.SignersSince()
}
