package web

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"time"

	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/state"
)

// accountNames looks up the accounts that one page names, each once.
type accountNames struct {
	ctx    context.Context
	client *api.Client
	known  map[string]string
}

// AccountName returns an account's name, or the ID if the ledger has no such account.
func (v *view) AccountName(id string) (string, error) {
	n := &v.names
	if id == "" || n.known[id] != "" {
		return n.known[id], nil
	}
	out, err := n.client.GetParty(n.ctx, &api.GetPartyRequest{Id: id})
	if err != nil && !api.IsNotFound(err) {
		return "", err
	}
	n.known[id] = cmp.Or(out.GetParty().Name, id)
	return n.known[id], nil
}

// OperationNames returns the names of all operations as JSON, for the Verify page's script.
func (v *view) OperationNames() (string, error) {
	names := map[string]string{}
	for _, r := range state.Rules() {
		names[r.Operation] = v.term(term.FromLedger(r.Chinese, r.English))
	}
	content, err := json.Marshal(names)
	return string(content), err
}

// serveNames sends the names of all accounts. The Verify page loads them all, so that the site cannot tell whom a file is about.
func (s *Site) serveNames(w http.ResponseWriter, r *http.Request) {
	body, err := s.allNames(r.Context())
	if err != nil {
		s.refuse(w, r, languageOf(r), err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-cache")
	_, _ = w.Write(body) // the visitor has gone
}

func (s *Site) allNames(ctx context.Context) ([]byte, error) {
	m := &s.names
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.body != nil && time.Since(m.at) < companiesFor {
		return m.body, nil
	} else if time.Since(m.failed) < time.Second {
		return nil, m.why
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	all, err := paging.List(ctx, s.Client.ListParties, &api.ListPartiesRequest{}, (*api.ListPartiesResponse).GetParties)
	if err != nil {
		m.failed, m.why = time.Now(), err
		return nil, err
	}
	names := map[string]string{}
	for i := range all {
		names[all[i].Id] = all[i].Name
	}
	m.body, err = json.Marshal(names)
	m.at = time.Now()
	return m.body, err
}
