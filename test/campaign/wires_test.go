//go:build linux

package campaign

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"carbonledger/test/process"
)

// wired is a network whose validators each have a network namespace, joined by a bridge. Its faults drop packets, so
// the kernel's TCP retransmits and backs off, which the proxies of package link hide. No packet can leave it.
type wired struct {
	*network
	bridge   namespace
	machines map[*validator]*machine
}

// namespace is the ID of a process that holds a network namespace.
type namespace int

// machine is a namespace with the interface "wire", whose other end is a port of the bridge.
type machine struct {
	namespace
	ip, mac, port string
}

// nowhere is a hardware address that no machine has.
const nowhere = "02:00:00:00:00:ff"

// foundWired founds a wired network, and starts nothing.
func foundWired(t *testing.T, o process.Options) *wired {
	t.Helper()
	out, err := exec.Command("unshare", "--net", "ip", "link", "add", "main", "type", "bridge").CombinedOutput()
	if err != nil {
		t.Skipf("this test needs root, iproute2 and network namespaces: %v: %s", err, out)
	}
	o.Lease = cmp.Or(*lease, o.Lease)
	n := &network{Network: process.Found(t, o), lease: o.Lease}
	w := &wired{network: n, bridge: newNamespace(t), machines: map[*validator]*machine{}}
	w.in(w.bridge, "ip link add main type bridge; ip link set main up")
	text, err := os.ReadFile(n.Genesis)
	must(t, err)
	document := string(text)
	for i, v := range n.Validators {
		m := w.attach(v, fmt.Sprint("10.9.0.", i+1))
		port := fmt.Sprint("/tcp/", v.PeerPort)
		document = strings.ReplaceAll(document, "/ip4/127.0.0.1"+port, "/ip4/"+m.ip+port)
	}
	must(t, os.WriteFile(n.Genesis, []byte(document), 0o644))
	n.ReadGenesis()
	return w
}

func newNamespace(t *testing.T) namespace {
	t.Helper()
	unshare := process.Runner{T: t, Program: "unshare"}
	holder := unshare.Spawn("namespace", "--net", "sh", "-c", "echo ready; exec cat")
	holder.AwaitLog("ready")
	return namespace(holder.PID())
}

// enter returns the beginning of a command line that runs in the namespace.
func (ns namespace) enter() []string {
	return []string{"nsenter", "--net", "--target", fmt.Sprint(ns)}
}

// in runs a shell script in a namespace.
func (w *wired) in(ns namespace, format string, args ...any) {
	w.T.Helper()
	line := append(ns.enter(), "sh", "-ec", fmt.Sprintf(format, args...))
	process.Runner{T: w.T, Program: line[0]}.Run(line[1:]...).Must()
}

// attach gives a validator a machine with an IP address. Clients reach it at its usual addresses, whatever the fault.
func (w *wired) attach(v *validator, ip string) *machine {
	w.T.Helper()
	number := len(w.machines) + 1
	m := &machine{
		namespace: newNamespace(w.T),
		ip:        ip,
		mac:       fmt.Sprintf("02:00:00:00:00:%02x", number),
		port:      fmt.Sprint("port", number),
	}
	w.machines[v] = m
	w.in(w.bridge, "ip link add %s type veth peer name wire address %s netns %d", m.port, m.mac, m.namespace)
	w.in(w.bridge, "ip link set %s master main up", m.port)
	w.in(m.namespace, "ip link set lo up; ip address add %s/24 dev wire; ip link set wire up", ip)
	v.Wrapper = m.enter()
	v.Flags = append(v.Flags, "--p2p-listen", fmt.Sprint("/ip4/0.0.0.0/tcp/", v.PeerPort))
	m.publish(w.T, v.API)
	m.publish(w.T, v.HTTP)
	return m
}

// publish forwards a loopback address of the test to the same address in the namespace.
func (ns namespace) publish(t *testing.T, address string) {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	must(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			outside, err := listener.Accept()
			if err != nil {
				return
			}
			go ns.forward(outside, address)
		}
	}()
}

// dial connects from within the namespace. The thread returns to its own namespace instead of ending with the
// goroutine, because its end would kill the processes that it has started.
func (ns namespace) dial(address string) (net.Conn, error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	home, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return nil, err
	}
	defer home.Close()
	away, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", ns))
	if err != nil {
		return nil, err
	}
	defer away.Close()
	if err := unix.Setns(int(away.Fd()), unix.CLONE_NEWNET); err != nil {
		return nil, err
	}
	conn, err := net.Dial("tcp", address)
	if err := unix.Setns(int(home.Fd()), unix.CLONE_NEWNET); err != nil {
		panic(err) // other tests would run on this thread
	}
	return conn, err
}

func (ns namespace) forward(outside net.Conn, address string) {
	defer outside.Close()
	inside, err := ns.dial(address)
	if err != nil {
		return
	}
	go func() {
		defer inside.Close()
		_, _ = io.Copy(inside, outside)
	}()
	_, _ = io.Copy(outside, inside)
}

// unplug drops all packets to and from validators, and returns the repair. Their interfaces stay up.
func (w *wired) unplug(all ...*validator) (repair func()) {
	set := func(master string) {
		var script string
		for _, v := range all {
			script += fmt.Sprintf("ip link set %s %s\n", w.machines[v].port, master)
		}
		w.in(w.bridge, "%s", script)
	}
	set("nomaster")
	return func() { set("master main") }
}

// deliver sends the packets of one validator for another's IP address to a hardware address.
func (w *wired) deliver(from, to *validator, mac string) {
	w.T.Helper()
	w.in(w.machines[from].namespace, "ip neighbour replace %s lladdr %s dev wire nud permanent", w.machines[to].ip, mac)
}

// drop drops the packets from some validators to others, in that direction only, and returns the repair.
func (w *wired) drop(senders, receivers []*validator) (repair func()) {
	each := func(mac func(*validator) string) {
		for _, from := range senders {
			for _, to := range receivers {
				w.deliver(from, to, mac(to))
			}
		}
	}
	each(func(*validator) string { return nowhere })
	return func() { each(func(to *validator) string { return w.machines[to].mac }) }
}

// connections returns the established TCP connections from one validator's machine to another's. The key names both
// ends. The value counts the retransmissions since the last acknowledgement.
func (w *wired) connections(at, with *validator) map[string]int {
	w.T.Helper()
	const established = "01"
	table, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/tcp", w.machines[at].namespace))
	must(w.T, err)
	remote := fmt.Sprintf("%08X:", binary.NativeEndian.Uint32(net.ParseIP(w.machines[with].ip).To4()))
	all := map[string]int{}
	for line := range strings.Lines(string(table)) {
		fields := strings.Fields(line)
		if fields[3] != established || !strings.HasPrefix(fields[2], remote) {
			continue
		}
		retransmissions, err := strconv.ParseInt(fields[6], 16, 0)
		must(w.T, err)
		all[fields[1]+"-"+fields[2]] = int(retransmissions)
	}
	return all
}
