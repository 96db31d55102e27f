package p2p

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"
)

// helloProtocol is the first version of the hello, the message by which a peer learns why it is refused. It is open to
// unlisted peers. Unlike other protocol names, it omits the network ID, so hosts of different networks can speak it.
const helloProtocol protocol.ID = "/carbonledger/hello/1"

// provenHelloProtocol is the second version of the hello: an announcement is followed by one length byte and a proof.
// Peers prefer it, and fall back to helloProtocol with earlier releases.
const provenHelloProtocol protocol.ID = "/carbonledger/hello/2"

// maxNews and maxProof are the maximum sizes in bytes of the announcement in a hello and of its proof.
const maxNews, maxProof = 256 << 10, 255

// helloFormat is the major version of the hello message. A peer with another format is refused. No other version is
// checked in this package: the ledger enforces its protocol version itself. A later release may append bytes to a hello
// of format 1, and this release ignores them.
const helloFormat = 1

const helloSize = 42

// hello is the message that each side of a hello stream sends once, the dialer first. Its header has 42 bytes: the
// format (1), 1 if the sender admits the receiver or else 0 (1), the protocol version (4, big-endian), the network ID
// (32), and the length of the announcement (4, big-endian). The announcement follows.
type hello struct {
	admitted bool
	version  uint32
	network  [32]byte
	news     []byte
	proof    []byte
}

func (h hello) encode() []byte {
	b := make([]byte, 0, helloSize)
	b = append(b, helloFormat, 0)
	if h.admitted {
		b[1] = 1
	}
	b = binary.BigEndian.AppendUint32(b, h.version)
	b = append(b, h.network[:]...)
	b = binary.BigEndian.AppendUint32(b, uint32(len(h.news)))
	return append(b, h.news...)
}

func decodeHello(b []byte) (hello, error) {
	if len(b) < helloSize {
		return hello{}, fmt.Errorf("a hello of %d bytes, want %d", len(b), helloSize)
	}
	if b[0] != helloFormat {
		return hello{}, fmt.Errorf("%w (its hello has format %d, ours %d): run the same release on both", ErrOtherVersion, b[0], helloFormat)
	}
	h := hello{admitted: b[1] == 1, version: binary.BigEndian.Uint32(b[2:6])}
	copy(h.network[:], b[6:])
	return h, nil
}

// writeHello sends this host's hello on s. admitted tells the receiver whether it is on this host's allow list.
func (h *Host) writeHello(s network.Stream, admitted bool) error {
	ours := hello{admitted: admitted, version: h.config.Version, network: h.config.Network}
	ours.news, ours.proof = h.currentNews()
	b := ours.encode()
	if len(ours.news) > 0 && s.Protocol() == provenHelloProtocol {
		b = append(append(b, byte(len(ours.proof))), ours.proof...)
	}
	if _, err := s.Write(b); err != nil {
		return fmt.Errorf("say hello: %w", err)
	}
	return nil
}

// readHello reads the peer's hello from s, and passes any announcement in it to the configured callbacks.
func (h *Host) readHello(s network.Stream) (hello, error) {
	b := make([]byte, helloSize)
	if _, err := io.ReadFull(s, b); err != nil {
		return hello{}, fmt.Errorf("hear hello: %w", err)
	}
	theirs, err := decodeHello(b)
	length := binary.BigEndian.Uint32(b[helloSize-4:])
	if err != nil || length == 0 || length > maxNews {
		return theirs, err
	}
	theirs.news = make([]byte, length)
	if _, err = io.ReadFull(s, theirs.news); err == nil && s.Protocol() == provenHelloProtocol {
		if _, err = io.ReadFull(s, b[:1]); err == nil {
			theirs.proof = make([]byte, b[0])
			_, err = io.ReadFull(s, theirs.proof)
		}
	}
	if err != nil {
		return theirs, fmt.Errorf("hear hello: %w", err)
	}
	h.deliverNews(s.Conn().RemotePeer(), theirs)
	return theirs, nil
}

// answerHello serves an inbound hello stream, whose deadline the caller has set. It reads before it writes, because the
// peer disconnects as soon as it learns why it is refused, and data still in flight would be lost.
func (h *Host) answerHello(s network.Stream, admitted bool) {
	theirs, err := h.readHello(s)
	if err == nil {
		err = h.writeHello(s, admitted)
	}
	switch {
	case err != nil:
		s.Reset()
		h.gate.rejectHello(s.Conn(), err.Error(), theirs)
	case theirs.network != h.config.Network:
		s.Close()
		h.gate.rejectHello(s.Conn(), fmt.Sprintf("%v (ours %s)", ErrOtherGenesis, short(h.config.Network)), theirs)
	case !admitted:
		s.Close()
		h.gate.rejectHello(s.Conn(), ErrNotAdmitted.Error(), theirs)
	default:
		s.Close()
	}
}

// exchangeHellos sends a hello on a new stream of c, and returns the peer's reply. admitted tells the peer whether it
// is on this host's allow list.
func (h *Host) exchangeHellos(ctx context.Context, c network.Conn, admitted bool) (theirs hello, err error) {
	s, err := openStream(ctx, c, provenHelloProtocol, helloProtocol)
	if errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) {
		return theirs, fmt.Errorf("%w: it does not speak %s: run the same release on both", ErrOtherVersion, helloProtocol)
	}
	if err != nil {
		return theirs, err
	}
	defer s.Close()
	stop := context.AfterFunc(ctx, func() { s.Reset() })
	if err = h.writeHello(s, admitted); err == nil {
		theirs, err = h.readHello(s)
	}
	if !stop() {
		return theirs, ctx.Err()
	}
	return theirs, err
}

// refusalReason exchanges hellos over a connection on which a stream was refused, and returns the peer's reason or the
// exchange's failure. It returns nil if the peer runs the same network and admits this host.
func (h *Host) refusalReason(ctx context.Context, c network.Conn) error {
	theirs, err := h.exchangeHellos(ctx, c, true)
	if err != nil {
		return err
	}
	if theirs.network != h.config.Network {
		return fmt.Errorf("%w (theirs %s, ours %s): ask its operator for the genesis document of this ledger and compare, after a forced recovery also refounding.tx",
			ErrOtherGenesis, short(theirs.network), short(h.config.Network))
	}
	if !theirs.admitted {
		return fmt.Errorf("%w: the key of %s, %s, is not on its allow list: have it added there, or wait until that node has caught up",
			ErrNotAdmitted, h.config.Name, keyText(c.LocalPeer()))
	}
	return nil
}

// offerPublic adds the protocols that any peer may open.
func (h *Host) offerPublic(m *multistream.MultistreamMuxer[protocol.ID]) {
	m.AddHandler(h.gossip.protocol, nil)
	m.AddHandler(helloProtocol, nil)
	m.AddHandler(provenHelloProtocol, nil)
}
