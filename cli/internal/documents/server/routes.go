package server

import (
	"net/http"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/inbox"
)

const healthRoute = "GET /healthz"

func (s *Server) addRoutes() {
	s.handle(healthRoute, admission.Message, s.health)
	s.handle("GET /v1/uploads/{party}", admission.Message, s.listUnnamed)
	s.handle("GET /v1/due", admission.Message, s.listDue)
	s.handle("PUT /v1/uploads/{party}/{sha256}", admission.Transfer, s.upload)
	s.handle("GET /v1/uploads/{party}/{sha256}", admission.Transfer, s.downloadOwn)
	s.handle("DELETE /v1/uploads/{party}/{sha256}", admission.Message, s.removeOwn)
	s.handle("GET /v1/uploads/{party}/{sha256}/status", admission.Message, s.uploadStatus)
	s.handle("GET /v1/files/{file...}", admission.Transfer, s.download)
	s.handle("GET /v1/folders/{folder...}", admission.Message, s.list)
	s.handle("POST /v1/check", admission.Check, s.serveCheck)
	s.handle("GET "+backup.ExportPath+"{key...}", admission.Transfer, s.export)
	s.handle("GET "+inbox.RequestsPath+"/{id}/files/{sha256}", admission.Transfer, s.downloadRequested)
	for pattern, handler := range s.inbox.Routes() {
		kind := admission.Message
		if pattern == "POST "+inbox.RequestsPath {
			kind = admission.Posting
		}
		s.handle(pattern, kind, handler)
	}
	s.handle("/", admission.Message, func(_ http.ResponseWriter, r *http.Request) error {
		return documents.Errorf(http.StatusNotFound, "NO_ROUTE",
			"the document service has no route %s %.100q: check the address", r.Method, r.URL.Path)
	})
}
