//go:build unix

package binary

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// TestArchive: a closed day of a network goes into an archive, which is audited,
// served, and found out where it is damaged; a validator that is told of it drops
// its old entries, says where they are, and is audited all the same.
func TestArchive(t *testing.T) {
	t.Parallel()
	n := process.Start(t, founded(three(), "--chain-id", "script-test", "--clock", "script", "--start", "2024-01-02T09:00:00+08:00"))
	n.Does("exchange", "day", "open", "2024-01-02")
	fill(n, 5, 520)
	first := n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "7")
	n.Does("exchange", "day", "close", "2024-01-02")
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	dir := filepath.Join(t.TempDir(), "archive")
	policy, token := n.Path("policy.txt"), n.Path("keys", "auditor.token")
	into := func(dir string, words ...string) []string {
		args := []string{"archive"}
		for _, v := range n.Validators {
			args = append(args, "http://"+v.HTTP)
		}
		return append(append(args, "--until", "2024-01-31", "--policy", policy), append(words, dir)...)
	}
	process.Until(t, "the checkpoint of a day", func() error { return process.Run(t, into(dir, "--token-file", token)...).Err() })
	n.AwaitAudited(n.AwaitSame().Height, n.Validators[1:2]) // receipts are taken from its log
	again := process.Run(t, into(dir, "--token-file", token, "--json")...).Must().JSON()
	if again["day"] != "2024-01-02" || again["bytes_fetched"] != 0.0 || again["size"].(float64) < 2604 || again["bytes"].(float64) < 500_000 {
		t.Errorf("the archive again: %v", again)
	}
	process.Run(t, "audit", dir, "--genesis", n.Genesis, "--policy", policy).Want(0, "passed")
	process.Run(t, "archive", dir, "--until", "2024-01-02", "--policy", policy, filepath.Join(t.TempDir(), "second")).Want(0, "2024-01-02")
	archiveUsage(t, n, into)
	damagedArchive(t, n, dir, into(dir, "--token-file", token))
	receiptsOfLogs(t, n, dir, first.Field("registration number"))
	drops(t, n, dir, first.Field("transaction"))
}

// archiveUsage: what is missing or of others is said.
func archiveUsage(t *testing.T, n *process.Network, into func(string, ...string) []string) {
	fresh := filepath.Join(t.TempDir(), "fresh")
	process.Run(t, into(fresh)...).Want(1, "--token-file")
	process.Run(t, into(fresh, "--until", "soon")...).Want(2, "soon")
	process.Run(t, into(fresh, "--until", "2023-12-31")...).Want(1, "no log has a checkpoint that was kept for a day from 2023-11-02 to 2023-12-31")
	process.Run(t, "archive", fresh, "--until", "2024-01-02", "--policy", n.Path("policy.txt")).Want(2)
	process.Run(t, "archive", "http://"+n.Validators[0].HTTP, fresh, "--policy", n.Path("policy.txt")).Want(2, "until")
	process.Run(t, "archive", n.Path("nowhere"), fresh, "--until", "2024-01-02", "--policy", n.Path("policy.txt")).Want(1, "nowhere")
	other := process.Found(t, one())
	process.Run(t, into(fresh, "--policy", other.Path("policy.txt"))...).Want(1, "does not count by the policy")
	if _, err := os.Stat(fresh); err == nil {
		files, _ := os.ReadDir(fresh)
		t.Errorf("something was written: %v", files)
	}
}

