package api

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/node/api/asjson"
)

// overHTTP serves a ledger's JSON, and asks it.
func overHTTP(t *testing.T, s *solo) func(method, path, body string, header ...string) (int, map[string]any) {
	t.Helper()
	h := httptest.NewServer(start(t, s, Config{}).Handler())
	t.Cleanup(h.Close)
	return func(method, path, body string, header ...string) (int, map[string]any) {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), method, h.URL+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/json")
		for i := 0; i < len(header); i += 2 {
			r.Header.Set(header[i], header[i+1])
		}
		out, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer out.Body.Close()
		b, err := io.ReadAll(out.Body)
		if err != nil {
			t.Fatal(err)
		}
		answer := map[string]any{"ETag": out.Header.Get("ETag")}
		if len(b) > 0 {
			if err := json.Unmarshal(b, &answer); err != nil {
				t.Fatalf("%s %s: %v\n%s", method, path, err, b)
			}
		}
		return out.StatusCode, answer
	}
}

// TestJSON: the same answers as over gRPC, at a path for people and by the Connect protocol.
func TestJSON(t *testing.T) {
	longtest.Slow(t)
	s := market(t)
	ask := overHTTP(t, s)
	bearer := "Bearer " + s.tokenOf(t, "e01", time.Hour)
	for _, c := range []struct {
		method, path, body string
		token              string
		code               int
		want               string
	}{
		{"GET", "/v1/bulletins/2024-01-02", "", "", 200, "bulletin:map["},
		{"GET", "/v1/bulletins/20240102", "", "", 200, "listedTonnes:100"},
		{"GET", "/v1/parties/e01", "", "", 200, "role:ROLE_ENTITY"},
		{"GET", "/v1/parties?role=region&limit=1", "", "", 200, "id:hubei"},
		{"GET", "/v1/years/2023/obligations?limit=2", "", "", 200, "complete:false"},
		{"GET", "/v1/holdings?party=e01", "", "", 401, "reason:READ_NOT_SIGNED"},
		{"GET", "/v1/holdings?party=e01", "", bearer, 200, "instrument:CEA22"},
		{"GET", "/v1/holdings?party=e02", "", bearer, 403, "reason:READ_NO_RIGHT"},
		{"GET", "/v1/bulletins/yesterday", "", "", 400, `day "yesterday" is not a valid int32`},
		{"GET", "/v1/parties?rolle=region", "", "", 400, "rolle: there is no such parameter; there are role, region"},
		{"GET", "/v1/receipts/00?more_ids=00", "", "", 400, "more_ids cannot be given in a URL"},
		{"GET", "/v1/receipts/00?more_ids=00&more_ids=01", "", "", 400, "send a list as JSON to the method's POST route"},
		{"GET", "/v1/bulletins/2019-01-02", "", "", 404, "reason:NOT_FOUND"},
		{"GET", "/v1/reasons", "", "", 200, "name:INSUFFICIENT_HOLDING number:43"},
		{"GET", "/v1/nothing", "", "", 404, "/v1/openapi.json lists what there is"},
		{"POST", "/carbonledger.api.v1.Ledger/GetParty", `{"id":"e01"}`, "", 200, "id:e01"},
		{"POST", "/carbonledger.api.v1.Ledger/GetParty", `{"Id":"e01"}`, "", 400, `unknown field "Id"`},
		{"POST", "/carbonledger.api.v1.Ledger/GetParty", `{"id":`, "", 400, "code:invalid_argument"},
		{"POST", "/carbonledger.api.v1.Ledger/Blocks", `{}`, "", 501, "code:unimplemented"},
		{"POST", "/carbonledger.api.v1.Ledger/Submit", `{"transactions":["AAAA"]}`, "", 400, "reason:MALFORMED"},
		{"POST", "/carbonledger.api.v1.Ledger/GetParty", `{"id":"` + strings.Repeat("x", DefaultMaxRequestBytes) + `"}`, "", 400, "more than 4194304 bytes"},
	} {
		code, answer := ask(c.method, c.path, c.body, "Authorization", c.token)
		if said := fmt.Sprint(answer); code != c.code || !strings.Contains(said, c.want) {
			t.Errorf("%s %s %.60s: %d %.600s, want %d with %s", c.method, c.path, c.body, code, said, c.code, c.want)
		}
	}
	_, first := ask("GET", "/v1/instruments", "")
	if code, _ := ask("GET", "/v1/instruments", "", "If-None-Match", first["ETag"].(string)); code != http.StatusNotModified || first["ETag"] == "" {
		t.Errorf("the same again is answered with %d, the tag is %v", code, first["ETag"])
	}
}

