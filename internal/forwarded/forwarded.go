// Package forwarded finds the client behind trusted reverse proxies.
package forwarded

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// Proxies are the address ranges of trusted reverse proxies.
type Proxies []netip.Prefix

// Parse reads IP addresses and CIDR ranges.
func Parse(entries []string) (Proxies, error) {
	var proxies Proxies
	for _, entry := range entries {
		prefix, err := netip.ParsePrefix(entry)
		if address, e := netip.ParseAddr(entry); e == nil {
			address = normal(address)
			prefix, err = address.Prefix(address.BitLen())
		}
		switch {
		case err != nil:
			return nil, fmt.Errorf("%q is not an IP address or a CIDR range: write it like 10.0.0.5 or 10.0.0.0/24", entry)
		case prefix.Bits() == 0:
			return nil, fmt.Errorf("%q would let every client choose its own address: list only the proxies", entry)
		}
		proxies = append(proxies, prefix.Masked())
	}
	return proxies, nil
}

func normal(a netip.Addr) netip.Addr { return a.Unmap().WithZone("") }

// Contains reports whether an address is that of a trusted proxy.
func (p Proxies) Contains(a netip.Addr) bool {
	return slices.ContainsFunc(p, func(prefix netip.Prefix) bool { return prefix.Contains(normal(a)) })
}

// Client returns the address that a request came from, given the peer of its connection and the lines of its
// X-Forwarded-For header. Each proxy appends its own peer, so the list is read from the right, and only for as
// long as the entry was written by a trusted proxy: everything further left is the client's own claim.
func (p Proxies) Client(peer netip.Addr, header []string) netip.Addr {
	rest := strings.Join(header, ",")
	for rest != "" && p.Contains(peer) {
		comma := strings.LastIndexByte(rest, ',')
		entry := strings.TrimSpace(rest[comma+1:])
		rest = rest[:max(0, comma)]
		address, err := netip.ParseAddr(entry)
		if withPort, e := netip.ParseAddrPort(entry); e == nil {
			address, err = withPort.Addr(), nil
		}
		if err != nil {
			break
		}
		peer = address
	}
	return normal(peer)
}

// Network returns the IPv4 address or the IPv6 /64 of a request's client, given the peer as host:port.
func (p Proxies) Network(peer string, header []string) netip.Prefix {
	from, _ := netip.ParseAddrPort(peer) // peers without an IP address share the zero prefix
	client := p.Client(from.Addr(), header)
	network, _ := client.Prefix(min(client.BitLen(), 64))
	return network
}
