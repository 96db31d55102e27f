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

const etcdServer = "go.etcd.io/etcd/server/v3"

// valueSize is about the size of a signed transfer.
const valueSize = 200

// etcd measures single puts to the leader of three members.
func (l load) etcd(ctx context.Context, s settings) (f figures, err error) {
	c := cluster{dir: s.dir}
	defer c.stop(&err)
	members, err := startEtcd(ctx, &c, 3, false)
	if err != nil {
		return nil, err
	}
	leader, err := leaderOf(ctx, members)
	if err != nil {
		return nil, err
	}
	return l.puts(ctx, members[leader].client, s.length)
}

// etcdMember is a running member. It listens at client and peer, and the other members dial advertised.
type etcdMember struct {
	client, peer, advertised string
	pid                      int
}

// startEtcd starts the members. If they are proxied, the caller must forward their advertised addresses.
func startEtcd(ctx context.Context, c *cluster, count int, proxied bool) ([]etcdMember, error) {
	program, err := build(ctx, c.dir, ".", etcdServer)
	if err != nil {
		return nil, err
	}
	ports, err := freePorts(3 * count)
	if err != nil {
		return nil, err
	}
	address := func(i int) string { return fmt.Sprint("127.0.0.1:", ports[i]) }
	members, initial := make([]etcdMember, count), make([]string, count)
	for i := range members {
		m := etcdMember{client: address(i), peer: address(count + i), advertised: address(count + i)}
		if proxied {
			m.advertised = address(2*count + i)
		}
		members[i], initial[i] = m, fmt.Sprintf("m%d=http://%s", i, m.advertised)
	}
	for i, m := range members {
		cmd := exec.Command(program, "--name", fmt.Sprint("m", i), "--data-dir", fmt.Sprintf("%s/m%d", c.dir, i), "--log-level=error",
			"--listen-client-urls=http://"+m.client, "--advertise-client-urls=http://"+m.client, "--listen-peer-urls=http://"+m.peer,
			"--initial-advertise-peer-urls=http://"+m.advertised, "--initial-cluster", strings.Join(initial, ","))
		if err := c.start(cmd); err != nil {
			return nil, err
		}
		members[i].pid = cmd.Process.Pid
	}
	return members, nil
}

func etcdClient(address string) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: []string{address}, Logger: zap.NewNop()})
}

// leaderOf waits for a leader, and returns its index.
func leaderOf(ctx context.Context, members []etcdMember) (leader int, err error) {
	c, err := etcdClient(members[0].client)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	err = await(ctx, "etcd has a leader", func(ctx context.Context) error {
		for i, m := range members {
			s, err := c.Status(ctx, m.client)
			if err != nil {
				return err
			}
			if s.Leader == s.Header.MemberId {
				leader = i
				return nil
			}
		}
		return fmt.Errorf("none of %d members leads", len(members))
	})
	return leader, err
}

func (l load) puts(ctx context.Context, leader string, length time.Duration) (figures, error) {
	clients := make([]*clientv3.Client, l.connections)
	for i := range clients {
		var err error
		if clients[i], err = etcdClient(leader); err != nil {
			return nil, err
		}
		defer clients[i].Close()
	}
	ctx, cancel := context.WithCancel(ctx)
	var done atomic.Int64
	var counting atomic.Bool
	var all sync.WaitGroup
	failed := make(chan error, l.callers)
	latencies := make([][]float64, l.callers)
	value := strings.Repeat("v", valueSize)
	for i := range l.callers {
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
	perSecond, err := rate(ctx, length, failed, func() int64 {
		counting.Store(true)
		return done.Load()
	})
	cancel()
	all.Wait()
	return figures{speed: perSecond, p99: percentile99(slices.Concat(latencies...))}, err
}

// rate counts for a time, once the load has gone on for warmUp.
func rate(ctx context.Context, length time.Duration, failed <-chan error, count func() int64) (float64, error) {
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
	before := count()
	began := time.Now()
	if err := wait(length); err != nil {
		return 0, err
	}
	return float64(count()-before) / time.Since(began).Seconds(), nil
}
