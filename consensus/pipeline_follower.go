package consensus

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
	"golang.org/x/sync/semaphore"
)

// receivedFrames is one frame of an append stream, or several that were merged.
type receivedFrames struct {
	appendFrame
	// replies are owed for them, and size is their bytes.
	replies int
	size    int64
}

// serveAppends hands the frames of an append stream to the message filter. Those that arrive during a sync share the next one.
func (mf *messageFilter) serveAppends(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	from := conn.RemoteAddr().String()
	end, ok := mf.admitRaftStream(from)
	if !ok {
		return
	}
	defer end()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	arrived, room := make(chan *receivedFrames, 2*appendWindow), semaphore.NewWeighted(maxRequestBytes)
	go readFrames(ctx, conn, room, arrived)
	for f := <-arrived; f != nil; {
		var next *receivedFrames
		for waiting := len(arrived); waiting > 0 && next == nil; waiting-- {
			if next = <-arrived; f.merge(next) {
				next = nil
			}
		}
		if f.Append != nil {
			if !mf.deliverAppend(ctx, from, f.Append) {
				return
			}
			_ = conn.SetWriteDeadline(time.Now().Add(requestTime))
			if _, err := conn.Write(bytes.Repeat([]byte{appendAccepted}, f.replies)); err != nil {
				return
			}
		}
		if f.Notice != nil && !mf.deliverAppend(ctx, from, f.Notice) {
			return
		}
		room.Release(f.size)
		if f = next; f == nil {
			f = <-arrived
		}
	}
}

// deliverAppend passes a request to Raft, and reports whether it succeeded.
func (mf *messageFilter) deliverAppend(ctx context.Context, from string, m *raft.AppendEntriesRequest) bool {
	answer := make(chan raft.RPCResponse, 1)
	if !mf.deliver(ctx, from, raft.RPC{Command: m, RespChan: answer}) {
		return false
	}
	r := <-answer
	reply, ok := r.Response.(*raft.AppendEntriesResponse)
	return ok && r.Error == nil && reply.Success
}

// merge adds the next frame, unless its entries do not continue these.
func (f *receivedFrames) merge(next *receivedFrames) bool {
	if a, b := f.Append, next.Append; b != nil {
		if a == nil || len(a.Entries) == 0 || a.Term != b.Term || len(a.Entries)+len(b.Entries) > maxAppendEntries {
			return false
		}
		if last := a.Entries[len(a.Entries)-1]; last == nil || last.Index != b.PrevLogEntry || last.Term != b.PrevLogTerm {
			return false
		}
		a.Entries, a.LeaderCommitIndex = append(a.Entries, b.Entries...), b.LeaderCommitIndex
	}
	if f.Notice == nil || next.Notice != nil && next.Notice.PrevLogEntry > f.Notice.PrevLogEntry {
		f.Notice = next.Notice
	}
	f.replies, f.size = f.replies+next.replies, f.size+next.size
	return true
}

// readFrames reads ahead as far as there is room, until the stream ends or a frame is invalid.
func readFrames(ctx context.Context, conn net.Conn, room *semaphore.Weighted, arrived chan<- *receivedFrames) {
	defer close(arrived)
	from, decoder := bufio.NewReader(conn), codec.NewDecoderBytes(nil, frameFormat)
	for length := make([]byte, 4); ; {
		if _, err := io.ReadFull(from, length); err != nil {
			return
		}
		f := &receivedFrames{size: int64(binary.BigEndian.Uint32(length))}
		if f.size == 0 || f.size > maxRequestBytes || room.Acquire(ctx, f.size) != nil {
			return
		}
		raw := make([]byte, f.size)
		_ = conn.SetReadDeadline(time.Now().Add(requestTime))
		_, err := io.ReadFull(from, raw)
		_ = conn.SetReadDeadline(time.Time{})
		var parts valueCounter
		parts.begin()
		if decoder.ResetBytes(raw); err != nil || !parts.consume(raw) || decoder.Decode(&f.appendFrame) != nil {
			return
		}
		if f.Append != nil {
			if f.replies = 1; len(f.Append.Entries) > maxAppendEntries {
				return
			}
		}
		if f.Notice != nil && len(f.Notice.Entries) > 0 {
			return
		}
		select {
		case arrived <- f:
		case <-ctx.Done():
			return
		}
	}
}
