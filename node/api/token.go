package api

import (
	"context"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/internal/legacy"
	"carbonledger/tx"
)

// bearer is who signed the token of a request. It was not copied on its way: a node takes
// plaintext from its own machine alone (package secure).
func (s *Server) bearer(method, authorization string) (reader, error) {
	if rights[method] == forAll {
		return refuse(reasonBadToken, "a token is for reading what is not for everybody, not for %s", method)
	}
	return s.token(method, authorization)
}

// token checks everything of a token but whether the ledger knows its key.
func (s *Server) token(method, authorization string) (reader, error) {
	chain, err := s.ownChain()
	if err != nil {
		return reader{}, err
	}
	text := authorization
	if scheme, rest, _ := strings.Cut(authorization, " "); strings.EqualFold(scheme, "Bearer") {
		text = strings.TrimLeft(rest, " ")
	}
	if legacy.IsToken(text) {
		return refuse(reasonBadToken, "this is %s", legacy.Token.Explanation())
	}
	t, err := tx.OpenToken(tx.Domain(chain.GenesisHash), text)
	if err != nil {
		return refuse(reasonBadToken, "%v", err)
	}
	now := s.now()
	switch longest := tx.Instant(now.Add(tx.LongestToken + clockTolerance).UnixMilli()); {
	case !isName(t.Party, maxPartyBytes):
		return refuse(reasonBadToken, "the token's party %q is not a valid id", t.Party)
	case t.Until < tx.Instant(now.UnixMilli()):
		return refuse(reasonBadToken, "the token was good until %s: make a new one", t.Until)
	case t.Until > longest:
		return refuse(reasonBadToken, "the token is good until %s: no node takes one for more than %s", t.Until, tx.LongestToken)
	case !t.Opens(method):
		return refuse(reasonBadToken, "the token is for %s, not for %s", strings.Join(t.Methods, ", "), method)
	}
	who := s.reader(t.Party, t.Key)
	who.until, who.expires = t.Until, time.Now().Add(time.UnixMilli(int64(t.Until)+1).Sub(now))
	return who, nil
}

// expired returns the error for a reader whose token has run out; else nil, also for no reader.
func (r *reader) expired() error {
	if r == nil || r.until == 0 || time.Now().Before(r.expires) {
		return nil
	}
	_, err := refuse(reasonBadToken, "the token expired at %s: make a new one and resume the stream", r.until)
	return err
}

// expiredOr is why a stream failed: the token's expiry if it has passed, else err.
func (r *reader) expiredOr(err error) error {
	if err == nil {
		return nil
	}
	return first(r.expired(), err)
}

// untilExpiry is ctx, ended also when the reader's token expires.
func (r *reader) untilExpiry(ctx context.Context) (context.Context, context.CancelFunc) {
	if r == nil || r.until == 0 {
		return ctx, func() {}
	}
	// Not a deadline: bounded would shorten the waits before it.
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(time.Until(r.expires), cancel)
	return ctx, func() { timer.Stop(); cancel() }
}

// ReadEntries lets who has a token read entries of the transparency log, which show what
// Blocks shows, and writes it down. authorization is the header of an HTTP request that came
// by TLS or over loopback. refused says why there is nothing for this asker; the error is
// the node's.
func (s *Server) ReadEntries(ctx context.Context, authorization string) (refused string, err error) {
	if authorization == "" {
		return "entries are confidential: send a token as \"Authorization: Bearer TOKEN\"; \"carbonledger token\" makes one", nil
	}
	who, err := s.token("Blocks", authorization)
	var a *access
	var height uint64
	if err == nil {
		_, err = look(ctx, s, 0, func(v View, h uint64) (*access, error) {
			if a, err = who.access(v, "Blocks"); err != nil {
				return nil, err
			}
			height, a.method = h, "entries"
			return a, a.may("")
		})
	}
	if unsaid := s.note(a, height, err); unsaid != nil {
		return "", unsaid
	}
	if code := status.Code(err); code == codes.Unauthenticated || code == codes.PermissionDenied {
		return status.Convert(err).Message(), nil
	}
	return "", err
}
