//go:build unix

package process

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/node/api"
)

// office is the leadership that the test relies on. A network has none while an election is expected.
type office struct {
	leader *Validator
	// process is the leader's. If it ends by itself, its cause is reported and not the election.
	process *Process
	term    uint64
	lost    bool
}

// Leader returns the leader. If an election was asked for, it waits until the given validators, by default the active
// ones, follow one leader. From then on another election is a lost precondition.
func (n *Network) Leader(among ...*Validator) *Validator {
	n.T.Helper()
	if n.requireOffice(); n.office != nil {
		return n.office.leader
	}
	o := Await(n.T, "a leader", func() (*office, error) { return n.elected(n.orActive(among), n.options.PrimarySite) })
	if !n.options.AnyLeader {
		n.office = o
	}
	return o.leader
}

// elected finds a leader that every member among these validators follows. It must be in the primary site if it can
// reach a voter there.
func (n *Network) elected(among []*Validator, primary string) (*office, error) {
	statuses := map[*Validator]*api.StatusResponse{}
	newest := &api.StatusResponse{}
	for _, v := range among {
		s, err := v.Status()
		if err != nil {
			return nil, err
		}
		if statuses[v] = s; s.Leader != "" && s.Term >= newest.Term {
			newest = s
		}
	}
	i := slices.IndexFunc(n.added, func(v *Validator) bool { return v.Name == newest.Leader && v.active() })
	if i < 0 {
		return nil, fmt.Errorf("no active validator is named as the leader (%q)", newest.Leader)
	}
	leader := n.added[i]
	own, err := leader.Status()
	if err != nil {
		return nil, err
	}
	if !leads(own) {
		return nil, errors.New(leader.Name + " does not lead")
	}
	for v, s := range statuses {
		if (v == leader || lists(own, v)) && (s.Leader != leader.Name || s.Term != own.Term) {
			return nil, fmt.Errorf("%s leads in term %d, and %s follows %q in term %d", leader.Name, own.Term, v.Name, s.Leader, s.Term)
		}
	}
	for _, peer := range own.Peers {
		if primary != "" && leader.Site != primary && peer.Site == primary && peer.Voter && peer.Reachable && n.isActive(peer.Name) {
			return nil, fmt.Errorf("%s leads, and has not handed over to %s", leader.Name, primary)
		}
	}
	return &office{leader: leader, process: leader.Process(), term: own.Term}, nil
}

func leads(s *api.StatusResponse) bool { return strings.EqualFold(s.Role, "leader") }

func lists(s *api.StatusResponse, v *Validator) bool {
	return slices.ContainsFunc(s.Peers, func(p api.PeerStatus) bool { return p.Name == v.Name })
}

func (n *Network) isActive(name string) bool {
	return slices.ContainsFunc(n.added, func(v *Validator) bool { return v.Name == name && v.active() })
}

// ExpectElection allows elections until the next Start, AwaitServing or Leader. Call it before a fault that the harness
// does not cause itself, such as a partition or a full disk.
func (n *Network) ExpectElection() {
	n.T.Helper()
	n.requireOffice()
	n.office = nil
}

// MoveLeader makes the leader hand over by restarting it in order. It returns the new leader when the old one serves
// again. The others must be a majority.
func (n *Network) MoveLeader() *Validator {
	n.T.Helper()
	old := n.Leader()
	n.Stop(old)
	n.Leader()
	n.Start(old)
	return n.Leader()
}

// electPrimary starts the smallest majority that includes the primary site, and moves the leadership there. Left alone,
// a leader in another site would hand over only after ten leases.
func (n *Network) electPrimary(all []*Validator) {
	n.T.Helper()
	var sorted []*Validator
	for _, v := range all {
		if v.Site == n.options.PrimarySite {
			sorted = slices.Insert(sorted, 0, v)
		} else {
			sorted = append(sorted, v)
		}
	}
	majority := sorted[:min(len(all), len(n.Validators)/2+1)]
	n.Launch(majority...)
	if leader := Await(n.T, "a leader", func() (*office, error) { return n.elected(majority, "") }).leader; leader.Site != n.options.PrimarySite {
		n.AwaitStatus(leader, "serves", func(s *api.StatusResponse) bool { return s.Serving })
		n.Stop(leader)
	}
}

// checkOffice notes an election that nobody asked for. It returns the leader's status if the leader is still in office.
func (n *Network) checkOffice() *api.StatusResponse {
	n.T.Helper()
	o := n.office
	if o == nil || o.lost {
		return nil
	}
	s, err := o.leader.Status()
	switch {
	case !o.process.Running():
		n.office = nil
	case err != nil: // a validator that does not answer is no excuse for a failure
	case s.Term != o.term || !leads(s):
		o.lost = true
		noteLoss(n.owner, fmt.Sprintf("an election that the test did not ask for: %s led in term %d, and is now %s in term %d",
			o.leader.Name, o.term, strings.ToLower(s.Role), s.Term))
	default:
		return s
	}
	return nil
}

// requireOffice ends the test after an election that nobody asked for.
func (n *Network) requireOffice() {
	n.T.Helper()
	n.checkOffice()
	n.skipIfLost()
}

func (n *Network) skipIfLost() {
	if n.office != nil && n.office.lost {
		n.T.SkipNow()
	}
}

// beforeFault expects an election if the leader, or its majority, is about to fail. It returns the validators' processes.
func (n *Network) beforeFault(failing []*Validator) (processes []*Process) {
	n.T.Helper()
	s := n.checkOffice()
	n.skipIfLost()
	if s == nil || slices.Contains(failing, n.office.leader) || !n.majorityWithout(s, failing) {
		n.office = nil
	}
	for _, v := range failing {
		if p := v.Process(); p != nil {
			n.checkAlive(p)
			processes = append(processes, p)
		}
	}
	return processes
}

func (n *Network) majorityWithout(leader *api.StatusResponse, failing []*Validator) bool {
	voters, left := 1, 1
	for _, peer := range leader.Peers {
		if !peer.Voter {
			continue
		}
		voters++
		if n.isActive(peer.Name) && !slices.ContainsFunc(failing, func(v *Validator) bool { return v.Name == peer.Name }) {
			left++
		}
	}
	return left > voters/2
}
