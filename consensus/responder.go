package consensus

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// responder is the server side of the request-reply protocol between validators. It passes each question from a peer to
// the component that can answer it.
type responder struct {
	cfg         *Config
	life        *lifecycle
	stores      *stores
	persisted   *persistedState
	history     *localHistory
	validators  *validatorSet
	requests    *requestReader
	refusals    *snapshotRefusals
	agreement   *agreement
	snapshotter *snapshotter
	bans        *banList
	watchdog    *watchdog
	failover    *failover
	reads       *currentReads
	arbiter     *arbiter
	health      *healthMonitor
}

// answerQuestions reads a peer's requests from an incoming stream and replies to them one at a time, until the stream
// ends or fails.
func (rs *responder) answerQuestions(conn net.Conn) {
	defer conn.Close()
	from := bufio.NewReader(conn)
	for {
		var q question
		if rs.requests.readRequest(conn, func() error { return readLine(from, maxQuestionBytes, &q) }) != nil {
			return
		}
		a := rs.answer(conn.RemoteAddr().String(), q)
		a.More = true
		_ = conn.SetWriteDeadline(time.Now().Add(askTimeout))
		if json.NewEncoder(conn).Encode(a) != nil {
			return
		}
		if _, err := from.Peek(1); err != nil {
			return
		}
	}
}

// answer returns the reply to q, which the authenticated validator named from has sent. An unknown question gets an
// empty answer.
func (rs *responder) answer(from string, q question) (a answer) {
	switch {
	case q.Seen != "" && !strings.HasPrefix(q.Seen, from+"#"):
		a.Missing = "a voter's peer state is returned only to that voter"
	case q.Seen != "":
		// Look up the kept attestation before the new one can replace it: the sender compares its data directory with
		// what it signed before this start.
		rs.agreement.verifyDeferred()
		if last, ok := rs.persisted.attestationOf(raft.ServerID(q.Seen)); ok {
			a.Seen = &last
		}
		v, ok := rs.validators.lookUp(from)
		if ok && q.Report != nil && server(v).ID == raft.ServerID(q.Seen) && rs.validators.signedBy(v, q.Report) {
			rs.persisted.keepAttestation(server(v).ID, *q.Report)
		}
	case q.Vouch != nil:
		var err error
		if a.Signature, err = rs.snapshotter.signLabel(q.Vouch); err != nil {
			a.Missing = err.Error()
		}
	case q.Testimony != nil:
		a.Testimony = rs.arbiter.answer(from, *q.Testimony)
	case q.Vitals:
		a.Vitals = rs.watchdog.vitalsFor(from)
	case q.Health != Local:
		a.Health = rs.health.healthReport(q.Health)
	case q.Refusal:
		a.Refusal = rs.refusals.take(from)
	case q.Hash != nil:
		hash, ok, err := rs.stores.hashAt(*q.Hash)
		if err != nil || !ok {
			a.Missing = fmt.Sprintf("no hash at height %d: %v", *q.Hash, err)
			break
		}
		a.Hash = hash[:]
	case q.Keys && rs.cfg.Keeper != nil:
		a.Keys = rs.cfg.Keeper.PublicKeys()
	case q.Entry != 0:
		a.Term, _ = rs.history.termOf(q.Entry)
		a.Holding = rs.history.commitEvidence(q.Entry)
		a.Seen = rs.agreement.highestAttestation(from)
	case q.Standing:
		if _, banned := rs.bans.of(from); !banned {
			a.Standing = rs.failover.electionState(rs.life.ctx)
		}
	case q.Position:
		var err error
		if a.Position, err = rs.reads.answer(); err != nil {
			a.Missing = err.Error()
		}
	case q.Validators:
		var err error
		if a.Height, a.Validators, err = rs.validators.readListAndHeight(); err != nil {
			a.Missing = err.Error()
		}
	case q.Trace != 0:
		t, ok, err := rs.stores.ledger().Trace(q.Trace)
		if a.Trace = t.Transactions; err != nil || !ok {
			a.Missing = fmt.Sprintf("no trace of block %d: %v", q.Trace, err)
		}
		if a.Input = rs.history.inputDigest(q.Trace); a.Input == nil {
			a.Missing = fmt.Sprintf("cannot read block %d", q.Trace)
		}
	}
	return a
}
