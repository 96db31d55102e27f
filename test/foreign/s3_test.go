//go:build foreign

package foreign

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"carbonledger/node/audit"
	"carbonledger/node/bucket"
	"carbonledger/tx/proof"
)

const versityTool = "github.com/versity/versitygw/cmd/versitygw"

// s3 is a real S3 server on a directory, whose directories are its buckets.
type s3 struct {
	t             *testing.T
	dir, listen   string
	server        *exec.Cmd
	output        bytes.Buffer
	key, password string
}

func newS3(t *testing.T) *s3 {
	t.Helper()
	s := &s3{t: t, dir: t.TempDir(), listen: freeAddress(t), key: "backup", password: "a long secret"}
	if err := os.Mkdir(filepath.Join(s.dir, "ledger"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("AWS_ACCESS_KEY_ID", s.key)
	t.Setenv("AWS_SECRET_ACCESS_KEY", s.password)
	s.start()
	t.Cleanup(s.stop)
	return s
}

func (s *s3) start() {
	s.t.Helper()
	s.server = exec.Command(buildTool(s.t, versityTool), "--port", s.listen, "--access", s.key, "--secret", s.password, "--virtual-domain", vendorDomain, "posix", s.dir)
	s.server.Stdout, s.server.Stderr = &s.output, &s.output
	if err := s.server.Start(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *s3) stop() {
	_ = s.server.Process.Kill()
	_ = s.server.Wait()
}

func (s *s3) address(prefix string) string { return "s3://" + s.listen + "/ledger/" + prefix }

// open waits for the server.
func (s *s3) open(prefix string) *bucket.Bucket {
	s.t.Helper()
	b, err := bucket.Open(s.address(prefix), nil)
	if err != nil {
		s.t.Fatal(err)
	}
	for deadline := time.Now().Add(20 * time.Second); ; {
		_, err := b.Get(s.t.Context(), "nothing")
		if errors.Is(err, fs.ErrNotExist) {
			return b
		}
		if time.Now().After(deadline) {
			s.t.Fatalf("the S3 server does not answer: %v\n%s", err, s.output.String())
		}
		awaitMoment()
	}
}

func awaitMoment() { time.Sleep(100 * time.Millisecond) }

// TestBucket: what a store promises, on a server of others.
func TestBucket(t *testing.T) {
	s := newS3(t)
	b, ctx := s.open("a"), t.Context()
	for range 2 { // the same again is no error
		if err := b.Create(ctx, "tile/0/000.p/1", []byte("one")); err != nil {
			t.Fatal(err)
		}
	}
	if err := b.Create(ctx, "tile/0/000.p/1", []byte("two")); err == nil || !strings.Contains(err.Error(), "differs from the log's file") {
		t.Errorf("another content: %v", err)
	}
	if err := b.Publish(ctx, []byte("first")); err != nil {
		t.Fatal(err)
	}
	// Two programs on one place: the slower one is told, and undoes nothing.
	other := s.open("a")
	if _, err := other.Get(ctx, proof.CheckpointPath); err != nil {
		t.Fatal(err)
	}
	if err := other.Publish(ctx, []byte("second")); err != nil {
		t.Fatal(err)
	}
	if err := b.Publish(ctx, []byte("late")); err == nil || !strings.Contains(err.Error(), "another program keeps a copy there too") {
		t.Errorf("a checkpoint over that of another program: %v", err)
	}
	if got, err := b.Get(ctx, proof.CheckpointPath); err != nil || string(got) != "second" {
		t.Errorf("the checkpoint is %q, %v", got, err)
	}
	if err := b.Tidy(ctx, proof.Tile{Width: proof.TileWidth}); err != nil {
		t.Fatal(err)
	}
	if _, err := b.Get(ctx, "tile/0/000.p/1"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a part of a full tile stays: %v", err)
	}
	t.Setenv("AWS_SECRET_ACCESS_KEY", "wrong")
	thief, err := bucket.Open(s.address("a"), nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := thief.Get(ctx, proof.CheckpointPath); err == nil || !strings.Contains(err.Error(), "look at AWS_ACCESS_KEY_ID") {
		t.Errorf("a wrong key: %v", err)
	}
}

// TestBackupToS3: the program keeps a copy in a bucket and one in a directory; the server
// of the bucket dies on the way, and the copy goes on when it is back. Both pass an audit.
func TestBackupToS3(t *testing.T) {
	s := newS3(t)
	s.open("copy")
	l := newLive(t)
	l.startAll()
	l.awaitSize(1)
	dir := filepath.Join(t.TempDir(), "copy")
	backup := l.follow("1s", dir, s.address("copy"))
	l.deposits(300)
	s.stop()
	l.deposits(300)
	s.start()
	size := l.awaitSize(601)
	for _, copied := range []audit.Log{audit.Directory(dir), s.open("copy")} {
		backup.awaitCopy(copied, size)
		l.run("audit", copied.Name(), "--genesis", l.file("genesis.toml"), "--policy", l.file("policy.txt"))
		drill := l.run("drill", "restore", copied.Name(), "--log", "http://"+l.nodes[2].log, "--genesis", l.file("genesis.toml"), "--policy", l.file("policy.txt"))
		if valueOf(drill, "rpo records") != "0" {
			t.Errorf("a drill from %s:\n%s", copied.Name(), drill)
		}
	}
	if err := backup.end(); err != nil {
		t.Errorf("the backup ended with %v:\n%s", err, backup.said.String())
	}
}

// following is "archive --follow".
type following struct {
	t    *testing.T
	said said
	// end interrupts it, once.
	end func() error
}

// said is what a program printed so far.
type said struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (s *said) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(b)
}

func (s *said) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

// awaitWords waits until it has said something.
func (f *following) awaitWords(words string) {
	f.t.Helper()
	for deadline := time.Now().Add(60 * time.Second); !strings.Contains(f.said.String(), words); awaitMoment() {
		if time.Now().After(deadline) {
			f.t.Fatalf("the backup says nothing of %q:\n%s", words, f.said.String())
		}
	}
}

// follow keeps copies of a network's log until the test ends.
func (l *live) follow(every string, to ...string) *following {
	l.t.Helper()
	args := []string{"archive", "--follow", every, "--policy", l.file("policy.txt"), "--token-file", l.file("keys/auditor.token")}
	for _, n := range l.nodes {
		args = append(args, "http://"+n.log)
	}
	for _, place := range to {
		args = append(args, "--to", place)
	}
	f, c := &following{t: l.t}, exec.Command(l.program, args...)
	c.Stdout, c.Stderr = &f.said, &f.said
	if err := c.Start(); err != nil {
		l.t.Fatal(err)
	}
	f.end = sync.OnceValue(func() error {
		_ = c.Process.Signal(os.Interrupt)
		return c.Wait()
	})
	l.t.Cleanup(func() { _ = f.end() })
	return f
}

// awaitCopy waits until a copy has a size.
func (f *following) awaitCopy(copied audit.Log, size int) {
	f.t.Helper()
	for deadline := time.Now().Add(60 * time.Second); ; awaitMoment() {
		note, err := copied.Get(f.t.Context(), proof.CheckpointPath)
		if err == nil && sizeOf(string(note)) >= size {
			return
		}
		if time.Now().After(deadline) {
			f.t.Fatalf("%s is not up to size %d: %s, %v\n%s", copied.Name(), size, note, err, f.said.String())
		}
	}
}

// TestArchiveInS3: a validator drops the entries that a bucket has, and hands them on to
// whoever may read them here; without keys to the bucket it says so and does not start.
func TestArchiveInS3(t *testing.T) {
	s := newS3(t)
	copied := s.open("copy")
	l := newLive(t)
	l.startAll()
	backup := l.follow("1s", s.address("copy"))
	l.deposits(2700)
	backup.awaitCopy(copied, l.awaitSize(2700))

	n := l.nodes[2]
	n.stop()
	n.flags = []string{"--archive", s.address("copy")}
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", os.DevNull)
	t.Setenv("AWS_CONFIG_FILE", os.DevNull)
	t.Setenv("AWS_SECRET_ACCESS_KEY", "")
	if out, err := runTool(t, l.program, "node", "--data", l.file("nodes/"+n.name), "--genesis", l.file("genesis.toml"), "--archive", s.address("copy")); err == nil || !strings.Contains(out, "there are no keys for "+s.address("copy")+": set AWS_ACCESS_KEY_ID") {
		t.Errorf("a node without keys for its archive: %v\n%s", err, out)
	}
	t.Setenv("AWS_SECRET_ACCESS_KEY", s.password)
	l.start(n)
	l.awaitOutput("entries from 512, older ones at "+s.address("copy"), l.status(n)...)
	key := filepath.Join(t.TempDir(), "log.pub")
	writeToolFile(t, key, []byte(l.vkey()+"\n"))
	if err := fsck(t, "http://"+n.log, key, "", l.token()); err != nil {
		t.Errorf("a validator whose archive is in a bucket: %v", err)
	}
	audited := []string{"audit", "http://" + n.log, "--genesis", l.file("genesis.toml"), "--policy", l.file("policy.txt"), "--token-file", l.file("keys/auditor.token")}
	l.run(audited...)
	l.run("receipt", "get", "7", "--log", s.address("copy"), "--out", filepath.Join(t.TempDir(), "r.tlog-proof"))

	// What is wrong in the bucket is shown to nobody.
	s.alter("copy/tile/entries/001")
	if out, err := runTool(t, l.program, audited...); err == nil || !strings.Contains(out, "tile/entries/001") {
		t.Errorf("an altered object behind a validator: %v\n%s", err, out)
	}
}

// alter changes a byte in the middle of an object, on the server's disk.
func (s *s3) alter(name string) {
	s.t.Helper()
	file := filepath.Join(s.dir, "ledger", filepath.FromSlash(name))
	b, err := os.ReadFile(file)
	if err != nil {
		s.t.Fatal(err)
	}
	b[len(b)/2] ^= 1
	f, err := os.OpenFile(file, os.O_WRONLY, 0) // its attributes stay
	if err == nil {
		_, err = f.Write(b)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		s.t.Fatal(err)
	}
}
