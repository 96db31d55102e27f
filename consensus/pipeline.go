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

// appendFrame is sent as MessagePack after its length in four bytes. Either field may be nil.
type appendFrame struct {
	// Append is answered with the byte appendAccepted. Notice is handled after it, and is not answered.
	Append, Notice *raft.AppendEntriesRequest
}

const (
	appendAccepted = 1
	// appendWindow bounds the requests that await a reply.
	appendWindow = maxInFlight + 4
)

var frameFormat = &codec.MsgpackHandle{WriteExt: true}

// pipeline is the leader's end of an append stream.
type pipeline struct {
	t      *transport
	id     raft.ServerID
	target raft.ServerAddress
	conn   net.Conn

	// writing orders the frames.
	writing sync.Mutex
	encoder *codec.Encoder

	awaited  chan *appendCall
	answered chan raft.AppendFuture
	// closed is closed when Raft has left the pipeline, and ended when the stream has ended.
	closed, ended chan struct{}
}

// AppendEntriesPipeline returns a pipeline if the follower has caught up and a stream is ready. Raft asks again after
// each single request. In a pipeline it sends one batch for each new entry, which is too slow for catching up.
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

// sendNotice ignores failures: Raft's own requests find them, and newer terms too.
func (t *transport) sendNotice(id raft.ServerID, target raft.ServerAddress, notice *raft.AppendEntriesRequest) {
	if p, ok := t.pipelines.Load(target); !ok || p.(*pipeline).write(appendFrame{Notice: notice}) != nil {
		_ = t.NetworkTransport.AppendEntries(id, target, notice, new(raft.AppendEntriesResponse))
	}
}

// AppendEntries sends a request. Raft reads the outcome of each part from Consumer, and ignores the returned future.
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

// readReplies goes on after Close until all replies are in, so that a removed follower gets its last entries.
func (p *pipeline) readReplies() {
	defer close(p.ended)
	defer p.conn.Close()
	reply := make([]byte, 1)
	for call := range p.awaited {
		_ = p.conn.SetReadDeadline(time.Now().Add(rpcTimeout))
		_, err := io.ReadFull(p.conn, reply)
		call.response = raft.AppendEntriesResponse{Term: call.request.Term, Success: err == nil && reply[0] == appendAccepted}
		if p.t.appended(p.id, p.target, call.request, &call.response, err); !call.response.Success {
			return // not through Consumer, where Raft would count it as contact with the follower
		}
		select {
		case p.answered <- call:
		case <-p.closed:
		}
	}
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.answered }

// Close is called once, by the goroutine that calls AppendEntries.
func (p *pipeline) Close() error {
	p.t.pipelines.CompareAndDelete(p.target, p)
	close(p.closed)
	close(p.awaited)
	return nil
}

// appendCall is a request. Raft sees it only if it succeeded.
type appendCall struct {
	began    time.Time
	request  *raft.AppendEntriesRequest
	response raft.AppendEntriesResponse
}

func (c *appendCall) Error() error                          { return nil }
func (c *appendCall) Start() time.Time                      { return c.began }
func (c *appendCall) Request() *raft.AppendEntriesRequest   { return c.request }
func (c *appendCall) Response() *raft.AppendEntriesResponse { return &c.response }
