//go:build linux

package campaign

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"carbonledger/node/recovery"
)

var stores = []string{"state", "raft", "snapshots"}

// linkStores moves a validator's stores to volumes of their own, each with a lost+found, and links to them.
func linkStores(t *testing.T, v *validator) {
	t.Helper()
	for _, store := range stores {
		at, volume := filepath.Join(v.dir, store), filepath.Join(t.TempDir(), store)
		must(t, os.Rename(at, volume), os.Symlink(volume, at), os.MkdirAll(filepath.Join(volume, "lost+found"), 0o700))
	}
}

// TestRecoveryLinkedStores: stores that are symbolic links stay links, and the old content is kept.
func TestRecoveryLinkedStores(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	v := n.nodes[0]
	n.kill(v)
	linkStores(t, v)
	r := n.plan(v)

	// A volume that is not mounted must not pass for an empty store.
	volume, err := os.Readlink(filepath.Join(v.dir, "raft"))
	must(t, err, os.Rename(volume, volume+".away"))
	n.refuses("mount that volume", "recover", "apply", r.file, "--data", v.dir, "--log-key", r.logKey, "--genesis", n.genesisFile())
	must(t, os.Rename(volume+".away", volume))

	n.apply(r, v)
	for _, store := range stores {
		if _, err := os.Readlink(filepath.Join(v.dir, store)); err != nil || !exists(filepath.Join(v.dir, store, "lost+found")) {
			t.Errorf("%s is no longer on its volume: %v", store, err)
		}
	}
	n.start(v)
	n.takes(v, "recovered")
	n.command("recover", "salvage", recovery.OldDir(v.dir, 1), "--refounded", r.file, "--out", filepath.Join(n.dir, "found"), "--genesis", n.genesisFile())
}

// mounted runs the program in a private mount namespace in which each of the paths is a mount point.
func mounted(t *testing.T, paths []string, args ...string) (string, error) {
	t.Helper()
	namespace := []string{"--mount", "--map-root-user"}
	if out, err := exec.Command("unshare", append(namespace, "mount", "--bind", paths[0], paths[0])...).CombinedOutput(); err != nil {
		t.Skipf("this system allows no private mounts: %v: %s", err, out)
	}
	script := `while [ "$1" != -- ]; do mount --bind "$1" "$1" || exit; shift; done; shift; exec "$@"`
	words := append(append(namespace, "sh", "-c", script, "sh"), paths...)
	c := exec.Command("unshare", append(append(words, "--", program), args...)...)
	c.Env = append(os.Environ(), "CARBONLEDGER_PASSPHRASE="+passphrase)
	out, err := c.CombinedOutput()
	return string(out), err
}

// TestRecoveryMountPoints: mounted stores are refilled in place; a mounted file is refused before anything changes.
func TestRecoveryMountPoints(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	v := n.nodes[0]
	n.kill(v)
	r := n.planOnly(v)
	apply := []string{"recover", "apply", r.file, "--data", v.dir, "--log-key", r.logKey, "--genesis", n.genesisFile()}
	out, err := mounted(t, []string{filepath.Join(v.dir, "origin.key")}, apply...)
	if err == nil || !strings.Contains(out, "is a mounted file") || exists(recovery.OldDir(v.dir, 1)) {
		t.Fatalf("apply with a mounted key file: %v\n%s", err, out)
	}
	var volumes []string
	for _, store := range stores {
		volumes = append(volumes, filepath.Join(v.dir, store))
	}
	if out, err := mounted(t, volumes, apply...); err != nil {
		t.Fatalf("apply with mounted stores: %v\n%s", err, out)
	}
	n.start(v)
	n.takes(v, "recovered")

	// A new validator is rebuilt onto a state volume of its own.
	fresh := filepath.Join(n.dir, "fresh")
	must(t, os.MkdirAll(filepath.Join(fresh, "lost+found"), 0o700), os.MkdirAll(filepath.Join(fresh, "state", "lost+found"), 0o700))
	n.command("init", "node", "--dir", fresh, "--name", "fresh", "--site", "Beijing", "--p2p", "/ip4/127.0.0.1/tcp/1", "--work-factor", "10")
	out, err = mounted(t, []string{filepath.Join(fresh, "state")}, "rebuild", "http://"+v.log, "--data", fresh, "--genesis", n.genesisFile(),
		"--policy", strings.TrimSuffix(r.file, ".tx")+".policy", "--refounding", r.file, "--party", "auditor", "--key", n.keyFile("auditor"))
	if err != nil || !exists(filepath.Join(fresh, "state", "CURRENT")) {
		t.Fatalf("rebuild onto a mounted state directory: %v\n%s", err, out)
	}
}

