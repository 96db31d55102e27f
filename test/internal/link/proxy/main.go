//go:build linux

// Command proxy connects running processes through package link until it is killed. Each argument describes one member:
//
//	proxy 'SITE PID ADVERTISED ACTUAL'...
//
// test/peers runs it for etcd. Importing this module there would change the library versions that etcd is built with.
package main

import (
	"fmt"
	"log"
	"os"

	"carbonledger/test/internal/link"
)

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: proxy 'SITE PID ADVERTISED ACTUAL'...")
	}
	failed := make(chan error)
	network := link.Network{OnError: func(err error) { failed <- err }}
	for _, argument := range os.Args[1:] {
		var pid int
		m := link.Member{PID: func() int { return pid }}
		if _, err := fmt.Sscan(argument, &m.Site, &pid, &m.Advertised, &m.Actual); err != nil {
			log.Fatalf("member %q: %v", argument, err)
		}
		if _, err := network.Add(m); err != nil {
			log.Fatal(err)
		}
	}
	log.Fatal(<-failed)
}
