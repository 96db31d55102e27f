package consensus

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"math"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus/snapshots"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

func TestList(t *testing.T) {
	for _, list := range [][][]byte{{}, {{}}, {{1}, {}, {2, 3}}, pieces(1000, 700), {make([]byte, tx.MaxTransactionBytes)}} {
		var b bytes.Buffer
		w := bufio.NewWriter(&b)
		writeList(w, list)
		must(t, w.Flush())
		whole := bytes.Clone(b.Bytes())
		got, err := readList(bufio.NewReader(&b))
		must(t, err)
		if len(got) != len(list) {
			t.Fatalf("%d of %d pieces", len(got), len(list))
		}
		for i := range list {
			if !bytes.Equal(got[i], list[i]) {
				t.Errorf("piece %d is another", i)
			}
		}
		// Truncated input must give an error, never a shorter list.
		for at := 0; at < len(whole); at += max(1, len(whole)/97) {
			if _, err := readList(bufio.NewReader(bytes.NewReader(whole[:at]))); !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
				t.Errorf("%d of %d bytes: %v", at, len(whole), err)
			}
		}
	}
}

// endless is a reader that returns zeros without end, and counts the bytes read.
type endless struct{ n int }

func (e *endless) Read(p []byte) (int, error) {
	clear(p)
	e.n += len(p)
	return len(p), nil
}

// TestListLimits checks that a peer cannot make this node read or allocate more than a request may hold.
func TestListLimits(t *testing.T) {
	number := func(n uint32) []byte { return binary.BigEndian.AppendUint32(nil, n) }
	for name, head := range map[string][]byte{
		"count": number(math.MaxUint32), "one piece": append(number(1), number(tx.MaxTransactionBytes+1)...), "a huge piece": append(number(1), number(math.MaxUint32)...),
	} {
		tail := &endless{}
		_, err := readList(bufio.NewReader(io.MultiReader(bytes.NewReader(head), tail)))
		if !errors.Is(err, errMessageTooLarge) || tail.n > 1<<20 {
			t.Errorf("%s: %v after %d bytes", name, err, tail.n)
		}
	}
	var b bytes.Buffer
	b.Write(number(maxRequestBytes / tx.MaxTransactionBytes * 2))
	for range maxRequestBytes/tx.MaxTransactionBytes + 1 {
		b.Write(number(tx.MaxTransactionBytes))
		b.Write(make([]byte, tx.MaxTransactionBytes))
	}
	if _, err := readList(bufio.NewReader(&b)); !errors.Is(err, errMessageTooLarge) {
		t.Errorf("more than a request may hold: %v", err)
	}
}

func TestDecodeAnswer(t *testing.T) {
	encode := func(r tx.Receipt) []byte {
		b, err := r.Marshal()
		must(t, err)
		return b
	}
	accepted := encode(tx.Receipt{Height: 5, Position: 2})
	rejected := encode(tx.Receipt{Reason: tx.BadSignature, Operation: 1, Subject: "who", Have: 3, Want: 4})
	for _, test := range []struct {
		name string
		code byte
		list [][]byte
		want error
	}{
		{"receipts", codeReceipts, [][]byte{accepted, rejected}, nil},
		{"one receipt too few", codeReceipts, [][]byte{accepted}, ErrUnknownOutcome},
		{"one receipt too many", codeReceipts, [][]byte{accepted, accepted, accepted}, ErrUnknownOutcome},
		{"noise", codeReceipts, [][]byte{accepted, []byte("noise")}, ErrUnknownOutcome},
		{"no leader", codeNoLeader, nil, ErrNoLeader},
		{"overloaded", codeOverloaded, nil, ErrOverloaded},
		{"full", codeDiskFull, nil, ErrNoLeader},
		{"unknown", codeUnknown, nil, ErrUnknownOutcome},
		{"rejected without a reason", codeRejected, [][]byte{accepted}, ErrUnknownOutcome},
		{"rejected with noise", codeRejected, [][]byte{[]byte("noise")}, ErrUnknownOutcome},
		{"rejected without anything", codeRejected, nil, ErrUnknownOutcome},
		{"a code of the future", 99, nil, ErrUnknownOutcome},
	} {
		receipts, err := decodeAnswer(test.code, test.list, 2)
		if !errors.Is(err, test.want) || err == nil != (test.want == nil) {
			t.Errorf("%s: %v, want %v", test.name, err, test.want)
		}
		if err == nil && (receipts[0].Height != 5 || receipts[0].Position != 2 || receipts[1].Reason != tx.BadSignature) {
			t.Errorf("%s: %v", test.name, receipts)
		}
	}
	var r *tx.Rejection
	_, err := decodeAnswer(codeRejected, [][]byte{rejected}, 2)
	if !errors.As(err, &r) || r.Reason != tx.BadSignature || r.Operation != 1 || r.Subject != "who" || r.Have != 3 || r.Want != 4 {
		t.Errorf("a rejection: %v", err)
	}
}

