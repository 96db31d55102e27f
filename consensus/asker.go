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

// question is what one validator asks another, as a line of JSON.
type question struct {
	// Seen asks for the last report of the server with this id, whose report of today
	// is Report.
	Seen   string          `json:"seen,omitempty"`
	Report *tx.Attestation `json:"report,omitempty"`
	// Hash asks for the running hash at a height.
	Hash *uint64 `json:"hash,omitempty"`
	// Entry asks for the term of an entry of Raft's log.
	Entry uint64 `json:"entry,omitempty"`
	// Trace asks for a digest of the writes of each transaction of a block.
	Trace uint64 `json:"trace,omitempty"`
	// Validators asks for the ledger's list and its height.
	Validators bool `json:"validators,omitempty"`
	// Keys asks for the public halves of the cosigning keys and log keys that the validator holds.
	Keys bool `json:"keys,omitempty"`
	// Vouch asks for a signature of a snapshot's label.
	Vouch *tx.Snapshot `json:"vouch,omitempty"`
	// Vitals asks whether the peer could go on without the one who asks.
	Vitals bool `json:"vitals,omitempty"`
	// Refusal asks why the peer refused the last snapshot of the one who asks.
	Refusal bool `json:"refusal,omitempty"`
	// Standing asks whether the peer has lost the leader, and Position for its part in a round of reads.
	Standing bool `json:"standing,omitempty"`
	Position bool `json:"position,omitempty"`
	// Health asks for the peer's warnings.
	Health Depth `json:"health,omitempty"`
	// Testimony asks for the peer's in return.
	Testimony *dispute.Testimony `json:"testimony,omitempty"`
}

type answer struct {
	Seen  *tx.Attestation `json:"seen,omitempty"`
	Hash  []byte          `json:"hash,omitempty"`
	Trace []uint64        `json:"trace,omitempty"`
	Keys  [][]byte        `json:"keys,omitempty"`
	// Signature of a snapshot's label.
	Signature []byte `json:"signature,omitempty"`
	// Term of an entry, 0 where it is not known, and the evidence that the entry is committed.
	Term    uint64         `json:"term,omitempty"`
	Holding commitEvidence `json:"holding,omitzero"`
	// Validators as the ledger lists them at Height.
	Validators []tx.Validator `json:"validators,omitempty"`
	Height     uint64         `json:"height,omitempty"`
	// These answer the questions of the same names.
	Standing  *electionState    `json:"standing,omitempty"`
	Position  *readAnswer       `json:"position,omitempty"`
	Vitals    vitals            `json:"vitals,omitzero"`
	Health    *warning.Report   `json:"health,omitempty"`
	Refusal   *snapshotRefusal  `json:"refusal,omitempty"`
	Testimony dispute.Testimony `json:"testimony,omitzero"`
	// Input comes with Trace, and is a digest of what was executed: the block, and the running hash before it.
	Input []byte `json:"input,omitempty"`
	// Missing says why the question has no answer here.
	Missing string `json:"missing,omitempty"`
	// More: the stream takes another question. An earlier release closes it.
	More bool `json:"more,omitempty"`
}

const (
	askTimeout = 2 * time.Second
	// maxQuestionBytes and maxAnswerBytes bound what a peer can make this node
	// read; the longest question is a snapshot's configuration of voters, the longest
	// answer a trace of a full block.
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

// asker sends questions to peers. A responder answers them.
type asker struct {
	cfg *Config

	// streams stay open between questions.
	streams *streampool.Pool
	// local answers the questions that this node puts to itself.
	local func(from string, q question) answer
}

// ask puts one question to a peer.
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

// readLine decodes a line of JSON, after which the sender waits.
func readLine(from io.Reader, limit int64, v any) error {
	line, err := bufio.NewReader(io.LimitReader(from, limit)).ReadBytes('\n')
	if err != nil {
		return err
	}
	return json.Unmarshal(line, v)
}

// askFunc returns a function for poll that puts a question to any validator, this one included.
func (ak *asker) askFunc(ctx context.Context, q question) func(to string, a *answer) error {
	return func(to string, a *answer) error {
		if to != ak.cfg.Name {
			return ak.ask(ctx, to, q, a)
		}
		*a = ak.local(to, q)
		return nil
	}
}

// poll asks servers at the same time, and yields their answers as they arrive, until ctx ends. It skips failures.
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
