package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/localnet"
	"carbonledger/cli/web"
	"carbonledger/node/api"
	"carbonledger/node/remote"
)

// lights follow how the validators stand: by what they answer, not by what was done to them.
type lights struct {
	net *localnet.Network
	mu  sync.Mutex
	// said is the newest answer of each node, nil where it has given none.
	said []*api.StatusResponse
}

// follow asks every validator until ctx ends.
func (l *lights) follow(ctx context.Context) (wait func()) {
	l.said = make([]*api.StatusResponse, len(l.net.Validators))
	var all sync.WaitGroup
	for i, n := range l.net.Validators {
		all.Go(func() {
			every(ctx, 500*time.Millisecond, func() {
				var answer *api.StatusResponse
				if n.Running() {
					answer, _ = l.net.Status(ctx, n)
				}
				l.mu.Lock()
				defer l.mu.Unlock()
				l.said[i] = answer
			})
		})
	}
	return all.Wait
}

// every does something with pauses until ctx ends.
func every(ctx context.Context, pause time.Duration, do func()) {
	for ctx.Err() == nil {
		do()
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// stand says of each validator how it stood last, a line each.
func (l *lights) stand() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var all []string
	for i, n := range l.net.Validators {
		line := n.Name + ": "
		switch said := l.said; {
		case n.Process.Load() == nil:
			line += "not started"
		case !n.Running():
			line += fmt.Sprintf("exited (%v)", n.Process.Load().Err())
		case i >= len(said) || said[i] == nil:
			line += "unreachable"
		default:
			line += fmt.Sprintf("%s at height %d, term %d, leader %q; %s", said[i].Role, said[i].Head.Height, said[i].Term, said[i].Leader, cmp.Or(said[i].Problem, "ready"))
		}
		all = append(all, line)
	}
	return strings.Join(all, "\n")
}

// cities are all sites with their validators.
func (l *lights) cities() (all []web.City) {
	l.mu.Lock()
	defer l.mu.Unlock()
	leader, newest := "", uint64(0)
	for i, a := range l.said {
		if a != nil && a.Leader != "" && a.Term >= newest && l.net.Validators[i].Running() {
			leader, newest = a.Leader, a.Term
		}
	}
	for _, site := range l.net.Sites() {
		city := web.City{Name: site, Dark: true}
		for i, n := range l.net.Validators {
			if n.Site != site {
				continue
			}
			light := web.Starts
			switch {
			case n.Process.Load() != nil && !n.Running():
				light = web.Off
			case l.said[i] != nil && l.said[i].Serving:
				light = web.Serves
			}
			city.Nodes, city.Dark = append(city.Nodes, light), city.Dark && light == web.Off
			city.Leads = city.Leads || n.Name == leader && n.Running()
		}
		all = append(all, city)
	}
	return all
}

// serveSite shows the market on this machine while it happens, and lets whoever looks cut the power.
func (d *demo) serveSite(ctx context.Context) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("serve the site: %w", err)
	}
	client, err := api.NewClient(api.ClientConfig{Addresses: d.net.Addresses()})
	if err != nil {
		return errors.Join(err, listener.Close())
	}
	d.site = "http://" + listener.Addr().String() + "/"
	founding := d.net.Document.Founding()
	s := &web.Site{Client: client, Founding: &founding, Cities: d.lights.cities, Turn: d.turnFromPage, Documents: d.files.client}
	network, err := d.network()
	if err == nil {
		s.NetworkFile, err = network.Encode()
	}
	if err != nil {
		return errors.Join(err, client.Close(), listener.Close())
	}
	for _, url := range d.net.LogURLs() {
		s.Logs = append(s.Logs, &remote.Log{URL: url, Client: &http.Client{Timeout: 2 * time.Second}})
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	handler := s.Handler()
	if d.plan != nil { // a script has no desks
		d.lobby, s.Desks = &lobby{demo: d}, lobbyPath
		handler = d.lobby.handler(handler)
		d.closers = append(d.closers, d.lobby.close)
	}
	server := web.NewServer(handler)
	var all sync.WaitGroup
	all.Go(func() { s.Follow(ctx) })
	all.Go(func() { _ = server.Serve(listener) })
	d.closers = append(d.closers, func() error {
		cancel()
		err := server.Close()
		all.Wait()
		return errors.Join(err, client.Close())
	})
	return nil
}

// turnFromPage is what the button of a city does.
func (d *demo) turnFromPage(city string) error {
	if len(d.net.At(city)) == 0 {
		return fmt.Errorf("there is no site %s", city)
	}
	if d.screen != nil && d.screen.press(siteKey(city)) {
		return nil
	}
	d.power.Lock()
	defer d.power.Unlock()
	if d.busy {
		return errors.New("the demo is checking the ledger: try again in a moment")
	}
	for _, c := range d.lights.cities() {
		if c.Name != city && c.Dark && d.net.At(city)[0].Running() && d.playing.Load() {
			return fmt.Errorf("%s is already off, and the demo needs a quorum: restore its power first", c.Name)
		}
	}
	_, err := d.switchPower(city)
	return err
}

// lightUp gives all cities power, and lets no page take it away until done is called.
func (d *demo) lightUp() (done func(), err error) {
	d.power.Lock()
	defer d.power.Unlock()
	for _, n := range d.net.Validators {
		if err == nil && !n.Running() {
			err = d.net.Start(n)
		}
	}
	d.busy = true
	return func() {
		d.power.Lock()
		defer d.power.Unlock()
		d.busy = false
	}, err
}
