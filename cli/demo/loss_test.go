package demo

import (
	"context"
	"net"
	"testing"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	"carbonledger/cli/localnet"
	"carbonledger/node/api"
)

// lookups is a validator whose transaction {n} is in block n. It answers for at most limit further ids at once.
type lookups struct {
	api.LedgerServer
	limit int
}

func (l lookups) GetReceipt(_ context.Context, in *api.GetReceiptRequest) (*api.GetReceiptResponse, error) {
	out := &api.GetReceiptResponse{Found: in.Id[0] != 0, Id: in.Id, Block: uint64(in.Id[0])}
	for _, id := range in.MoreIds[:min(l.limit, len(in.MoreIds))] {
		out.MoreBlocks = append(out.MoreBlocks, uint64(id[0]))
	}
	return out, nil
}

func TestEveryLostOrMovedTransactionIsCounted(t *testing.T) {
	var played []acknowledged
	for range 400 {
		lost := acknowledged{[]byte{0}, 1}
		kept := acknowledged{[]byte{2}, 2}
		moved := acknowledged{[]byte{4}, 3}
		played = append(played, lost, kept, moved)
	}
	for _, limit := range []int{0, 6, lookupBatch} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		server := grpc.NewServer()
		api.RegisterLedgerServer(server, lookups{limit: limit})
		go func() { _ = server.Serve(listener) }()
		d := &demo{cmd: &cobra.Command{}, client: &api.Client{}, played: played}
		missing, err := d.missingAt(t.Context(), &localnet.Node{API: listener.Addr().String()})
		if err != nil || missing != 800 {
			t.Errorf("with answers of %d: %d missing and error %v, want 800", limit, missing, err)
		}
		server.Stop()
	}
}