// TestRecoveryAsRoot: what root's commands create in a service user's directory belongs to that user.
func TestRecoveryAsRoot(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give a directory to another user")
	}
	t.Parallel()
	const service = 54321
	n := running(t, "Wuhan")
	v, fresh := n.nodes[0], filepath.Join(n.dir, "nodes", "fresh")
	n.kill(v)
	must(t, os.Mkdir(fresh, 0o700))
	for dir := filepath.Dir(v.dir); dir != filepath.Clean(os.TempDir()); dir = filepath.Dir(dir) {
		must(t, os.Chmod(dir, 0o755))
	}
	each := func(f func(path string, owner *syscall.Stat_t) error) {
		for _, dir := range []string{v.dir, fresh} {
			must(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
				if err != nil {
					return err
				}
				return f(path, info.Sys().(*syscall.Stat_t))
			}))
		}
	}
	owned := func(path string, owner *syscall.Stat_t) error {
		if owner.Uid != service || owner.Gid != service {
			t.Fatalf("%s belongs to %d:%d", path, owner.Uid, owner.Gid)
		}
		return nil
	}
	each(func(path string, _ *syscall.Stat_t) error { return os.Lchown(path, service, service) })
	r := n.plan(v)
	n.apply(r, v)
	each(owned)
	n.command("init", "node", "--dir", fresh, "--name", "fresh", "--site", "Beijing", "--p2p", "/ip4/127.0.0.1/tcp/1", "--work-factor", "10")
	n.command("init", "tls", "--dir", fresh, "--work-factor", "10")
	n.command("recover", "join", r.file, "--data", fresh, "--log-key", r.logKey, "--genesis", n.genesisFile())
	each(owned)
}

// TestRecoveryKilledWhileRefilling kills "recover apply" before each step that refills a linked Raft log. The
// same command then finishes, and the old content is still there.
func TestRecoveryKilledWhileRefilling(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	v := n.nodes[0]
	n.kill(v)
	r, disk := n.plan(v), n.copyOf(v)
	killed := 0
	for place, step := 1, ""; !strings.HasSuffix(step, "snapshots"); place++ {
		copyDisk(t, disk.dir, v.dir)
		linkStores(t, v)
		c := exec.Command(os.Args[0])
		c.Env = append(os.Environ(), dieAt+"="+strconv.Itoa(place), dieBy+"="+strings.Join([]string{n.genesisFile(), v.dir, r.file, r.logKey}, "\n"))
		out, err := c.Output()
		if step = string(out); err == nil || step == "" {
			t.Fatalf("apply was not killed at place %d: %v", place, err)
		}
		if !strings.Contains(step, " raft") {
			continue
		}
		killed++
		n.apply(r, v)
		n.start(v)
		n.takes(v, "recovered")
		n.kill(v)
		contains(t, n.command("recover", "salvage", recovery.OldDir(v.dir, 1), "--refounded", r.file, "--out", filepath.Join(t.TempDir(), "found"), "--genesis", n.genesisFile()), "written 0")
	}
	if killed != 4 {
		t.Errorf("killed at %d steps, want 4", killed)
	}
}
