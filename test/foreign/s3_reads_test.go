//go:build foreign

package foreign

import (
	"errors"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// A read whose file was deleted comes back from the bucket. A bucket that is down changes no other answer.
func TestReadLogInS3(t *testing.T) {
	s := newS3(t)
	to := s.address("registry")
	l := startLive(t, process.Options{Sites: []string{"Wuhan"}, Env: s.env(), NodeFlags: []string{"--backup", to}})
	v := l.Validators[0]
	backup := l.CLI.Spawn("backup", "archive", logURL(v), "--follow", "500ms", "--private-to", to,
		"--genesis", l.Genesis, "--token-file", l.Path("keys/auditor.token"))
	backup.AwaitLog(`"part is up to date" part=reads`)
	l.As("ministry", "query", "holdings", "entity-1").Must()
	from := tx.Instant(time.Now().Add(-24 * time.Hour).UnixMilli()).Day().String()
	reads := func() process.Result { return l.As("entity-1", "reads", "--from", from, "--reader", "ministry") }
	process.Until(t, "the bucket has the read", func() error {
		files, err := s.open("registry").List(t.Context(), "reads", true)
		for _, f := range files {
			if content, _ := s.open("registry").Get(t.Context(), f.Key); strings.Contains(string(content), "ListHoldings") {
				return nil
			}
		}
		return errors.Join(err, errors.New("not yet"))
	})
	s.server.Kill()
	reads().Want(0, "ListHoldings")
	s.start()
	l.CLI.Shell("rm -r " + v.Dir + "/reads").Must()
	process.Until(t, "the read comes from the bucket", func() error {
		if r := reads().Want(1, "is missing"); !strings.Contains(r.Stdout, "ListHoldings") {
			return errors.New(r.Output())
		}
		return nil
	})
	l.CLI.Run("drill", "restore", to, "--json").Want(0, `"reads_verdict":"passed"`)
	following{backup, t}.end()
}
