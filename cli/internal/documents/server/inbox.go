package server

import (
	"net/http"
	"strings"

	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/documents/inbox/service"
)

// addInbox adds the routes of the inbox. Applicants have no account, so they share the room of anonymous readers.
func (s *Server) addInbox() {
	s.inbox = service.New(service.Config{
		Stores: s.stores, Ledger: s.ledger, Domain: s.config.Ledger.Domain, Authenticate: s.authenticate, Address: s.address,
		Logger: s.log, Options: s.config.Inbox,
	})
	for pattern, handler := range s.inbox.Routes() {
		s.handle(pattern, func(w http.ResponseWriter, r *http.Request) error {
			// A repeat writes nothing, and must not acknowledge what too few stores took.
			if err := s.stores.Writable(); err != nil && r.Method == http.MethodPost {
				return err
			}
			if strings.HasSuffix(pattern, inbox.ApplicantPath) {
				return s.anonymous.run(s.address(r), func() error { return handler(w, r) })
			}
			return handler(w, r)
		})
	}
}
