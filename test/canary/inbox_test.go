//go:build unix

package canary

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// TestInbox checks that a request and an application change no answer to anybody but their readers.
func TestInbox(t *testing.T) {
	longtest.Slow(t)
	n := start(t, uint32(*protocol), 1)
	call := func(token, path string, message any) string {
		method, body, err := http.MethodGet, []byte(nil), error(nil)
		if message != nil {
			method = http.MethodPost
			body, err = json.Marshal(message)
			must(t, err)
		}
		return string(visit{n, "", token, func(string, string, bool, []byte) {}}.fetch("inbox", method, n.documentsURL()+"/v1/inbox/"+path, body))
	}
	check := func(collection string, raw []byte, create func() string, readers ...string) {
		id, err := tx.TransactionID(n.domain, raw)
		must(t, err)
		item := collection + "/" + id.String()
		answers := func(reader string) []string {
			token, reason := n.token(reader, "AuthorizeFiles"), map[string]string{"reason": "no"}
			all := []string{call(token, collection, nil), call(token, collection+"?all=true", nil), call(token, item, nil), call(token, "applicant", nil)}
			if !slices.Contains(readers, reader) {
				all = append(all, call(token, item+"/return", reason), call(token, item+"/withdraw", reason), call(token, "requests", posting(raw, reader)))
			}
			return all
		}
		before := map[string][]string{}
		for _, reader := range append(slices.Collect(maps.Keys(n.parties)), anonymous, validator) {
			before[reader] = answers(reader)
		}
		t.Log(create())
		for reader, old := range before {
			if now, reads := answers(reader), slices.Contains(readers, reader); slices.Equal(old, now) == reads {
				t.Errorf("%q (entitled: %t) got %q before, and now %q", reader, reads, old, now)
			}
		}
	}
	body := func(party string, operations ...tx.Operation) *tx.Body {
		return &tx.Body{ChainId: chainID, Party: party, Reference: "R-1", Operations: operations}
	}
	contact := func(party string) tx.Operation { return operation(&tx.ChangeAccount{Party: party, Contact: "Li Wei"}) }

	request, err := tx.NewTransaction(n.domain, body(canary, contact(canary)), n.parties[canary].Keys[0])
	must(t, err)
	check("requests", request, func() string { return call(n.token(canary, "AuthorizeFiles"), "requests", posting(request, partner)) }, canary, partner)

	key, err := tx.NewPrivateKey(tx.Ed25519, make([]byte, 32))
	must(t, err)
	proven, e1 := tx.ProveKey(n.domain, "new", key)
	account := &tx.OpenAccount{Id: "new", Role: tx.KeyEmittingEntity, Name: "New", Region: region, USCC: tx.PracticeUSCC(99), Keys: []tx.ProvenKey{proven}}
	form, e2 := tx.NewDryRun(n.domain, body("new", operation(account), contact("new")), key)
	token, e3 := tx.NewToken(n.domain, "new", key, tx.Instant(time.Now().Add(time.Hour).UnixMilli()))
	must(t, e1, e2, e3)
	check("applications", form, func() string { return call("Bearer "+token, "applicant", map[string]any{"signed": form}) }, "registry")
}

func posting(raw []byte, to string) any {
	return map[string]any{"transactions": []any{map[string]any{"signed": raw}}, "to": []string{to}}
}
