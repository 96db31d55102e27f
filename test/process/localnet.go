//go:build unix

package process

import (
	"path/filepath"
	"testing"

	"carbonledger/cli/localnet"
)

// FoundWith is Found for a test that needs other parties than those of "init --all". The founding options give the
// sites and the genesis document's content. FoundWith sets their directory and ports.
func FoundWith(t *testing.T, o Options, founding localnet.Options) *Network {
	t.Helper()
	n := New(t, filepath.Join(t.TempDir(), "net"), o)
	first := Ports(t, 4*len(founding.Sites))
	founding.Dir, founding.P2PPorts = n.Dir, nil
	for i := range founding.Sites {
		founding.P2PPorts = append(founding.P2PPorts, first+4*i)
	}
	founded, err := localnet.Found(founding)
	n.must(err)
	n.ReadGenesis()
	for i, v := range founded.Nodes {
		port := founding.P2PPorts[i]
		n.Add(&Validator{
			Name: v.Name, Site: v.Site, Dir: v.Dir, PeerPort: port,
			API: Loopback(port + 1), Metrics: Loopback(port + 2), HTTP: Loopback(port + 3),
		})
	}
	return n
}
