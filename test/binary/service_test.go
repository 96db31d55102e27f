//go:build unix

package binary

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"carbonledger/test/process"
)

// TestUnit starts a validator as the unit of "config unit" does: from /, with no terminal,
// and with a configuration whose paths are seen from where it lies. The service manager
// hears when it has started.
func TestUnit(t *testing.T) {
	t.Parallel()
	n := process.Found(t, one())
	v := n.Validators[0]
	config := n.Path("service.toml")
	lines := `data = "nodes/` + v.Name + `"
genesis = "genesis.toml"
api-listen = "` + v.API + `"
profile = "loopback"
min-free-disk = "64"
`
	if err := os.WriteFile(config, []byte(lines), 0o600); err != nil {
		t.Fatal(err)
	}
	unit := process.Run(t, "config", "unit", config)
	unit.Must()
	start := regexp.MustCompile(`(?m)^ExecStart=(.*)$`).FindStringSubmatch(unit.Stdout)
	if start == nil || !strings.Contains(unit.Stdout, "WantedBy=multi-user.target") || !strings.Contains(unit.Stdout, "ReadWritePaths="+v.Dir+"\n") {
		t.Fatalf("the unit:\n%s", unit.Stdout)
	}
	if !strings.Contains(unit.Stdout, "\nRestartForceExitStatus=75 ") {
		t.Error("the unit does not restart a node after a fault that may pass")
	}
	if verify, err := exec.LookPath("systemd-analyze"); err == nil {
		file := filepath.Join(t.TempDir(), "carbonledger.service")
		if err := os.WriteFile(file, []byte(strings.Replace(unit.Stdout, "User=carbonledger", "User=root", 1)), 0o644); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.Command(verify, "verify", file).CombinedOutput(); err != nil {
			t.Errorf("systemd-analyze verify: %v\n%s", err, out)
		}
	}

	socket := filepath.Join(t.TempDir(), "notify")
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: socket, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer manager.Close()
	words := strings.Fields(start[1])
	service := process.Runner{T: t, Program: words[0], Dir: "/", Env: []string{"NOTIFY_SOCKET=" + socket}}.Spawn("service", words[1:]...)
	told := make([]byte, 64)
	_ = manager.SetReadDeadline(time.Now().Add(process.Patience))
	for extended := false; ; extended = true {
		size, err := manager.Read(told)
		if err == nil && extended && string(told[:size]) == "READY=1" {
			break
		}
		if err != nil || !strings.HasPrefix(string(told[:size]), "EXTEND_TIMEOUT_USEC=") {
			t.Fatalf("the manager got %q, %v; want an extension of the start timeout, then READY=1", told[:size], err)
		}
	}
	process.Run(t, "status", "--wait", "--api", v.API).Must()
	service.Signal(syscall.SIGINT)
	service.AwaitExit().Want(0)
}

// TestUnitRefuses what would fail only at the next start of the machine.
func TestUnitRefuses(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	process.Run(t, "init", "node", "--dir", filepath.Join(dir, "a"), "--name", "a", "--site", "b", "--p2p", "/ip4/127.0.0.1/tcp/7001",
		"--passphrase-file", secretFile(t), "--work-factor", "4").Must()
	for lines, want := range map[string]string{
		``:             "names no data directory",
		`data = "b"`:   "is not a validator's data directory",
		`data = "a"`:   "a service has no terminal: add passphrase-file",
		`date = "a"`:   "there is no flag of this name",
		`data = ["a"`:  "toml",
		`data = "a b"`: "is not a validator's data directory",
	} {
		config := filepath.Join(dir, "node.toml")
		if err := os.WriteFile(config, []byte(lines), 0o600); err != nil {
			t.Fatal(err)
		}
		if r := process.Run(t, "config", "unit", config); r.Code == 0 || !strings.Contains(r.Stderr, want) || r.Stdout != "" {
			t.Errorf("%s: exit code %d, %s%s; want %q", lines, r.Code, r.Stdout, r.Stderr, want)
		}
	}
}

// TestLogOfAnOperator: a validator that dies is one line in the others' logs, one when it
// is back; an orderly stop is no error; one that was removed is told so.
func TestLogOfAnOperator(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	gone := n.Others(n.Leader())[0]
	others := n.Others(gone)
	n.Does("ministry", "parameter", "set", "obligation.deadline.2027", "2028-12-31", "--from", "2099-01-01")
	n.AwaitSame()
	// The validators did not start at the same moment, so only what is logged from here on counts.
	before := map[*process.Validator]int{}
	for _, v := range others {
		process.Until(t, v.Name+" reaches its peers", func() error {
			log := v.Log()
			if before[v] = len(log); strings.Count(log, "peer unreachable") != strings.Count(log, "peer reachable again") {
				return errors.New(log)
			}
			return nil
		})
	}
	awaitLine := func(message string) {
		line := regexp.MustCompile(message + `.* validator=` + gone.Name)
		for _, v := range others {
			process.Until(t, v.Name+" logs "+message, func() error {
				if log := v.Log()[before[v]:]; !line.MatchString(log) {
					return errors.New(log)
				}
				return nil
			})
		}
	}
	n.Kill(gone)
	awaitLine("peer unreachable")
	n.Start(gone)
	awaitLine("peer reachable again")
	// It executes its log again: until it is as far as the others it would answer with the past.
	gone.Process().AwaitLog("msg=ready height=")
	if log := gone.Process().Log(); regexp.MustCompile(`msg=ready height=0\b`).MatchString(log) {
		t.Errorf("%s served before it had caught up:\n%s", gone.Name, log)
	}
	n.Leader() // a stall that deposed the leader explains more lines
	for _, v := range others {
		if log := v.Log()[before[v]:]; strings.Count(log, "peer unreachable") != 1 || strings.Count(log, "peer reachable again") != 1 {
			t.Errorf("the log of %s says more than once what happened once:\n%s", v.Name, log)
		}
	}
	n.Stop(gone)
	n.Remove(gone)
	n.Launch(gone)
	// It counts three voters until the validator chain arrives, and two afterwards.
	gone.Process().AwaitLog("was removed while it was down: 2 of ", " voters refuse it: stop it", "make a new data directory")
	n.Stop(gone)
	n.Stop(others...)
	for _, v := range append(others, gone) {
		if log := v.Log(); strings.Contains(log, "level=ERROR") {
			t.Errorf("the log of %s has an error:\n%s", v.Name, log)
		}
	}
}
