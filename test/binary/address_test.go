//go:build linux

package binary

import (
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/node/datadir"
	"carbonledger/test/process"
)

// TestChangeAddress moves the leader to another IP address, and then to a host name, while a client pays.
func TestChangeAddress(t *testing.T) {
	t.Parallel()
	n := process.Start(t, process.Options{Sites: process.ThreeSites(), AnyLeader: true})
	v := n.Leader()
	others := n.Others(v)
	load := n.StartLoad(n.Validators...)
	check := func(flags ...string) process.Result {
		return process.Run(t, append([]string{"status", "--check", "--genesis", n.Genesis, "--data", others[0].Dir,
			"--api", process.Addresses(n.Validators...)}, flags...)...)
	}
	for _, host := range []string{"/ip4/127.0.0.2", "/dns4/localhost"} {
		load.AwaitReceipts(5)
		port := process.Ports(t, 1)
		// A validator listens only at its own address, so another program can have the same port at another one.
		neighbour, err := net.Listen("tcp", fmt.Sprint("127.0.0.3:", port))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = neighbour.Close() })
		move := []string{"init", "address", "--dir", v.Dir, "--p2p", fmt.Sprint(host, "/tcp/", port)}
		process.Run(t, move...).Want(1, "stop that node first")
		n.Stop(v)
		descriptor := process.Run(t, move...).Must().Text()
		v.API = fmt.Sprint(filepath.Base(host), ":", process.Ports(t, 1))
		n.Start(v)
		process.Run(t, move...).Want(0, descriptor)

		process.Until(t, "only the address is amiss", func() error { return check("--ignore", "unlisted_address").Err() })
		awaitOutput(t, 1, "the ledger lists "+v.Name+" at", func() process.Result { return check() })
		client := []string{"query", "validators", "--tls", "--api", v.API}
		awaitOutput(t, 1, "another address is known", func() process.Result {
			return process.Run(t, append(client, "--genesis", n.Genesis)...)
		})

		n.Does("ministry", "validator", "set", descriptor, "--voter")
		process.Until(t, "the move is complete", func() error { return check().Err() })
		for _, trust := range []string{"--genesis=" + n.Genesis, "--ca=" + filepath.Join(v.Dir, "tls.pem")} {
			process.Until(t, "a client connects with "+trust, func() error {
				return process.Run(t, append(client, trust)...).Err()
			})
		}
	}

	// The moved validator's vote is now needed.
	n.Stop(others[1])
	load.AwaitReceipts(5)
	n.Start(others[1])
	load.WantKept()

	// An address that was changed only on the ledger, as earlier releases allowed, fails no check.
	own, err := datadir.ReadLine(others[0].Dir)
	if err != nil {
		t.Fatal(err)
	}
	own.Address = strings.Replace(own.Address, "/ip4/127.0.0.1", "/dns4/localhost", 1)
	process.Until(t, "the network is healthy", func() error { return check().Err() })
	n.Does("ministry", "validator", "set", datadir.FormatLine(own), "--voter")
	n.AwaitSame()
	awaitOutput(t, 0, "the ledger lists "+own.Name+" at", func() process.Result { return check() })
}
