package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"path/filepath"

	"carbonledger/internal/voterchain"
	"carbonledger/node/internal/chainkeeper"
	"carbonledger/node/internal/rostertls"
	"carbonledger/tx"
)

// openChain prepares the validator chain, and adds the signed list of validators to TLS handshakes.
func (n *Node) openChain(f *tx.Founding) {
	keys := append(n.dir.ExtraKeys(), n.dir.Keys().Cosign)
	if key := n.dir.Keys().Origin; key.Signer() != nil {
		keys = append(keys, key)
	}
	n.chain = chainkeeper.New(chainkeeper.Config{
		Self: n.dir.Validator(), Origin: cmp.Or(n.refounding.At(*f).LogOrigin, fmt.Sprintf("%x", n.network(f))),
		Beginning: voterchain.Beginning(f, n.refounding.Operation()), Keys: keys,
		File: filepath.Join(n.dir.Path(), "validators.json"), Gossip: n.host.Gossip, Logger: n.log,
	})
	plain := n.certificate
	n.certificate = func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		c, err := plain(hello)
		if err != nil {
			return nil, err
		}
		return rostertls.Append(hello, c, n.chain.Wrapped()), nil
	}
}

func (n *Node) keepChain() {
	if n.superseded.Load() != nil {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() { <-n.stopping; cancel() }()
	n.host.SetGossip(n.chain.Document, n.chain.Receive)
	n.chain.Run(ctx)
}

// ValidatorChain returns the encoded chain.
func (b *backend) ValidatorChain() []byte { return b.n.chain.Chain().Encode() }
