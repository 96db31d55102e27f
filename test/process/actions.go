//go:build unix

package process

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"syscall"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// Start starts validators. It returns when they serve and follow one leader, and when they and their active peers have
// heard from each other. A test that needs an earlier moment, or has cut a link, calls Launch and AwaitServing.
func (n *Network) Start(all ...*Validator) {
	n.T.Helper()
	if n.options.PrimarySite != "" && len(n.Active()) == 0 && len(all) > 2 {
		n.electPrimary(all)
		n.Launch(slices.DeleteFunc(slices.Clone(all), (*Validator).Running)...)
	} else {
		n.Launch(all...)
	}
	n.AwaitServing(all...)
	for _, v := range all {
		n.awaitPeers(v)
	}
}

// awaitPeers waits until a validator and each active peer that it lists have each other's report.
func (n *Network) awaitPeers(v *Validator) {
	n.T.Helper()
	Until(n.T, v.Name+" and its peers hear each other", func() error {
		own, err := n.status(v)
		if err != nil {
			return err
		}
		for _, peer := range n.Active() {
			if !lists(own, peer) {
				continue
			}
			theirs, err := peer.Status()
			if err != nil {
				return err
			}
			if !hasHeard(own, theirs) || !hasHeard(theirs, own) {
				return fmt.Errorf("%s sees %v, and %s sees %v", v.Name, own.Peers, peer.Name, theirs.Peers)
			}
		}
		return nil
	})
}

// hasHeard compares versions too, because a report may be from before the sender's program was replaced.
func hasHeard(receiver, sender *api.StatusResponse) bool {
	return slices.ContainsFunc(receiver.Peers, func(p api.PeerStatus) bool {
		return p.Name == sender.Node && p.Reachable && p.Known.Version == sender.Known.Version
	})
}

// Launch starts validators and does not wait. Use it for one that cannot serve yet, or that must refuse to start.
func (n *Network) Launch(all ...*Validator) {
	n.T.Helper()
	first := !slices.ContainsFunc(n.added, func(v *Validator) bool { return v.Process() != nil })
	if first && len(n.Validators) > 1 {
		n.options.Lease = cmp.Or(n.options.Lease, LongLease)
	}
	for _, v := range all {
		if v.Running() {
			n.T.Fatalf("%s is already running: stop it first", v.Name)
		}
		if primary := n.options.PrimarySite; primary != "" && v.Site == primary && n.office != nil && n.office.leader.Site != primary {
			n.ExpectElection()
		}
		line := slices.Concat(v.Wrapper, []string{cmp.Or(v.Program, Program())}, v.Args())
		env := append([]string{"CARBONLEDGER_PASSPHRASE=" + n.options.Passphrase}, n.options.Env...)
		p := Runner{T: n.owner, Program: line[0], Env: env}.spawn(v.Name, n.Path(v.Name+".log"), line[1:])
		v.processes = append(v.processes, p)
		v.current.Store(p)
		v.nodeKey.Store(nil) // the directory may be a new one
	}
}

// Stop sends SIGTERM, and returns when the validators have exited with code 0.
func (n *Network) Stop(all ...*Validator) {
	n.T.Helper()
	for _, p := range n.beforeFault(all) {
		p.Signal(syscall.SIGTERM)
	}
	for _, v := range all {
		n.AwaitExit(v).Must()
	}
}

// Kill ends validators at once, as a power cut does, and returns when they are gone.
func (n *Network) Kill(all ...*Validator) {
	n.T.Helper()
	kill(n.beforeFault(all))
}

func kill(all []*Process) {
	for _, p := range all {
		p.Signal(syscall.SIGKILL)
	}
	for _, p := range all {
		p.Kill()
	}
}

// Pause sends SIGSTOP, and returns when every thread of the validators has stopped.
func (n *Network) Pause(all ...*Validator) {
	n.T.Helper()
	processes := n.beforeFault(all)
	for _, p := range processes {
		p.paused.Store(true)
		p.Signal(syscall.SIGSTOP)
	}
	for _, p := range processes {
		AwaitStopped(n.T, p.PID())
	}
}

// Resume continues paused validators, and returns when they answer again. They may still lack a quorum: see AwaitServing.
func (n *Network) Resume(all ...*Validator) {
	n.T.Helper()
	for _, v := range all {
		v.Process().Signal(syscall.SIGCONT)
		v.Process().paused.Store(false)
	}
	for _, v := range all {
		n.AwaitStatus(v, "answers", func(*api.StatusResponse) bool { return true })
	}
}

// AwaitExit waits until a validator's process ends. The result has that process's log as standard output. A validator
// that ends without Stop, Kill or AwaitExit fails the test.
func (n *Network) AwaitExit(v *Validator) Result {
	n.T.Helper()
	result := v.Process().AwaitExit()
	result.T = n.T
	return result
}

// AwaitStatus waits until a validator's status is as wanted. It fails at once if the validator ends.
func (n *Network) AwaitStatus(v *Validator, what string, wanted func(*api.StatusResponse) bool) *api.StatusResponse {
	n.T.Helper()
	return Await(n.T, v.Name+" "+what, func() (*api.StatusResponse, error) {
		s, err := n.status(v)
		if err == nil && !wanted(s) {
			err = fmt.Errorf("height %d, leader %q, serving %v, problem %q, pending %q", s.Head.Height, s.Leader, s.Serving, s.Problem, s.MembershipPending)
		}
		return s, err
	})
}

// status asks a validator that must be running.
func (n *Network) status(v *Validator) (*api.StatusResponse, error) {
	n.T.Helper()
	if !v.Running() {
		n.T.Fatalf("%s is not running", v.Name)
	}
	return v.Status()
}

// AwaitServing waits until validators, by default the active ones, serve and follow one leader.
func (n *Network) AwaitServing(all ...*Validator) {
	n.T.Helper()
	all = n.orActive(all)
	named := false
	for _, v := range all {
		named = n.AwaitStatus(v, "serves", func(s *api.StatusResponse) bool { return s.Serving }).Leader != ""
	}
	if named && (!n.options.AnyLeader || n.options.PrimarySite != "") {
		n.Leader(all...)
	}
}

// AwaitSame waits until validators, by default the active ones, have the same height, and returns their head. Stop
// any load first. Different hashes at one height fail the test at once.
func (n *Network) AwaitSame(all ...*Validator) tx.Head {
	n.T.Helper()
	all = n.orActive(all)
	return Await(n.T, "the same height everywhere", func() (head tx.Head, err error) {
		for i, v := range all {
			s, err := n.status(v)
			switch {
			case err != nil:
				return head, err
			case i == 0:
				head = s.Head
			case s.Head.Height != head.Height:
				return head, fmt.Errorf("%s is at %d, and %s at %d", all[0].Name, head.Height, v.Name, s.Head.Height)
			case !bytes.Equal(s.Head.Hash, head.Hash):
				n.T.Fatalf("divergence at height %d: %s has %x, and %s has %x", head.Height, all[0].Name, head.Hash, v.Name, s.Head.Hash)
			}
		}
		return head, nil
	})
}

// AwaitCheckpoint waits until a validator has published a checkpoint.
func (n *Network) AwaitCheckpoint(v *Validator) {
	n.T.Helper()
	Until(n.T, "a checkpoint of "+v.Name, func() error { return Get("http://" + v.HTTP + "/checkpoint") })
}

// Get requests a URL, and returns an error unless the status is 200.
func Get(url string) error {
	response, err := (&http.Client{Timeout: Patience, Transport: &http.Transport{DisableKeepAlives: true}}).Get(url)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", url, response.Status)
	}
	return nil
}
