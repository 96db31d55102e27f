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
	address    multiaddr.Multiaddr // nil if the list gives none, or a malformed one, which addressErr then describes
	addressErr error
	allowed    map[protocol.ID]bool // the protocols that it may open; nil for all
	// offering guards offered, the time of the last offerGossip.
	offering sync.Mutex
	offered  time.Time
}

// offeredTo returns the protocols that the admitted peer m may negotiate on an inbound stream.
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

// gate is the host's libp2p connection gater. It holds the allow list and limits the connections of unlisted peers.
// libp2p calls its Intercept methods for new connections only. So SetPeers closes existing connections itself, and each
// inbound stream is checked again.
type gate struct {
	log      *slog.Logger
	lifetime time.Duration // of an unlisted peer's connection before its hello: unlistedLifetime
	// greeting holds the ids of peers outside the allow list that Greet is dialing.
	greeting sync.Map

	mu         sync.Mutex
	byID       map[peer.ID]*member
	byName     map[string]*member
	unlisted   map[network.Conn]*unlistedConn
	quietUntil time.Time // rejectHello logs nothing before this time
	unlogged   int       // rejected hellos since the last log line
	last       peer.ID   // the peer that the last log line named
	refusals   map[string]refusal
}

// refusal records the last logged reason for which a peer on the allow list refused this host, and when it was logged.
type refusal struct {
	why      string
	loggedAt time.Time
}

const (
	refusalLogInterval    = 10 * time.Second // least time between log lines about one member, or about unlisted peers
	refusalRepeatInterval = time.Hour        // least time before the same refusal is logged again
)

// logRefusal logs why the listed peer m refuses this host. It logs a changed reason at most every ten seconds, and
// repeats the same reason once an hour.
func (g *gate) logRefusal(m *member, why error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	last := g.refusals[m.name]
	now := time.Now()
	elapsed := now.Sub(last.loggedAt)
	if last.why != why.Error() && elapsed >= refusalLogInterval || elapsed >= refusalRepeatInterval {
		g.refusals[m.name] = refusal{why.Error(), now}
		g.log.Warn("peer refuses us", "peer", m.name, "reason", why)
	}
}

func newGate(log *slog.Logger) *gate {
	return &gate{log: log, lifetime: unlistedLifetime, unlisted: make(map[network.Conn]*unlistedConn), refusals: make(map[string]refusal)}
}

// SetPeers replaces the allow list and the address book. It closes the connections of every listed peer that is not in
// the new list under the same name and key. An unlisted peer that the new list admits keeps its connection. The host's
// own key is skipped. An entry with a malformed key, or with the key or name of an earlier entry, is logged and left
// out. A peer with a malformed address is admitted, but this host cannot dial it.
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
			err = fmt.Errorf("p2p: peer %s is listed twice: give each key its own name", p.Name)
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
	for id, m := range byID { // update in place, so that an unchanged peer is never without an address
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

// tcpOnly checks that a ends in /tcp/<port>, optionally followed by /p2p/<id>, and returns it without that suffix.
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

// replace installs a new allow list. It returns the members that were removed or renamed, whose connections must close.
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

// connected handles a new connection. If the peer is unlisted, it starts the timer that closes the connection, or
// closes it at once if maxUnlisted are open. No change of the allow list during the handshake is missed: SetPeers
// closes open connections after it has changed the list, and connected runs after the connection counts as open.
func (g *gate) connected(c network.Conn) {
	g.mu.Lock()
	m := g.byID[c.RemotePeer()]
	full := m == nil && len(g.unlisted) >= maxUnlisted // concurrent handshakes may race for the last slot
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

// disconnected stops tracking a closed connection, and reports whether its peer is on the allow list.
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

// admitStream checks a new inbound stream on c. m is nil if the peer is not on the allow list. hello is false if the
// stream must be reset, as when an unlisted peer has used up its streams.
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

// rejectHello handles a hello that was refused or failed. An unlisted peer's connection closes after unlistedGrace,
// which lets it read the reply. The reason is logged at most every ten seconds, and only once an hour if the same peer
// keeps trying, as a removed validator that still runs does.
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
	g.quietUntil = now.Add(refusalLogInterval)
	g.unlogged = 0
	g.last = c.RemotePeer()
}

// keyText returns the public key in a peer ID in the form "ed25519:HEX" of configuration files. For any other kind of
// ID it returns the ID itself.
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

// InterceptPeerDial allows dials only to admitted peers, and to peers that Greet is dialing.
func (g *gate) InterceptPeerDial(id peer.ID) bool { return g.memberOf(id) != nil || g.greets(id) }

func (g *gate) greets(id peer.ID) bool {
	_, ok := g.greeting.Load(id)
	return ok
}

// InterceptAddrDial allows every address, because only SetPeers and Greet add to the address book.
func (g *gate) InterceptAddrDial(peer.ID, multiaddr.Multiaddr) bool { return true }

// InterceptAccept allows every inbound connection, whose key is not known yet; newResourceManager bounds their number.
// Before the first SetPeers it refuses all, so that a starting node appears unreachable to its peers, instead of
// replying that they are not admitted.
func (g *gate) InterceptAccept(network.ConnMultiaddrs) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.byID != nil
}

// InterceptSecured decides on a connection once the peer is authenticated. It allows an admitted peer. It allows an
// unlisted peer only inbound or for Greet, and only while fewer than maxUnlisted such connections are open.
func (g *gate) InterceptSecured(d network.Direction, id peer.ID, _ network.ConnMultiaddrs) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.byID[id] != nil || (d == network.DirInbound || g.greets(id)) && len(g.unlisted) < maxUnlisted
}

// InterceptUpgraded allows every connection, because InterceptSecured has already checked the peer.
func (g *gate) InterceptUpgraded(network.Conn) (bool, control.DisconnectReason) { return true, 0 }
