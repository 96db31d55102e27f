//go:build foreign

package foreign

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"

	"carbonledger/test/process"
)

const (
	validatorUnit = "carbonledger"
	documentsUnit = "carbonledger-documents"
	backupUnit    = "carbonledger-backup"
)

// manualPage holds the commands and settings of a page of the operators' manual, and records which of them were used.
type manualPage struct {
	blocks []string
	used   sync.Map
}

func readManualPage(t *testing.T, name string) *manualPage {
	p := &manualPage{}
	text := repositoryFile(t, "docs/operators/"+name)
	for _, m := range regexp.MustCompile("(?s)```(?:bash|toml|ini)\n(.*?)```").FindAllStringSubmatch(text, -1) {
		p.blocks = append(p.blocks, m[1])
	}
	return p
}

// block returns the only block that contains a text.
func (p *manualPage) block(t *testing.T, text string) string {
	t.Helper()
	found := slices.DeleteFunc(slices.Clone(p.blocks), func(b string) bool { return !strings.Contains(b, text) })
	if len(found) != 1 {
		t.Fatalf("%d blocks of the page contain %q", len(found), text)
	}
	p.used.Store(found[0], true)
	return found[0]
}

func repositoryFile(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("..", "..", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// machine stands for a computer with the Debian package. Its file system is a directory, its addresses are loopback
// ports, and its units are processes of the test.
type machine struct {
	t          *testing.T
	name, site string
	root       string
	// port is the first of four: for peers, the API or the document service, HTTP, and metrics.
	port  int
	env   []string
	units map[string]*process.Process
}

func newMachine(t *testing.T, name, site, genesis string) *machine {
	m := &machine{
		t: t, name: name, site: site, root: t.TempDir(), port: process.Ports(t, 4),
		env: []string{"CARBONLEDGER_WORK_FACTOR=4", "CARBONLEDGER_TIMEOUT=" + process.Patience.String()}, units: map[string]*process.Process{},
	}
	for _, dir := range []string{m.etc(""), m.data(), m.work("")} {
		m.must(os.MkdirAll(dir, 0o700))
	}
	if genesis != "" {
		m.copy(genesis, m.etc("genesis.toml"))
	}
	m.write(m.root+"/exported", "")
	return m
}

func (m *machine) etc(name string) string  { return m.root + "/etc/carbonledger/" + name }
func (m *machine) work(name string) string { return m.root + "/work/" + name }
func (m *machine) data() string            { return m.root + "/var/lib/carbonledger/data" }
func (m *machine) p2p() string             { return fmt.Sprint("/ip4/127.0.0.1/tcp/", m.port) }
func (m *machine) api() string             { return process.Loopback(m.port + 1) }
func (m *machine) http() string            { return process.Loopback(m.port + 2) }

func (m *machine) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *machine) write(file, content string) {
	m.t.Helper()
	writeToolFile(m.t, file, []byte(content))
}

func (m *machine) copy(from, to string) {
	m.t.Helper()
	content, err := os.ReadFile(from)
	m.must(err)
	m.write(to, string(content))
}

// carry copies files from the working directory of another machine.
func (m *machine) carry(from *machine, names ...string) {
	m.t.Helper()
	for _, name := range names {
		m.copy(from.work(name), m.work(name))
	}
}

// localize replaces the paths of the package with those of this machine.
func (m *machine) localize(text string) string {
	return strings.NewReplacer("/etc/carbonledger", m.root+"/etc/carbonledger", "/var/lib/", m.root+"/var/lib/").Replace(text)
}

// configure writes one of the package's configuration files with changed settings. A nil value removes one.
func (m *machine) configure(name string, changed map[string]any) {
	m.t.Helper()
	settings := map[string]any{}
	m.must(toml.Unmarshal([]byte(m.localize(repositoryFile(m.t, "packaging/debian/"+name))), &settings))
	maps.Copy(settings, changed)
	maps.DeleteFunc(settings, func(_ string, value any) bool { return value == nil })
	text, err := toml.Marshal(settings)
	m.must(err)
	m.write(m.etc(name), string(text))
}

// shellFunctions stand in for programs. systemctl waits until the test has done what it asks for, and ssh runs its
// command here. install leaves out the owner, because the test has a single user.
const shellFunctions = `set -euo pipefail
systemctl() { echo "$*" >../systemctl; while [ -e ../systemctl ]; do sleep 0.05; done; }
ssh() { "${@:2}"; }
install() { command install "${@:1:3}" "${@: -1}"; }
source ../exported
`

// shell runs commands in the working directory, after the given replacements. They must succeed. Exported variables
// last until the next call.
func (m *machine) shell(commands string, replacements ...string) process.Result {
	m.t.Helper()
	script := m.localize(commands)
	script = strings.NewReplacer(append(replacements, "127.0.0.1:7071", m.api())...).Replace(script)
	if address := regexp.MustCompile(`\b10\.0\.\d+\.\d+|\S+\.example:\d+`).FindString(script); address != "" {
		m.t.Fatalf("the test does not replace the address %s in:\n%s", address, script)
	}
	script = shellFunctions + script + "\nexport -p >../exported"
	p := process.Runner{T: m.t, Program: "bash", Dir: m.work(""), Env: m.env}.Spawn("shell", "-c", script)
	process.Until(m.t, "on "+m.name+": "+commands, func() error {
		if request, _ := os.ReadFile(m.root + "/systemctl"); bytes.HasSuffix(request, []byte("\n")) {
			m.systemctl(strings.TrimSpace(string(request)))
			m.must(os.Remove(m.root + "/systemctl"))
		}
		if p.Running() {
			return errors.New(p.Tail())
		}
		return nil
	})
	result := p.AwaitExit()
	result.Line = "on " + m.name + ": " + commands
	return result.Must()
}

func (m *machine) systemctl(request string) {
	m.t.Helper()
	split := strings.LastIndex(request, " ")
	verb, unit := request[:split], request[split+1:]
	if !slices.Contains([]string{"enable --now", "disable --now", "restart"}, verb) {
		m.t.Fatalf("the test does not know systemctl %s", request)
	}
	if p := m.units[unit]; p != nil && verb != "enable --now" {
		p.Stop()
		delete(m.units, unit)
	}
	if m.units[unit] == nil && verb != "disable --now" {
		m.start(unit)
	}
}

// start runs a unit's command with its environment file. Like systemd, it waits for a unit that reports its readiness.
func (m *machine) start(unit string) {
	m.t.Helper()
	text := "Type=notify\nEnvironmentFile=/etc/carbonledger/environment\n" +
		"ExecStart=/usr/bin/carbonledger node --config /etc/carbonledger/node.toml\n" // tools/release/build writes this unit
	if unit != validatorUnit {
		text = repositoryFile(m.t, "packaging/debian/"+unit+".service")
	}
	setting := func(name string) string {
		return regexp.MustCompile("(?m)^" + name + "=-?(.*)").FindStringSubmatch(m.localize(text))[1]
	}
	variables, err := os.ReadFile(setting("EnvironmentFile"))
	m.must(err)
	socket := fmt.Sprintf("@carbonledger-test-%d-%s", m.port, unit)
	notified, err := net.ListenPacket("unixgram", socket)
	m.must(err)
	defer notified.Close()
	env := append(strings.Split(strings.TrimSpace(string(variables)), "\n"), "NOTIFY_SOCKET="+socket, "CREDENTIALS_DIRECTORY="+m.etc(""))
	command := "exec " + strings.TrimPrefix(setting("ExecStart"), "/usr/bin/")
	p := process.Runner{T: m.t, Program: "sh", Env: env}.Spawn(m.name, "-c", command)
	m.units[unit] = p
	if !strings.Contains(text, "Type=notify") {
		return
	}
	process.Until(m.t, unit+" is ready on "+m.name, func() error {
		if !p.Running() {
			m.t.Fatalf("%s has ended on %s:\n%s", unit, m.name, p.Tail())
		}
		message := make([]byte, 4096)
		m.must(notified.SetReadDeadline(time.Now().Add(time.Second)))
		if n, _, err := notified.ReadFrom(message); !bytes.Contains(message[:max(n, 0)], []byte("READY=1")) {
			return errors.Join(err, errors.New(p.Tail()))
		}
		return nil
	})
}

// powerOff kills the machine's units.
func (m *machine) powerOff() {
	for _, p := range m.units {
		p.Kill()
	}
	clear(m.units)
}

// destroy kills the units of machines, and deletes all their files.
func destroy(all ...*machine) {
	for _, m := range all {
		m.powerOff()
	}
	for _, m := range all {
		m.must(os.RemoveAll(m.root))
	}
}
