package consensus

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"testing"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
	"golang.org/x/sync/semaphore"

	"carbonledger/tx"
)

// replayedConn delivers recorded bytes, and has no deadlines.
type replayedConn struct {
	net.Conn
	content io.Reader
}

func (c replayedConn) Read(p []byte) (int, error)    { return c.content.Read(p) }
func (replayedConn) SetReadDeadline(time.Time) error { return nil }

// FuzzAppendFrames: the frames of an append stream stay within their limits, also when they are merged.
func FuzzAppendFrames(f *testing.F) {
	encode := func(after uint64) (body []byte) {
		entries := []*raft.Log{{Index: after + 1, Term: 2, Data: []byte("block")}}
		frame := appendFrame{
			Append: &raft.AppendEntriesRequest{Term: 2, PrevLogEntry: after, PrevLogTerm: 2, Entries: entries},
			Notice: &raft.AppendEntriesRequest{Term: 2, PrevLogEntry: after},
		}
		codec.NewEncoderBytes(&body, frameFormat).MustEncode(&frame)
		return body
	}
	genuine := encode(1)
	f.Add(genuine, encode(2))
	f.Add(genuine, []byte("\xdd\xff\xff\xff\xff")) // an array of four billion values
	f.Fuzz(func(t *testing.T, first, second []byte) {
		var stream []byte
		for _, body := range [][]byte{first, second} {
			stream = binary.BigEndian.AppendUint32(stream, uint32(len(body)))
			stream = append(stream, body...)
		}
		arrived := make(chan *receivedFrames, 2)
		readFrames(t.Context(), replayedConn{content: bytes.NewReader(stream)}, semaphore.NewWeighted(maxRequestBytes), arrived)
		frame := <-arrived
		if frame == nil {
			if bytes.Equal(first, genuine) {
				t.Error("a genuine frame is refused")
			}
			return
		}
		if next := <-arrived; next != nil && frame.merge(next) && frame.size != int64(len(first)+len(second)) {
			t.Errorf("merged frames of %d and %d bytes count as %d", len(first), len(second), frame.size)
		}
		if frame.Append != nil && len(frame.Append.Entries) > maxAppendEntries {
			t.Errorf("a frame has %d entries", len(frame.Append.Entries))
		}
		if frame.Notice != nil && len(frame.Notice.Entries) > 0 {
			t.Error("a commit notice has entries")
		}
	})
}

// FuzzForwardedAnswer checks the decoding of the leader's answer to forwarded transactions: an accepted list has only
// one encoding, and the answer has either a receipt for each transaction or an error.
func FuzzForwardedAnswer(f *testing.F) {
	receipts := []Answer{{Receipt: tx.Receipt{Height: 7}, Booking: BookingFound}}
	for _, err := range []error{
		nil, ErrOneSite, ErrNoLeader, &Refused{0, &tx.Rejection{Reason: tx.Malformed}},
		&Later{Party: "plant", After: time.Second}, &Later{Party: "plant", executed: 1},
	} {
		code, list := encodeAnswer(receipts, err)
		var sent bytes.Buffer
		if err := sendList(&sent, list); err != nil {
			f.Fatal(err)
		}
		f.Add(code, sent.Bytes())
	}
	f.Fuzz(func(t *testing.T, code byte, received []byte) {
		list, err := readList(bufio.NewReader(bytes.NewReader(received)))
		if err != nil {
			return
		}
		var again bytes.Buffer
		if err := sendList(&again, list); err != nil || !bytes.HasPrefix(received, again.Bytes()) {
			t.Fatalf("the list encodes differently: %v", err)
		}
		answers, err := decodeAnswer(code, list, 1)
		if err == nil && len(answers) != 1 || err != nil && err.Error() == "" {
			t.Fatalf("one transaction gets %d receipts, and the error %v", len(answers), err)
		}
	})
}

// FuzzSnapshotLabel checks the decoding of what a leader sends before a snapshot's files: readSnapshotHead reads
// nothing beyond the first line, and an accepted Raft configuration has only one encoding.
func FuzzSnapshotLabel(f *testing.F) {
	servers := []raft.Server{{ID: "n1", Address: "wuhan-1"}, {Suffrage: raft.Nonvoter, ID: "n2", Address: "beijing-1"}}
	f.Add(raft.EncodeConfiguration(raft.Configuration{Servers: servers}))
	f.Add([]byte(`{"index":9,"height":7,"hash":"AAAA","vouchers":{"wuhan-1":"AAAA"}}` + "\nfiles"))
	f.Fuzz(func(t *testing.T, received []byte) {
		stream := bytes.NewReader(received)
		line, _, err := readSnapshotHead(stream)
		if err == nil && len(line)+stream.Len() != len(received) {
			t.Errorf("a head of %d bytes leaves %d of %d", len(line), stream.Len(), len(received))
		}
		servers, err := decodeServers(received)
		if err == nil && !bytes.Equal(raft.EncodeConfiguration(raft.Configuration{Servers: servers}), received) {
			t.Error("an accepted configuration encodes differently")
		}
	})
}
