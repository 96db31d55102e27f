package p2p

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/control"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multiaddr"
	"github.com/multiformats/go-multistream"
)

// member is a peer on the allow list.
type member struct {
	name       string
	id         peer.ID
	address    multiaddr.Multiaddr // nil when the list gives none that can be used; then addressErr says why
	addressErr error
	allowed    map[protocol.ID]bool // what it may open here; nil for everything
	// offering guards offered, the time of the last offerGossip.
	offering sync.Mutex
	offered  time.Time
}

// offeredTo is what an admitted peer may choose from.
func (h *Host) offeredTo(m *member) *multistream.MultistreamMuxer[protocol.ID] {
	if m.allowed == nil {
		return h.memberProtocols
	}
	offered := multistream.NewMultistreamMuxer[protocol.ID]()
	h.offerPublic(offered)
	h.mu.Lock()
	defer h.mu.Unlock()
	for proto := range h.listeners {
		if m.allowed[proto] {
			offered.AddHandler(proto, nil)
		}
	}
	return offered
}

// unlistedConn is an open connection of a peer that is not on the allow list.
type unlistedConn struct {
	end     *time.Timer
	streams int
}

// gate is the allow list and the watch over strangers. libp2p asks its Intercept methods for new connections only, which
// is why SetPeers closes old ones, and why streams are judged again when they come.
type gate struct {
	log      *slog.Logger
	lifetime time.Duration // of a stranger's connection before its hello: unlistedLifetime
	// greeting holds the ids of peers outside the allow list that Greet is dialing.
	greeting sync.Map

	mu         sync.Mutex
	byID       map[peer.ID]*member
	byName     map[string]*member
	unlisted   map[network.Conn]*unlistedConn
	quietUntil time.Time // no log line about strangers before
	unlogged   int
	last       peer.ID // of that line
	refusals   map[string]refusal
}

// refusal is what was logged of a member that does not serve us.
type refusal struct {
	why      string
	loggedAt time.Time
}

const (
	refusalLogInterval    = 10 * time.Second // between two lines about one member, or about strangers
	refusalRepeatInterval = time.Hour        // until the same refusal is repeated
)

// logRefusal logs why a member does not serve us: once, and again where the reason changes.
func (g *gate) logRefusal(m *member, why error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if last, now := g.refusals[m.name], time.Now(); last.why != why.Error() && now.Sub(last.loggedAt) >= refusalLogInterval || now.Sub(last.loggedAt) >= refusalRepeatInterval {
		g.refusals[m.name] = refusal{why.Error(), now}
		g.log.Warn("peer refuses us", "peer", m.name, "reason", why)
	}
}

func newGate(log *slog.Logger) *gate {
	return &gate{log: log, lifetime: unlistedLifetime, unlisted: make(map[network.Conn]*unlistedConn), refusals: make(map[string]refusal)}
}

// SetPeers replaces the allow list and the address book. Open connections close for every peer that is not in the new
// list under its old name and key; a stranger that is now in it may stay. Our own key is skipped. A peer whose key is
// malformed, or whose key or name stands in the list twice, is left out and logged; one whose address is
// malformed is admitted but can only dial us.
func (h *Host) SetPeers(peers []Peer) {
	h.peersMu.Lock()
	defer h.peersMu.Unlock()
	byID, byName := make(map[peer.ID]*member), make(map[string]*member)
	for _, p := range peers {
		m, err := h.member(p)
		switch {
		case err != nil:
		case m.id == h.swarm.LocalPeer():
			continue
		case byID[m.id] != nil:
			err = fmt.Errorf("p2p: peer %s has the key of %s: give each its own", p.Name, byID[m.id].name)
		case byName[m.name] != nil:
			err = fmt.Errorf("p2p: peer %s stands in the list twice: give each key its own name", p.Name)
		}
		if err != nil {
			h.log.Error("peer not admitted", "peer", p.Name, "err", err)
			continue
		}
		if m.addressErr != nil {
			h.log.Error("peer can only dial us", "peer", p.Name, "err", m.addressErr)
		}
		byID[m.id], byName[m.name] = m, m
	}
	for id, m := range byID { // without a moment in which an unchanged peer has no address
		old := h.gate.memberOf(id)
		if m.address != nil {
			h.book.AddAddr(id, m.address, peerstore.PermanentAddrTTL)
		}
		if old != nil && old.address != nil && (m.address == nil || !m.address.Equal(old.address)) {
			h.book.SetAddr(id, old.address, 0)
		}
	}
	for _, m := range h.gate.replace(byID, byName) {
		if byID[m.id] == nil {
			h.book.ClearAddrs(m.id)
		}
		h.log.Info("peer left the allow list", "peer", m.name)
		if err := h.swarm.ClosePeer(m.id); err != nil {
			h.log.Debug("close connections", "peer", m.name, "err", err)
		}
	}
}

