//go:build linux

package campaign

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"carbonledger/test/internal/link"
	"carbonledger/test/process"
)

var etcdProgram = flag.String("etcd", "", "path of the etcd server for TestOutages; test/peers builds it")

// etcdPatience bounds each request to etcd, and its shutdown. It is longer than etcd's own request timeout of 7 s.
const etcdPatience = 10 * time.Second

// etcdCluster is etcd in TestOutages, with its default timing. It is used through its JSON gateway, so that this module
// does not depend on etcd.
type etcdCluster struct {
	t       *testing.T
	primary string
	members []*etcdMember
	// initial is the value of --initial-cluster.
	initial []string
	http    *http.Client
}

type etcdMember struct {
	name, site, url string
	flags           []string
	process         atomic.Pointer[process.Process]
}

// pid returns 0 while the member is down.
func (m *etcdMember) pid() int {
	p := m.process.Load()
	if p == nil || !p.Running() {
		return 0
	}
	return p.PID()
}

func startEtcdCluster(t *testing.T, primary string) cluster {
	if *etcdProgram == "" {
		t.Skip("etcd is measured only with -etcd")
	}
	client := &http.Client{Timeout: etcdPatience, Transport: &http.Transport{MaxIdleConnsPerHost: 16}}
	c := &etcdCluster{t: t, primary: primary, http: client}
	links := newLinks(t)
	var all []int
	for i, site := range process.FiveSites() {
		advertised, actual := process.FreeAddress(t), process.FreeAddress(t)
		m := &etcdMember{name: fmt.Sprint("etcd-", i), site: site, url: "http://" + process.FreeAddress(t)}
		m.flags = []string{
			"--name", m.name, "--data-dir", t.TempDir(), "--log-level", "fatal",
			"--listen-client-urls", m.url, "--advertise-client-urls", m.url,
			"--listen-peer-urls", "http://" + actual, "--initial-advertise-peer-urls", "http://" + advertised,
		}
		proxy, err := links.Add(link.Member{Site: site, Advertised: advertised, Actual: actual, PID: m.pid})
		must(t, err)
		t.Cleanup(func() { _ = proxy.Close() })
		c.members = append(c.members, m)
		c.initial = append(c.initial, m.name+"=http://"+advertised)
		all = append(all, i)
	}
	c.start(all...)
	return c
}

func (c *etcdCluster) call(ctx context.Context, member int, path string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.members[member].url+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", path, response.Status)
	}
	return json.NewDecoder(response.Body).Decode(out)
}

func (c *etcdCluster) ready(member int) error {
	response, err := c.http.Get(c.members[member].url + "/readyz")
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return nil
}

// election returns the leader that all running members follow, and each member's ID.
func (c *etcdCluster) election() (leader int, ids []string, err error) {
	ids = make([]string, len(c.members))
	var followed []string
	for i, m := range c.members {
		if m.pid() == 0 {
			continue
		}
		var status struct {
			Leader string
			Header struct {
				ID string `json:"member_id"`
			}
		}
		err = c.call(c.t.Context(), i, "/v3/maintenance/status", struct{}{}, &status)
		if err != nil {
			return 0, nil, err
		}
		ids[i] = status.Header.ID
		followed = append(followed, status.Leader)
	}
	followed = slices.Compact(followed)
	if len(followed) != 1 || followed[0] == "" || !slices.Contains(ids, followed[0]) {
		return 0, nil, fmt.Errorf("the members %q follow %q", ids, followed)
	}
	return slices.Index(ids, followed[0]), ids, nil
}

func (c *etcdCluster) leader() int {
	return process.Await(c.t, "a leader of etcd", func() (int, error) {
		leader, _, err := c.election()
		return leader, err
	})
}

func (c *etcdCluster) start(members ...int) {
	for _, i := range members {
		m := c.members[i]
		flags := slices.Concat(m.flags, []string{"--initial-cluster", strings.Join(c.initial, ",")})
		m.process.Store(process.Runner{T: c.t, Program: *etcdProgram}.Spawn(m.name, flags...))
	}
	for _, i := range members {
		process.Until(c.t, c.members[i].name+" is ready", func() error { return c.ready(i) })
	}
	c.leader()
	if c.primary != "" {
		process.Until(c.t, "the primary site leads", c.moveLeaderToPrimary)
	}
}

// moveLeaderToPrimary is the nearest that etcd has to a primary site. It returns nil if that site already leads.
func (c *etcdCluster) moveLeaderToPrimary() error {
	leader, ids, err := c.election()
	if err != nil || c.members[leader].site == c.primary {
		return err
	}
	target := map[string]string{"targetID": ids[slices.Index(process.FiveSites(), c.primary)]}
	err = c.call(c.t.Context(), leader, "/v3/maintenance/transfer-leadership", target, new(any))
	return errors.Join(err, errors.New(c.members[leader].name+" led"))
}

// signal sends a signal to all members, and then waits for its effect on each.
func (c *etcdCluster) signal(members []int, s syscall.Signal, await func(*process.Process)) {
	for _, i := range members {
		c.members[i].process.Load().Signal(s)
	}
	for _, i := range members {
		await(c.members[i].process.Load())
	}
}

// stop kills a member that does not exit, as a service manager would.
func (c *etcdCluster) stop(members ...int) {
	c.http.CloseIdleConnections() // etcd's shutdown waits for connections that have not sent a request yet
	c.signal(members, syscall.SIGTERM, func(p *process.Process) {
		late := time.AfterFunc(etcdPatience, p.Kill)
		p.AwaitExit()
		if !late.Stop() {
			c.t.Logf("%s was killed, because it had not exited %v after SIGTERM", p.Name, etcdPatience)
		}
	})
}

func (c *etcdCluster) kill(members ...int) {
	c.signal(members, syscall.SIGKILL, (*process.Process).Kill)
}

func (c *etcdCluster) freeze(members ...int) {
	c.signal(members, syscall.SIGSTOP, func(p *process.Process) { process.AwaitStopped(c.t, p.PID()) })
}

// writer puts values of about the size of a signed deposit.
func (c *etcdCluster) writer(ctx context.Context, member int) write {
	put := map[string][]byte{"key": []byte("account"), "value": bytes.Repeat([]byte("v"), 200)}
	return func() error { return c.call(ctx, member, "/v3/kv/put", put, new(any)) }
}

func (c *etcdCluster) failoverWriter(context.Context, int) write { return nil }
