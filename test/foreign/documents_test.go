//go:build foreign

package foreign

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/test/documents"
	"carbonledger/test/process"
)

// TestDocumentsInS3 keeps the store and its mirror on two servers with different keys.
func TestDocumentsInS3(t *testing.T) {
	near, far := newS3(t), newS3(t)
	far.server.Kill()
	far.key = "mirror"
	far.start()
	credentials := filepath.Join(t.TempDir(), "credentials")
	profile := "[far]\naws_access_key_id = " + far.key + "\naws_secret_access_key = " + far.password + "\n"
	if err := os.WriteFile(credentials, []byte(profile), 0o600); err != nil {
		t.Fatal(err)
	}
	store := func(s *s3, options string) documents.Store {
		return documents.Store{
			Address: s.address("documents") + options, Dir: filepath.Join(s.dir, "ledger", "documents"),
			Disconnect: func() { s.server.Kill() }, Reconnect: s.start,
		}
	}
	documents.Run(t, store(near, ""), store(far, "?profile=far"), append(near.env(), "AWS_SHARED_CREDENTIALS_FILE="+credentials))
}

// TestRegistryBackupInS3: with only the bucket left, a drill passes, fails for each damaged file, and a new document
// service gets its files.
func TestRegistryBackupInS3(t *testing.T) {
	s := newS3(t)
	l := startLive(t, process.Options{InitFlags: scriptClock(), Env: s.env()})
	v, dest, secret := l.Validators[0], s.address("registry"), l.Path("export.token")
	if err := os.WriteFile(secret, []byte(strings.Repeat("s", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	shared := []string{"--genesis", l.Genesis, "--party", "auditor", "--key", l.KeyFile("auditor"), "--export-token-file", secret}
	serve := func(name string) (url string) {
		listen := process.FreeAddress(t)
		l.CLI.Spawn(name, append([]string{"documents", "serve", "--data", l.Path(name), "--listen", listen, "--api", v.API, "--backup", dest},
			shared...)...)
		process.Until(t, "the service is ready", func() error { return process.Get("http://" + listen + "/healthz") })
		return "http://" + listen
	}
	url := serve("first")
	l.Does("ministry", "notice", "--document", "N", "--kind", "general", "--title", "N", "--text", secret, "--file", l.Genesis,
		"--documents", url)
	l.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1", "--send-to", "bank", "--documents", url)
	l.publish(1)
	archive := append([]string{"archive", logURL(v), "--follow", "1s", "--documents", url}, shared...)
	backup := following{l.CLI.Spawn("backup", append(archive, "--private-to", dest)...), t}
	backup.AwaitLog("/log: ", `is up to date" part=files`, `is up to date" part=inbox`, `is up to date" part=reads`)
	backup.end()
	l.audit(dest).Must()
	l.CLI.Run(append(archive, "--private-to", s.address(""))...).Want(2, "but no file carbonledger-backup")
	l.CLI.Run(append(archive, "--private-to", dest+"/log/private")...).Want(2, "is a copy of a log")
	public := l.CLI.Spawn("public", append(archive, "--to", dest)...)
	public.AwaitLog("is a registry backup")
	public.Stop()

	drill := func() process.Result { return l.CLI.Run("drill", "restore", dest, "--json") }
	drill().Want(0, `"files_equal":1`, `"verdict":"passed"`)
	root := filepath.Join(s.dir, "ledger", "registry")
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		// The log has its own catalogue, and keeps partial tiles that no checkpoint needs.
		if err != nil || d.IsDir() || strings.HasPrefix(path, root+"/log/") {
			return err
		}
		content, err := os.ReadFile(path)
		flipped := bytes.Clone(content)
		flipped[len(flipped)/2] ^= 1
		for _, damaged := range [][]byte{flipped, content[:len(content)/2]} {
			err = errors.Join(err, os.WriteFile(path, damaged, 0o600))
			drill().Want(1)
		}
		err = errors.Join(err, os.Rename(path, l.Path("aside")))
		if r := drill(); r.Err() == nil {
			t.Errorf("without %s: %s", path, r.Output())
		}
		return errors.Join(err, os.Rename(l.Path("aside"), path), os.WriteFile(path, content, 0o600))
	})
	if err != nil {
		t.Fatal(err)
	}
	drill().Want(0, `"verdict":"passed"`)
	url = serve("second")
	l.As("auditor", "documents", "check", "--documents", url, "--json").Want(0, `"checked":1`)
	l.As("bank", "inbox", "list", "--documents", url, "--json").Want(0, `"request":`)
}
