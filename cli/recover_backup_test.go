package cli_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/internal/backuplayout"
	"carbonledger/internal/longtest"
	"carbonledger/internal/testdata/s3mock"
	"carbonledger/tx"
)

// disaster is a network of which a machine with a configuration file is left.
type disaster struct {
	*clitest.Solo
	data, logKey string
}

// newDisaster gives the machine a data directory with the ledger as it is now, or an empty one.
func newDisaster(t *testing.T, s *clitest.Solo, survives bool) *disaster {
	d := &disaster{Solo: s, data: filepath.Join(t.TempDir(), "data"), logKey: filepath.Join(t.TempDir(), "origin-2.key")}
	secret := clitest.TextFile(t, "right and long\n")
	clitest.MustRun(t, "keys", "new", d.logKey, "--passphrase-file", secret, "--work-factor", "2")
	clitest.MustRun(t, "init", "node", "--dir", d.data, "--name", "spare", "--site", "Wuhan", "--p2p", "/dns4/spare/tcp/7070",
		"--passphrase-file", secret, "--work-factor", "2", "--genesis", "not-there-yet.toml")
	if survives {
		clitest.MustRun(t, "rebuild", s.Publish(), "--data", d.data, "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt"))
	}
	return d
}

// config writes a configuration with these keys and values, besides the data directory and its passphrase.
func (d *disaster) config(pairs ...string) string {
	text := fmt.Sprintf("data = '%s'\npassphrase-file = '%s'\n", d.data, clitest.TextFile(d.T, "right and long\n"))
	for i := 0; i < len(pairs); i += 2 {
		text += fmt.Sprintf("%s = '%s'\n", pairs[i], pairs[i+1])
	}
	return clitest.TextFile(d.T, text)
}

func (d *disaster) plan(config string, more ...string) []string {
	public := strings.TrimSpace(clitest.MustRun(d.T, "keys", "show", d.logKey))
	return append([]string{"recover", "plan", "--config", config, "--document", "D", "--off", "lost", "--log-key", public,
		"--out", filepath.Join(d.T.TempDir(), "plan.tx")}, more...)
}

type plannedRecovery struct {
	KeptEntries uint64 `json:"kept_entries"`
	EntriesLost uint64 `json:"entries_lost"`
	Compared    bool
	UnknownFrom uint64 `json:"unknown_from_entry"`
	GenesisHash string `json:"genesis_hash"`
	Refounding  string
	Apply       string
}

func (d *disaster) planned(config string, more ...string) (p plannedRecovery) {
	d.T.Helper()
	noErrors(d.T, json.Unmarshal([]byte(clitest.MustRun(d.T, d.plan(config, append(more, "--json")...)...)), &p))
	return p
}

// apply signs a plan, and returns the command that the plan printed.
func (d *disaster) apply(p plannedRecovery) []string {
	signed := filepath.Join(d.T.TempDir(), "signed.tx")
	cosign := []string{"cosign", p.Refounding, "--out", signed, "--yes", "--genesis", d.Genesis,
		"--key", localnet.PartyKeyPath(d.Dir, "ministry")}
	for _, person := range []string{"ministry-2", "registry", "registry-2", "auditor", "auditor-2"} {
		cosign = append(cosign, "--cosign", localnet.PartyKeyPath(d.Dir, person))
	}
	clitest.MustRun(d.T, cosign...)
	return strings.Fields(strings.NewReplacer("signed.tx", signed, "origin-2.key", d.logKey).Replace(p.Apply))[1:]
}

func (d *disaster) size() uint64 {
	v, err := d.Ledger.View()
	noErrors(d.T, err)
	defer v.Close()
	return v.LogSize()
}

func TestApplyNamesTheFlagForTheLogKeysPassphrase(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t)
	depositMany(t, s, 1)
	d, secret := newDisaster(t, s, true), clitest.TextFile(t, "one of its own\n")
	d.logKey = filepath.Join(t.TempDir(), "origin-2.key")
	clitest.MustRun(t, "keys", "new", d.logKey, "--passphrase-file", secret, "--work-factor", "2")
	apply := d.apply(d.planned(d.config("genesis", s.Genesis)))
	clitest.MustFail(t, exit.Failed, "--log-key-passphrase-file", apply...)
	clitest.MustRun(t, append(apply, "--log-key-passphrase-file", secret)...)
}

