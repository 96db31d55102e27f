//go:build foreign

package foreign

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pelletier/go-toml/v2"

	"carbonledger/test/process"
)

// rollout follows production.md on separate machines, and counts the work. A step is one command or one edited file
// on one machine. A file counts as carried each time that it goes to another machine.
type rollout struct {
	*testing.T
	page     *manualPage
	s3       *s3
	machines map[string]*machine
	// local replaces the page's addresses with those of the machines.
	local          []string
	steps, carried int
}

var (
	productionValidators = []string{"wuhan-1", "wuhan-2", "shanghai-1", "shanghai-2", "beijing-1"}
	productionOwners     = map[string][]string{
		"ministry": {"beijing-1"}, "registry": {"wuhan-1", "wuhan-2", "documents"},
		"exchange": {"shanghai-1", "shanghai-2"}, "auditor": {"backup"},
	}
)

func TestProductionGuide(t *testing.T) {
	r := &rollout{T: t, page: readManualPage(t, "production.md"), s3: newS3(t), machines: map[string]*machine{}}
	r.install()
	r.holdCeremony()
	r.startValidators()
	r.startServices()
	t.Logf("%d steps, %d carried files", r.steps, r.carried)
	if r.steps > 60 || r.carried > 25 {
		t.Error("the guide takes more than 60 steps or 25 carried files")
	}

	// The persons' keys sign, and the derived token lets the backup copy a file.
	office, backup := r.machines["ministry"], r.machines["backup"]
	office.carry(r.machines["documents"], "documents-tls.pem")
	office.shell("echo Notice >notice.txt; carbonledger notice --document N-1 --kind general --title N --text notice.txt "+
		"--file policy.txt --documents https://documents.example:7095 --ca documents-tls.pem --api wuhan-1.example:7071 "+
		"--tls --genesis genesis.toml --party ministry --key ministry.key --cosign ministry-2.key --yes", r.local...)
	drill := strings.TrimSpace(strings.TrimPrefix(r.page.block(t, "drill restore"), "sudo "))
	backup.shell("until " + drill + ` --json >drill && grep '"files_equal":1' drill; do sleep 1; done`)
}

func (r *rollout) install() {
	r.steps += 2 // the checksums at the start, and the drill at the end
	r.local = []string{"sudo ", "", "s3://store.example/", r.s3.address("")}
	for institution, names := range productionOwners {
		office := newMachine(r.T, institution, "", "")
		office.env = append(office.env, "CARBONLEDGER_PASSPHRASE=the passphrase of "+institution)
		r.machines[institution] = office
		for _, name := range names {
			city, _, isValidator := strings.Cut(name, "-")
			m := newMachine(r.T, name, strings.ToUpper(city[:1])+city[1:], "")
			if isValidator {
				m.configure("node.toml", nil)
			} else {
				m.configure(name+".toml", nil)
			}
			r.machines[name] = m
			r.steps++
			for port, own := range map[int]int{7071: m.port + 1, 7095: m.port + 1, 7091: m.port + 2} {
				r.local = append(r.local, fmt.Sprintf("%s.example:%d", name, port), fmt.Sprint("localhost:", own))
			}
		}
	}
}

// commands returns the commands of the block that contains a text.
func (r *rollout) commands(text string) []string {
	return strings.Split(strings.TrimSpace(strings.ReplaceAll(r.page.block(r.T, text), "\\\n", "")), "\n")
}

// run runs commands on a machine, each "init" twice.
func (r *rollout) run(m *machine, commands []string, replacements ...string) (last process.Result) {
	r.Helper()
	replacements = append(replacements, r.local...)
	for _, command := range commands {
		r.steps++
		last = m.shell(command, replacements...)
		if strings.Contains(command, " init ") && m.shell(command, replacements...).Text() != last.Text() {
			r.Errorf("a second run printed something else: %s", command)
		}
	}
	return last
}

func (r *rollout) carry(file string, from, to *machine) {
	if from != to {
		r.carried++
		to.carry(from, file)
	}
}

func (r *rollout) holdCeremony() {
	for _, name := range productionValidators {
		m := r.machines[name]
		r.run(m, r.commands("init node"),
			"wuhan-1.example/tcp/7001", fmt.Sprint("localhost/tcp/", m.port), "wuhan-1", name, "Wuhan", m.site)
	}
	for _, name := range []string{"backup", "documents"} {
		r.run(r.machines[name], r.commands("init service "+name))
	}
	author := r.machines["ministry"]
	for _, command := range r.commands("init party") {
		_, file, _ := strings.Cut(command, "--out ")
		office := r.machines[strings.TrimSuffix(file, ".founder")]
		for _, name := range productionOwners[office.name] {
			r.carry(name+".line", r.machines[name], office)
		}
		r.run(office, []string{command})
		r.carry(file, office, author)
	}
	r.run(author, r.commands("init genesis"))
	for institution, names := range productionOwners {
		office := r.machines[institution]
		r.carry("network.bundle", author, office)
		hash := r.run(office, r.commands("network.bundle --founder"), "registry", institution).Field("genesis hash")
		for _, name := range names {
			m := r.machines[name]
			r.carry("network.bundle", office, m)
			m.env = append(m.env, "HASH="+hash)
		}
	}
}

// edit applies the page's settings and those of the test to a configuration, and writes an environment file.
func (r *rollout) edit(m *machine, file, text string, settings map[string]any, environment string, lines ...string) {
	r.steps += 2
	metrics := process.Loopback(m.port + 3)
	local := strings.NewReplacer(append([]string{
		"0.0.0.0/tcp/7001", fmt.Sprint("127.0.0.1/tcp/", m.port),
		"0.0.0.0:7071", m.api(), "0.0.0.0:7095", m.api(), "0.0.0.0:7091", m.http(),
		"0.0.0.0:7081", metrics, "0.0.0.0:7082", metrics, "0.0.0.0:7083", metrics,
	}, r.local...)...)
	m.must(toml.Unmarshal([]byte(local.Replace(m.localize(r.page.block(r.T, text)))), &settings))
	m.configure(file, settings)
	m.write(m.etc(environment), local.Replace(strings.Join(append(r.s3.env(), lines...), "\n")))
}

func (r *rollout) startValidators() {
	for _, name := range productionValidators {
		m := r.machines[name]
		r.edit(m, "node.toml", "primary-site", map[string]any{"min-free-disk": 64, "lease": "3s"}, "environment")
		r.run(m, r.commands("enable --now carbonledger\n"))
	}
	r.run(r.machines["wuhan-1"], r.commands("carbonledger status")).Want(0, "Beijing Shanghai Wuhan")
}

func (r *rollout) startServices() {
	backup, documents := r.machines["backup"], r.machines["documents"]
	documents.shell("openssl req -x509 -newkey ed25519 -nodes -days 90 -subj /CN=localhost " +
		"-addext subjectAltName=DNS:localhost -keyout documents-tls.key -out documents-tls.pem")
	r.carried += 2
	ca := documents.work("documents-tls.pem")

	r.edit(backup, "backup.toml", "private-to", map[string]any{"to": nil, "ca": ca}, "environment", r.commands("LOGS=")[0])
	r.run(backup, r.commands("enable --now carbonledger-backup"))
	r.edit(documents, "documents.toml", "mirror =", map[string]any{"ca": ca}, "documents-environment")
	r.run(documents, r.commands("enable --now carbonledger-documents"), "install -m 0640 -g carbonledger-documents", "cp")
}
