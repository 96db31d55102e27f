package cli_test

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/genesis"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// request posts a request of the bank in which each transaction has the same operations.
func (w world) request(transactions int, operations ...tx.Operation) *inbox.Request {
	document, err := genesis.Read(w.Genesis)
	w.must(err)
	key := w.key("bank")
	parts := make([]cosigning.Part, transactions)
	for i := range parts {
		body := &tx.Body{ChainId: document.Founding().ChainID, Party: "bank", Reference: rand.Text(), Operations: operations}
		parts[i].Signed, err = tx.NewTransaction(w.Domain, body, key)
		w.must(err)
	}
	series, err := inbox.ReadSeries(w.Domain, parts)
	w.must(err)
	w.must(series.Sign(w.Domain, key))
	r, err := w.client("bank").Post(w.T.Context(), series, inbox.Envelope{})
	w.must(err)
	return r
}

func deposits(n int) []tx.Operation {
	one := tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: "entity-1", Amount: 100}}}
	return slices.Repeat([]tx.Operation{one}, n)
}

func emptyReadings(n int) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_FileEvidence{FileEvidence: &tx.FileEvidence{Readings: make([]tx.Reading, n)}}}
}

// withoutBrief returns the world with a service that ignores the parameter brief, as earlier releases do.
func (w world) withoutBrief() world {
	target, err := url.Parse(w.service.URL)
	w.must(err)
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		r.Out.URL.RawQuery = strings.TrimPrefix(r.Out.URL.RawQuery, "brief=true")
	}})
	w.T.Cleanup(proxy.Close)
	w = w.instance()
	w.service.URL = proxy.URL
	return w
}

func TestListsAbridgeLargeRequests(t *testing.T) {
	longtest.Slow(t)
	calendar := &tx.SetCalendar{Closed: make([]tx.Day, 50_000)}
	for name, c := range map[string]struct {
		transactions int
		operations   []tx.Operation
	}{
		"many operations": {5, deposits(2000)},
		"many fields":     {1, []tx.Operation{emptyReadings(29_000)}},
		"many numbers":    {1, []tx.Operation{{Operation: &tx.Operation_SetCalendar{SetCalendar: calendar}}}},
		"many bytes":      {20, deposits(2000)},
		"many signatures": {cosigning.MaxParts, deposits(1)},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			r := w.request(c.transactions, c.operations...)
			w.must(r.Series.Sign(w.Domain, w.key("bank-2")))
			_, err := w.client("bank").Post(t.Context(), r.Series, inbox.Envelope{})
			w.must(err)

			listed := clitest.MustRun(t, w.line("bank", "inbox list")...)
			if len(listed) > 3000 {
				t.Fatalf("the list has %d bytes", len(listed))
			}
			for _, want := range []string{`"abridged":true`, "too large", r.Series[0].Body.Reference, `"ready":`,
				fmt.Sprintf(`"transactions":%d,`, c.transactions)} {
				w.contains(listed, want)
			}
			w.equal(strings.Contains(listed, "in all"), false)
			w.equal(len(w.do("bank", "inbox list").Signers), 2)
			w.equal(clitest.MustRun(t, w.withoutBrief().line("bank", "inbox list")...), listed)
		})
	}
}

func TestListsKeepOrdinaryRequestsWhole(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.request(3, deposits(300)...)
	listed := clitest.MustRun(t, w.line("bank", "inbox list")...)
	w.contains(listed, "in all 900 operations")
	w.equal(strings.Contains(listed, "abridged"), false)
}

func TestListTriesTheNextTransactionOfALargeRequest(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	r := w.request(600, deposits(1)...)
	w.must(r.Series.Sign(w.Domain, w.key("bank-2")))
	r, err := w.client("bank").Post(t.Context(), r.Series, inbox.Envelope{})
	w.must(err)
	_, err = w.Submit(t.Context(), [][]byte{r.Parts[0].Signed, r.Parts[1].Signed})
	w.must(err)
	for _, w := range []world{w, w.withoutBrief()} {
		listed := w.do("bank", "inbox list")
		w.equal(listed.Booked, 2)
		w.contains(listed.Next, "needs no more signatures")
	}
	w.contains(clitest.MustRun(t, w.line("bank", "inbox show", r.ID)...), "in all 600 operations")
}

func TestListBoundsWhatItHolds(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	for range 18 {
		w.request(1, emptyReadings(15_900))
	}
	w.request(1, deposits(10)...)
	all, err := w.client("bank").List(t.Context(), false)
	w.must(err)
	w.equal(len(all), 19)
	for i, r := range all {
		w.equal(r.Abridged, i == 16 || i == 17)
	}
}

func TestAbridgedRequestsAreVerified(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	id := w.request(20, deposits(2000)...).Series.ID()
	other := w.request(1, deposits(1)...)
	c := w.client("bank")
	var brief inbox.Request
	w.must(c.Service.JSON(t.Context(), documents.Request{Method: http.MethodGet,
		Path: inbox.RequestsPath + "/" + id.String() + "?brief=true"}, &brief))
	w.equal(fmt.Sprint(len(brief.Parts), len(brief.IDs)), "1 20")

	for i, change := range []func(*inbox.Request){
		func(*inbox.Request) {},
		func(r *inbox.Request) { r.Parts = other.Parts },
		func(r *inbox.Request) { r.Parts = slices.Concat(r.Parts, other.Parts) },
		func(r *inbox.Request) { r.IDs = r.IDs[:19] },
		func(r *inbox.Request) { r.IDs = nil },
		func(r *inbox.Request) { r.Accepted = 1 },
	} {
		changed := brief
		change(&changed)
		mock := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
			var answer any = changed
			if r.URL.Path == inbox.RequestsPath {
				answer = inbox.Listing{IDs: []string{id.String()}}
			}
			_ = json.NewEncoder(out).Encode(answer)
		}))
		c.Service.URLs = []string{mock.URL}
		_, err := c.List(t.Context(), false)
		w.equal(err == inbox.ErrAltered, i > 0)
		_, err = c.Get(t.Context(), id) // what a signer reads
		w.equal(err, inbox.ErrAltered)
		mock.Close()
	}
}
