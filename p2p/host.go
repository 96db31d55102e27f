package p2p

import (
	"cmp"
	stdcrypto "crypto"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/gologshim"
	"github.com/libp2p/go-libp2p/p2p/host/eventbus"
	"github.com/libp2p/go-libp2p/p2p/host/peerstore/pstoremem"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/net/upgrader"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
	"github.com/multiformats/go-multistream"
)

// init silences libp2p's process-wide logger unless GOLOG_LOG_LEVEL is set. That logger writes to stderr and reports an
// orderly shutdown as an error. This package logs the relevant events itself.
func init() {
	if os.Getenv("GOLOG_LOG_LEVEL") == "" {
		gologshim.SetDefaultHandler(slog.DiscardHandler)
	}
}

// A Peer is one entry of the allow list.
type Peer struct {
	Name    string            // the name that RemoteAddr returns and Dial takes; unique in a list
	Key     ed25519.PublicKey // 32 bytes; unique in a list
	Address string            // multiaddr such as /ip4/10.1.2.3/tcp/7000 or /dns4/wuhan-1/tcp/7000; empty when only the peer dials
	Streams []string          // names of the streams that it may open, besides hello and gossip; nil for all
}

// Config holds the settings with which New creates a Host.
type Config struct {
	Name    string             // this host's name, as it should appear in its peers' allow lists
	Key     ed25519.PrivateKey // this host's identity, in the 64 bytes of crypto/ed25519; the caller keeps it
	Listen  []string           // multiaddrs, TCP only; port 0 takes a free port; none: this host only dials
	Network [32]byte           // network ID: the genesis hash, or the ID of the last refounding (forced recovery)
	Version uint32             // highest ledger protocol version that this binary supports; sent in the hello, never a reason to refuse
	Logger  *slog.Logger       // nil: slog.Default()
	News    []byte             // opaque announcement that every hello carries, also to unlisted peers; at most 256 KiB
	OnNews  func([]byte)       // receives the announcements of any peer, unverified; may be nil
	// OnReport receives the unverified announcement in any peer's hello, like OnNews, together with its proof and its
	// sender. It may be nil.
	OnReport func(Report)
	// Signer, if not nil, replaces Key, and must hold an Ed25519 key. It is used once, in New, to sign the certificate
	// of a temporary TLS key.
	Signer stdcrypto.Signer
	// Silence is how long the peer's machine may acknowledge nothing before its connection is closed. 0 means 15 s, and
	// less than a second counts as a second.
	Silence time.Duration
}

// A Host is this node's end of the network. Its methods are safe for concurrent use.
type Host struct {
	config          Config
	log             *slog.Logger
	gate            *gate
	swarm           *swarm.Swarm
	book            peerstore.Peerstore
	limits          network.ResourceManager
	memberProtocols *multistream.MultistreamMuxer[protocol.ID] // protocols for admitted peers
	publicProtocols *multistream.MultistreamMuxer[protocol.ID] // protocols for unlisted peers: hello and gossip
	gossip          gossip

	peersMu sync.Mutex // one SetPeers at a time

	mu        sync.Mutex
	closed    bool
	news      []byte
	proof     []byte
	listeners map[protocol.ID]*listener
	handlers  sync.WaitGroup
	closing   sync.Once
}