// TestRecoveryTakesWhatTheBackupHas: the backup has five acknowledged transactions that the survivor lacks.
func TestRecoveryTakesWhatTheBackupHas(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t)
	depositMany(t, s, 2)
	d, stale := newDisaster(t, s, true), s.Publish()
	behind := d.size()
	depositMany(t, s, 5)
	backup := s.Publish()
	for _, key := range []string{"archive", "backup"} {
		p := d.planned(d.config("genesis", s.Genesis, key, backup), d.data)
		if p.KeptEntries != d.size() || p.EntriesLost != 0 || !p.Compared || p.UnknownFrom != d.size() {
			t.Fatalf("the %s has %d entries: %+v", key, d.size(), p)
		}
	}

	plain, missing := d.config("genesis", s.Genesis), filepath.Join(t.TempDir(), "unmounted")
	unreadable := d.config("genesis", s.Genesis, "backup", missing)
	clitest.MustFail(t, exit.Failed, `--backup ""`, d.plan(unreadable)...)
	notCompared := regexp.MustCompile(`entries lost +not compared\n`)
	for warning, words := range map[string][]string{
		"":      d.plan(unreadable, "--backup", ""),
		missing: d.plan(d.config("genesis", s.Genesis, "archive", missing)),
	} {
		if r := clitest.Run(words...); r.Code != exit.Done || !notCompared.MatchString(r.Out) || !strings.Contains(r.Err, warning) {
			t.Errorf("%q: %+v", words, r)
		}
	}
	if p := d.planned(plain, "--receipt", clitest.LastReceipt(t, stale)); p.Compared || p.KeptEntries != behind {
		t.Errorf("with only a receipt: %+v", p)
	}

	// A damaged copy does no harm beside a whole one.
	damaged := s.Publish()
	noErrors(t, os.RemoveAll(filepath.Join(damaged, "tile", "entries")))
	if p := d.planned(plain, damaged, stale, backup); p.KeptEntries != d.size() {
		t.Errorf("with a damaged copy: %+v", p)
	}
	clitest.MustFail(t, exit.Failed, "5 published entries are lost", d.plan(plain, damaged, stale)...)

	// The backup grows after the plan.
	apply := d.apply(d.planned(d.config("genesis", s.Genesis, "backup", backup)))
	depositMany(t, s, 1)
	noErrors(t, os.RemoveAll(backup), os.Rename(s.Publish(), backup))
	clitest.MustFail(t, exit.Failed, "make a new plan", apply...)
	apply = d.apply(d.planned(plain, backup))
	clitest.MustRun(t, apply...)
	clitest.MustRun(t, apply...)
	next := d.planned(plain, "--log-key", clitest.PublicKey(t, tx.Ed25519), stale)
	if next.KeptEntries != d.size()+1 || next.Compared {
		t.Errorf("the ledger had %d entries before the recovery, and now: %+v", d.size(), next)
	}
}

// TestRecoveryFromOnlyABackup: not even the genesis document is left.
func TestRecoveryFromOnlyABackup(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t)
	depositMany(t, s, 3)
	document, err := os.ReadFile(s.Genesis)
	backup := t.TempDir()
	noErrors(t, err, os.Rename(s.Publish(), filepath.Join(backup, backuplayout.Log)),
		os.WriteFile(filepath.Join(backup, backuplayout.Genesis), append(document, '\n'), 0o600),
		os.WriteFile(filepath.Join(backup, backuplayout.Marker), fmt.Appendf(nil, "format 1\nnetwork %x\n", s.Domain[:]), 0o600))
	altered := newDisaster(t, s, false)
	clitest.MustFail(t, exit.Failed, "the genesis document is damaged", altered.plan(altered.config("backup", backup))...)
	noErrors(t, os.WriteFile(filepath.Join(backup, backuplayout.Genesis), document, 0o600))
	for _, configured := range []bool{false, true} {
		d := newDisaster(t, s, false)
		clitest.MustFail(t, exit.Failed, "has no ledger", d.plan(d.config("genesis", s.Genesis))...)
		file, config := filepath.Join(d.data, "genesis.toml"), d.config("backup", backup)
		if configured {
			file = filepath.Join(t.TempDir(), "genesis.toml")
			config = d.config("backup", backup, "genesis", file)
		}
		p := d.planned(config)
		restored, err := os.ReadFile(file)
		if string(restored) != string(document) || p.GenesisHash != s.Domain.String() || p.KeptEntries != d.size() {
			t.Fatalf("%+v: %v", p, err)
		}
		clitest.MustRun(t, d.apply(p)...)
	}

	d := newDisaster(t, s, false)
	log := filepath.Join(backup, backuplayout.Log)
	entries := filepath.Join(log, "tile", "entries")
	noErrors(t, os.Rename(entries, entries+".away"))
	clitest.MustFail(t, exit.Failed, "tile/entries/000", d.plan(d.config("genesis", s.Genesis, "backup", backup))...)
	noErrors(t, os.Rename(entries+".away", entries), os.Remove(filepath.Join(backup, backuplayout.Marker)))
	clitest.MustFail(t, exit.Failed, "give "+log, d.plan(d.config("genesis", s.Genesis, "backup", backup))...)
	if p := d.planned(d.config("genesis", s.Genesis, "backup", log)); p.KeptEntries != d.size() {
		t.Errorf("without the marker: %+v", p)
	}
}