func (h *Host) member(p Peer) (*member, error) {
	if p.Name == "" {
		return nil, errors.New("p2p: a peer without a name: give it one")
	}
	if len(p.Key) != ed25519.PublicKeySize {
		return nil, fmt.Errorf("p2p: the key of peer %s has %d bytes, want %d: correct it", p.Name, len(p.Key), ed25519.PublicKeySize)
	}
	key, err := crypto.UnmarshalEd25519PublicKey(bytes.Clone(p.Key))
	if err != nil {
		return nil, fmt.Errorf("p2p: the key of peer %s: %w", p.Name, err)
	}
	id, err := peer.IDFromPublicKey(key)
	if err != nil {
		return nil, fmt.Errorf("p2p: the key of peer %s: %w", p.Name, err)
	}
	m := &member{name: p.Name, id: id}
	for _, name := range p.Streams {
		proto, err := h.protocol(name)
		if err != nil {
			return nil, fmt.Errorf("p2p: peer %s: %w", p.Name, err)
		}
		if m.allowed == nil {
			m.allowed = map[protocol.ID]bool{}
		}
		m.allowed[proto] = true
	}
	if p.Address == "" {
		return m, nil
	}
	a, err := multiaddr.NewMultiaddr(p.Address)
	if err == nil {
		a, err = tcpOnly(a, id)
	}
	if err != nil {
		m.addressErr = fmt.Errorf("the address %q of peer %s: %w: write it like /ip4/10.1.2.3/tcp/7000", p.Address, p.Name, err)
		return m, nil
	}
	m.address = a
	return m, nil
}

// tcpOnly takes an address that ends in /tcp/<port>, or in this and /p2p/<the peer's id>, which is cut off.
func tcpOnly(a multiaddr.Multiaddr, id peer.ID) (multiaddr.Multiaddr, error) {
	rest, theirs := peer.SplitAddr(a)
	if theirs != "" && theirs != id {
		return nil, fmt.Errorf("it names the peer id %s, but the key gives %s", theirs, id)
	}
	if rest == nil {
		return nil, errors.New("it has no host and port")
	}
	if _, last := multiaddr.SplitLast(rest); last == nil || last.Protocol().Code != multiaddr.P_TCP {
		return nil, errors.New("it does not end in a TCP port")
	}
	return rest, nil
}

// replace installs a list and returns the members whose connections must close.
func (g *gate) replace(byID map[peer.ID]*member, byName map[string]*member) (gone []*member) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for id, old := range g.byID {
		if now := byID[id]; now == nil || now.name != old.name {
			gone = append(gone, old)
		}
	}
	g.byID, g.byName = byID, byName
	for c, s := range g.unlisted {
		if byID[c.RemotePeer()] != nil {
			s.end.Stop()
			delete(g.unlisted, c)
		}
	}
	return gone
}

func (g *gate) memberOf(id peer.ID) *member {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.byID[id]
}

func (g *gate) member(name string) *member {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.byName[name]
}

func (g *gate) unlistedCount() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.unlisted)
}

