package api

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"

	"carbonledger/node/internal/extract"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// asOf is the height that a request asks for: one, or the newest whose ledger time
// is not after an instant; the view's own where neither is given. What it is like on a
// day that the ledger has not reached, nobody can say.
func asOf(v View, height uint64, at tx.Instant) (uint64, error) {
	now := v.Head()
	head := now.Height
	switch {
	case height != 0 && at != 0:
		return 0, badRequest("give a height or a time, not both")
	case height > head:
		return 0, badRequest("at_height: %d is above this node's height %d", height, head)
	case height != 0:
		return height, nil
	case at != 0 && at < v.Founded():
		return 0, badRequest("at_time: %s is before the founding, %s: give a later time", at, v.Founded())
	case at != 0 && at >= now.Time.Day().Next().Start():
		return 0, badRequest("at_time: %s is of a day that the ledger has not reached: its time is %s (at height %d)", at, now.Time, head)
	case at != 0:
		h, err := v.HeightAt(at)
		if err != nil {
			return 0, broken(err)
		}
		return h, nil
	}
	return head, nil
}

// proofWait bounds how long a proof may wait for its checkpoint.
const proofWait = 10 * time.Second

// prove returns the proof that the log has an entry. With an extract, that takes the entry's place.
func (s *Server) prove(ctx context.Context, index uint64, e *tx.Extract) (*proof.Receipt, error) {
	waiting, cancel := context.WithTimeout(ctx, proofWait)
	defer cancel()
	waiting, release := bounded(waiting)
	defer release()
	r, err := s.proofWithExtract(waiting, index, e)
	if err == nil {
		r.Checkpoint = readableCheckpoint(ctx, r.Checkpoint)
	}
	return r, err
}

func (s service) GetProof(ctx context.Context, in *GetProofRequest) (*GetProofResponse, error) {
	t, err := s.transaction(ctx, &GetTransactionRequest{Id: in.Id}, true)
	if err != nil {
		return nil, err
	}
	r, err := s.prove(ctx, t.Receipt.Index, t.Extract)
	if err != nil {
		return nil, err
	}
	return &GetProofResponse{Receipt: r.Encode(), Record: r.Record}, nil
}

func (s service) GetTransaction(ctx context.Context, in *GetTransactionRequest) (*GetTransactionResponse, error) {
	return s.transaction(ctx, in, false)
}

// transaction finds a transaction as its reader may see it. A proof depends on the extract even where the reader sent
// the transaction, and only the figures of a refusal are withheld.
func (s *Server) transaction(ctx context.Context, in *GetTransactionRequest, forProof bool) (*GetTransactionResponse, error) {
	id, err := wantID(in.Id)
	if err != nil {
		return nil, err
	}
	return read(ctx, s, in, in.MinHeight, func(v View, h uint64, who *access) (*GetTransactionResponse, error) {
		r, ok, err := v.Receipt(id)
		if err != nil {
			return nil, err
		}
		if ok {
			who.subject = who.about(r.Party)
		}
		sent, err := who.whole(r.Party) // of nobody where there is none
		touched := false
		if err == nil && !sent && ok {
			touched, err = v.Touched(who.party, r.Index)
		}
		if err != nil {
			return nil, err
		}
		// The same error whether it exists or not, so that the caller learns nothing from asking.
		if !sent && !touched {
			return nil, who.denied(v, "%s may read only transactions that it asked for or that touched it, and %s is none of them", who.party, id)
		}
		raw, stored, err := v.Transaction(id)
		if err != nil {
			return nil, err
		}
		if !ok || !stored {
			return nil, notFound(h, "transaction %s is not on the ledger", id)
		}
		if !sent {
			r.Work, r.Stored, r.Orders = 0, 0, nil
		}
		out := &GetTransactionResponse{Height: h, Transaction: raw, Receipt: r}
		if out.Extract, err = who.extractAt(r.Index); err != nil {
			return nil, err
		}
		if out.Extract != nil {
			if out.Receipt = *out.Extract.Receipt; !sent {
				out.Transaction, who.subject = nil, who.party
			}
			if !sent || forProof {
				return out, s.extractSupport(ctx, v).check()
			}
		}
		return out, nil
	})
}

