package cli_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/internal/testdata/virtualtime"
	"carbonledger/tx"
)

// TestReads: somebody read an entity's holdings yesterday, and today it is named.
func TestReads(t *testing.T) {
	s := clitest.NewSolo(t)
	yesterday := time.Now().Add(-24 * time.Hour)
	s.Now.Store(&yesterday)
	clitest.MustRun(t, s.As("region", "query", "holdings", "entity-1")...)
	clitest.MustRun(t, s.As("auditor", "query", "money")...)
	clitest.MustRun(t, s.As("entity-2", "query", "holdings")...)
	clitest.MustFail(t, exit.Failed, "may not read", s.As("entity-2", "query", "money", "entity-1")...)
	today := time.Now()
	s.Now.Store(&today)
	day := tx.Instant(yesterday.UnixMilli()).Day().String()
	for _, asker := range [][]string{{"ministry", "--entity", "entity-1"}, {"entity-1"}} {
		out := clitest.MustRun(t, s.As(asker[0], append([]string{"reads", "--day", day}, asker[1:]...)...)...)
		for _, want := range []string{"ListHoldings", " entity-1 ", "a list of all", "auditor", "no ", "wuhan-1", "3 reads from " + day} {
			if !strings.Contains(out, want) {
				t.Errorf("%s lacks %q:\n%s", asker, want, out)
			}
		}
	}
	var said struct {
		Complete bool
		Reads    []map[string]any
	}
	query := s.As("auditor", "reads", "--entity", "entity-1", "--from", day, "--reader", "region", "--json")
	if err := json.Unmarshal([]byte(clitest.MustRun(t, query...)), &said); err != nil || !said.Complete || len(said.Reads) != 1 ||
		said.Reads[0]["reader"] != "region" || said.Reads[0]["name"] == "" || said.Reads[0]["allowed"] != true || !strings.HasPrefix(fmt.Sprint(said.Reads[0]["key"]), "ed25519:") {
		t.Errorf("%+v, %v", said, err)
	}
	if out := clitest.MustRun(t, s.As("entity-1", "reads", "--day", "2024-01-02")...); !strings.Contains(out, "\n0 reads ") {
		t.Errorf("another day:\n%s", out)
	}
	clitest.MustFail(t, exit.Failed, "may not read the data of entity-1", s.As("entity-2", "reads", "--entity", "entity-1")...)
	clitest.MustFail(t, exit.BadUsage, "give --day, or --from", s.As("entity-1", "reads", "--day", day, "--to", day)...)
	clitest.MustFail(t, exit.BadUsage, "is after --to", s.As("entity-1", "reads", "--from", day, "--to", "2024-01-02")...)
}

// TestReadsNameWhoIsMissing: a validator that does not answer, or whose record was changed,
// may have shown more.
func TestReadsNameWhoIsMissing(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		s := clitest.NewSolo(t)
		clitest.MustRun(t, s.As("region", "query", "holdings", "entity-1")...)
		query := append(s.As("auditor", "reads", "--entity", "entity-1", "--timeout", "5s"), "--api", s.Address+",127.0.0.1:1")
		r := clitest.Run(query...)
		if r.Code != exit.Failed || !strings.Contains(r.Out, "region") || !strings.Contains(r.Err, "this is not all: 127.0.0.1:1 did not answer") {
			t.Errorf("%+v", r)
		}
		clitest.MustFail(t, exit.Failed, "connection refused", append(query, "--api", "127.0.0.1:1")...)

		// Somebody takes a line away while the node is down.
		clitest.MustRun(t, s.As("auditor", "query", "money", "entity-1")...)
		clitest.MustRun(t, s.As("auditor", "query", "money", "entity-2")...)
		if err := s.ReadLog.Close(); err != nil {
			t.Fatal(err)
		}
		files, err := filepath.Glob(filepath.Join(s.Dir, "reads", "*.jsonl"))
		if err != nil || len(files) != 1 {
			t.Fatalf("%v, %v", files, err)
		}
		b, err := os.ReadFile(files[0])
		if err != nil {
			t.Fatal(err)
		}
		lines := strings.SplitAfter(string(b), "\n")
		if err := os.WriteFile(files[0], []byte(lines[0]+strings.Join(lines[2:], "")), 0o600); err != nil {
			t.Fatal(err)
		}
		s.OpenReads()
		clitest.MustFail(t, exit.Failed, "wuhan-1 has a gap in its read log: ", s.As("auditor", "reads", "--entity", "entity-1")...)
	})
}
