package desk_test

import (
	"context"
	"crypto/rand"
	"net/http"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// probes has the functions that the test screen runs, by a random name.
var probes sync.Map

func init() {
	desk.FullCatalog().AddScreens([]*core.Screen{{Path: "probe/{name}", Show: func(v *core.Visit) *page.Page {
		show, _ := probes.LoadAndDelete(v.Request.PathValue("name"))
		return show.(func(*core.Visit) *page.Page)(v)
	}}})
}

// probe runs a function as a screen of the person's desk, and returns its page.
func (p *person) probe(l page.Language, show func(*core.Visit) *page.Page) string {
	p.t.Helper()
	name := rand.Text()
	probes.Store(name, show)
	r, err := http.NewRequest(http.MethodGet, p.root+string(l)+"/probe/"+name, nil)
	must(p.t, err)
	// The name is random, so it would make any two pages differ.
	return strings.ReplaceAll(p.do(r).html, name, "")
}

func (p *person) drafts() (store *draft.Store) {
	p.probe(page.English, func(v *core.Visit) *page.Page {
		store = v.Drafts
		return &page.Page{}
	})
	return store
}

// signingPage renders the page on which a body is signed, as if its dry run had passed.
func (p *person) signingPage(l page.Language, body tx.Body) string {
	return p.probe(l, func(v *core.Visit) *page.Page {
		return signing.DraftPage(v, draft.Draft{Parts: []draft.Part{{Body: body}}, Created: time.Now()})
	})
}

// previewPage renders the page on which a party's operations are signed, after their dry run.
func (p *person) previewPage(party string, l page.Language, operations ...tx.Operation) string {
	return p.probe(l, func(v *core.Visit) *page.Page {
		made, err := v.Drafts.New(v.Ctx, draft.Proposal{Party: party, Operations: operations,
			Inbox: func() (tx.Instant, bool) { return 0, false }})
		v.Fail(err)
		if err != nil {
			return nil
		}
		return signing.DraftPage(v, made)
	})
}

// proposedOperations returns what the draft with an ID would sign.
func (p *person) proposedOperations(id string) []tx.Operation {
	found, _ := p.drafts().Get(id)
	return found.Operations()
}

// losePreviews gives the desk the answer that preview.Ask has for an older validator.
func (p *person) losePreviews() {
	p.drafts().Preview = func(context.Context, *preview.PreviewRequest) (*preview.PreviewResponse, error) {
		return &preview.PreviewResponse{Explanation: "this validator's release has no previews"}, nil
	}
}

// exceedPreviews gives the desk the answer for transactions that are too much work for a preview.
func (p *person) exceedPreviews() {
	drafts := p.drafts()
	ask := drafts.Preview
	drafts.Preview = func(ctx context.Context, in *preview.PreviewRequest) (*preview.PreviewResponse, error) {
		out, err := ask(ctx, in)
		if err != nil || out.Booked {
			return out, err
		}
		return &preview.PreviewResponse{Height: out.Height, AsSigned: out.AsSigned, Explanation: "too much work"}, nil
	}
}
