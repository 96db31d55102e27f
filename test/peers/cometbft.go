package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/cometbft/cometbft/rpc/client/http"
)

// cometBFT counts transactions of 200 bytes in the blocks of four validators, which keep them in
// the program's own example of a store. A block follows the one before at once.
func cometBFT(ctx context.Context, dir string, length time.Duration) (perSecond float64, err error) {
	program, err := build(ctx, dir, ".", "github.com/cometbft/cometbft/cmd/cometbft")
	if err != nil {
		return 0, err
	}
	const validators = 4
	ports, err := freePorts(2)
	if err != nil {
		return 0, err
	}
	// Each validator has an address of the loopback network, from 127.0.0.1 on.
	founded, err := exec.CommandContext(ctx, program, "testnet", "--v", fmt.Sprint(validators), "--o", dir,
		"--starting-ip-address", "127.0.0.1", "--p2p-port", fmt.Sprint(ports[0])).CombinedOutput()
	if err != nil {
		return 0, fmt.Errorf("%w\n%s", err, founded)
	}
	c := cluster{dir: dir}
	defer c.stop(&err)
	clients := make([]*http.HTTP, validators)
	for i := range validators {
		rpc := fmt.Sprintf("tcp://127.0.0.%d:%d", i+1, ports[1])
		cmd := exec.Command(program, "node", "--home", fmt.Sprintf("%s/node%d", dir, i), "--proxy_app", "kvstore", "--log_level", "error",
			"--p2p.laddr", fmt.Sprintf("tcp://127.0.0.%d:%d", i+1, ports[0]), "--rpc.laddr", rpc)
		cmd.Env = append(os.Environ(), "CMT_CONSENSUS_TIMEOUT_COMMIT=0s", "CMT_MEMPOOL_SIZE=20000", "CMT_MEMPOOL_RECHECK=false", "CMT_RPC_MAX_REQUEST_BATCH_SIZE=1000")
		if err := c.start(cmd); err != nil {
			return 0, err
		}
		if clients[i], err = http.New(rpc, "/websocket"); err != nil {
			return 0, err
		}
	}
	if err := await(ctx, "CometBFT makes blocks", func(ctx context.Context) error {
		s, err := clients[validators-1].Status(ctx)
		if err == nil && s.SyncInfo.LatestBlockHeight < 2 {
			err = errors.New("no block")
		}
		return err
	}); err != nil {
		return 0, err
	}
	return send(ctx, clients, length)
}

func send(ctx context.Context, clients []*http.HTTP, length time.Duration) (float64, error) {
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	defer all.Wait()
	defer cancel()
	failed := make(chan error, len(clients))
	for _, c := range clients {
		all.Go(func() {
			for ctx.Err() == nil {
				if err := errors.Join(awaitRoom(ctx, c), hand(ctx, c)); err != nil {
					failed <- err
					return
				}
			}
		})
	}
	var height, total int64
	return rate(ctx, length, failed, func(ctx context.Context) (int64, error) {
		s, err := clients[0].Status(ctx)
		if err != nil { // it closes a connection that was idle for ten seconds, maybe just now
			s, err = clients[0].Status(ctx)
		}
		if err != nil {
			return 0, err
		}
		for height < s.SyncInfo.LatestBlockHeight {
			// It answers with 20 blocks at most, the last ones first.
			to := min(height+20, s.SyncInfo.LatestBlockHeight)
			blocks, err := clients[0].BlockchainInfo(ctx, height+1, to)
			if err != nil {
				return 0, err
			}
			for _, b := range blocks.BlockMetas {
				total += int64(b.NumTxs)
			}
			height = to
		}
		return total, nil
	})
}

// awaitRoom returns when a validator has few transactions that no block has.
func awaitRoom(ctx context.Context, c *http.HTTP) error {
	for {
		waiting, err := c.NumUnconfirmedTxs(ctx)
		if err != nil || waiting.Total < 10_000 {
			return err
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// hand gives a validator 200 transactions in one request.
func hand(ctx context.Context, c *http.HTTP) error {
	batch := c.NewBatch()
	for range 200 {
		if _, err := batch.BroadcastTxAsync(ctx, []byte(rand.Text()+"="+strings.Repeat("v", 173))); err != nil {
			return err
		}
	}
	_, err := batch.Send(ctx)
	return err
}