// damagedArchive: audit and archive end at the first wrong thing, in one line, and
// leave it as it is.
func damagedArchive(t *testing.T, n *process.Network, dir string, again []string) {
	policy := n.Path("policy.txt")
	says := func(what, text string, args ...string) {
		t.Helper()
		r := process.Run(t, args...).Want(1, text)
		if strings.Count(strings.TrimSpace(r.Stderr), "\n") > 0 {
			t.Errorf("%s: more than a line: %s", what, r.Stderr)
		}
	}
	for _, name := range []string{"tile/entries/003", "tile/0/003"} {
		file := filepath.Join(dir, filepath.FromSlash(name))
		restore := flip(t, file, size(t, file)/2)
		says(name+" flipped", name, again...)
		says(name+" flipped, as the source", name, "archive", dir, filepath.Join(t.TempDir(), "out"), "--until", "2024-01-02", "--policy", policy)
		if strings.Contains(name, "entries") {
			says(name+" flipped, audited", "audit: stopped at entry ", "audit", dir, "--genesis", n.Genesis, "--policy", policy)
		}
		restore()
		whole, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, whole[:len(whole)/2], 0o600); err != nil {
			t.Fatal(err)
		}
		says(name+" cut", name, again...)
		if strings.Contains(name, "entries") {
			says(name+" cut, audited", "entry 768", "audit", dir, "--genesis", n.Genesis, "--policy", policy)
		}
		if err := os.WriteFile(file, whole, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	process.Run(t, again...).Must()
}

// receiptsOfLogs are made from an archive and from a validator, by number alone.
func receiptsOfLogs(t *testing.T, n *process.Network, dir, number string) {
	policy, token := n.Path("policy.txt"), n.Path("keys", "auditor.token")
	for i, log := range []string{dir, "http://" + n.Validators[1].HTTP} {
		file := filepath.Join(t.TempDir(), fmt.Sprint(i))
		process.Run(t, "receipt", "get", number, "--log", log, "--token-file", token, "--out", file).Must()
		process.Run(t, "receipt", "verify", file, "--policy", policy, "--genesis", n.Genesis).Want(0, "verified", "registration number  "+number)
	}
	process.Run(t, "receipt", "get", strings.Repeat("ab", 32), "--log", dir).Want(2, "a log is not searched")
	process.Run(t, "receipt", "get", "999999", "--log", dir).Want(1, "ask a log that has number 999999")
	file := filepath.Join(dir, "tile", "entries", "000")
	restore := flip(t, file, size(t, file)/2)
	damaged := 0
	for i := range 256 {
		if r := process.Run(t, "receipt", "get", fmt.Sprint((120+i)%256), "--log", dir); r.Code != 0 { // the damage is near the middle
			r.Want(1, dir)
			damaged++
			break
		}
	}
	restore()
	if damaged == 0 {
		t.Error("no receipt of a damaged bundle was refused")
	}
}

// drops: a validator is told of an archive which asks for a token.
func drops(t *testing.T, n *process.Network, dir, id string) {
	token, err := os.ReadFile(n.Path("keys", "auditor.token"))
	if err != nil {
		t.Fatal(err)
	}
	files := http.FileServer(http.Dir(dir))
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/tile/entries/") && r.Header.Get("Authorization") != "Bearer "+strings.TrimSpace(string(token)) {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		files.ServeHTTP(w, r)
	}))
	t.Cleanup(web.Close)
	v := n.Validators[2]
	n.Stop(v)
	v.Flags = []string{"--archive", web.URL}
	n.Start(v)
	n.AwaitStatus(v, "is refused by the archive", func(s *api.StatusResponse) bool {
		return strings.Contains(s.Log.ArchiveProblem, "401 Unauthorized") && s.Log.EntriesFrom == 0
	})
	statusCommand(n, []*process.Validator{v}).Want(0, v.Name+": log pruning is paused: ", "401 Unauthorized")
	n.Stop(v)
	v.Flags = []string{"--archive", web.URL, "--archive-token-file", n.Path("keys", "auditor.token")}
	n.Start(v)
	n.AwaitStatus(v, "drops", func(s *api.StatusResponse) bool { return s.Log.EntriesFrom == 512 && s.Log.ArchiveProblem == "" })
	statusCommand(n, []*process.Validator{v}).Want(0, v.Name+": entries from 512, older ones at "+web.URL)
	if from := scrape(t, v)["carbonledger_log_entries_from"]; from != 512 {
		t.Errorf("the metric says %v", from)
	}
	n.Audit([]*process.Validator{v}).Want(0, "passed")
	n.Audit([]*process.Validator{v, n.Validators[0]}).Want(0, "passed")

	// What people ask of it says where to go; another node still has it.
	n.AsAt([]*process.Validator{v}, "auditor", "query", "block", "2").Want(1, "is not on this node any more, it is in the archive "+web.URL)
	n.AsAt(n.Validators[:1], "auditor", "query", "block", "2").Want(0)
	block := n.AsAt(n.Validators[:1], "auditor", "query", "block", "2", "--json").Must()
	old := firstID(t, block.Stdout)
	n.AsAt([]*process.Validator{v}, "bank", "receipt", "get", old).Want(1, "is not on this node any more", web.URL)
	n.AsAt([]*process.Validator{v}, "bank", "receipt", "get", id).Must()
	n.AsAt(n.Validators[:1], "bank", "receipt", "get", old).Must()

	// It goes on after a crash, from where it was.
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "2")
	n.Kill(v)
	n.Start(v)
	n.AwaitStatus(v, "is as before", func(s *api.StatusResponse) bool { return s.Log.EntriesFrom == 512 && s.Log.Problem == "" })
	n.AwaitSame()

	file := filepath.Join(t.TempDir(), "node.toml")
	for text, says := range map[string]string{
		`archive = "ftp://elsewhere"`:                         "--archive",
		`archive = "archive"`:                                 "an http:// or https:// URL",
		`archive = "https://me:secret@archive"`:               "without a password",
		`archive = "s3://archive"`:                            "s3://HOST/BUCKET/PREFIX",
		"archive = 's3://a/ledger'\narchive-token-file = 'b'": "AWS_ACCESS_KEY_ID",
		`archive-token-file = "token"`:                        "--archive-token-file is for --archive",
		"archive = 'https://a'\narchive-tokens = 'b'":         "archive-tokens: there is no flag",
	} {
		if err := os.WriteFile(file, []byte("data = '"+v.Dir+"'\n"+text+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		process.Run(t, "config", "check", file).Want(2, says)
	}
}

// firstID in JSON.
func firstID(t *testing.T, out string) string {
	t.Helper()
	_, rest, ok := strings.Cut(out, `"id":"`)
	id, _, end := strings.Cut(rest, `"`)
	if !ok || !end {
		t.Fatalf("no id in %s", out)
	}
	return id
}
