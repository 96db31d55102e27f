package desk

import (
	"context"
	"net/http"
	"net/http/httptest"
	"time"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api/preview"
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

// PreviewPage renders the page on which a party's operations are signed, after their dry run.
func (s *Server) PreviewPage(party string, l page.Language, operations ...tx.Operation) string {
	d := s.desks[""]
	w := httptest.NewRecorder()
	d.serve(w, httptest.NewRequest(http.MethodGet, "/", nil), l, &screen{show: func(v *visit) *page.Page {
		made, err := d.drafts.New(v.ctx, draft.Proposal{Party: party, Operations: operations,
			Inbox: func() (tx.Instant, bool) { return 0, false }})
		v.fail(err)
		if err != nil {
			return nil
		}
		return v.draftPage(made)
	}})
	return w.Body.String()
}

// LosePreviews gives the desk the answer that preview.Ask has for an older validator.
func (s *Server) LosePreviews() {
	s.desks[""].drafts.Preview = func(context.Context, *preview.PreviewRequest) (*preview.PreviewResponse, error) {
		return &preview.PreviewResponse{Explanation: "this validator's release has no previews"}, nil
	}
}

// ExceedPreviews gives the desk the answer for transactions that are too much work for a preview.
func (s *Server) ExceedPreviews() {
	ask := s.desks[""].drafts.Preview
	s.desks[""].drafts.Preview = func(ctx context.Context, in *preview.PreviewRequest) (*preview.PreviewResponse, error) {
		out, err := ask(ctx, in)
		if err != nil || out.Booked {
			return out, err
		}
		return &preview.PreviewResponse{Height: out.Height, AsSigned: out.AsSigned, Explanation: "too much work"}, nil
	}
}
