package api

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"carbonledger/internal/policytext"
	"carbonledger/internal/voterchain"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// copyBackend shows a Copy to its server.
type copyBackend struct {
	token string
	open  func() (View, error)
	// head is the copy's last block, and end says so in words.
	head tx.Head
	end  string
	// note is the signed form of checkpoint.
	note       []byte
	checkpoint proof.Checkpoint
	// recoveries counts the ledger's forced recoveries, and recovery is the signed transaction of the last one.
	recoveries uint32
	recovery   []byte
	voters     voterchain.Set
}

func newCopyBackend(c Copy) (*copyBackend, error) {
	checkpoint, err := policytext.Claimed(c.Checkpoint)
	if err != nil {
		return nil, err
	}
	v, err := c.View()
	if err != nil {
		return nil, err
	}
	b := &copyBackend{token: c.Token, open: c.View, head: v.Head(), note: c.Checkpoint, checkpoint: checkpoint}
	b.end = fmt.Sprintf("height %d, ledger time %s", b.head.Height, b.head.Time)
	validators, unlisted := v.Validators()
	b.voters.Voters = voterchain.VotersOf(validators)
	all, err := v.Refoundings()
	if err == nil && len(all) > 0 {
		last := all[len(all)-1]
		b.recoveries = last.Refound.Number
		b.recovery, _, err = v.Transaction(tx.ID(last.Id))
	}
	return b, errors.Join(unlisted, err, v.Close())
}

func (b *copyBackend) View(ctx context.Context, minHeight uint64) (View, error) {
	if err := b.WaitHeight(ctx, minHeight); err != nil {
		return nil, err
	}
	return b.open()
}

func (b *copyBackend) WaitHeight(_ context.Context, height uint64) error {
	if height > b.head.Height {
		return notOnCopy("the audited copy ends at " + b.end + ": for anything later, ask a validator or audit a newer copy")
	}
	return nil
}

func (b *copyBackend) Proof(_ context.Context, index uint64) (*proof.Receipt, error) {
	v, err := b.open()
	if err != nil {
		return nil, err
	}
	r := &proof.Receipt{Index: index, Checkpoint: b.note}
	r.Path, err = proof.Inclusion(index, b.checkpoint.Size, v.Nodes)
	unread := v.Entries(index, index+1, func(_ uint64, entry []byte) error {
		r.Record = bytes.Clone(entry)
		return nil
	})
	return r, errors.Join(err, unread, v.Close())
}

// ValidatorChain is empty if the validators have never changed.
func (b *copyBackend) ValidatorChain() []byte {
	_, text := voterchain.Cut(b.note)
	chain, err := voterchain.DecodeText(text)
	if err != nil {
		return nil
	}
	return chain.Encode()
}

// RecoveryLinks has no links unless the checkpoint carries them all. The client then warns that they are not verified.
func (b *copyBackend) RecoveryLinks() (links []byte, signersSince uint64) {
	if all, err := voterchain.LinksOf(b.note); err == nil && len(all) == int(b.recoveries) {
		links = all.Encode()
	}
	signers := voterchain.SignersOf(b.note)
	changed := signers[:max(len(signers)-1, 0)]
	return links, changed.Since(b.checkpoint.Origin, b.voters)
}

func (b *copyBackend) Status() StatusResponse                { return StatusResponse{Head: b.head, Serving: true} }
func (b *copyBackend) Refounding() (uint32, []byte)          { return b.recoveries, b.recovery }
func (*copyBackend) Hear([]byte) error                       { return nil }
func (*copyBackend) WaitSites(context.Context, uint64) error { return nil }
func (*copyBackend) Note(Read) error                         { return nil }

// No request reaches the remaining methods: see copyRefuses.

func (*copyBackend) Submit(context.Context, [][]byte) ([]tx.Receipt, error)         { return nil, errReadOnly }
func (*copyBackend) Reads(_, _ tx.Day, _ string, _ func(Read) bool) (string, error) { return "", nil }
func (*copyBackend) ReadBreaks() []string                                           { return nil }
func (*copyBackend) Attestations() []tx.Attestation                                 { return nil }