// stateProof is what a query finds before a checkpoint is waited for.
type stateProof struct {
	epoch, entry uint64
	key, proof   []byte
	// root replaces the log entry that names the state root, if that holds a transaction too.
	root *tx.Extract
}

func (s service) GetStateProof(ctx context.Context, in *GetStateProofRequest) (*GetStateProofResponse, error) {
	if err := first(wantName("party", in.Party, maxPartyBytes), mayName("instrument", in.Instrument, maxCodeBytes)); err != nil {
		return nil, err
	}
	p, err := read(ctx, s.Server, in, 0, func(v View, _ uint64, who *access) (*stateProof, error) {
		if err := who.may(in.Party); err != nil {
			return nil, err
		}
		if err := instrumentOrBatch(v, in.Instrument); err != nil {
			return nil, err
		}
		height, err := asOf(v, in.AtHeight, in.AtTime)
		if err != nil {
			return nil, err
		}
		p := new(stateProof)
		left := v.EpochHeight
		if in.AtTime != 0 { // a day is asked for: its close, not what was asked for in between
			left = v.CloseHeight
		}
		if p.epoch, err = left(height); err != nil {
			return nil, noProof(err)
		}
		if p.entry, err = v.RootEntry(p.epoch); err != nil {
			return nil, noProof(fmt.Errorf("%w; ask again in a minute, or on a script clock after the next transaction", err))
		}
		switch {
		case in.Year != 0:
			p.key, p.proof, err = v.ProveObligation(p.epoch, in.Party, in.Year)
		case in.Instrument != "":
			p.key, p.proof, err = v.ProveHolding(p.epoch, in.Party, in.Instrument)
		default:
			p.key, p.proof, err = v.ProveStatement(p.epoch, in.Party)
		}
		if err != nil {
			return nil, err
		}
		if who.reach == all {
			return p, nil
		}
		// A proof of absence shows the neighbouring records, which are other parties'.
		absent, err := proof.Absence(p.proof)
		if err != nil {
			return nil, err
		}
		if absent {
			return nil, who.denied(v, "there is no such record of %s, and the proof of that shows others' records: ask an institution or an auditor", in.Party)
		}
		return p, p.rootFor(who, s.extractSupport(ctx, v))
	})
	if err != nil {
		return nil, err
	}
	return s.stateProofFile(ctx, p)
}

// ProvePublic returns the state proof of a public record at the newest state root. find returns the record's key.
func ProvePublic[V any](ctx context.Context, s *Server, in Request, find func(view V, height uint64) ([]byte, error),
) (*GetStateProofResponse, error) {
	type prover interface {
		View
		ProveState(epoch uint64, key []byte) ([]byte, proof.Hash, error)
	}
	p, err := Query(ctx, s, in, "", func(v prover, height uint64) (p *stateProof, err error) {
		view, ok := v.(V)
		if !ok {
			return nil, failure{code: codes.Unimplemented, reason: reasonFailed, text: "this server's backend cannot prove this record"}.err()
		}
		p = new(stateProof)
		if p.key, err = find(view, height); err != nil {
			return nil, err
		}
		early := failure{code: codes.FailedPrecondition, reason: reasonFailed, text: "no state root covers this record yet: " +
			"ask again after the close of the next trading day, or ask the registry to run take-state-root"}.err()
		// A root is in the log from the next block on.
		if p.epoch, err = v.EpochHeight(max(height, 1) - 1); err != nil {
			return nil, early
		}
		if p.entry, err = v.RootEntry(p.epoch); err != nil {
			return nil, noProof(err)
		}
		if p.proof, _, err = v.ProveState(p.epoch, p.key); err != nil {
			return nil, err
		}
		if absent, err := proof.Absence(p.proof); err != nil || absent { // such a proof would name its neighbours
			return nil, first(err, early)
		}
		return p, p.extractRoot(v)
	})
	if err != nil {
		return nil, err
	}
	return s.stateProofFile(ctx, p)
}

