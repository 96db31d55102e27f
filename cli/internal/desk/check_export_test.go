package desk

import (
	"net/http"
	"net/http/httptest"
	"time"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// SigningPage renders the page on which a body is signed, as if its dry run had passed.
func (s *Server) SigningPage(l page.Language, body tx.Body) string {
	d := s.desks[""]
	w := httptest.NewRecorder()
	d.serve(w, httptest.NewRequest(http.MethodGet, "/", nil), l, &screen{show: func(v *visit) *page.Page {
		return v.draftPage(draft.Draft{Parts: []draft.Part{{Body: body}}, Created: time.Now()})
	}})
	return w.Body.String()
}
