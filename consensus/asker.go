package consensus

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"net"
	"time"

	"carbonledger/consensus/internal/dispute"
	"carbonledger/consensus/internal/streampool"
	"carbonledger/internal/warning"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// question is a request from one validator to another, sent as a line of JSON. The field that is set selects the query.
type question struct {
	// Seen is the sender's own Raft server ID, and requests the last attestation that the receiver has kept for it.
	// Report is the sender's current attestation, for the receiver to keep. The rollback check sends both at startup.
	Seen   string          `json:"seen,omitempty"`
	Report *tx.Attestation `json:"report,omitempty"`
	// Hash asks for the running hash at a height.
	Hash *uint64 `json:"hash,omitempty"`
	// Entry requests the term of the Raft log entry with this index, and the evidence that the entry is committed.
	Entry uint64 `json:"entry,omitempty"`
	// Trace requests a digest of each transaction's writes in the block at this height.
	Trace uint64 `json:"trace,omitempty"`
	// Validators requests the validators that the receiver's ledger lists, and that ledger's height.
	Validators bool `json:"validators,omitempty"`
	// Keys requests the public keys of the cosigning keys and transparency-log keys that the receiver holds.
	Keys bool `json:"keys,omitempty"`
	// Vouch requests the receiver's signature of this snapshot label (index, term, configuration, height and hash).
	Vouch *tx.Snapshot `json:"vouch,omitempty"`
	// Vitals asks how long the receiver's local work takes, and whether it could continue without the sender.
	Vitals bool `json:"vitals,omitempty"`
	// Refusal asks why the receiver rejected the last snapshot that the sender sent it.
	Refusal bool `json:"refusal,omitempty"`
	// Standing requests the receiver's election state, including whether it has lost the leader.
	Standing bool `json:"standing,omitempty"`
	// Position requests the receiver's term and, from a leader, its last block, to confirm a linearizable read.
	Position bool `json:"position,omitempty"`
	// Health requests the receiver's warnings, examined to this depth. The zero value, Local, requests nothing.
	Health Depth `json:"health,omitempty"`
	// Testimony is the sender's signed evidence about conflicting histories, and requests the receiver's in return.
	Testimony *dispute.Testimony `json:"testimony,omitempty"`
}

// answer is a validator's reply to a question, sent as a line of JSON. Only the fields for that question are set.
type answer struct {
	// Seen is an attestation that the requester itself signed earlier: the persisted one for question.Seen, and the
	// highest one for question.Entry.
	Seen  *tx.Attestation `json:"seen,omitempty"`
	Hash  []byte          `json:"hash,omitempty"`
	Trace []uint64        `json:"trace,omitempty"`
	Keys  [][]byte        `json:"keys,omitempty"`
	// Signature is the responder's signature of the snapshot label in question.Vouch.
	Signature []byte `json:"signature,omitempty"`
	// Term is the term of the requested log entry, or 0 if it is unknown. Holding is the responder's evidence that the
	// entry is committed.
	Term    uint64         `json:"term,omitempty"`
	Holding commitEvidence `json:"holding,omitzero"`
	// Validators are the validators that the responder's ledger lists at Height.
	Validators []tx.Validator `json:"validators,omitempty"`
	Height     uint64         `json:"height,omitempty"`
	// Each of these fields is the reply to the field of the same name in question.
	Standing  *electionState    `json:"standing,omitempty"`
	Position  *readAnswer       `json:"position,omitempty"`
	Vitals    vitals            `json:"vitals,omitzero"`
	Health    *warning.Report   `json:"health,omitempty"`
	Refusal   *snapshotRefusal  `json:"refusal,omitempty"`
	Testimony dispute.Testimony `json:"testimony,omitzero"`
	// Input accompanies Trace. It is a digest of the input of execution: the block, and the running hash before it.
	Input []byte `json:"input,omitempty"`
	// Missing is the reason why the responder cannot answer the question. It is empty on success.
	Missing string `json:"missing,omitempty"`
	// More is set if the stream stays open for another question. An earlier release closes it after one answer.
	More bool `json:"more,omitempty"`
}

const (
	// askTimeout bounds one question to a peer, from dialling to reading the answer.
	askTimeout = 2 * time.Second
	// maxQuestionBytes and maxAnswerBytes bound the size of a request and of a reply that this node reads from a peer.
	// The longest question carries a snapshot's voter configuration, and the longest answer the trace of a full block.
	maxQuestionBytes = 64 << 10
	maxAnswerBytes   = 4 << 20
)

func newAsker(cfg *Config, life *lifecycle) *asker {
	dial := func(ctx context.Context, peer string) (net.Conn, error) {
		conn, err := cfg.Network.Dial(ctx, peer, askStream)
		if err != nil {
			return nil, err
		}
		return bindToContext(life.ctx, conn), nil
	}
	return &asker{cfg: cfg, streams: streampool.New(dial, 0)}
}

// asker is the client side of the request-reply protocol between validators. It sends a question to a peer, whose
// responder returns an answer.
type asker struct {
	cfg *Config

	// streams keeps idle streams to the peers open for later questions.
	streams *streampool.Pool
	// local answers a question that this node addresses to itself, without using the network.
	local func(from string, q question) answer
}

// ask sends q to the peer named to, and decodes the reply into a. It fails after askTimeout.
func (ak *asker) ask(ctx context.Context, to string, q question, a *answer) (err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	conn, _ := ak.streams.Take(to)
	if conn == nil {
		if conn, err = ak.streams.Dial(ctx, to); err != nil {
			return fmt.Errorf("consensus: ask %s: %w", to, err)
		}
	}
	keep := context.AfterFunc(ctx, func() {
		_ = conn.SetDeadline(time.Now())
		conn.Close()
	})
	if err := json.NewEncoder(conn).Encode(q); err != nil {
		return fmt.Errorf("consensus: ask %s: %w", to, err)
	}
	if err := readLine(conn, maxAnswerBytes, a); err != nil {
		return fmt.Errorf("consensus: answer of %s: %w", to, err)
	}
	if a.More && keep() {
		ak.streams.Put(conn)
	}
	return nil
}

// readLine reads one line of at most limit bytes, and decodes it as JSON into v. It may consume bytes beyond the
// newline, so the sender must send nothing more until it gets a reply.
func readLine(from io.Reader, limit int64, v any) error {
	line, err := bufio.NewReader(io.LimitReader(from, limit)).ReadBytes('\n')
	if err != nil {
		return err
	}
	return json.Unmarshal(line, v)
}

// askFunc returns a function, for use with poll, that sends q to the named validator. A question to this node is
// answered locally.
func (ak *asker) askFunc(ctx context.Context, q question) func(to string, a *answer) error {
	return func(to string, a *answer) error {
		if to != ak.cfg.Name {
			return ak.ask(ctx, to, q, a)
		}
		*a = ak.local(to, q)
		return nil
	}
}

// poll calls ask for all servers concurrently, and yields their answers as they arrive, until ctx ends. It skips the
// servers for which ask fails.
func poll(ctx context.Context, servers []raft.Server, ask func(to string, a *answer) error) iter.Seq2[raft.Server, answer] {
	type reply struct {
		from raft.Server
		answer
		err error
	}
	return func(yield func(raft.Server, answer) bool) {
		replies := make(chan reply, len(servers))
		for _, s := range servers {
			go func() {
				r := reply{from: s}
				r.err = ask(string(s.Address), &r.answer)
				replies <- r
			}()
		}
		for range servers {
			select {
			case r := <-replies:
				if r.err == nil && !yield(r.from, r.answer) {
					return
				}
			case <-ctx.Done():
				return
			}
		}
	}
}