// TestRecoveryPlannedInACopy: the plan is made on another machine, which alone can read the backup.
func TestRecoveryPlannedInACopy(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t)
	here := newDisaster(t, s, false)
	depositMany(t, s, 2)
	there, copied := newDisaster(t, s, true), filepath.Join(t.TempDir(), "copy")
	noErrors(t, os.CopyFS(copied, os.DirFS(there.data)))
	depositMany(t, s, 1)
	config, backup := here.config("genesis", s.Genesis), s.Publish()
	left := filepath.Join(copied, "refounding-planned")
	if text := clitest.MustRun(t, here.plan(config, here.data, copied, backup)...); !strings.Contains(text, left) {
		t.Errorf("the plan does not name %s:\n%s", left, text)
	}
	p := here.planned(config, here.data, copied, backup)
	if want := "carbonledger recover apply signed.tx --config /etc/carbonledger/node.toml --log-key origin-2.key"; p.Apply != want {
		t.Fatalf("the plan prints %q, want %q", p.Apply, want)
	}
	p.Apply = strings.Replace(p.Apply, "/etc/carbonledger/node.toml", there.config("genesis", s.Genesis), 1)
	apply := here.apply(p)
	clitest.MustFail(t, exit.Failed, "refounding-planned", apply...)
	noErrors(t, os.CopyFS(filepath.Join(there.data, "refounding-planned"), os.DirFS(left)))
	clitest.MustRun(t, apply...)
}

func TestPlanPrintsAnApplyCommandThatWorks(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t)
	depositMany(t, s, 1)
	d := newDisaster(t, s, true)
	t.Chdir(t.TempDir())
	d.logKey = "spare.key"
	noErrors(t, os.WriteFile("log-key.secret", []byte("one of its own\n"), 0o600))
	clitest.MustRun(t, "keys", "new", d.logKey, "--passphrase-file", "log-key.secret", "--work-factor", "2")
	p := d.planned(d.config("genesis", s.Genesis))
	contains(t, p.Apply, "--log-key spare.key")
	clitest.MustRun(t, d.apply(p)...)
}

func TestPlanFindsTheKeysOfABucket(t *testing.T) {
	s, store := clitest.NewSolo(t), s3mock.Start(t)
	depositMany(t, s, 1)
	printed, stop := follow(t, s.Publish(), "--genesis", s.Genesis, "--private-to", store.Address)
	printed.await(t, "of them new")
	stop()
	d := newDisaster(t, s, false)
	config := d.config("genesis", s.Genesis, "backup", store.Address)
	environment := filepath.Join(filepath.Dir(config), "environment")
	refused := func(says string) {
		t.Helper()
		if r := clitest.Run(d.plan(config)...); r.Code == exit.Done || !strings.Contains(r.Err, says) || strings.Contains(r.Err, "--backup") {
			t.Errorf("want %q, and no offer to drop the backup: %+v", says, r)
		}
	}
	t.Setenv("HOME", t.TempDir())
	t.Setenv("AWS_ACCESS_KEY_ID", "")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "")
	refused(environment)
	noErrors(t, os.WriteFile(environment, []byte("AWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=\"b\"\n"), 0o600))
	if p := d.planned(config); p.KeptEntries != d.size() {
		t.Errorf("with keys in %s: %+v", environment, p)
	}
	store.Behave(s3mock.Habits{Reads: s3mock.Refusal{Status: 403, Code: "InvalidAccessKeyId", Message: "Revoked."}})
	refused("does not accept the keys")
}

func TestPlanDoesNotCountWhatIsLost(t *testing.T) {
	s := clitest.NewSolo(t)
	depositMany(t, s, 1)
	d := newDisaster(t, s, true)
	depositMany(t, s, 2)
	plan := d.plan(d.config("genesis", s.Genesis), "--receipt", clitest.LastReceipt(t, s.Publish()), "--accept-loss")
	text := strings.Join(strings.Fields(clitest.MustRun(t, plan...)), " ")
	for _, line := range []string{
		"entries lost 2", "blocks lost at least not known", "transactions void not known", "kept for certain 2 of the 4",
	} {
		contains(t, text, line)
	}
}