// New returns a host that is already listening, but admits no peer until SetPeers is called. It fails if it cannot
// listen on any one of the addresses.
func New(c Config) (*Host, error) {
	if c.Signer == nil && len(c.Key) != ed25519.PrivateKeySize {
		return nil, fmt.Errorf("p2p: the key of %s has %d bytes, want an Ed25519 private key of %d", c.Name, len(c.Key), ed25519.PrivateKeySize)
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	h := &Host{
		config:          c,
		log:             c.Logger,
		news:            c.News,
		memberProtocols: multistream.NewMultistreamMuxer[protocol.ID](),
		publicProtocols: multistream.NewMultistreamMuxer[protocol.ID](),
		listeners:       make(map[protocol.ID]*listener),
	}
	h.gossip.protocol, _ = h.protocol("validators") // the name is valid
	h.offerPublic(h.memberProtocols)
	h.offerPublic(h.publicProtocols)
	h.gate = newGate(c.Logger)
	if err := h.open(); err != nil {
		h.Close()
		return nil, err
	}
	return h, nil
}

// open assembles the libp2p swarm and starts listening. It avoids libp2p.New: without the identify, ping, address
// exchange and NAT services, an unlisted peer has nothing to talk to, and only this package adds to the address book.
func (h *Host) open() error {
	key, err := h.config.identity()
	if err != nil {
		return fmt.Errorf("p2p: the key of %s: %w", h.config.Name, err)
	}
	id, err := peer.IDFromPrivateKey(key)
	if err != nil {
		return fmt.Errorf("p2p: the key of %s: %w", h.config.Name, err)
	}
	if h.book, err = pstoremem.NewPeerstore(); err != nil {
		return fmt.Errorf("p2p: make the address book: %w", err)
	}
	if h.limits, err = newResourceManager(); err != nil {
		return fmt.Errorf("p2p: make the limits: %w", err)
	}
	muxers := []upgrader.StreamMuxer{{ID: yamux.ID, Muxer: newMuxer()}}
	secure, err := libp2ptls.New(libp2ptls.ID, key, muxers)
	if err != nil {
		return fmt.Errorf("p2p: make the TLS identity: %w", err)
	}
	silence := silenceLimit(max(cmp.Or(h.config.Silence, keepAlive+writeTimeout), shortestSilence))
	watched := []sec.SecureTransport{watchedSecurity{secure, silence}}
	up, err := upgrader.New(watched, muxers, nil, h.limits, h.gate, upgrader.WithAcceptTimeout(acceptTimeout))
	if err != nil {
		return fmt.Errorf("p2p: make the upgrader: %w", err)
	}
	dialer := func(multiaddr.Multiaddr) (tcp.ContextDialer, error) { return silence, nil }
	// With SO_REUSEPORT a second process would silently share our port.
	transport, err := tcp.NewTCPTransport(up, h.limits, nil,
		tcp.DisableReuseport(), tcp.WithConnectionTimeout(acceptTimeout), tcp.WithDialerForAddr(dialer))
	if err != nil {
		return fmt.Errorf("p2p: make the TCP transport: %w", err)
	}
	h.swarm, err = swarm.NewSwarm(id, h.book, eventbus.NewBus(),
		swarm.WithConnectionGater(h.gate),
		swarm.WithResourceManager(h.limits),
		swarm.WithDialTimeout(dialTimeout),
		swarm.WithDialRanker(swarm.NoDelayDialRanker),
		swarm.WithUDPBlackHoleSuccessCounter(nil),
		swarm.WithIPv6BlackHoleSuccessCounter(nil))
	if err != nil {
		return fmt.Errorf("p2p: make the swarm: %w", err)
	}
	if err := h.swarm.AddTransport(transport); err != nil {
		return fmt.Errorf("p2p: add the TCP transport: %w", err)
	}
	h.swarm.SetStreamHandler(h.handle)
	h.swarm.Notify(&network.NotifyBundle{
		ConnectedF: func(_ network.Network, c network.Conn) { h.gate.connected(c) },
		DisconnectedF: func(_ network.Network, c network.Conn) {
			if !h.gate.disconnected(c) {
				h.book.RemovePeer(c.RemotePeer()) // libp2p keeps the key of everyone who ever connected
			}
		},
		ListenCloseF: func(_ network.Network, a multiaddr.Multiaddr) {
			if h.errClosed() == nil {
				h.log.Error("stopped listening: peers cannot dial this node until it is restarted", "address", a)
			}
		},
	})
	return h.listen()
}

// CheckListen returns an error if address is not valid for [Config.Listen]. It resolves a host name, but opens no port.
func CheckListen(address string) error {
	parsed, err := listenAddress(address)
	if err != nil {
		return err
	}
	family, hostPort, err := manet.DialArgs(parsed)
	if err == nil {
		_, err = net.ResolveTCPAddr(family, hostPort)
	}
	if err != nil {
		return fmt.Errorf("p2p: listen on %s: %w: check the address", address, err)
	}
	return nil
}

func listenAddress(text string) (multiaddr.Multiaddr, error) {
	address, err := multiaddr.NewMultiaddr(text)
	if err != nil {
		return nil, fmt.Errorf("p2p: listen on %q: %w: write it like /ip4/0.0.0.0/tcp/7001", text, err)
	}
	if address[len(address)-1].Code() != multiaddr.P_TCP {
		return nil, fmt.Errorf("p2p: listen on %s: only TCP is supported: write it like /ip4/0.0.0.0/tcp/7001", text)
	}
	return address, nil
}

func (h *Host) listen() error {
	for _, a := range h.config.Listen {
		address, err := listenAddress(a)
		if err != nil {
			return err
		}
		err = h.swarm.AddListenAddr(address)
		switch {
		case errors.Is(err, syscall.EADDRINUSE):
			return fmt.Errorf("p2p: listen on %s: %w: another process holds this port (perhaps this node, started twice): stop it or choose another port", a, err)
		case errors.Is(err, syscall.EADDRNOTAVAIL):
			return fmt.Errorf("p2p: listen on %s: %w: this machine does not have that address: use one of its own, or /ip4/0.0.0.0/tcp/<port> for all", a, err)
		case err != nil:
			return fmt.Errorf("p2p: listen on %s: %w: check the address and the right to open it", a, err)
		}
	}
	return nil
}

// Address returns a multiaddr on which the host listens, with the port actually bound, or "" if it does not listen.
func (h *Host) Address() string {
	for _, a := range h.swarm.ListenAddresses() {
		return a.String()
	}
	return ""
}

// Stats describes a host's current connections.
type Stats struct {
	Peers     []string // names of the connected admitted peers, sorted
	Strangers int      // connections of peers that are not on the allow list, at most maxUnlisted
}

// Stats returns the host's current connections.
func (h *Host) Stats() Stats {
	var s Stats
	for _, id := range h.swarm.Peers() {
		if m := h.gate.memberOf(id); m != nil {
			s.Peers = append(s.Peers, m.name)
		}
	}
	slices.Sort(s.Peers)
	s.Strangers = h.gate.unlistedCount()
	return s
}

// Close closes every listener, stream and connection and returns when all goroutines of the host have ended.
// What was written but not yet read by the peer may be lost. A second Close does nothing.
func (h *Host) Close() error {
	h.closing.Do(func() {
		h.mu.Lock()
		h.closed = true
		listeners := h.listeners
		h.listeners = nil
		h.mu.Unlock()
		for _, l := range listeners {
			l.shut()
		}
		if h.swarm != nil {
			h.swarm.Close()
		}
		h.handlers.Wait()
		for _, c := range []io.Closer{h.book, h.limits} {
			if c != nil {
				c.Close()
			}
		}
	})
	return nil
}

// begin registers a stream handler, for which Close will wait. It returns false if the host is closed or closing.
func (h *Host) begin() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return false
	}
	h.handlers.Add(1)
	return true
}

func (h *Host) errClosed() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return fmt.Errorf("host %s: %w", h.config.Name, net.ErrClosed)
	}
	return nil
}

// short returns the first 8 bytes of a hash in hexadecimal, enough to tell two hashes apart in a message.
func short(hash [32]byte) string { return hex.EncodeToString(hash[:8]) + "…" }
