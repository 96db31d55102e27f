//go:build unix

package process

import (
	"fmt"
	"slices"

	"carbonledger/cli/status"
	"carbonledger/node/api"
)

// AwaitVersionKnown waits until every active validator has every voter's statement that its program supports a
// protocol version. "protocol set" needs them, and a validator sends its own only some time after it has started.
func (n *Network) AwaitVersionKnown(version uint32, without ...string) {
	n.T.Helper()
	for _, v := range n.Active() {
		n.AwaitStatus(v, fmt.Sprint("knows that the voters support version ", version), func(s *api.StatusResponse) bool {
			return !slices.ContainsFunc(status.Programs(s), func(p api.PeerStatus) bool {
				return p.Voter && p.Known.Version < version && !slices.Contains(without, p.Name)
			})
		})
	}
}