// connected starts the watch over a stranger. A list that changed during the handshake is seen here: SetPeers
// closes what is open after it has changed the list, and this runs after a connection counts as open.
func (g *gate) connected(c network.Conn) {
	g.mu.Lock()
	m := g.byID[c.RemotePeer()]
	full := m == nil && len(g.unlisted) >= maxUnlisted // two handshakes at the last free place
	if m == nil && !full {
		g.unlisted[c] = &unlistedConn{end: time.AfterFunc(g.lifetime, func() { c.Close() })}
	}
	g.mu.Unlock()
	switch {
	case m != nil:
		g.log.Debug("peer connected", "peer", m.name, "direction", c.Stat().Direction, "address", c.RemoteMultiaddr())
	case full:
		c.Close()
	}
}

// disconnected ends the watch and tells whether the peer is admitted.
func (g *gate) disconnected(c network.Conn) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if s := g.unlisted[c]; s != nil {
		s.end.Stop()
		delete(g.unlisted, c)
	}
	m := g.byID[c.RemotePeer()]
	if m != nil {
		g.log.Debug("peer disconnected", "peer", m.name, "address", c.RemoteMultiaddr())
	}
	return m != nil
}

// admitStream judges a new inbound stream: the peer when it is admitted, else whether it may still say hello.
func (g *gate) admitStream(c network.Conn) (m *member, hello bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if m := g.byID[c.RemotePeer()]; m != nil {
		return m, true
	}
	s := g.unlisted[c]
	if s == nil || s.streams >= unlistedStreams {
		return nil, false
	}
	s.streams++
	return nil, true
}

// rejectHello leaves a stranger that has said hello the time to read the answer, and logs it, at most once in ten
// seconds; the same one again, such as a validator that was removed and still runs, once an hour.
func (g *gate) rejectHello(c network.Conn, reason string, theirs hello) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if s := g.unlisted[c]; s != nil {
		s.end.Reset(unlistedGrace)
	}
	now := time.Now()
	if now.Before(g.quietUntil) || g.last == c.RemotePeer() && now.Before(g.quietUntil.Add(refusalRepeatInterval)) {
		g.unlogged++
		return
	}
	g.log.Warn("peer refused", "reason", reason, "key", keyText(c.RemotePeer()), "address", c.RemoteMultiaddr(),
		"genesis", short(theirs.network), "version", theirs.version, "others since the last line", g.unlogged)
	g.quietUntil, g.unlogged, g.last = now.Add(refusalLogInterval), 0, c.RemotePeer()
}

// keyText is the key inside a peer id, as configuration files write it.
func keyText(id peer.ID) string {
	key, err := id.ExtractPublicKey()
	if err != nil {
		return id.String()
	}
	raw, err := key.Raw()
	if err != nil || key.Type() != crypto.Ed25519 {
		return id.String()
	}
	return "ed25519:" + hex.EncodeToString(raw)
}

// InterceptPeerDial lets us dial admitted peers, and those that Greet is dialing.
func (g *gate) InterceptPeerDial(id peer.ID) bool { return g.memberOf(id) != nil || g.greets(id) }

func (g *gate) greets(id peer.ID) bool {
	_, ok := g.greeting.Load(id)
	return ok
}

// InterceptAddrDial allows every address: the book has only those of the allow list and of Greet.
func (g *gate) InterceptAddrDial(peer.ID, multiaddr.Multiaddr) bool { return true }

// InterceptAccept allows every connection whose key we do not know yet; newResourceManager bounds their number. Before
// the first list there is nobody to admit: a peer that dials a node which is starting finds it not there yet, and is
// not told that it is a stranger.
func (g *gate) InterceptAccept(network.ConnMultiaddrs) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.byID != nil
}

// InterceptSecured turns strangers away at the door when there are too many inside.
func (g *gate) InterceptSecured(d network.Direction, id peer.ID, _ network.ConnMultiaddrs) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.byID[id] != nil || (d == network.DirInbound || g.greets(id)) && len(g.unlisted) < maxUnlisted
}

// InterceptUpgraded has nothing left to ask.
func (g *gate) InterceptUpgraded(network.Conn) (bool, control.DisconnectReason) { return true, 0 }
