//go:build foreign

package foreign

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/testdata/s3mock"
	"carbonledger/test/process"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

// newLockedS3 has Object Lock with a default retention. Without versioning, it refuses to overwrite or delete.
func newLockedS3(t *testing.T, versioning bool) (*s3, *minio.Client) {
	var flags []string
	if versioning {
		flags = []string{"--versioning-dir", t.TempDir()}
	}
	s := newS3(t, flags...)
	owner, err := minio.New(s.listen, &minio.Options{Creds: credentials.NewStaticV4(s.key, s.password, "")})
	if err == nil && versioning {
		err = owner.EnableVersioning(t.Context(), "ledger")
	}
	if err == nil {
		err = owner.SetObjectLockConfig(t.Context(), "ledger", new(minio.Compliance), new(uint(1)), new(minio.Days))
	}
	if err != nil {
		t.Fatal(err)
	}
	return s, owner
}

// mirrored is a network whose document service has a directory and a mirror.
type mirrored struct {
	live
	url string
	// flags are those of the service and of the backup.
	flags []string
}

func startMirrored(t *testing.T, mirror string, env []string) mirrored {
	listen := process.FreeAddress(t)
	m := mirrored{live: startLive(t, process.Options{Sites: []string{"Wuhan"}, Env: env}), url: "http://" + listen}
	m.flags = []string{
		"--genesis", m.Genesis, "--party", "auditor", "--key", m.KeyFile("auditor"), "--export-token-file", m.file(strings.Repeat("s", 32)),
	}
	m.CLI.Spawn("documents", append([]string{
		"documents", "serve", "--data", m.Path("data"), "--mirror", mirror, "--listen", listen, "--api", m.Validators[0].API,
	}, m.flags...)...)
	process.Until(t, "the service is ready", func() error { return process.Get(m.url + "/healthz") })
	return m
}

func (m mirrored) file(content string) string {
	if err := os.WriteFile(m.Path(content), []byte(content), 0o600); err != nil {
		m.T.Fatal(err)
	}
	return m.Path(content)
}

// notice publishes one with a file, which it uploads twice. It returns the file's key.
func (m mirrored) notice(name string) string {
	m.T.Helper()
	file := m.file(name)
	m.Does("ministry", "notice", "--document", name, "--kind", "general", "--title", "T", "--text", file, "--file", file, "--documents", m.url)
	m.As("ministry", "documents", "upload", file, "--documents", m.url).Must()
	return fmt.Sprintf("uploads/ministry/%x", sha256.Sum256([]byte(name)))
}

func (m mirrored) check() process.Result {
	return m.As("auditor", "documents", "check", "--documents", m.url, "--json")
}

func (m mirrored) backUp(name, to string) following {
	args := []string{"archive", logURL(m.Validators[0]), "--follow", "500ms", "--documents", m.url, "--private-to", to}
	return following{m.CLI.Spawn(name, append(args, m.flags...)...), m.T}
}

func (f following) awaitAllParts() {
	f.t.Helper()
	f.AwaitLog("of them new", `is up to date" part=files`, `is up to date" part=inbox`, `is up to date" part=reads`)
}

func TestObjectLockWithVersioning(t *testing.T) {
	s, owner := newLockedS3(t, true)
	m := startMirrored(t, s.address("mirror"), s.env())
	damaged := "mirror/" + m.notice("N-0")
	s.alter(damaged)
	m.check().Want(0, `"repaired":1`)
	for _, name := range []string{"N-1", "N-2"} {
		m.notice(name)
		m.check().Want(0, `"repaired":0`)
		index := m.publish(1).Index
		backup := m.backUp("backup-"+name, s.address("registry"))
		backup.awaitAllParts()
		backup.awaitCopy(s.open("registry"), index)
		backup.end()
	}
	m.CLI.Run("drill", "restore", s.address("registry"), "--json").Want(0, `"files_equal":3`)

	versions := map[string]int{damaged: -1}
	for o := range owner.ListObjectsIter(t.Context(), "ledger", minio.ListObjectsOptions{Recursive: true, WithVersions: true}) {
		if o.Err != nil {
			t.Fatal(o.Err)
		}
		versions[o.Key]++
	}
	for key, n := range versions {
		changes := false // backup.md lists the files that do
		for _, end := range []string{"/checkpoint", ".until", ".json.gz", "/index", ".jsonl"} {
			changes = changes || strings.HasSuffix(key, end)
		}
		if n != 1 && !changes {
			t.Errorf("%s has %d versions too many", key, n-1)
		}
	}
}

func TestRetentionWithoutVersioning(t *testing.T) {
	s, _ := newLockedS3(t, false)
	m := startMirrored(t, s.address("mirror"), s.env())
	key := m.notice("N-1")
	m.check().Want(0, `"intact":1`)
	s.alter("mirror/" + key)
	m.notice("N-2")
	m.check().Want(1, `"intact":1`, `"unrepaired":1`, "refused by a retention rule")
	if err := s.open("mirror").Delete(t.Context(), key); !strings.Contains(fmt.Sprint(err), "refused by a retention rule") {
		t.Errorf("delete: %v", err)
	}
	backup := m.backUp("backup", s.address("registry"))
	backup.AwaitLog("stays at size 0", "refused by a retention rule", "with versioning")
	backup.end()
}

// TestArchiveClass uses a mock, because the real server has no storage classes.
func TestArchiveClass(t *testing.T) {
	mirror, registry := s3mock.Start(t), s3mock.Start(t)
	m := startMirrored(t, mirror.Address, []string{"AWS_ACCESS_KEY_ID=practice", "AWS_SECRET_ACCESS_KEY=practice"})
	key := m.notice("N-1")
	backup := m.backUp("backup", registry.Address)
	backup.awaitAllParts()
	backup.end()

	mirror.Archive("")
	m.notice("N-2")
	m.check().Want(0, `"intact":1`, `"archived":1`, `"repaired":0`)
	if n := mirror.Versions(""); n != 3 {
		t.Errorf("%d versions of a marker and two files", n)
	}

	for _, old := range []string{"carbonledger-backup", "genesis.toml", "log/write-probe", "log/tile/", "documents/uploads/"} {
		registry.Archive(old)
	}
	backup = m.backUp("restarted", registry.Address)
	backup.awaitCopy(registry.Open(), m.publish(1).Index)
	backup.AwaitLog("is not known to restore the ledger", "archive class", `is up to date" part=files`)
	backup.end()
	m.CLI.Run("drill", "restore", registry.Address).Want(1, "archive class")

	// The only copy is archived: the file is neither intact nor lost, and a new backup gets the other one.
	if err := os.Remove(filepath.Join(m.Path("data"), "files", key)); err != nil {
		t.Fatal(err)
	}
	m.check().Want(1, `"unchecked":1`, `"missing":0`, "archive class")
	fresh := s3mock.Start(t)
	backup = m.backUp("fresh", fresh.Address)
	backup.AwaitLog("archive class")
	backup.end()
	if n := fresh.Versions("documents/uploads/"); n != 1 {
		t.Errorf("the new backup has %d files", n)
	}
	mirror.Refuse(key, s3mock.Refusal{}, http.MethodGet)
	m.check().Want(0, `"archived":0`)
}
