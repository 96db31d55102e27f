package consensus

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// question is what one validator asks another, one a stream, as a line of JSON.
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
}

type answer struct {
	Seen  *tx.Attestation `json:"seen,omitempty"`
	Hash  []byte          `json:"hash,omitempty"`
	Trace []uint64        `json:"trace,omitempty"`
	Keys  [][]byte        `json:"keys,omitempty"`
	// Signature of a snapshot's label.
	Signature []byte `json:"signature,omitempty"`
	// Term of an entry, 0 where it is not known.
	Term uint64 `json:"term,omitempty"`
	// Validators as the ledger lists them at Height.
	Validators []tx.Validator `json:"validators,omitempty"`
	Height     uint64         `json:"height,omitempty"`
	// Vitals and Refusal answer the questions of these names.
	Vitals  vitals           `json:"vitals,omitzero"`
	Refusal *snapshotRefusal `json:"refusal,omitempty"`
	// Missing says why the question has no answer here.
	Missing string `json:"missing,omitempty"`
}

const (
	askTimeout = 2 * time.Second
	// maxQuestionBytes and maxAnswerBytes bound what a peer can make this node
	// read; the longest question is a snapshot's configuration of voters, the longest
	// answer a trace of a full block.
	maxQuestionBytes = 64 << 10
	maxAnswerBytes   = 4 << 20
)

// ask puts one question to a peer.
func (n *Node) ask(ctx context.Context, to string, q question, a *answer) error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	conn, err := n.cfg.Network.Dial(ctx, to, askStream)
	if err != nil {
		return fmt.Errorf("consensus: ask %s: %w", to, err)
	}
	defer conn.Close()
	deadline, _ := ctx.Deadline()
	_ = conn.SetDeadline(deadline)
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	if err := json.NewEncoder(conn).Encode(q); err != nil {
		return fmt.Errorf("consensus: ask %s: %w", to, err)
	}
	if err := json.NewDecoder(io.LimitReader(conn, maxAnswerBytes)).Decode(a); err != nil {
		return fmt.Errorf("consensus: answer of %s: %w", to, err)
	}
	return nil
}

func (n *Node) answerQuestions(conn net.Conn) {
	defer conn.Close()
	var q question
	err := n.readRequest(conn, func() error {
		line, err := bufio.NewReader(io.LimitReader(conn, maxQuestionBytes)).ReadBytes('\n')
		return errors.Join(err, json.Unmarshal(line, &q))
	})
	if err != nil {
		return
	}
	_ = conn.SetDeadline(time.Now().Add(askTimeout))
	_ = json.NewEncoder(conn).Encode(n.answer(conn.RemoteAddr().String(), q))
}

func (n *Node) answer(from string, q question) (a answer) {
	switch {
	case q.Seen != "" && !strings.HasPrefix(q.Seen, from+"#"):
		a.Missing = "a voter's peer state is returned only to that voter"
	case q.Seen != "":
		n.verifyDeferred()
		if said, ok := n.memory.of(raft.ServerID(q.Seen)); ok {
			a.Seen = &said
		}
		if v, ok := n.known(from); ok && q.Report != nil && server(v).ID == raft.ServerID(q.Seen) && n.signed(v, q.Report) {
			n.memory.remember(server(v).ID, *q.Report)
		}
	case q.Vouch != nil:
		var err error
		if a.Signature, err = n.vouch(q.Vouch); err != nil {
			a.Missing = err.Error()
		}
	case q.Vitals:
		a.Vitals = n.vitalsFor(from)
	case q.Refusal:
		a.Refusal = n.refusals.tell(from)
	case q.Hash != nil:
		hash, ok, err := n.hashAt(*q.Hash)
		if err != nil || !ok {
			a.Missing = fmt.Sprintf("no hash at height %d: %v", *q.Hash, err)
			break
		}
		a.Hash = hash[:]
	case q.Keys && n.cfg.Keeper != nil:
		a.Keys = n.cfg.Keeper.PublicKeys()
	case q.Entry != 0:
		a.Term, _ = n.termOf(q.Entry)
	case q.Validators:
		var err error
		if a.Height, a.Validators, err = n.listedAt(); err != nil {
			a.Missing = err.Error()
		}
	case q.Trace != 0:
		t, ok, err := n.Ledger().Trace(q.Trace)
		if a.Trace = t.Transactions; err != nil || !ok {
			a.Missing = fmt.Sprintf("no trace of block %d: %v", q.Trace, err)
		}
	}
	return a
}

// hashAt is this replica's running hash at a height.
func (n *Node) hashAt(height uint64) (tx.ID, bool, error) { return n.Ledger().HashAt(height) }
