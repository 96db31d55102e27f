package status

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/node/api"
	"carbonledger/tx"
)

func TestCheckSeesAnActivationWithoutAMajority(t *testing.T) {
	for _, c := range []struct {
		next  uint32
		known []uint32
		want  string
	}{
		{3, []uint32{3, 2, 2}, `stop on 2026-03-05, when protocol version 3 begins: upgrade v1, v2, or`},
		{3, []uint32{3, 3, 2, 2}, "upgrade v2, v3, or"},
		{3, []uint32{3, 3, 2}, "v2 will stop on 2026-03-05, when protocol version 3 begins: upgrade v2;"},
		{3, []uint32{3, 0, 0}, ""},
		{0, []uint32{3, 2, 2}, ""},
	} {
		s := &api.StatusResponse{
			Head: tx.Head{ProtocolVersion: 2, NextVersion: c.next, NextVersionFrom: 20260305},
			Node: "v0", Site: "v0", Voter: true, Serving: true, Known: tx.KnownVersion{Version: c.known[0]},
		}
		for i := 1; i < len(c.known); i++ {
			name := fmt.Sprint("v", i)
			s.Peers = append(s.Peers, api.PeerStatus{
				Name: name, Site: name, Voter: true, Reachable: true, Agrees: true, Known: tx.KnownVersion{Version: c.known[i]},
			})
		}
		err := verdict([]nodeAnswer{{status: s}}, true)
		next := nextStep(s, assess([]nodeAnswer{{status: s}}))
		if (err != nil) != (c.want != "") || !strings.Contains(fmt.Sprint(err), c.want) || strings.HasPrefix(next, "upgrade v") != (err != nil) {
			t.Errorf("programs %v before version %d: %v; next %q; want %q", c.known, c.next, err, next, c.want)
		}
	}
}
