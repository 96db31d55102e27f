package consensus

import (
	"encoding/binary"
	"io"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
)

// The append stream carries entries and commit notices, in order, to a follower that keeps up. The leader does not wait
// for one reply before it sends the next frame. Any refusal or failure ends the stream, and Raft goes back to single
// requests, which find the cause. See docs/adr/071-one-round-trip.md.

// appendFrame is one message on the stream that pipelines entries to a follower. It is sent as MessagePack, after its
// length in four big-endian bytes. Either field may be nil.
type appendFrame struct {
	// Append carries entries, and the follower acknowledges it with the byte appendAccepted. Notice is a commit notice,
	// which the follower handles after Append and does not answer.
	Append, Notice *raft.AppendEntriesRequest
}

const (
	// appendAccepted is the byte with which a follower acknowledges a pipelined request.
	appendAccepted = 1
	// appendWindow bounds the pipelined requests to one follower that await a reply.
	appendWindow = maxInFlight + 4
)

var frameFormat = &codec.MsgpackHandle{WriteExt: true}

// pipeline is the leader's end of an append stream, which sends entries to one follower without waiting for each reply.
// It implements raft.AppendPipeline.
type pipeline struct {
	t      *transport
	id     raft.ServerID
	target raft.ServerAddress
	conn   net.Conn

	// writing guards encoder and the writes to conn, so that frames go out in the order in which the commit notifier
	// saw them.
	writing sync.Mutex
	encoder *codec.Encoder

	// awaited queues the requests that await a reply, in the order in which they were sent.
	awaited chan *appendCall
	// answered passes the acknowledged requests to Raft.
	answered chan raft.AppendFuture
	// closed is closed when Raft calls Close, and ended when the stream has ended and no more replies are read.
	closed, ended chan struct{}
}

// AppendEntriesPipeline returns a pipeline if the follower has caught up and a stream to it is open. Otherwise it
// returns ErrPipelineReplicationNotSupported, and Raft asks again after its next single request. In a pipeline Raft
// sends one batch for each new entry, which is too slow for catching up.
func (t *transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	if r := t.raft.running(); r == nil || t.followers.stored(target)+maxAppendEntries <= r.LastIndex() {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	conn, _ := t.appendStreams.Take(string(target))
	if conn == nil {
		t.appendStreams.Fill(t.ctx, string(target), 1)
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	p := &pipeline{
		t: t, id: id, target: target, conn: conn, encoder: codec.NewEncoderBytes(nil, frameFormat),
		awaited: make(chan *appendCall, appendWindow), answered: make(chan raft.AppendFuture, 1),
		closed: make(chan struct{}), ended: make(chan struct{}),
	}
	t.pipelines.Store(target, p)
	go p.readReplies()
	return p, nil
}

// sendNotice sends a commit notice through the follower's pipeline, or else as a single request. It ignores errors and
// the reply: Raft's own requests detect a failed follower and a newer term.
func (t *transport) sendNotice(id raft.ServerID, target raft.ServerAddress, notice *raft.AppendEntriesRequest) {
	if p, ok := t.pipelines.Load(target); !ok || p.(*pipeline).write(appendFrame{Notice: notice}) != nil {
		_ = t.NetworkTransport.AppendEntries(id, target, notice, new(raft.AppendEntriesResponse))
	}
}

// AppendEntries sends a request, split by size, without waiting for the reply. It returns a nil future, because Raft
// reads each outcome from Consumer. It ends the pipeline if the follower lags by a full batch, the term is over, or
// this node has failed or has yielded because it is stalled.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, _ *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	behind := len(args.Entries) == maxAppendEntries
	if behind || p.t.silenced() || p.t.termOver(args) {
		return nil, raft.ErrPipelineShutdown
	}
	for _, part := range splitAppend(args) {
		select {
		case p.awaited <- &appendCall{began: time.Now(), request: part}:
		case <-p.ended:
			return nil, raft.ErrPipelineShutdown
		}
		if err := p.write(appendFrame{Append: part}); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// write sends one frame to the follower. If the frame has an AppendEntries request, write adds a commit notice (a
// message that raises the follower's commit index) when one is already safe. After an error the stream is closed.
func (p *pipeline) write(f appendFrame) error {
	p.writing.Lock()
	defer p.writing.Unlock()
	size := 512
	if f.Append != nil {
		f.Notice = p.t.commits.Sending(p.id, p.target, f.Append)
		for _, e := range f.Append.Entries {
			size += len(e.Data) + 128
		}
	}
	raw := make([]byte, 4, size)
	body := raw[4:]
	p.encoder.ResetBytes(&body)
	err := p.encoder.Encode(&f)
	if err == nil {
		binary.BigEndian.PutUint32(raw, uint32(len(body)))
		_, err = p.conn.Write(append(raw, body...))
	}
	if err != nil {
		p.conn.Close() // a part of the frame may have been sent
	}
	return err
}

// readReplies matches the follower's replies to the pipelined requests, and passes the successes to Raft. It closes the
// stream at the first failure. After Close it continues until all replies are in, so that a removed follower gets its
// last entries.
func (p *pipeline) readReplies() {
	defer close(p.ended)
	defer p.conn.Close()
	reply := make([]byte, 1)
	for call := range p.awaited {
		_ = p.conn.SetReadDeadline(time.Now().Add(rpcTimeout))
		_, err := io.ReadFull(p.conn, reply)
		call.response = raft.AppendEntriesResponse{Term: call.request.Term, Success: err == nil && reply[0] == appendAccepted}
		if p.t.appended(p.id, p.target, call.request, &call.response, err); !call.response.Success {
			return // Raft would count a failure that came through Consumer as contact with the follower
		}
		select {
		case p.answered <- call:
		case <-p.closed:
		}
	}
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.answered }

// Close ends Raft's use of the pipeline. The stream stays open until the outstanding replies are in. Raft calls Close
// once, on the goroutine that calls AppendEntries.
func (p *pipeline) Close() error {
	p.t.pipelines.CompareAndDelete(p.target, p)
	close(p.closed)
	close(p.awaited)
	return nil
}

// appendCall is a pipelined request and its response. It implements raft.AppendFuture, and is passed to Raft only if it
// succeeded.
type appendCall struct {
	began    time.Time
	request  *raft.AppendEntriesRequest
	response raft.AppendEntriesResponse
}

func (c *appendCall) Error() error                          { return nil }
func (c *appendCall) Start() time.Time                      { return c.began }
func (c *appendCall) Request() *raft.AppendEntriesRequest   { return c.request }
func (c *appendCall) Response() *raft.AppendEntriesResponse { return &c.response }
