package server

import (
	"context"
	"net/http"
	"strings"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/tx"
)

const (
	// confirmTimeout bounds the delay that a token adds to a request for a public file while no validator answers.
	confirmTimeout = 2 * time.Second
	// confirmAgain bounds the time for which a revoked key can use its party's allowance.
	confirmAgain = time.Minute
)

// payer returns the caller whose allowance a request uses. It grants no access. Anybody can sign a token in a party's
// name, so a party pays only for keys that a validator has accepted.
func (s *Server) payer(r *http.Request) admission.Caller {
	atAddress := func(c admission.Class) admission.Caller { return admission.Caller{Class: c, Name: s.address(r)} }
	switch {
	case r.Pattern == healthRoute:
		return atAddress(admission.Monitor)
	case strings.HasSuffix(r.Pattern, inbox.ApplicantPath):
		return atAddress(admission.Unconfirmed)
	case s.isBackup(r):
		return admission.Caller{Class: admission.Party, Name: "registry backup"} // no ID has a space
	case strings.Contains(r.Pattern, backup.ExportPath):
		return atAddress(admission.Public)
	}
	token, err := tx.OpenToken(s.config.Ledger.Domain, documents.Bearer(r))
	if err != nil || !token.Opens(documents.TokenMethod) || int64(token.Until) < time.Now().UnixMilli() {
		return atAddress(admission.Public)
	}
	partyOr := func(class admission.Class) admission.Caller {
		if s.confirmedAt(token).IsZero() {
			return atAddress(class)
		}
		return admission.Caller{Class: admission.Party, Name: token.Party}
	}
	if time.Since(s.confirmedAt(token)) > confirmAgain {
		_ = s.admission.Run(r.Context(), partyOr(admission.Unconfirmed), admission.Confirmation, func(ctx context.Context) error {
			s.confirm(r.WithContext(ctx), token)
			return nil
		})
	}
	return partyOr(admission.Public)
}

// confirm asks a validator about a token's key. The handler reports a refusal, if its route needs a token.
func (s *Server) confirm(r *http.Request, token tx.Token) {
	if time.Since(s.confirmedAt(token)) <= confirmAgain { // by a request ahead in the queue
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), confirmTimeout)
	defer cancel()
	if _, err := s.authenticate(r.WithContext(ctx)); err != nil && !documents.Unavailable(err) {
		s.confirmed.Delete(signerOf(token))
	}
}

func signerOf(t tx.Token) string { return t.Party + "/" + t.Key.String() }

// confirmedAt is when a validator last accepted a token's key; zero if none has.
func (s *Server) confirmedAt(t tx.Token) time.Time {
	value, _ := s.confirmed.Load(signerOf(t))
	at, _ := value.(time.Time)
	return at
}

// address is the client's IPv4 address or IPv6 network, behind any trusted proxies.
func (s *Server) address(r *http.Request) string {
	return s.config.Proxies.Network(r.RemoteAddr, r.Header.Values("X-Forwarded-For")).String()
}