// TestRoutes: each method that reads has a path, and each path all fields that it names.
func TestRoutes(t *testing.T) {
	s := start(t, market(t), Config{})
	seen := map[string]bool{}
	for _, r := range asjson.Routes {
		m := s.methods[r.Method]
		if m == nil {
			t.Errorf("%s: there is no method %s", r.Path, r.Method)
			continue
		}
		seen[r.Method] = true
		for _, f := range regexp.MustCompile(`\{(\w+)\}`).FindAllStringSubmatch(r.Path, -1) {
			if m.In.Fields().ByTextName(f[1]) == nil {
				t.Errorf("%s: %s has no field %s", r.Path, m.In.Name(), f[1])
			}
		}
	}
	for method := range s.methods {
		if !seen[method] && method != "Submit" && method != "Check" && method != "CompareReplica" {
			t.Errorf("%s has no path", method)
		}
	}
}

// TestEventsOnce: a stream that is cut at random a hundred times delivers every event once, to
// everybody and to a party.
func TestEventsOnce(t *testing.T) {
	s := market(t)
	server := start(t, s, Config{})
	h := httptest.NewServer(server.Handler())
	defer h.Close()
	for party, token := range map[string]string{"": "", "e01": "Bearer " + s.tokenOf(t, "e01", time.Hour)} {
		var want, got []string
		err := as(t, s, party, server.Address()).EachEvent(t.Context(), &EventsRequest{Party: party, Once: true}, func(e *Event) error {
			want = append(want, strconv.FormatUint(e.Number, 10))
			return nil
		})
		if err != nil || len(want) < 10 {
			t.Fatal(err, want)
		}
		last, random := "", rand.New(rand.NewPCG(1, 2))
		for cut := 0; cut < 100 || len(got) < len(want); cut++ {
			ctx, cancel := context.WithCancel(t.Context())
			r, err := http.NewRequestWithContext(ctx, "GET", h.URL+"/v1/events?once&party="+party, http.NoBody)
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Authorization", token)
			r.Header.Set("Last-Event-ID", last)
			out, err := http.DefaultClient.Do(r)
			if err != nil || out.StatusCode != 200 {
				t.Fatal(err, out)
			}
			lines := bufio.NewScanner(out.Body)
			for left := random.IntN(len(want)/40 + 3); left > 0 && lines.Scan(); {
				if id, is := strings.CutPrefix(lines.Text(), "id: "); is {
					got, last = append(got, id), id
					left--
				}
			}
			cancel()
			out.Body.Close()
		}
		if strings.Join(got, " ") != strings.Join(want, " ") {
			t.Errorf("%q: got %v, want %v", party, got, want)
		}
	}
}

// elsewhereNow is what a ledger says of entries that only an archive has.
type elsewhereNow struct{}

func (elsewhereNow) Error() string              { return "archived" }
func (elsewhereNow) Archived() (uint64, string) { return 7, "https://archive.example" }

// TestGone: who follows events from too far back is told where they are.
func TestGone(t *testing.T) {
	w := httptest.NewRecorder()
	failJSON(w, broken(elsewhereNow{}))
	if said := w.Body.String(); w.Code != http.StatusGone || !strings.Contains(said, "https://archive.example") || !strings.Contains(said, `"reason":"ARCHIVED"`) {
		t.Errorf("%d %s", w.Code, said)
	}
}
