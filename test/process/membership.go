//go:build unix

package process

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"carbonledger/node/api"
	"carbonledger/node/datadir"
)

// NewValidator makes a data directory with "init node" and adds it to Validators. The ledger does not know it yet.
func (n *Network) NewValidator(name, site string) *Validator {
	n.T.Helper()
	port := Ports(n.owner, 4)
	v := &Validator{
		Name: name, Site: site, Dir: n.Path("nodes", name), PeerPort: port,
		API: Loopback(port + 1), Metrics: Loopback(port + 2), HTTP: Loopback(port + 3),
	}
	operator := n.CLI
	operator.Env = append(slices.Clone(operator.Env), "CARBONLEDGER_PASSPHRASE="+n.options.Passphrase)
	v.Descriptor = operator.Run("init", "node", "--dir", v.Dir, "--name", name, "--site", site,
		"--p2p", fmt.Sprint("/ip4/127.0.0.1/tcp/", port), "--work-factor", "10").Must().Text()
	return n.Add(v)
}

// Admit makes a validator and has the ministry admit it without a vote. It returns when every running peer lists it.
// The validator has the log's key and any refounding, and is not started.
func (n *Network) Admit(name, site string) *Validator {
	n.T.Helper()
	peers := n.members()
	v := n.NewValidator(name, site)
	for _, file := range []string{datadir.OriginKeyFile(peers[0].Dir), datadir.RefoundingFile(peers[0].Dir)} {
		if exists(file) {
			content, err := os.ReadFile(file)
			n.must(errors.Join(err, os.WriteFile(filepath.Join(v.Dir, filepath.Base(file)), content, 0o600)))
		}
	}
	n.AsAt(peers, "ministry", "validator", "set", v.Descriptor, "--yes").Must()
	for _, peer := range peers {
		n.AwaitStatus(peer, "lists "+name, func(s *api.StatusResponse) bool { return lists(s, v) })
	}
	return v
}

// Promote gives an admitted, running validator its vote. It returns when Raft counts the vote at every running member.
func (n *Network) Promote(v *Validator) {
	n.T.Helper()
	n.AwaitServing(v)
	members := n.members()
	n.AsAt(members, "ministry", "validator", "set", v.Descriptor, "--voter", "--yes").Must()
	for _, member := range members {
		n.AwaitStatus(member, "counts the vote of "+v.Name, func(s *api.StatusResponse) bool {
			votes := member == v && s.Voter || slices.ContainsFunc(s.Peers, func(p api.PeerStatus) bool { return p.Name == v.Name && p.Voter })
			return votes && !slices.ContainsFunc(s.MembershipPending, func(p string) bool { return strings.HasPrefix(p, v.Name+" ") })
		})
	}
}

// Remove has the ministry remove a validator, and takes it out of Validators. It returns when no running peer admits
// it, which is some time after the receipt. It does not stop the validator.
func (n *Network) Remove(v *Validator) {
	n.T.Helper()
	peers := slices.DeleteFunc(n.members(), func(peer *Validator) bool { return peer == v })
	n.beforeFault([]*Validator{v})
	logged := map[*Validator]int{}
	for _, peer := range peers {
		logged[peer] = len(peer.Log())
	}
	n.AsAt(peers, "ministry", "validator", "remove", v.Name, "--yes").Must()
	n.Forget(v)
	// The status does not show the allow list, which follows Raft's configuration.
	left := regexp.MustCompile(`peer left the allow list.* peer=` + regexp.QuoteMeta(v.Name) + `\s`)
	for _, peer := range peers {
		Until(n.T, peer.Name+" refuses "+v.Name, func() error {
			if !left.MatchString(peer.Log()[logged[peer]:]) {
				return errors.New(peer.Process().Tail())
			}
			return nil
		})
	}
}

// members returns the active validators that the leader lists, and the leader first.
func (n *Network) members() []*Validator {
	n.T.Helper()
	leader := n.Leader()
	s := n.AwaitStatus(leader, "answers", func(*api.StatusResponse) bool { return true })
	return append([]*Validator{leader}, n.filter(func(v *Validator) bool { return v.active() && lists(s, v) })...)
}
