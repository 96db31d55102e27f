//go:build linux

package binary

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/signer/signertest"
	"carbonledger/test/process"
)

// withSigner returns the arguments of a new validator whose keys are in the signer.
func withSigner(t *testing.T, device *signertest.Signer) []string {
	dir, secret := filepath.Join(t.TempDir(), "data"), secretFile(t)
	keys := []string{"--signer", device.Command, "--passphrase-file", secret}
	line := process.Run(t, append(keys, "init", "node", "--dir", dir, "--name", "a", "--site", "A", "--work-factor", "2",
		"--p2p", "/ip4/127.0.0.1/tcp/"+strconv.Itoa(process.Ports(t, 1)))...).Must().Text()
	process.Runner{T: t, Dir: dir}.Run("init", "genesis", line, "--chain-id", "test", "--instrument", "CEA23:2023", "--party",
		"ministry:ministry:M:"+signertest.Key("m1").Public().String()+","+signertest.Key("m2").Public().String()).Must()
	return append(keys, "node", "--data", dir, "--api-listen", "127.0.0.1:0", "--profile", "loopback", "--min-free-disk", "1")
}

// underSystemd returns a runner whose processes have a service manager, and a function that awaits a notification.
func underSystemd(t *testing.T) (process.Runner, func(text string)) {
	socket := filepath.Join(t.TempDir(), "n")
	manager, err := net.ListenPacket("unixgram", socket)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { manager.Close() })
	return process.Runner{T: t, Env: []string{"NOTIFY_SOCKET=" + socket}}, func(text string) {
		t.Helper()
		_ = manager.SetReadDeadline(time.Now().Add(process.Patience))
		for b, n := make([]byte, 4096), 0; !strings.Contains(string(b[:n]), text); {
			if n, _, err = manager.ReadFrom(b); err != nil {
				t.Fatalf("systemd did not get %q: %v", text, err)
			}
		}
	}
}

func TestWaitForSigner(t *testing.T) {
	t.Parallel()
	device := signertest.New(t, "node", "cosign")
	args := withSigner(t, device)
	systemd, notified := underSystemd(t)
	device.Set(t, signertest.Refuse)
	node := systemd.Spawn("node", args...)
	node.AwaitLog("waiting for the signer")
	notified("STATUS=waiting for the signer")
	device.Set(t, signertest.Exit)
	notified("exited unexpectedly")
	device.Set(t, signertest.Healthy)
	notified("READY=1")
	node.AwaitLog("msg=ready")
	node.Stop()

	for fault, logged := range map[string]string{signertest.Refuse: "waiting for", signertest.Hang: "starting"} {
		device.Set(t, fault)
		node = process.Runner{T: t}.Spawn(fault, append(args, "--signer-timeout", "1h")...)
		node.AwaitLog(logged)
		node.Stop()
	}
	device.Set(t, signertest.WrongPIN)
	systemd.Run(args...).Want(1, "the PIN is wrong")
	systemd.Run(append(args, "--signer", "/no/such/program")...).Want(1, "check --signer")
}

func TestWaitForPorts(t *testing.T) {
	t.Parallel()
	v := process.Found(t, one()).Validators[0]
	v.HTTP = process.FreeAddress(t)
	for _, address := range []string{process.Loopback(v.PeerPort), v.API, v.Metrics, v.HTTP} {
		other, err := net.Listen("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		node := process.Runner{T: t}.Spawn("node", v.Args()...)
		node.AwaitLog("waiting for an address")
		other.Close()
		node.AwaitLog("msg=ready")
		node.Stop()
	}
}

func TestWaitForVolume(t *testing.T) {
	t.Parallel()
	v := process.Found(t, one()).Validators[0]
	systemd, _ := underSystemd(t)
	for _, dir := range []string{t.TempDir(), filepath.Join(t.TempDir(), "data")} {
		systemd.Run("node", "--data", dir).Want(75, "init node", "mount")
		process.Run(t, "node", "--data", dir).Want(1, "init node")
	}
	systemd.Run("node", "--data", filepath.Dir(v.Dir)).Want(1, "init node")
	if err := os.Symlink(filepath.Join(t.TempDir(), "raft"), filepath.Join(v.Dir, "raft")); err != nil {
		t.Fatal(err)
	}
	systemd.Run(v.Args()...).Want(75, "mount")
}

// TestWaitForDiskSpace starts a validator on a full volume, and again as its unit does.
func TestWaitForDiskSpace(t *testing.T) {
	t.Parallel()
	volume, namespace := t.TempDir(), []string{"--mount", "--map-root-user"}
	if out, err := exec.Command("unshare", append(namespace, "mount", "-t", "tmpfs", "none", volume)...).CombinedOutput(); err != nil {
		t.Skipf("this system allows no private mounts: %v: %s", err, out)
	}
	v := process.Found(t, one()).Validators[0]
	const script = `mount -t tmpfs -o size=32m none "$0"; cp -r "$1" "$0/data"; shift
		cat /dev/zero >"$0/filler" 2>/dev/null; "$@"; echo "no space: $?"
		truncate -s -8K "$0/filler"; "$@"; echo "little space: $?"
		rm "$0/filler"; exec "$@"`
	args := append(append(namespace, "sh", "-c", script, volume, v.Dir, process.Program()), v.Args()...)
	node := process.Runner{T: t, Program: "unshare"}.Spawn("node", append(args, "--data", volume+"/data", "--min-free-disk", "0")...)
	node.AwaitLog("msg=ready")
	node.Stop()
	node.AwaitLog("no space: 75", "little space: 75")
}

func TestWaitingBackup(t *testing.T) {
	t.Parallel()
	n := process.Found(t, one())
	v, device := n.Validators[0], signertest.New(t, "backup")
	v.HTTP = process.FreeAddress(t)
	n.Start(v)
	as := []string{"--party", "auditor", "--genesis", n.Genesis, "--signer", device.Command}
	proven := process.Run(t, append(as, "keys", "prove", "signer:backup")...).Must().Text()
	n.Does("auditor", "key", "add", proven, "--person", "Backup", "--rights", "view")
	present, volume, late := t.TempDir(), filepath.Join(t.TempDir(), "volume"), filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(volume, late); err != nil {
		t.Fatal(err)
	}
	args := append(as, "archive", "http://"+v.HTTP, "--follow", "500ms", "--policy", n.Path("policy.txt"), "--to", late, "--to", present)

	device.Set(t, signertest.WrongPIN)
	process.Run(t, args...).Want(2, "the PIN is wrong") // the only code that its unit does not restart
	device.Set(t, signertest.Down)
	backup := process.Runner{T: t}.Spawn("backup", args...)
	backup.AwaitLog("waiting for the signer")
	device.Set(t, signertest.Healthy)
	backup.AwaitLog("waiting for the disk", "Z "+present+": ")
	if err := os.Mkdir(volume, 0o700); err != nil {
		t.Fatal(err)
	}
	backup.AwaitLog("Z " + late + ": ")
	backup.Stop()
}
