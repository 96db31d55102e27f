//go:build unix

package binary

import (
	"bytes"
	"net"
	"path"
	"strings"
	"sync/atomic"
	"testing"

	"carbonledger/internal/envelope"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
)

type proxyCodec struct{}

func (proxyCodec) Name() string                  { return "proto" }
func (proxyCodec) Marshal(v any) ([]byte, error) { return *v.(*[]byte), nil }
func (proxyCodec) Unmarshal(data []byte, v any) error {
	*v.(*[]byte) = bytes.Clone(data)
	return nil
}

// falseValidator is a proxy that lists sessions of its choice as ended, reports every transaction as accepted, and
// edits proofs.
type falseValidator struct {
	sessions []tx.BiddingSession
	edit     func(*proof.Receipt)
	gotKey   atomic.Bool
}

func (f *falseValidator) start(n keptAuction) []*process.Validator {
	for _, s := range f.sessions {
		s.Seal.KeysDue = 1
	}
	conn, err := grpc.NewClient(n.Validators[0].API, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())
	n.must(err)
	server := grpc.NewServer(grpc.ForceServerCodec(proxyCodec{}), grpc.UnknownServiceHandler(func(_ any, s grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(s)
		sent, _ := metadata.FromIncomingContext(s.Context())
		var in, out []byte
		if err := s.RecvMsg(&in); err != nil {
			return err
		}
		if err := conn.Invoke(metadata.NewOutgoingContext(s.Context(), sent), method, &in, &out, grpc.ForceCodec(proxyCodec{})); err != nil {
			return err
		}
		out, err := f.answer(path.Base(method), in, out)
		if err != nil {
			return err
		}
		return s.SendMsg(&out)
	}))
	listener, err := net.Listen("tcp", process.Loopback(0))
	n.must(err)
	go server.Serve(listener)
	n.T.Cleanup(func() {
		server.Stop()
		conn.Close()
	})
	return []*process.Validator{{API: listener.Addr().String()}}
}

func (f *falseValidator) answer(method string, in, out []byte) ([]byte, error) {
	var request api.SubmitRequest
	var submitted api.SubmitResponse
	var proven api.GetProofResponse
	switch {
	case method == "ListSessions":
		return (&marketdata.ListSessionsResponse{Page: api.Page{Complete: true}, Sessions: f.sessions}).Marshal()
	case method == "Submit" && request.Unmarshal(in) == nil && submitted.Unmarshal(out) == nil:
		if d, err := tx.Decode(request.Transactions[0]); err != nil || d.Body.Operations[0].GetRevealSlotKey() != nil {
			f.gotKey.Store(true)
		}
		submitted.Receipts[0].Reason = tx.Accepted
		submitted.Receipts[0].Time += 24 * 3600 * 1000
		return submitted.Marshal()
	case method == "GetProof" && f.edit != nil && proven.Unmarshal(out) == nil:
		r, err := proof.ParseReceipt(proven.Receipt)
		if err != nil {
			return nil, err
		}
		f.edit(r)
		return (&api.GetProofResponse{Receipt: r.Encode(), Record: r.Record}).Marshal()
	}
	return out, nil
}

func (n keptAuction) wantNoKey(s *tx.BiddingSession, cause string, edit func(*proof.Receipt)) {
	n.T.Helper()
	f := &falseValidator{sessions: []tx.BiddingSession{*s}, edit: edit}
	f.sessions[0].Seal = new(*s.Seal)
	k := n.keeperAt(f.start(n), "registry")
	k.AwaitLog("turn failed")
	k.Kill()
	if f.gotKey.Load() || !strings.Contains(k.Log(), cause) {
		n.T.Errorf("want %q and no key; key sent: %t\n%s", cause, f.gotKey.Load(), k.Log())
	}
}

// invented returns a session with the key that the registry would publish for it.
func (n keptAuction) invented(day tx.Day, recovery uint32) *tx.BiddingSession {
	s := &tx.BiddingSession{Session: "A-1", Day: day, From: 600, Until: 630, Seal: &tx.SessionSeal{Recovery: recovery}}
	private := n.slotKey("registry", s.SlotID(n.Founding.Hash, s.Seal))
	s.Seal.Keepers = []tx.SlotKeeper{{Party: "registry", PublicKey: envelope.PublicKey(private)}}
	return s
}

func TestKeeperDistrustsValidator(t *testing.T) {
	t.Parallel()
	n := startKeptAuction(t, 1)
	n.announce("A-2")
	n.keeper("auditor")
	registry := n.keeperAt(append(new(falseValidator).start(n), n.Validators...), "registry") // the first hides all sessions
	short, ended := n.await("A-1", hasAllKeys), n.await("A-2", hasAllKeys)
	n.with("ministry", "registry", "auction amend A-1 --until 11:00 --document M --reason longer")
	long := n.await("A-1", hasAllKeys)
	registry.Kill()
	n.clock("10:30")
	confirm := &tx.Operation_ConfirmSlotEnd{ConfirmSlotEnd: &tx.ConfirmSlotEnd{Session: "A-2", Slot: ended.Seal.Slot}}
	id := n.Commit(n.Sign("registry", tx.Operation{Operation: confirm}))[0].Id
	out, err := n.Client("registry").GetProof(t.Context(), &api.GetProofRequest{Id: id})
	n.must(err)
	old, err := proof.ParseReceipt(out.Receipt)
	n.must(err)

	n.wantNoKey(long, "has not ended", nil)
	n.wantNoKey(short, tx.WrongSeal.Text(), nil)
	n.wantNoKey(n.invented(short.Day, 1), "is not of the log", nil)
	n.wantNoKey(long, "of another transaction", func(r *proof.Receipt) { *r = *old })
	n.wantNoKey(long, "confirm the end of A-1: proof:", func(r *proof.Receipt) {
		record, _ := tx.ReadRecord(r.Record)
		record.Receipt.Reason, record.Receipt.Subject = tx.Accepted, ""
		r.Record, _ = record.Marshal()
	})
	n.wantNoKey(ended, "lacks cosignatures", func(r *proof.Receipt) {
		r.Checkpoint = bytes.ReplaceAll(r.Checkpoint, []byte("/wuhan-1 "), []byte("/unknown "))
	})

	control := &falseValidator{sessions: []tx.BiddingSession{*ended}}
	n.keeperAt(control.start(n), "registry").AwaitLog("key revealed")
	if !control.gotKey.Load() {
		t.Error("the proxy does not notice a private key")
	}
}

func TestKeeperWaitsForItsOwnClock(t *testing.T) {
	t.Parallel()
	n := keptAuction{process.Start(t, one())}
	n.CLI.Run("keeper", "new-secret", n.Path("registry.secret")).Must()
	n.wantNoKey(n.invented(n.AwaitSame().Day.Next().Next(), 0), "by this machine's clock", nil)
}
