package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/client/v3"
)

// The layout and the callers are those of TestThreeSites in test/campaign.
var sites = []string{"Wuhan", "Wuhan", "Shanghai", "Shanghai", "Beijing"}

const writeInterval, readInterval = 20 * time.Millisecond, 50 * time.Millisecond

// withDelay adapts a measurement between sites. It runs twice as long, because its few callers give few samples.
func withDelay(m measure) measure {
	return func(ctx context.Context, s settings) (figures, error) {
		if runtime.GOOS != "linux" {
			return nil, fmt.Errorf("the delay between sites is %w outside Linux", errAbsent)
		}
		s.length *= 2
		return m(ctx, s)
	}
}

var latencyLine = regexp.MustCompile(`latency: (\{.*\})`)

// receipts measures the time to a receipt with 30 ms between three sites.
func receipts(ctx context.Context, s settings) (figures, error) {
	cmd := goCommand(ctx, "test", "-C", root, "./test/campaign", "-count=1", "-v", "-run=^TestThreeSites$", "-lease=1s",
		"-latency="+s.length.String())
	cmd.Env = append(cmd.Env, "CARBONLEDGER_TEST_PROGRAM="+s.program)
	out, err := output(cmd)
	if err != nil {
		return nil, err
	}
	line := latencyLine.FindSubmatch(out)
	if line == nil {
		return nil, fmt.Errorf("the test printed no latency:\n%s", out)
	}
	return numbers(line[1])
}

// etcdAtSites measures the time of a put behind the same links. The leader's site has two members here too.
func etcdAtSites(ctx context.Context, s settings) (f figures, err error) {
	proxy, err := build(ctx, s.dir, root, "carbonledger/test/internal/link/proxy")
	if err != nil {
		return nil, err
	}
	c := cluster{dir: s.dir}
	defer c.stop(&err)
	members, err := startEtcd(ctx, &c, len(sites), true)
	if err != nil {
		return nil, err
	}
	var links []string
	var clients []*clientv3.Client
	for i, m := range members {
		client, err := etcdClient(m.client)
		if err != nil {
			return nil, err
		}
		defer client.Close()
		clients, links = append(clients, client), append(links, fmt.Sprintf("%s %d %s %s", sites[i], m.pid, m.advertised, m.peer))
	}
	if err := c.start(exec.Command(proxy, links...)); err != nil {
		return nil, err
	}
	term, err := electFirst(ctx, members, clients)
	if err != nil {
		return nil, err
	}
	from := time.Now().Add(warmUp)
	took, failures := make([][]float64, len(sites)), make([]error, len(sites))
	var all sync.WaitGroup
	for i, m := range members {
		all.Go(func() { took[i], failures[i] = callMember(ctx, m.client, term, from, from.Add(s.length)) })
	}
	all.Wait()
	if err := errors.Join(failures...); err != nil {
		return nil, err
	}
	f = figures{}
	for place, ms := range map[string][]float64{"leader_site": slices.Concat(took[:2]...), "elsewhere": slices.Concat(took[2:]...)} {
		if len(ms) == 0 {
			return nil, errors.New("no put was measured: use a larger --length")
		}
		f[place+"_count"], f[place+"_p50_ms"], f[place+"_p99_ms"] = float64(len(ms)), median(ms), percentile99(ms)
	}
	return f, nil
}

// electFirst moves the leadership to the first member, and returns its term.
func electFirst(ctx context.Context, members []etcdMember, clients []*clientv3.Client) (term uint64, err error) {
	err = await(ctx, "the first member of etcd leads", func(ctx context.Context) error {
		leader, err := leaderOf(ctx, members)
		if err != nil {
			return err
		}
		first, err := clients[0].Status(ctx, members[0].client)
		if err != nil {
			return err
		}
		if term = first.RaftTerm; leader == 0 {
			return nil
		}
		_, err = clients[leader].MoveLeader(ctx, first.Header.MemberId)
		return errors.Join(err, fmt.Errorf("member %d leads", leader))
	})
	return term, err
}

// callMember writes, reads and watches one key at a member, each over its own connection. It returns the milliseconds
// of the puts begun between two times.
func callMember(ctx context.Context, address string, term uint64, from, until time.Time) (took []float64, err error) {
	const key = "account"
	var writer, reader, watcher *clientv3.Client
	for _, client := range []**clientv3.Client{&writer, &reader, &watcher} {
		if *client, err = etcdClient(address); err != nil {
			return nil, err
		}
		defer (*client).Close()
	}
	ctx, cancel := context.WithDeadline(ctx, until.Add(time.Minute))
	defer cancel()
	go func() {
		for range watcher.Watch(ctx, key) {
		}
	}()
	read := make(chan error)
	go func() {
		read <- repeat(readInterval, until, func() error {
			_, err := reader.Get(ctx, key, clientv3.WithSerializable())
			return err
		})
	}()
	err = repeat(writeInterval, until, func() error {
		began := time.Now()
		put, err := writer.Put(ctx, key, strings.Repeat("v", valueSize))
		if err != nil || began.Before(from) {
			return err
		}
		if put.Header.RaftTerm != term {
			return errors.New("etcd held an election during the measurement: use an idle machine")
		}
		took = append(took, time.Since(began).Seconds()*1000)
		return nil
	})
	return took, errors.Join(err, <-read)
}

// repeat makes one call after another, at most one in each interval.
func repeat(interval time.Duration, until time.Time, call func() error) error {
	for tick := time.Tick(interval); time.Now().Before(until); <-tick {
		if err := call(); err != nil {
			return err
		}
	}
	return nil
}
