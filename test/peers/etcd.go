package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// etcd measures single puts of 200 bytes by so many callers to three members.
func etcd(ctx context.Context, dir string, length time.Duration, callers int) (f figures, err error) {
	program, err := build(ctx, dir, ".", "go.etcd.io/etcd/server/v3")
	if err != nil {
		return nil, err
	}
	const members = 3
	ports, err := freePorts(2 * members)
	if err != nil {
		return nil, err
	}
	url := func(i int) string { return fmt.Sprintf("http://127.0.0.1:%d", ports[i]) }
	var all, clients []string
	for i := range members {
		all, clients = append(all, fmt.Sprintf("m%d=%s", i, url(members+i))), append(clients, url(i))
	}
	c := cluster{dir: dir}
	defer c.stop(&err)
	for i := range members {
		if err := c.start(exec.Command(program, "--name", fmt.Sprint("m", i), "--data-dir", fmt.Sprintf("%s/m%d", dir, i), "--log-level", "error",
			"--listen-client-urls", url(i), "--advertise-client-urls", url(i), "--listen-peer-urls", url(members+i), "--initial-advertise-peer-urls", url(members+i),
			"--initial-cluster", strings.Join(all, ","))); err != nil {
			return nil, err
		}
	}
	leader, err := leaderOf(ctx, clients)
	if err != nil {
		return nil, err
	}
	return puts(ctx, leader, length, callers)
}

// leaderOf is the member that needs no other to take a put.
func leaderOf(ctx context.Context, members []string) (leader string, err error) {
	c, err := clientv3.New(clientv3.Config{Endpoints: members, Logger: zap.NewNop()})
	if err != nil {
		return "", err
	}
	defer c.Close()
	return leader, await(ctx, "etcd has a leader", func(ctx context.Context) error {
		for _, m := range members {
			s, err := c.Status(ctx, m)
			if err != nil {
				return err
			}
			if s.Leader == s.Header.MemberId {
				leader = m
				return nil
			}
		}
		return fmt.Errorf("none of %v leads", members)
	})
}

// puts spreads the callers over at most 16 connections.
func puts(ctx context.Context, leader string, length time.Duration, callers int) (figures, error) {
	clients := make([]*clientv3.Client, min(max(1, callers/16), 16))
	for i := range clients {
		var err error
		if clients[i], err = clientv3.New(clientv3.Config{Endpoints: []string{leader}, Logger: zap.NewNop()}); err != nil {
			return nil, err
		}
		defer clients[i].Close()
	}
	ctx, cancel := context.WithCancel(ctx)
	var done atomic.Int64
	var counting atomic.Bool
	var all sync.WaitGroup
	failed, latencies := make(chan error, callers), make([][]float64, callers)
	value := strings.Repeat("v", 200)
	for i := range callers {
		all.Go(func() {
			for ctx.Err() == nil {
				began := time.Now()
				if _, err := clients[i%len(clients)].Put(ctx, fmt.Sprintf("account/%06d", rand.IntN(accounts)), value); err != nil {
					failed <- err
					return
				}
				if done.Add(1); counting.Load() {
					latencies[i] = append(latencies[i], time.Since(began).Seconds()*1000)
				}
			}
		})
	}
	perSecond, err := rate(ctx, length, failed, func(context.Context) (int64, error) {
		counting.Store(true)
		return done.Load(), nil
	})
	cancel()
	all.Wait()
	return figures{speed: perSecond, p99: percentile99(slices.Concat(latencies...))}, err
}

// rate counts for a time, once the load has gone on for warmUp.
func rate(ctx context.Context, length time.Duration, failed <-chan error, count func(context.Context) (int64, error)) (float64, error) {
	wait := func(d time.Duration) error {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-failed:
			return err
		case <-time.After(d):
			return nil
		}
	}
	if err := wait(warmUp); err != nil {
		return 0, err
	}
	before, err := count(ctx)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	if err := wait(length); err != nil {
		return 0, err
	}
	after, err := count(ctx)
	return float64(after-before) / time.Since(began).Seconds(), err
}
