//go:build container && linux

package container

import (
	"fmt"
	"os"
	"testing"

	"carbonledger/test/process"
)

// podNetwork gives each pod a new address, and points a host name at it in the /etc/hosts that all share.
type podNetwork struct {
	t         *testing.T
	attached  int
	addresses map[string]string
}

// attach returns a process that holds a new network namespace, and the address in that namespace.
func (n *podNetwork) attach(host string) (*process.Process, string) {
	n.attached++
	address := fmt.Sprint(subnet, 1+n.attached)
	holder := tool(n.t, "unshare").Spawn("sandbox", "--net", "sh", "-c", "echo ready; exec cat")
	holder.AwaitLog("ready")
	const script = `
		ip link add "pod$1" type veth peer name eth0 netns "$1"
		ip link set "pod$1" master pods up
		nsenter --net --target "$1" sh -ec "ip link set lo up; ip address add $2/24 dev eth0; ip link set eth0 up"`
	tool(n.t, "sh").Run("-ec", script, "attach", fmt.Sprint(holder.PID()), address).Must()

	n.addresses[host] = address
	hosts := []byte("127.0.0.1 localhost\n")
	for name, address := range n.addresses {
		hosts = fmt.Appendln(hosts, address, name)
	}
	check(os.WriteFile(hostsFile, hosts, 0o644))
	return holder, address
}
