package consensus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// A snapshot replaces a replica's state, its log and Raft's configuration, so a forged one would replace the ledger. A
// validator that takes a snapshot asks a majority of the voters to sign its label (see labelOf). A validator that
// receives one refuses it without these signatures.

// signingTimeout is how long a majority of voters may take to execute the blocks in a new snapshot and sign it. After
// that the snapshot is abandoned, and attempted again later.
const signingTimeout = 30 * time.Second

// collectSignatures asks the voters to sign a snapshot's label, repeatedly, until a majority has signed. It returns the
// signatures by voter name, or errTooFewSignatures after signingTimeout.
func (sn *snapshotter) collectSignatures(ctx context.Context, label tx.Snapshot) (map[string][]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, signingTimeout)
	defer cancel()
	signed := map[string][]byte{}
	var why error
	for {
		voters := sn.validators.voters()
		type vote struct {
			name      string
			signature []byte
			err       error
		}
		votes := make(chan vote, len(voters))
		for _, v := range voters {
			go func() {
				if signed[v.Name] != nil {
					votes <- vote{v.Name, signed[v.Name], nil}
					return
				}
				signature, err := sn.requestSignature(ctx, v, &label)
				votes <- vote{v.Name, signature, err}
			}()
		}
		count := 0
		found := map[string][]byte{}
		var refusals error
		for range voters {
			v := <-votes
			if v.err != nil {
				refusals = errors.Join(refusals, v.err)
				continue
			}
			count++
			found[v.name] = v.signature
		}
		if signed = found; count > len(voters)/2 {
			return signed, nil
		}
		// A round that the deadline cut short would hide what the voters answered before.
		if deadline, _ := ctx.Deadline(); why == nil || time.Now().Before(deadline) {
			why = refusals
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: %d of %d voters signed entry %d: %w", errTooFewSignatures, count, len(voters), label.Index, why)
		case <-time.After(sn.cfg.Timing.Lease / 8):
		}
	}
}

var errTooFewSignatures = errors.New("consensus: no snapshot without a majority's signatures")

// requestSignature returns v's verified signature of a snapshot's label. If v is this node, it signs the label itself.
func (sn *snapshotter) requestSignature(ctx context.Context, v tx.Validator, label *tx.Snapshot) ([]byte, error) {
	if v.Name == sn.cfg.Name {
		return sn.cfg.Key.Sign(tx.SnapshotMessage(sn.cfg.Founding.Hash, label))
	}
	var a answer
	if err := sn.asker.ask(ctx, v.Name, question{Vouch: label}, &a); err != nil {
		return nil, err
	}
	if a.Missing != "" || !tx.VerifySnapshot(sn.cfg.Founding.Hash, label, a.Signature, v.NodeKey) {
		return nil, fmt.Errorf("consensus: %s does not sign: %s", v.Name, a.Missing)
	}
	return a.Signature, nil
}

// signLabel signs the label of a peer's snapshot if it matches this node's own history. It checks the height and the
// running hash against the ledger, and the last entry and the configuration against the log or the newest local
// snapshot.
func (sn *snapshotter) signLabel(s *tx.Snapshot) ([]byte, error) {
	hash, ok, err := sn.stores.hashAt(s.Height)
	if err != nil || !ok || !bytes.Equal(hash[:], s.Hash) {
		return nil, errors.Join(fmt.Errorf("consensus: the running hash of height %d is unknown here, or differs", s.Height), err)
	}
	r := sn.raft.running()
	if r == nil || !bytes.Equal(raft.EncodeConfiguration(r.GetConfiguration().Configuration()), s.Configuration) {
		return nil, errors.New("consensus: the local voter configuration differs")
	}
	own := raft.SnapshotMeta{}
	if all, err := sn.cfg.Snapshots.List(); err != nil {
		return nil, fmt.Errorf("consensus: list the snapshots: %w", err)
	} else if len(all) > 0 {
		own = *all[0]
	}
	if term, err := sn.history.termOf(s.Index); err != nil || term == 0 || term != s.Term {
		return nil, errors.Join(fmt.Errorf("consensus: entry %d is of term %d here", s.Index, term), err)
	}
	if height, err := sn.history.heightAfter(s.Index); err != nil || height != s.Height {
		return nil, errors.Join(fmt.Errorf("consensus: entry %d leaves height %d here", s.Index, height), err)
	}
	var e raft.Log
	if err := sn.cfg.Log.GetLog(s.ConfigurationIndex, &e); errors.Is(err, raft.ErrLogNotFound) &&
		own.ConfigurationIndex == s.ConfigurationIndex {
		e.Type = raft.LogConfiguration
		e.Data = raft.EncodeConfiguration(own.Configuration)
	} else if err != nil {
		return nil, fmt.Errorf("consensus: read the configuration of entry %d: %w", s.ConfigurationIndex, err)
	}
	if e.Type != raft.LogConfiguration || !bytes.Equal(e.Data, s.Configuration) {
		return nil, fmt.Errorf("consensus: entry %d is not this configuration here", s.ConfigurationIndex)
	}
	return sn.cfg.Key.Sign(tx.SnapshotMessage(sn.cfg.Founding.Hash, s))
}
