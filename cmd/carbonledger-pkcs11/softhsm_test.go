//go:build linux

package main

import (
	"bufio"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const softHSM, rightPIN, wrongPIN = "/usr/lib/softhsm/libsofthsm2.so", "123456", "654321"

// TestMain lets the test binary stand in for the program.
func TestMain(m *testing.M) {
	if os.Getenv("QUIRKS") != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// hsm is a SoftHSM2 token with the key "a", behind testdata/quirks.c.
type hsm struct {
	*testing.T
	dir string
	env []string
}

func newHSM(t *testing.T, keyOptions ...string) *hsm {
	for _, tool := range []string{"softhsm2-util", "pkcs11-tool", "gcc"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip(err)
		}
	}
	t.Parallel()
	h := &hsm{T: t, dir: t.TempDir()}
	h.env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + h.dir, "QUIRKS=" + h.dir, "SOFTHSM2_CONF=" + h.path("conf")}
	h.set("conf", "directories.tokendir = "+t.TempDir()+"\n")
	h.set("pin", rightPIN)
	h.run("gcc", "-shared", "-fPIC", "-o", h.path("quirks.so"), "testdata/quirks.c", "-ldl")
	h.run("softhsm2-util", "--init-token", "--free", "--label", "card", "--pin", rightPIN, "--so-pin", "999999")
	h.tool("--keypairgen --key-type EC:edwards25519 --usage-sign --label a --id 01 " + strings.Join(keyOptions, " "))
	return h
}

func (h *hsm) must(err error) {
	if h.Helper(); err != nil {
		h.Fatal(err)
	}
}

func (h *hsm) path(name string) string  { return filepath.Join(h.dir, name) }
func (h *hsm) set(name, content string) { h.must(os.WriteFile(h.path(name), []byte(content), 0o600)) }
func (h *hsm) unset(name string)        { h.must(os.Remove(h.path(name))) }

func (h *hsm) read(name string) string {
	b, _ := os.ReadFile(h.path(name))
	return string(b)
}

func (h *hsm) run(name string, args ...string) {
	h.Helper()
	cmd := exec.Command(name, args...)
	cmd.Env = h.env
	if out, err := cmd.CombinedOutput(); err != nil {
		h.Fatalf("%s: %v\n%s", name, err, out)
	}
}

func (h *hsm) tool(args string) {
	h.run("pkcs11-tool", strings.Fields("--module "+softHSM+" --login --pin "+rightPIN+" "+args)...)
}

func (h *hsm) wantLogins(want int) {
	h.Helper()
	if got := strings.Count(h.read("calls"), "login"); got != want {
		h.Fatalf("%d logins, want %d", got, want)
	}
}

// program is one run of the signer.
type program struct {
	h   *hsm
	cmd *exec.Cmd
	in  io.Writer
	out *bufio.Reader
}

func (h *hsm) start(args ...string) *program {
	cmd := exec.CommandContext(h.Context(), os.Args[0], append([]string{"--module", h.path("quirks.so"), "--pin-file", h.path("pin")}, args...)...)
	stderr, err := os.Create(h.path("stderr"))
	h.must(err)
	defer stderr.Close()
	cmd.Env, cmd.Stderr = h.env, stderr
	in, err := cmd.StdinPipe()
	h.must(err)
	out, err := cmd.StdoutPipe()
	h.must(err)
	h.must(cmd.Start())
	h.Cleanup(func() { _ = cmd.Wait() })
	return &program{h, cmd, in, bufio.NewReader(out)}
}

// awaitLogin starts the program, and keeps it in C_Login until "hold" is unset.
func (h *hsm) awaitLogin() *program {
	h.set("hold", "")
	before, p := h.read("calls"), h.start()
	for deadline := time.Now().Add(time.Minute); h.read("calls") == before; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			h.Fatal("the program does not log in")
		}
	}
	return p
}

// want returns the rest of an answer that must begin with prefix.
func (p *program) want(request, prefix string) string {
	p.h.Helper()
	fmt.Fprintln(p.in, request)
	line, _ := p.out.ReadString('\n')
	rest, ok := strings.CutPrefix(line, prefix)
	if !ok {
		p.h.Fatalf("%s: got %q, want %q", request, line, prefix)
	}
	return strings.TrimSpace(rest)
}

const signHello = "sign a aGVsbG8="

func (p *program) signs() *program {
	p.h.Helper()
	public, _ := hex.DecodeString(p.want("keys", "ok a ed25519:"))
	signature, _ := base64.StdEncoding.DecodeString(p.want(signHello, "ok "))
	if !ed25519.Verify(public, []byte("hello"), signature) {
		p.h.Fatal("the signature is not valid")
	}
	return p
}
