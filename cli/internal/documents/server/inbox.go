package server

import (
	"net/http"
	"strings"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/documents/inbox/service"
)

// addInbox adds the routes of the inbox.
func (s *Server) addInbox() {
	s.inbox = service.New(service.Config{
		Stores: s.stores, Ledger: s.ledger, Domain: s.config.Ledger.Domain, Authenticate: s.authenticate, Address: s.address,
		Admit: s.posts.run, Logger: s.log, Options: s.config.Inbox, FirstWritten: s.restorer.firstWritten,
	})
	s.handle("GET "+inbox.RequestsPath+"/{id}/files/{sha256}", s.downloadRequested)
	for pattern, handler := range s.inbox.Routes() {
		s.handle(pattern, func(w http.ResponseWriter, r *http.Request) error {
			// A repeat writes nothing, and must not acknowledge what too few stores took.
			if err := s.stores.Writable(); err != nil && r.Method == http.MethodPost {
				return err
			}
			if strings.HasSuffix(pattern, inbox.ApplicantPath) {
				return s.applicants.run(s.address(r), func() error { return handler(w, r) })
			}
			return handler(w, r)
		})
	}
}

// downloadRequested lets a signer read a file before the booking, if it could read it afterwards.
func (s *Server) downloadRequested(w http.ResponseWriter, r *http.Request) error {
	caller, err := s.authenticate(r)
	if err != nil {
		return err
	}
	ref, err := s.inbox.File(r.Context(), r.PathValue("id"), caller.Party, r.PathValue("sha256"))
	if err == nil && !ref.Folder.Public() && caller.Party != ref.Sender {
		_, err = s.authorize(r, accessTo(ref.Folder))
	}
	if err != nil {
		return err
	}
	return s.send(w, r, caller.Party, []documents.File{{Ref: *ref}})
}
