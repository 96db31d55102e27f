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
	"testing"
	"time"

	"carbonledger/test/process"
)

// TestUnit starts a validator as the unit of "config unit" does: from /, with no terminal,
// and with a configuration whose paths are seen from where it lies. The service manager
// hears when it has started.
func TestUnit(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, []string{"Wuhan"})
	v := n.nodes[0]
	config := filepath.Join(n.dir, "service.toml")
	lines := `data = "nodes/` + v.name + `"
genesis = "genesis.toml"
api-listen = "` + v.api + `"
profile = "loopback"
min-free-disk = "64"
`
	if err := os.WriteFile(config, []byte(lines), 0o600); err != nil {
		t.Fatal(err)
	}
	unit := command(t, "config", "unit", config)
	unit.must(t)
	start := regexp.MustCompile(`(?m)^ExecStart=(.*)$`).FindStringSubmatch(unit.out)
	if start == nil || !strings.Contains(unit.out, "WantedBy=multi-user.target") || !strings.Contains(unit.out, "ReadWritePaths="+v.dir+"\n") {
		t.Fatalf("the unit:\n%s", unit.out)
	}
	if verify, err := exec.LookPath("systemd-analyze"); err == nil {
		file := filepath.Join(t.TempDir(), "carbonledger.service")
		if err := os.WriteFile(file, []byte(strings.Replace(unit.out, "User=carbonledger", "User=root", 1)), 0o644); err != nil {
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
	service := exec.Command(words[0], words[1:]...)
	service.Dir = "/"
	service.Env = append(os.Environ(), "NOTIFY_SOCKET="+socket)
	if err := service.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = service.Process.Signal(os.Interrupt)
		if err := service.Wait(); err != nil {
			t.Errorf("the service ended: %v", err)
		}
	}()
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
	command(t, "status", "--wait", "--api", v.api).must(t)
}

// TestUnitRefuses what would fail only at the next start of the machine.
func TestUnitRefuses(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	command(t, "init", "node", "--dir", filepath.Join(dir, "a"), "--name", "a", "--site", "b", "--p2p", "/ip4/127.0.0.1/tcp/7001",
		"--passphrase-file", secretFile(t), "--work-factor", "4").must(t)
	for lines, want := range map[string]string{
		``:             "names no data directory",
		`data = "b"`:   "is no validator's data directory",
		`data = "a"`:   "a service has no terminal: add passphrase-file",
		`date = "a"`:   "there is no flag of this name",
		`data = ["a"`:  "toml",
		`data = "a b"`: "is no validator's data directory",
	} {
		config := filepath.Join(dir, "node.toml")
		if err := os.WriteFile(config, []byte(lines), 0o600); err != nil {
			t.Fatal(err)
		}
		if r := command(t, "config", "unit", config); r.code == 0 || !strings.Contains(r.errOut, want) || r.out != "" {
			t.Errorf("%s: exit code %d, %s%s; want %q", lines, r.code, r.out, r.errOut, want)
		}
	}
}

// TestLogOfAnOperator: a validator that dies is one line in the others' logs, one when it
// is back; an orderly stop is no error; one that was removed is told so.
func TestLogOfAnOperator(t *testing.T) {
	t.Parallel()
	n := running(t, three())
	gone, others := n.nodes[2], n.nodes[:2]
	n.awaitLeader()
	n.does("ministry", "parameter", "set", "obligation.deadline.2027", "2028-12-31", "--from", "2099-01-01").must(t)
	n.awaitSame(n.nodes...)
	n.kill(gone)
	for _, v := range others {
		n.awaitLogged(v, "peer unreachable", "validator="+gone.name)
	}
	n.start(gone)
	for _, v := range others {
		n.awaitLogged(v, "peer reachable again", "validator="+gone.name)
	}
	n.awaitServing(gone)
	logOf := func(v *validator) string {
		log, err := os.ReadFile(v.process.Log)
		if err != nil {
			t.Fatal(err)
		}
		return string(log)
	}
	// It executes its log again: until it is as far as the others it would answer with the past.
	if height := process.Await(t, "the log of "+gone.name, func() (string, error) {
		log := logOf(gone)
		serves := regexp.MustCompile(`msg=ready height=(\d+)`).FindStringSubmatch(log[strings.LastIndex(log, "starting: "):])
		if serves == nil {
			return "", errors.New("it does not say that it serves")
		}
		return serves[1], nil
	}); height == "0" {
		t.Errorf("%s served before it had caught up:\n%s", gone.name, logOf(gone))
	}
	for _, v := range others {
		if log := logOf(v); strings.Count(log, "peer unreachable") != 1 || strings.Count(log, "peer reachable again") != 1 {
			t.Errorf("the log of %s says more than once what happened once:\n%s", v.name, log)
		}
	}
	n.stop(gone)
	n.does("ministry", "validator", "remove", gone.name).must(t)
	for _, v := range others { // they admit it until Raft's configuration has changed too
		n.awaitLogged(v, "peer left the allow list", "peer="+gone.name)
	}
	n.start(gone)
	n.awaitLogged(gone, "was removed while it was down: 2 of 3 voters refuse it: stop it", "make a new data directory")
	n.stop(gone)
	n.stop(others...)
	for _, v := range n.nodes {
		if log := logOf(v); strings.Contains(log, "level=ERROR") {
			t.Errorf("the log of %s has an error:\n%s", v.name, log)
		}
	}
}