// extractRoot keeps the transaction out of the log entry that names the root.
func (p *stateProof) extractRoot(v View) error {
	return v.Entries(p.entry, p.entry+1, func(index uint64, entry []byte) (err error) {
		p.root, err = extract.Make(noDocuments{}, entry, extract.Request{Index: index})
		return err
	})
}

// rootFor is extractRoot, except under protocol version 1, where a verifier may not know extracts. There a public
// entry stays whole. So does a transaction of the party's own, but only for a client that may not know extracts
// itself, because a proof is passed on.
func (p *stateProof) rootFor(who *access, support extractSupport) error {
	if who.view.Head().ProtocolVersion > 1 {
		return p.extractRoot(who.view)
	}
	whole := false
	err := who.view.Entries(p.entry, p.entry+1, func(index uint64, entry []byte) (err error) {
		whole, err = who.readsWhole(index, entry, support == extractsRead)
		return err
	})
	if err != nil || whole {
		return err
	}
	return first(support.check(), p.extractRoot(who.view))
}

func (s *Server) stateProofFile(ctx context.Context, p *stateProof) (*GetStateProofResponse, error) {
	r, err := s.prove(ctx, p.entry, p.root)
	if err != nil {
		return nil, err
	}
	return &GetStateProofResponse{Height: p.epoch, File: (&proof.StateReceipt{Key: p.key, Proof: p.proof, Receipt: r}).Encode()}, nil
}

func noProof(err error) error {
	if gone := archived(err); gone != nil {
		return gone
	}
	return failure{code: codes.Unavailable, reason: reasonFailed, text: "there is no proof now: " + err.Error()}.err()
}

func (s service) ListStatement(ctx context.Context, in *ListStatementRequest) (*ListStatementResponse, error) {
	limit, err := wantLimit(in.Limit)
	if err := first(wantName("party", in.Party, maxPartyBytes), err); err != nil {
		return nil, err
	}
	var extracts []*tx.Extract // of the entries that have no record yet, in order
	out, err := read(ctx, s.Server, in, in.AtHeight, func(v View, _ uint64, who *access) (*ListStatementResponse, error) {
		if err := who.may(in.Party); err != nil {
			return nil, err
		}
		height, err := asOf(v, in.AtHeight, 0)
		if err != nil {
			return nil, err
		}
		out := &ListStatementResponse{Height: height}
		var entries []proof.StatementEntry
		if out.Size_, entries, err = v.StatementAt(height, in.Party, in.After, limit); err != nil {
			return nil, err
		}
		size := 0 // of whole records, which also bounds the work of the validators that sign extracts
		for _, e := range entries {
			one := StatementEntry{Index: e.Index, Puts: e.Puts}
			err := v.Entries(e.Index, e.Index+1, func(_ uint64, b []byte) error {
				one.Record = bytes.Clone(b)
				return nil
			})
			if err != nil {
				return nil, err
			}
			if size += len(one.Record) + len(one.Puts); size > chunkBytes && len(out.Entries) > 0 {
				break // the rest with the next request
			}
			own, err := who.extractOf(e.Index, one.Record)
			if err != nil {
				return nil, err
			}
			if own != nil {
				one.Record, extracts = nil, append(extracts, own)
			}
			out.Entries = append(out.Entries, one)
		}
		if len(extracts) > 0 {
			return out, s.extractSupport(ctx, v).check()
		}
		return out, nil
	})
	if err != nil {
		return nil, err
	}
	signed, err := s.signExtracts(ctx, extracts...)
	if err != nil {
		return nil, err
	}
	for i := range out.Entries {
		if e := &out.Entries[i]; e.Record == nil {
			if len(signed) == 0 { // time ran out: the rest with the next request
				out.Entries = out.Entries[:i]
				break
			}
			e.Record, signed = signed[0], signed[1:]
		}
	}
	return out, nil
}
