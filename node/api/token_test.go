package api

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"carbonledger/tx"
)

// tokenOf is one of a party for some time.
func (s *solo) tokenOf(t *testing.T, party string, lasts time.Duration, methods ...string) string {
	t.Helper()
	token, err := tx.NewToken(s.domain(), party, keyOf(party), tx.Instant(time.Now().Add(lasts).UnixMilli()), methods...)
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// TestTokens: a token reads as its party, for its methods and its time, until its key is
// revoked, and what it read is written down.
func TestTokens(t *testing.T) {
	s := market(t)
	l := NewLedgerClient(dial(t, start(t, s, Config{}).Address(), ourCodec()))
	with := func(token string) error {
		ctx := metadata.AppendToOutgoingContext(t.Context(), metadataToken, "Bearer "+token)
		_, err := l.ListMoney(ctx, &ListMoneyRequest{Party: "e01"})
		return err
	}
	foreign, err := tx.NewToken(tx.Domain{1}, "auditor", keyOf("auditor"), tx.Instant(time.Now().Add(time.Hour).UnixMilli()))
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		token string
		want  codes.Code
		says  string
	}{
		"an auditor's":         {s.tokenOf(t, "auditor", tx.LongestToken), codes.OK, ""},
		"for this method":      {s.tokenOf(t, "auditor", time.Hour, "Blocks", "ListMoney"), codes.OK, ""},
		"the party's own":      {s.tokenOf(t, "e01", time.Hour), codes.OK, ""},
		"another party's":      {s.tokenOf(t, "e02", time.Hour), codes.PermissionDenied, "may not read the data of e01"},
		"for another method":   {s.tokenOf(t, "auditor", time.Hour, "ListHoldings"), codes.Unauthenticated, "is for ListHoldings, not for ListMoney"},
		"one that ended":       {s.tokenOf(t, "auditor", -time.Second), codes.Unauthenticated, "make a new one"},
		"one for two days":     {s.tokenOf(t, "auditor", 48*time.Hour), codes.Unauthenticated, "more than 24h"},
		"of another network":   {foreign, codes.Unauthenticated, "of another network"},
		"what the node has no": {"x", codes.Unauthenticated, "is no token"},
	} {
		if err := with(c.token); status.Code(err) != c.want || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %v with %q", name, err, c.want, c.says)
		}
	}
	token := s.tokenOf(t, "auditor", time.Hour)
	second := keyOf("auditor/3")
	proof, err := tx.ProveKey(s.domain(), "auditor", second)
	if err != nil {
		t.Fatal(err)
	}
	s.must(t, "auditor", "add", tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: proof}}})
	s.must(t, "auditor", "revoke", tx.Operation{Operation: &tx.Operation_RevokeKey{RevokeKey: &tx.RevokeKey{Key: keyOf("auditor").Public()}}})
	if err := with(token); status.Code(err) != codes.PermissionDenied {
		t.Errorf("with a revoked key: %v", err)
	}
	now := tx.Instant(time.Now().UnixMilli()).Day()
	readers := map[string]bool{}
	if _, err := s.Reads(now, now, "", func(r Read) bool { readers[r.Reader] = true; return true }); err != nil || !readers["auditor"] || !readers["e01"] || !readers["e02"] {
		t.Errorf("written down are %v, %v", readers, err)
	}
}

// TestTokensOpenEntries to who may see blocks, and nobody reads without a line.
func TestTokensOpenEntries(t *testing.T) {
	s := market(t)
	server := start(t, s, Config{})
	for name, c := range map[string]struct{ header, says string }{
		"the auditor":                {"Bearer " + s.tokenOf(t, "auditor", time.Hour, "Blocks"), ""},
		"the bank":                   {"Bearer " + s.tokenOf(t, "bank", time.Hour), "is denied to bank"},
		"a token for something else": {"Bearer " + s.tokenOf(t, "auditor", time.Hour, "ListMoney"), "not for Blocks"},
		"nobody":                     {"", "carbonledger token"},
	} {
		if refused, err := server.ReadEntries(t.Context(), c.header); err != nil || (refused == "") != (c.says == "") || !strings.Contains(refused, c.says) {
			t.Errorf("%s: %q, %v", name, refused, err)
		}
	}
	now := tx.Instant(time.Now().UnixMilli()).Day()
	var lines []string
	if _, err := s.Reads(now, now, "", func(r Read) bool { lines = append(lines, r.Reader+" "+r.Method+" "+r.Subject); return true }); err != nil || len(lines) != 2 ||
		!strings.Contains(strings.Join(lines, ","), "auditor entries *") {
		t.Errorf("%q, %v", lines, err)
	}
	s.set(func() { s.unwritten = ErrOverloaded })
	if refused, err := server.ReadEntries(t.Context(), "Bearer "+s.tokenOf(t, "ministry", time.Hour)); refused != "" || err == nil {
		t.Errorf("without a line: %q, %v", refused, err)
	}
}

func TestBearerSchemeIgnoresCase(t *testing.T) {
	s := newSolo(t, 1)
	server, token := start(t, s, Config{}), s.tokenOf(t, "auditor", time.Hour)
	for scheme, want := range map[string]int{"Bearer ": 200, "bearer ": 200, "BEARER   ": 200, "": 200, "Basic ": 401, "Bearer": 401} {
		if got := serveRequest(server.Handler(), "GET", "/v1/money", "", "Authorization", scheme+token); got.Code != want {
			t.Errorf("%q: status %d, want %d", scheme, got.Code, want)
		}
		if refused, err := server.ReadEntries(t.Context(), scheme+token); err != nil || (refused == "") != (want == 200) {
			t.Errorf("%q: log entries: %q, %v", scheme, refused, err)
		}
	}
}

func TestUnauthorizedAnswerHasAChallenge(t *testing.T) {
	s := newSolo(t, 1)
	h := start(t, s, Config{}).Handler()
	for authorization, want := range map[string]string{
		"": `Bearer realm="carbonledger"`,
		"Bearer " + s.tokenOf(t, "e00", -time.Hour): `Bearer realm="carbonledger", error="invalid_token"`,
	} {
		for target, method := range map[string]string{"/v1/money": "GET", "/v1/events?party=e00": "GET", fullName("ListMoney"): "POST"} {
			got := serveRequest(h, method, target, "{}", "Authorization", authorization)
			if challenge := got.Header().Get("WWW-Authenticate"); got.Code != 401 || challenge != want {
				t.Errorf("%s: status %d with %q, want 401 with %q", target, got.Code, challenge, want)
			}
		}
	}
}
