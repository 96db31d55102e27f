//go:build unix

package binary

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// TestDocumentServiceCrossesARecovery: a recovery on a new validator voids a notice that the running service has
// indexed. The service and the backup continue without a restart, and the notice's file is served when it is sent again.
func TestDocumentServiceCrossesARecovery(t *testing.T) {
	t.Parallel()
	n := process.Start(t, one())
	old, next := n.Validators[0], n.NewValidator("beijing-9", "Beijing")
	n.Forget(next)
	run := func(args ...string) process.Result { return n.CLI.Run(append(args, "--genesis", n.Genesis)...) }
	write := func(name, content string) string {
		if err := os.WriteFile(n.Path(name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return n.Path(name)
	}
	listen := process.FreeAddress(t)
	url := "http://" + listen
	shared := []string{
		"--genesis", n.Genesis, "--party", "auditor", "--key", n.KeyFile("auditor"),
		"--export-token-file", write("export.token", strings.Repeat("s", 32)),
	}
	n.CLI.Spawn("documents", slices.Concat([]string{
		"documents", "serve", "--data", n.Path("files"), "--listen", listen, "--api", process.Addresses(old, next), "--tls",
		"--backup", n.Path("backup"),
	}, shared)...)
	n.CLI.Spawn("backup", slices.Concat([]string{
		"archive", "http://" + old.HTTP, "http://" + next.HTTP, "--follow", "500ms", "--private-to", n.Path("backup"), "--documents", url,
	}, shared)...)
	process.Until(t, "the service is ready", func() error { return process.Get(url + "/healthz") })
	publish := func(name string, flags ...string) {
		n.Does("ministry", append([]string{
			"notice", "--document", name, "--kind", "general", "--title", name, "--text", write("text.txt", "Attached."),
			"--file", write(name+".txt", name),
		}, flags...)...)
	}
	await := func(what string, command func() process.Result, want ...string) {
		t.Helper()
		process.Until(t, what, func() error {
			r := command()
			if slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(r.Stdout, text) }) {
				return fmt.Errorf("it printed %s", r.Output())
			}
			return r.Err()
		})
	}
	check := func() process.Result { return n.As("auditor", "documents", "check", "--documents", url, "--json") }
	drill := func() process.Result { return n.CLI.Run("drill", "restore", n.Path("backup"), "--json") }

	publish("kept", "--documents", url)
	n.AwaitAudited(n.AwaitSame().Height, n.Validators, "--save", n.Path("copy"))
	publish("voided", "--documents", url)
	check().Want(0, `"intact":2`)
	await("the backup has both files", drill, `"files_equal":2`)
	n.Kill(old)
	n.Forget(old)

	logKey, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err := errors.Join(err, keyfile.Write(n.Path("log.key"), logKey, "", keyfile.Options{Unprotected: true})); err != nil {
		t.Fatal(err)
	}
	n.CLI.Env = append(n.CLI.Env, "CARBONLEDGER_PASSPHRASE="+process.Passphrase)
	run("rebuild", n.Path("copy"), "--data", next.Dir).Must()
	run("recover", "plan", next.Dir, "--document", "D-1", "--off", "lost", "--log-key", logKey.Public().String(),
		"--out", n.Path("plan.tx"), "--policy", n.Path("policy-2.txt")).Must()
	cosign := []string{"cosign", n.Path("plan.tx"), "--out", n.Path("signed.tx"), "--yes", "--key", n.KeyFile("ministry")}
	for _, key := range []string{"ministry-2", "registry", "registry-2", "auditor", "auditor-2"} {
		cosign = append(cosign, "--cosign", n.KeyFile(key))
	}
	run(cosign...).Must()
	run("recover", "apply", n.Path("signed.tx"), "--data", next.Dir, "--log-key", n.Path("log.key")).Must()
	n.Validators = []*process.Validator{next}
	n.Start(next)

	await("the service has the new log", check, `"checked":1`, `"intact":1`)
	await("the backup has the new log", drill, `"files_equal":1`, `"files_verdict":"passed"`)
	publish("voided")
	check().Want(0, `"intact":2`)
	await("the backup names the file again", drill, `"files_equal":2`)
}
