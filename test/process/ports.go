package process

import (
	"net"
	"strconv"
	"sync"
	"testing"

	"carbonledger/cli/local"
)

// spare holds the port ranges of finished tests by their length, oldest first. local.FreePorts never returns a port
// twice, so a suite that runs many times would use them all up.
var spare = struct {
	sync.Mutex
	firsts map[int][]int
}{firsts: map[int][]int{}}

// Ports reserves consecutive free loopback ports until the test ends, and returns the first. No other test gets them,
// in this process or in another.
func Ports(t *testing.T, count int) int {
	t.Helper()
	spare.Lock()
	defer spare.Unlock()
	first := 0
	for first == 0 && len(spare.firsts[count]) > 0 {
		if candidate := spare.firsts[count][0]; unused(candidate, count) {
			first = candidate
		}
		spare.firsts[count] = spare.firsts[count][1:]
	}
	for first == 0 {
		ports, err := local.FreePorts(count)
		if err != nil {
			t.Fatal(err)
		}
		if ports[count-1] == ports[0]+count-1 {
			first = ports[0]
		}
	}
	t.Cleanup(func() {
		spare.Lock()
		defer spare.Unlock()
		spare.firsts[count] = append(spare.firsts[count], first)
	})
	return first
}

func unused(first, count int) bool {
	for port := first; port < first+count; port++ {
		l, err := net.Listen("tcp", Loopback(port))
		if err != nil || l.Close() != nil {
			return false
		}
	}
	return true
}

// Loopback returns the address of a port on 127.0.0.1.
func Loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// FreeAddress reserves one port, and returns its address.
func FreeAddress(t *testing.T) string {
	t.Helper()
	return Loopback(Ports(t, 1))
}
