//go:build unix

package binary

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// bytesCodec sends requests as they are, and reads no answer.
type bytesCodec struct{}

func (bytesCodec) Marshal(v any) ([]byte, error)   { return *v.(*[]byte), nil }
func (bytesCodec) Unmarshal(_ []byte, _ any) error { return nil }
func (bytesCodec) Name() string                    { return "proto" }

// usage is a process's peak memory in MiB and the processor time that it has used.
func usage(t testing.TB, pid int) (peak int, cpu time.Duration) {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(status)) {
		if size, is := strings.CutPrefix(line, "VmHWM:"); is {
			kib, err := strconv.Atoi(strings.Fields(size)[0])
			if err != nil {
				t.Fatal(err)
			}
			peak = kib >> 10
		}
	}
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		t.Fatal(err)
	}
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+2:]))
	for _, f := range fields[11:13] {
		ticks, err := strconv.Atoi(f)
		if err != nil {
			t.Fatal(err)
		}
		cpu += time.Duration(ticks) * 10 * time.Millisecond
	}
	return peak, cpu
}

// worstRequests are requests of nearly 4 MiB that cost most: keys that are empty, and proofs of keys
// that are false, by a stranger and by a party that exists.
func worstRequests(n *process.Network) map[string][]byte {
	request := func(party string, keys []tx.ProvenKey, signers ...tx.PrivateKey) []byte {
		open := tx.OpenAccount{Id: "x", Role: tx.KeyEmittingEntity, Name: "x", Keys: keys}
		var all api.SubmitRequest
		for i, size := 0, 0; ; i++ {
			raw, err := tx.NewTransaction(n.Founding.Hash, &tx.Body{ChainId: n.Founding.ChainID, Party: party, Reference: fmt.Sprint("w", i),
				Operations: []tx.Operation{{Operation: &tx.Operation_OpenAccount{OpenAccount: &open}}}}, signers...)
			if err != nil {
				n.T.Fatal(err)
			}
			if size += len(raw) + 8; size > 4<<20-1024 {
				break
			}
			all.Transactions = append(all.Transactions, raw)
		}
		b, err := all.Marshal()
		if err != nil {
			n.T.Fatal(err)
		}
		return b
	}
	seed := bytes.Repeat([]byte{7}, 32)
	stranger, err := tx.NewPrivateKey(tx.Ed25519, seed)
	if err != nil {
		n.T.Fatal(err)
	}
	other, err := tx.NewPrivateKey(tx.SM2, seed)
	if err != nil {
		n.T.Fatal(err)
	}
	empty, unproven := make([]tx.ProvenKey, 9_000), make([]tx.ProvenKey, 500)
	for i := range unproven {
		unproven[i] = tx.ProvenKey{Key: other.Public(), Proof: bytes.Repeat([]byte{1}, 64)}
	}
	party := n.Keys("ministry")[0]
	return map[string][]byte{
		"empty keys of a stranger": request("nobody", empty, stranger), "empty keys of a party": request("ministry", empty, party),
		"false proofs of a stranger": request("nobody", unproven, stranger), "false proofs of a party": request("ministry", unproven, party),
	}
}

// TestWorstRequests: whatever 20 addresses get into a validator of the largest and dearest
// requests, it stays small, stays in its term, and works for others.
func TestWorstRequests(t *testing.T) {
	n := process.Start(t, three())
	v := n.Leader()
	term := n.AwaitStatus(v, "a term", func(s *api.StatusResponse) bool { return s.Term > 0 }).Term
	for name, request := range worstRequests(n) {
		// The peak of opening its keys is another matter.
		if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", v.Process().PID()), []byte("5"), 0); err != nil {
			t.Fatal(err)
		}
		idle, before := usage(t, v.Process().PID())
		var all sync.WaitGroup
		const addresses, each = 20, 6
		for i := range addresses {
			dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, byte(1+i))}}
			conn, err := grpc.NewClient("passthrough:///"+v.API, grpc.WithTransportCredentials(insecure.NewCredentials()),
				grpc.WithContextDialer(func(ctx context.Context, to string) (net.Conn, error) { return dialer.DialContext(ctx, "tcp", to) }))
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			for range each {
				all.Go(func() {
					ctx, cancel := context.WithTimeout(t.Context(), process.Patience)
					defer cancel()
					var answer []byte
					// Refused one way or the other.
					if err := conn.Invoke(ctx, "/carbonledger.api.v1.Ledger/Submit", &request, &answer, grpc.ForceCodec(bytesCodec{}), grpc.Header(&metadata.MD{})); err == nil {
						t.Errorf("%s: it is answered", name)
					}
				})
			}
		}
		all.Wait()
		peak, after := usage(t, v.Process().PID())
		t.Logf("%s: peak %d MiB, %d before, %v of processor time a request", name, peak, idle, (after-before)/(addresses*each))
		if peak > 1024 {
			t.Errorf("%s: the validator took %d MiB", name, peak)
		}
	}
	if s := n.AwaitStatus(v, "that it serves", func(s *api.StatusResponse) bool { return s.Serving }); s.Term != term {
		t.Errorf("it is in term %d, was in %d", s.Term, term)
	}
	n.Does("ministry", "parameter", "set", "obligation.deadline.2030", "2031-12-31", "--from", "2099-01-01")
}
