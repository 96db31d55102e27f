package api

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"path"
	"strconv"
	"time"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"carbonledger/tx"
)

// Metadata of a request that shows what not everybody may see.
const (
	metadataParty     = "carbonledger-party"
	metadataKey       = "carbonledger-key"
	metadataTime      = "carbonledger-time"
	metadataSignature = "carbonledger-signature"
	// metadataToken has "Bearer " and a token, in place of the four.
	metadataToken = "authorization"
)

// clockTolerance is how far a signed request's time may be from the node's.
const clockTolerance = 60 * time.Second

// reader is who signed a request; what it may see is the ledger's to say.
type reader struct {
	party string
	key   tx.PublicKey
	// operator is who has this node's own key, whether the ledger lists the node or not.
	operator bool
	// auditor has the token of an audited copy, and is no party.
	auditor bool
	// until is the last instant of the reader's token; 0 for a signed request.
	until tx.Instant
	// expires is the end of that instant on the monotonic clock.
	expires time.Time
}

func (s *Server) now() time.Time {
	if s.cfg.Now == nil {
		return time.Now()
	}
	return s.cfg.Now()
}

// authenticate checks a request's signature and time, before any of the
// ledger's work.
func (s *Server) authenticate(ctx context.Context, method string, in gogoproto.Message) (reader, error) {
	if s.copy != nil {
		return reader{auditor: true}, nil // the request was admitted, so it has the token
	}
	md, _ := metadata.FromIncomingContext(ctx)
	if bearer := md.Get(metadataToken); len(bearer) == 1 && len(md.Get(metadataSignature)) == 0 {
		return s.bearer(path.Base(method), bearer[0])
	}
	var v [4]string
	for i, name := range []string{metadataParty, metadataKey, metadataTime, metadataSignature} {
		values := md.Get(name)
		if len(values) != 1 {
			return refuse(reasonNotSigned, "%s is not for everyone: sign the request (metadata %s is missing or double)", method, name)
		}
		v[i] = values[0]
	}
	if !isName(v[0], maxPartyBytes) {
		return refuse(reasonNotSigned, "%s %q is not a valid id", metadataParty, v[0])
	}
	key, err := tx.ParsePublicKey(v[1])
	if err != nil {
		return refuse(reasonBadSignature, "%s: %v", metadataKey, err)
	}
	at, err := strconv.ParseInt(v[2], 10, 64)
	if err != nil {
		return refuse(reasonBadSignature, "%s %q is not a number of milliseconds", metadataTime, v[2])
	}
	signature, err := hex.DecodeString(v[3])
	if err != nil {
		return refuse(reasonBadSignature, "%s is not hexadecimal", metadataSignature)
	}
	// The machine's clock counts too, so that its operator can read while it is wrong.
	if now, signed := s.now(), time.UnixMilli(at); now.Sub(signed).Abs() > clockTolerance && time.Since(signed).Abs() > clockTolerance {
		return refuse(reasonClock, "the request was signed at %s, this node has %s: set the clock and sign again",
			tx.Instant(at), tx.Instant(now.UnixMilli()))
	}
	raw, err := gogoproto.Marshal(in)
	if err != nil {
		return reader{}, broken(err)
	}
	chain, err := s.ownChain()
	if err != nil {
		return reader{}, err
	}
	if !tx.VerifyRead(tx.Domain(chain.GenesisHash), key, method, raw, tx.Instant(at), signature) {
		return refuse(reasonBadSignature, "the signature does not fit the request, the method and the chain %s", chain.ChainId)
	}
	return s.reader(v[0], key), nil
}

func refuse(reason, format string, a ...any) (reader, error) {
	return reader{}, failure{code: codes.Unauthenticated, reason: reason, text: fmt.Sprintf(format, a...)}.err()
}

func (s *Server) reader(party string, key tx.PublicKey) reader {
	return reader{party: party, key: key, operator: key.Scheme == tx.Ed25519 && bytes.Equal(key.Key, s.cfg.NodeKey)}
}

// ownChain is what signatures must name.
func (s *Server) ownChain() (*tx.ChainInfo, error) {
	if chain := s.chain.Load(); chain != nil {
		return chain, nil
	}
	c := s.backend.Status().Head.Chain
	if len(c.GenesisHash) != len(tx.Domain{}) {
		return nil, failure{code: codes.Unavailable, reason: reasonFailed, text: "this node does not know its chain yet"}.err()
	}
	s.chain.Store(&c)
	return &c, nil
}

// signs reports whether a request says who sends it.
func signs(ctx context.Context) bool {
	return len(metadata.ValueFromIncomingContext(ctx, metadataSignature)) > 0 || len(metadata.ValueFromIncomingContext(ctx, metadataToken)) > 0
}

func (r reader) denied(v View, format string, a ...any) error {
	return Denied(v.Head().Height, format, a...)
}

// holds reports whether key may read for the party at a time.
func holds(p *tx.Party, key tx.PublicKey, at tx.Instant) bool {
	for i := range p.Keys {
		k := &p.Keys[i]
		if k.RevokedHeight == 0 && k.Key.Scheme == key.Scheme && bytes.Equal(k.Key.Key, key.Key) &&
			tx.Right(k.Rights)&tx.RightView != 0 && at >= k.ValidFrom && (k.ValidUntil == 0 || at <= k.ValidUntil) {
			return true
		}
	}
	return false
}
