package cli_test

import (
	"encoding/hex"
	"fmt"
	"os"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/genesis"
	"carbonledger/internal/longtest"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

const writeBundle = "init genesis --founder ministry.founder --founder registry.founder --founder auditor.founder " +
	"--chain-id c --instrument A:2020 --log-origin c/log --log-key-file origin.key --bundle network.bundle"

func initParty(role, lines string) string {
	return fmt.Sprintf("init party %s:%[1]s:名称 --person %[1]s.key --person %[1]s-2.key --out %[1]s.founder %[2]s",
		role, lines)
}

// holdCeremony writes the bundle for the validators a and b and both services. It returns the flag with the hash.
func holdCeremony(t *testing.T) (w workspace, agreed string) {
	w = newWorkspace(t)
	for _, name := range []string{"a", "b"} {
		w.write(name+".line", w.run(initNode(name)))
	}
	for service, party := range map[string]string{"backup": "auditor", "documents": "registry"} {
		w.must(os.Mkdir(service, 0o700))
		w.write(service+"/toml", "key = 'key'\npassphrase-file = 'secret'\ngenesis = 'genesis.toml'\nparty = '"+party+"'")
		w.write(service+".line", w.twice("init service "+service+" --generate-passphrase --config "+service+"/toml"))
	}
	w.twice(initParty("ministry", "@a.line --scheme sm2"))
	w.twice(initParty("registry", "@b.line @documents.line"))
	w.twice(initParty("auditor", "@backup.line"))
	w.twice(writeBundle)
	d, err := genesis.Read("genesis.toml")
	w.must(err)
	return w, " --genesis-hash " + d.Hash().String()
}

func TestCeremony(t *testing.T) {
	longtest.Slow(t)
	w, agreed := holdCeremony(t)
	logKey, err := keyfile.Read("origin.key", "the usual passphrase")
	w.must(err)
	for dir, flags := range map[string]string{
		"a": "--data a", "b": "--data b", "backup": "--config backup/toml", "documents": "--config documents/toml",
		"office": "--founder registry.founder --genesis office/genesis.toml",
	} {
		w.must(os.MkdirAll(dir, 0o700))
		w.twice("init join network.bundle " + flags + agreed)
		for _, file := range []string{"genesis.toml", "policy.txt"} {
			if w.read(dir+"/"+file) != w.read(file) {
				t.Errorf("%s got another %s", dir, file)
			}
		}
		if has := datadir.HasLogKey(dir, logKey.Public().Key); has != (dir == "a" || dir == "b") {
			t.Errorf("%s has the log key: %t", dir, has)
		}
	}
	token := strings.TrimSpace(w.read("backup/export.token"))
	if len(token) != 64 || token+"\n" != w.read("documents/export.token") {
		t.Errorf("the services do not share the token %q", token)
	}
	for _, secret := range []string{token, hex.EncodeToString(logKey.Secret())} {
		if strings.Contains(w.read("network.bundle"), secret) {
			t.Error("the bundle shows a secret")
		}
	}
	if strings.Count(w.read("genesis.toml"), "rights = 'view'") != 2 {
		t.Errorf("the services may do more than view:\n%s", w.read("genesis.toml"))
	}

	// A validator that has run keeps a destroyed log key destroyed.
	w.must(os.MkdirAll("a/state/store", 0o700))
	w.must(os.RemoveAll("a/log-keys"))
	w.run("init node-key --dir a")
	w.twice("init join network.bundle --data a" + agreed)
	if datadir.HasAddedLogKey("a") {
		t.Error("the log key has returned")
	}
}

func TestInstitutionNoticesChanges(t *testing.T) {
	w, _ := holdCeremony(t)
	own, other := strings.TrimSpace(w.run("keys show registry.key")), clitest.PublicKey(t, tx.Ed25519)
	for _, c := range []struct{ old, changed, want string }{
		{own, other, "party registry"},
		{own, own + "', '" + other, "party registry"},
		{"rights = 'view'", "rights = 'view,approve'", "party registry"},
		{"party = 'registry'", "party = 'registry'\nrestriction = 'use'", "account settings"},
		{"/dns4/b/", "/dns4/elsewhere/", "voter b"},
		{"name = 'b'", "name = 'b'\nvoter = false", "voter b"},
	} {
		w.write("changed", strings.ReplaceAll(w.read("network.bundle"), c.old, c.changed))
		w.refuses(1, c.want, "init join changed --founder registry.founder --genesis own.toml --policy own.txt")
	}
}

func TestCeremonyRefuses(t *testing.T) {
	longtest.Slow(t)
	w, agreed := holdCeremony(t)
	w.refuses(1, "registry.founder exists", initParty("registry", "@b.line"))
	w.refuses(1, "registry.founder exists", initParty("registry", "--person third.key"))
	w.refuses(2, "repeats a key", initParty("registry", "--person registry.key"))
	w.refuses(1, "cannot run the service", initParty("ministry", "@backup.line"))
	w.refuses(1, `configured for the party "registry"`, initParty("auditor", "@documents.line"))
	w.refuses(1, "two persons", "init party auditor:auditor:A @backup.line --person auditor.key --out x")
	w.refuses(2, "is not a role", initParty("minister", ""))
	w.write("empty", "")
	w.refuses(1, "is empty", initParty("bank", "@empty"))
	w.refuses(1, "the last line", writeBundle+" --founder a.line")
	w.refuses(1, "other.key does not", writeBundle+" --log-key-file other.key")

	w.refuses(2, "--genesis-hash", "init join network.bundle --data a")
	w.refuses(1, "has the hash", "init join network.bundle --data a --genesis-hash 00")
	w.refuses(1, "lacks the log key", "init join genesis.toml --data a"+agreed)
	w.refuses(1, "does not list", "init join network.bundle --key registry.key"+agreed)
	w.write("converted", strings.ReplaceAll(w.read("network.bundle"), "\n", "\r\n"))
	w.refuses(1, "byte for byte", "init join converted --data a"+agreed)
	w.run("keys new other.key")
	w.run("keys wrap other.key @a.line --genesis genesis.toml --out swapped")
	w.refuses(1, "not the log key", "init join swapped --data a"+agreed)
	w.must(os.RemoveAll("a"))
	w.run(initNode("a"))
	w.refuses(1, "needs a new name", "init join network.bundle --data a"+agreed)
}

func TestLaterValidatorGetsAWrappedKey(t *testing.T) {
	longtest.Slow(t)
	w, agreed := holdCeremony(t)
	w.write("c.line", w.run(initNode("c")))
	w.refuses(1, "not encrypted to this validator", "init join network.bundle --data c"+agreed)
	w.run("keys new rotated.key")
	public := w.run("keys wrap rotated.key @a.line @c.line --genesis genesis.toml --out later")
	w.twice("init join later --data c" + agreed)
	if installed := w.twice("init log-key later --dir a"); installed != public || !datadir.HasAddedLogKey("c") {
		t.Errorf("installed %s, not %s, or none in c", installed, public)
	}
	w.refuses(1, "not encrypted to this validator", "init log-key later --dir b")
}

func TestCeremonyWithMixedUpFiles(t *testing.T) {
	longtest.Slow(t)
	w, agreed := holdCeremony(t)
	w.refuses(1, "a key of the party registry", "keys wrap registry.key @a.line --genesis genesis.toml --out x")
	w.refuses(1, "key.line exists", "init service documents --config backup/toml")
	for _, file := range []string{"incarnation", "cosign.key", "tls.pem", "validator"} {
		own := w.read("a/" + file)
		w.write("a/"+file, w.read("b/"+file))
		w.refuses(1, "datadir", "init join network.bundle --data a"+agreed)
		w.write("a/"+file, own)
	}

	document := w.read("genesis.toml")
	w.must(os.Remove("genesis.toml"))
	w.twice(writeBundle)
	if w.read("genesis.toml") != document {
		t.Error("the missing document was not restored")
	}

	bundle := w.read("network.bundle")
	w.write("network.bundle", bundle[:200]+"AAAAA"+bundle[205:])
	w.refuses(1, "network.bundle exists", writeBundle)
	w.refuses(1, "damaged", "init join network.bundle --founder registry.founder")
}

func TestJoinKeepsAChangedExportToken(t *testing.T) {
	longtest.Slow(t)
	w, agreed := holdCeremony(t)
	join := "init join network.bundle --config backup/toml" + agreed
	w.write("backup/export.token", "the token of another network")
	w.refuses(1, "export.token exists", join)
	w.must(os.Remove("backup/export.token"))

	first := w.run(join)
	const changed = "a token that replaces a disclosed one"
	w.write("backup/export.token", changed)
	if w.twice(join) != first || w.read("backup/export.token") != changed {
		t.Error("a repeated join noticed or replaced the operator's token")
	}
}

func TestServiceJoinsFromAnyDirectory(t *testing.T) {
	w, agreed := holdCeremony(t)
	w.write("node.key", w.read("a/node.key"))
	w.twice("init join network.bundle --config backup/toml" + agreed)
}

func TestWrappedKeyIsOnlyALogKey(t *testing.T) {
	w, _ := holdCeremony(t)
	for _, kind := range []string{"cosign-key", "node-key"} {
		w.refuses(1, "network.bundle", "init "+kind+" network.bundle --dir a")
	}
}

func TestCeremonyNoticesSlips(t *testing.T) {
	longtest.Slow(t)
	w, _ := holdCeremony(t)
	w.refuses(1, "b is listed twice", initParty("registry", "@b.line @b.line --out x"))
	w.refuses(1, "documents is listed twice", initParty("registry", "@documents.line @documents.line --out x"))
	w.refuses(1, "write @b.line", initParty("registry", "b.line --out x"))
	w.refuses(1, "write @b.line", "keys wrap origin.key b.line --out x")
	w.refuses(2, "--founder", "init join network.bundle --founder registry.founder --data b")

	const everywhere = " --p2p /ip4/0.0.0.0/tcp/7001"
	w.refuses(2, "cannot dial", "init address --dir a"+everywhere)
	r := clitest.Run(strings.Fields(initNode("c") + everywhere)...)
	if r.Code != 0 || !strings.Contains(r.Err, "cannot dial") {
		t.Errorf("init node exits with %d: %s", r.Code, r.Err)
	}
	w.write("c.line", r.Out)
	w.refuses(1, "cannot dial", initParty("registry", "@c.line --out x"))
}

// TestConfigCheckAcceptsTheGuidesFiles has the settings of docs/operators/production.md.
func TestConfigCheckAcceptsTheGuidesFiles(t *testing.T) {
	longtest.Slow(t)
	w, agreed := holdCeremony(t)
	w.run("init join network.bundle --config backup/toml" + agreed)
	w.write("backup/toml", w.read("backup/toml")+"\nto = ['copy']\nexport-token-file = 'export.token'")
	w.twice("config check backup/toml")
	wantNote := func(file, note string) {
		t.Helper()
		if r := clitest.Run("config", "check", file); r.Code != 0 || !strings.Contains(r.Err, note) {
			t.Errorf("config check %s exits with %d: %s", file, r.Code, r.Err)
		}
	}
	wantNote("backup/toml", "backup's settings were not checked")
	w.run("init join network.bundle --config documents/toml" + agreed)
	w.write("documents/toml", w.read("documents/toml")+"\ndata = 'data'\nstore = 'files'")
	wantNote("documents/toml", "were not tried")

	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SHARED_CREDENTIALS_FILE"} {
		t.Setenv(name, "")
	}
	t.Setenv("HOME", t.TempDir())
	w.run("init join network.bundle --data a" + agreed)
	w.write("node.toml", "data = 'a'\nbackup = 's3://127.0.0.1:9/registry'")
	w.must(os.Mkdir("environment", 0o700))
	w.refuses(1, "environment", "config check node.toml")
	w.must(os.Remove("environment"))
	for _, id := range []string{"# AWS_ACCESS_KEY_ID=id", "AWS_ACCESS_KEY_ID=id\nAWS_ACCESS_KEY_ID ="} {
		w.write("environment", "AWS_SECRET_ACCESS_KEY=secret\n"+id)
		w.refuses(1, "there are no keys", "config check node.toml")
	}
	w.write("environment", "LOGS=a=b c=d\nAWS_ACCESS_KEY_ID=\"id\"\r\nAWS_SECRET_ACCESS_KEY=secret")
	w.twice("config check node.toml")
	wantNote("node.toml", "no bucket was contacted")
}
