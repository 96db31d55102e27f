//go:build linux

package campaign

import (
	"cmp"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"carbonledger/node/recovery"
	"carbonledger/test/process"
)

var stores = []string{"state", "raft", "snapshots"}

// linkStores moves a validator's stores to volumes of their own, each with a lost+found, and links to them.
func linkStores(t *testing.T, v *validator) {
	t.Helper()
	for _, store := range stores {
		at, volume := filepath.Join(v.Dir, store), filepath.Join(t.TempDir(), store)
		must(t, os.Rename(at, volume), os.Symlink(volume, at), os.MkdirAll(filepath.Join(volume, "lost+found"), 0o700))
	}
}

// TestRecoveryLinkedStores: stores that are symbolic links stay links, and the old content is kept.
func TestRecoveryLinkedStores(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	v := n.Validators[0]
	n.Kill(v)
	linkStores(t, v)
	r := n.plan(v)

	// A volume that is not mounted must not pass for an empty store.
	volume, err := os.Readlink(filepath.Join(v.Dir, "raft"))
	must(t, err, os.Rename(volume, volume+".away"))
	n.refuses("mount that volume", "recover", "apply", r.file, "--data", v.Dir, "--log-key", r.logKey, "--genesis", n.Genesis)
	must(t, os.Rename(volume+".away", volume))

	n.apply(r, v)
	for _, store := range stores {
		if _, err := os.Readlink(filepath.Join(v.Dir, store)); err != nil || !exists(filepath.Join(v.Dir, store, "lost+found")) {
			t.Errorf("%s is no longer on its volume: %v", store, err)
		}
	}
	n.Start(v)
	n.takes(v)
	n.command("recover", "salvage", recovery.OldDir(v.Dir, 1), "--refounded", r.file, "--out", n.Path("found"), "--genesis", n.Genesis)
}

// mounted runs the program in a private mount namespace in which each of the paths is a mount point.
func (n *network) mounted(paths []string, args ...string) process.Result {
	t := n.T
	t.Helper()
	namespace := []string{"--mount", "--map-root-user"}
	if out, err := exec.Command("unshare", append(namespace, "mount", "--bind", paths[0], paths[0])...).CombinedOutput(); err != nil {
		t.Skipf("this system allows no private mounts: %v: %s", err, out)
	}
	script := `while [ "$1" != -- ]; do mount --bind "$1" "$1" || exit; shift; done; shift; exec "$@"`
	words := append(append(namespace, "sh", "-c", script, "sh"), paths...)
	unshare := n.CLI
	unshare.Program = "unshare"
	return unshare.Run(append(append(words, "--", cmp.Or(n.CLI.Program, process.Program())), args...)...)
}

// TestRecoveryMountPoints: mounted stores are refilled in place; a mounted file is refused before anything changes.
func TestRecoveryMountPoints(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	v := n.Validators[0]
	n.Kill(v)
	r := n.planOnly(v)
	apply := []string{"recover", "apply", r.file, "--data", v.Dir, "--log-key", r.logKey, "--genesis", n.Genesis}
	wantFailure(n.mounted([]string{filepath.Join(v.Dir, "origin.key")}, apply...), "is a mounted file")
	if exists(recovery.OldDir(v.Dir, 1)) {
		t.Fatal("apply with a mounted key file has moved the stores")
	}
	var volumes []string
	for _, store := range stores {
		volumes = append(volumes, filepath.Join(v.Dir, store))
	}
	n.mounted(volumes, apply...).Must()
	n.Start(v)
	n.takes(v)

	// A new validator is rebuilt onto a state volume of its own.
	fresh := n.Path("fresh")
	must(t, os.MkdirAll(filepath.Join(fresh, "lost+found"), 0o700), os.MkdirAll(filepath.Join(fresh, "state", "lost+found"), 0o700))
	n.command("init", "node", "--dir", fresh, "--name", "fresh", "--site", "Beijing", "--p2p", "/ip4/127.0.0.1/tcp/1", "--work-factor", "10")
	n.mounted([]string{filepath.Join(fresh, "state")}, "rebuild", "http://"+v.HTTP, "--data", fresh, "--genesis", n.Genesis,
		"--policy", strings.TrimSuffix(r.file, ".tx")+".policy", "--refounding", r.file, "--party", "auditor", "--key", n.KeyFile("auditor")).Must()
	if !exists(filepath.Join(fresh, "state", "CURRENT")) {
		t.Fatal("rebuild has left the mounted state directory empty")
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
	v, fresh := n.Validators[0], n.Path("nodes", "fresh")
	n.Kill(v)
	must(t, os.Mkdir(fresh, 0o700))
	for dir := filepath.Dir(v.Dir); dir != filepath.Clean(os.TempDir()); dir = filepath.Dir(dir) {
		must(t, os.Chmod(dir, 0o755))
	}
	each := func(f func(path string, owner *syscall.Stat_t) error) {
		for _, dir := range []string{v.Dir, fresh} {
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
	n.command("recover", "join", r.file, "--data", fresh, "--log-key", r.logKey, "--genesis", n.Genesis)
	each(owned)
}

// TestRecoveryKilledWhileRefilling kills "recover apply" before each step that refills a linked Raft log. The
// same command then finishes, and the old content is still there.
func TestRecoveryKilledWhileRefilling(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	v := n.Validators[0]
	n.Kill(v)
	r, disk := n.plan(v), n.copyOf(v)
	killed := 0
	for place, step := 1, ""; !strings.HasSuffix(step, "snapshots"); place++ {
		copyDisk(t, disk.Dir, v.Dir)
		linkStores(t, v)
		c := exec.Command(os.Args[0])
		c.Env = append(os.Environ(), dieAt+"="+strconv.Itoa(place), dieBy+"="+strings.Join([]string{n.Genesis, v.Dir, r.file, r.logKey}, "\n"))
		out, err := c.Output()
		if step = string(out); err == nil || step == "" {
			t.Fatalf("apply was not killed at place %d: %v", place, err)
		}
		if !strings.Contains(step, " raft") {
			continue
		}
		killed++
		n.apply(r, v)
		n.Start(v)
		n.takes(v)
		n.Kill(v)
		contains(t, n.command("recover", "salvage", recovery.OldDir(v.Dir, 1), "--refounded", r.file, "--out", filepath.Join(t.TempDir(), "found"), "--genesis", n.Genesis), "written 0")
	}
	if killed != 4 {
		t.Errorf("killed at %d steps, want 4", killed)
	}
}
