package p2p

import (
	"io"
	"math"
	"time"

	"carbonledger/internal/fdlimit"

	"github.com/libp2p/go-libp2p/core/network"
	rcmgr "github.com/libp2p/go-libp2p/p2p/host/resource-manager"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	"github.com/libp2p/go-libp2p/x/rate"
	yamuxwire "github.com/libp2p/go-yamux/v5"
)

// These constants limit the resources that a host spends on other hosts. Admitted peers are assumed to be few and
// benign, so their limits only contain bugs. Unlisted peers are not trusted. A flood of half-open connections from many
// addresses is left to a firewall.
const (
	maxUnlisted      = 16               // established connections of peers that are not on the allow list
	unlistedLifetime = 10 * time.Second // how long such a connection stays open without a hello
	unlistedGrace    = time.Second      // how long it stays open after a hello, so the reply can be read
	unlistedStreams  = 8                // how many streams it may open in total

	connsPerAddress  = 64 // connections of one IP address; loopback is exempt
	connRate         = 10 // new connections per second of one IP address, after a burst of connsPerAddress; loopback is exempt
	connsPerPeer     = 16
	streamsPerPeer   = 1024 // inbound, all connections of a peer together
	acceptBacklog    = 64   // streams that wait in one listener; more are reset
	acceptTimeout    = 5 * time.Second
	negotiateTimeout = 5 * time.Second
	dialTimeout      = 10 * time.Second // bounds one Dial, even if its context allows longer
	keepAlive        = 5 * time.Second
	writeTimeout     = 10 * time.Second
	shortestSilence  = time.Second // leaves TCP time for two retransmissions
)

func newResourceManager() (network.ResourceManager, error) {
	limits := rcmgr.PartialLimitConfig{
		Transient:   rcmgr.ResourceLimits{ConnsInbound: rcmgr.LimitVal(fdlimit.Handshakes())},
		PeerDefault: rcmgr.ResourceLimits{ConnsInbound: connsPerPeer, StreamsInbound: streamsPerPeer},
	}.Build(rcmgr.InfiniteLimits)
	pace := rate.Limit{RPS: connRate, Burst: connsPerAddress}
	paces := &rate.Limiter{SubnetRateLimiter: rate.SubnetLimiter{
		IPv4SubnetLimits: []rate.SubnetLimit{{PrefixLength: 32, Limit: pace}},
		IPv6SubnetLimits: []rate.SubnetLimit{{PrefixLength: 64, Limit: pace}},
		GracePeriod:      time.Minute,
	}}
	for _, n := range rcmgr.DefaultNetworkPrefixLimitV4 {
		paces.NetworkPrefixLimits = append(paces.NetworkPrefixLimits, rate.PrefixLimit{Prefix: n.Network})
	}
	for _, n := range rcmgr.DefaultNetworkPrefixLimitV6 {
		paces.NetworkPrefixLimits = append(paces.NetworkPrefixLimits, rate.PrefixLimit{Prefix: n.Network})
	}
	return rcmgr.NewResourceManager(rcmgr.NewFixedLimiter(limits),
		rcmgr.WithMetricsDisabled(),
		rcmgr.WithConnRateLimiters(paces),
		rcmgr.WithLimitPerSubnet(
			[]rcmgr.ConnLimitPerSubnet{{PrefixLength: 32, ConnCount: connsPerAddress}},
			[]rcmgr.ConnLimitPerSubnet{{PrefixLength: 64, ConnCount: connsPerAddress}}))
}

// newMuxer returns libp2p's yamux multiplexer, configured to detect an unresponsive peer sooner than by default.
func newMuxer() *yamux.Transport {
	c := yamuxwire.DefaultConfig()
	c.KeepAliveInterval = keepAlive
	c.ConnectionWriteTimeout = writeTimeout
	c.MaxStreamWindowSize = 16 << 20 // fills a link of 1 Gbit/s at 100 ms, like libp2p's own default
	c.ReadBufSize = 0                // TLS buffers already
	c.MaxIncomingStreams = math.MaxUint32
	c.LogOutput = io.Discard
	return (*yamux.Transport)(c)
}
