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

// receivedFrames is one frame that a follower has read from the leader's pipeline, or several consecutive frames merged
// into one.
type receivedFrames struct {
	appendFrame
	// replies is the number of acknowledgements that the leader expects for the frames.
	replies int
	// size is the frames' encoded length in bytes, which counts against the read-ahead limit.
	size int64
}

// serveAppends is the follower's end of a pipeline. It passes each frame through the message filter to Raft, and closes
// the stream at the first refusal. Frames that arrive during a log sync are merged, so that they share the next sync.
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

// deliverAppend passes a request through the message filter to Raft, and reports whether both accepted all of it.
func (mf *messageFilter) deliverAppend(ctx context.Context, from string, m *raft.AppendEntriesRequest) bool {
	answer := make(chan raft.RPCResponse, 1)
	if !mf.deliver(ctx, from, raft.RPC{Command: m, RespChan: answer}) {
		return false
	}
	r := <-answer
	reply, ok := r.Response.(*raft.AppendEntriesResponse)
	return ok && r.Error == nil && reply.Success
}

// merge appends next to f and keeps the later of their commit notices. It returns false, and changes nothing, if next's
// entries do not directly follow f's in the same term, or the total would exceed maxAppendEntries.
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

// readFrames decodes pipeline frames from conn and sends them to arrived. It acquires each frame's size from room,
// which limits the read-ahead; the receiver releases it. It closes arrived when the stream ends or a frame is invalid.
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
		decoder.ResetBytes(raw)
		if err != nil || !parts.consume(raw) || decoder.Decode(&f.appendFrame) != nil {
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