func TestCheckSizes(t *testing.T) {
	var r *tx.Rejection
	if err := checkSizes([][]byte{{1}, make([]byte, tx.MaxTransactionBytes+1)}); !errors.As(err, &r) || r.Reason != tx.TooLarge || r.Want != tx.MaxTransactionBytes+1 {
		t.Errorf("a transaction that is too large: %v", err)
	}
	full := pieces(maxRequestBytes/tx.MaxTransactionBytes, tx.MaxTransactionBytes)
	if err := checkSizes(full); err != nil {
		t.Errorf("a full request: %v", err)
	}
	if err := checkSizes(append(full, make([]byte, tx.MaxTransactionBytes))); !errors.Is(err, ErrOverloaded) {
		t.Errorf("a request that is too large: %v", err)
	}
	if err := checkSizes(make([][]byte, maxRequestBytes/8+1)); !errors.Is(err, ErrOverloaded) {
		t.Errorf("too many transactions: %v", err)
	}
}

// deafPeers is a Network whose peers accept streams and never read from them, like a peer that has refused a snapshot.
type deafPeers struct{ Network }

func (deafPeers) Dial(context.Context, string, string) (net.Conn, error) {
	ours, _ := net.Pipe()
	return ours, nil
}

// TestUnreadSnapshot checks that sending a snapshot fails soon if the peer does not read it. Raft's own timeout for a
// gigabyte is eleven hours, during which it sends that peer nothing else.
func TestUnreadSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kept, err := snapshots.Open(vfs.NewMem(), "snapshots")
		must(t, err)
		n := newNode(Config{
			Network: deafPeers{}, Snapshots: kept, SnapshotBytesPerSecond: 32 << 20, Logger: slog.New(slog.DiscardHandler),
			Asleep: func() time.Duration { return 0 },
		}, emptyPersistedState(), tx.KnownVersion{})
		defer n.end()
		to := n.transport
		began := time.Now()
		err = to.InstallSnapshot("n2", "n2", &raft.InstallSnapshotRequest{Size: 1 << 30}, &raft.InstallSnapshotResponse{}, bytes.NewReader(make([]byte, 1<<20)))
		if took := time.Since(began); err == nil || took > 2*rpcTimeout {
			t.Errorf("after %v: %v", took, err)
		}
	})
}

// TestBookingOnTheWire checks that replies stay compatible with release 0e068f1e, which sends receipts without a
// Booking, and decodes each element of a reply as a plain receipt.
func TestBookingOnTheWire(t *testing.T) {
	receipt := tx.Receipt{Height: 7, Index: 9, Party: "bank"}
	plain, err := receipt.Marshal()
	must(t, err)
	for _, booking := range []Booking{BookingUnknown, BookingNew, BookingFound} {
		code, list := encodeAnswer([]Answer{{receipt, booking}}, nil)
		var older tx.Receipt
		must(t, older.Unmarshal(list[0]))
		if again, _ := older.Marshal(); !bytes.Equal(again, plain) {
			t.Errorf("an older follower reads %v", older)
		}
		got, err := decodeAnswer(code, append(list, plain), 2)
		must(t, err)
		if got[0].Booking != booking || got[1].Booking != BookingUnknown || got[0].Index != 9 {
			t.Errorf("sent %v: %+v", booking, got)
		}
	}
	fromOlderLeader := Answer{Receipt: receipt}
	fromOlderLeader.correctBooking(7, false)
	if fromOlderLeader.Booking != BookingFound {
		t.Errorf("a receipt that the follower had already: %v", fromOlderLeader.Booking)
	}
}
