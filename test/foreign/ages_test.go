//go:build foreign

package foreign

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/voterchain"
	"carbonledger/node/remote"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"

	"golang.org/x/mod/sumdb/note"
)

// TestVerifierAcrossRefounding: who knows only docs/format.md follows a log from one age to the
// next, takes receipts of both, and refuses what the end of the first age made void. A second
// age that somebody else began, behind another history or with another key, it refuses too.
func TestVerifierAcrossRefounding(t *testing.T) {
	l := startLive(t, process.Options{Sites: process.ThreeSites()})
	third := l.addKey("auditor", tx.Ed25519)
	l.approveRestriction()
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	kept := l.publish(3)
	l.saveReceipt(kept, in("kept.tlog-proof"))
	// Shanghai survives, and misses the last transactions.
	survivor := l.Validators[1]
	attestedCheckpoint(t, survivor, third, 2)
	l.Stop(survivor)
	l.AwaitServing()
	l.saveReceipt(l.publish(2), in("void.tlog-proof"))
	l.Stop(l.Others(survivor)...)
	l.Forget(l.Others(survivor)...)

	logKey := l.refound(survivor, third, dir)
	l.Start(survivor)
	later := l.publish(1)
	l.Audit(l.Validators, "--policy", in("policy.txt"), "--refounding", in("signed.tx"), "--save", in("copy")).Must()
	l.run("receipt", "get", fmt.Sprint(later.Index), "--log", in("copy"), "--genesis", l.Genesis, "--refounding", in("signed.tx"), "--out", in("later.tlog-proof"))
	served := attestedCheckpoint(t, survivor, third, 1)
	l.Stop(survivor)

	verify := func(log, policy string, more ...string) (string, error) {
		return python(t, "verify.py", append([]string{"--genesis", l.Genesis, "--log", log, "--policy", policy, "--policy", l.Path("policy.txt")}, more...)...)
	}
	out, err := verify(in("copy"), in("policy.txt"), "--receipt", in("kept.tlog-proof"))
	if want := regexp.MustCompile(fmt.Sprintf(`^OK log of size \d+, height \d+, age 2\nOK receipt: index %d, `, kept.Index)); err != nil || !want.MatchString(out) {
		t.Fatalf("%v\n%s", err, out)
	}
	if out, err = verify(in("copy"), in("policy.txt"), "--receipt", in("later.tlog-proof")); err != nil {
		t.Errorf("a receipt of the second age: %v %s", err, out)
	}
	refuses := func(what, want, out string, err error) {
		t.Helper()
		if err == nil || !strings.Contains(out, "FAILED: ") || !strings.Contains(out, want) {
			t.Errorf("%s: %v %s", what, err, out)
		}
	}
	out, err = verify(in("copy"), in("policy.txt"), "--receipt", in("void.tlog-proof"))
	refuses("a void receipt", "the receipt is void", out, err)
	if out, err = verify(in("copy"), l.Path("policy.txt"), "--receipt", in("later.tlog-proof")); err != nil {
		t.Errorf("the policy of the first age does not follow the link: %v %s", err, out)
	}
	writeToolFile(t, in("never.txt"), []byte(l.read("policy.txt")+"# carbonledger/follow-recoveries/v1 never\n"))
	out, err = verify(in("copy"), in("never.txt"))
	refuses("a policy that requires consent", "does not follow this recovery", out, err)
	wantThirdPartyReads(t, in("policy.txt"), in("later.tlog-proof"), served)
	out, err = python(t, "verify.py", "--genesis", l.Founding.Hash.String(), "--log", in("copy"), "--policy", in("policy.txt"))
	refuses("a refounding whose signers nobody can know", "give the genesis document", out, err)

	all := slices.Concat(l.Keys("ministry"), l.Keys("registry"), []tx.PrivateKey{l.Keys("auditor")[0], third})
	other, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		what, want string
		change     func(*tx.Refound)
		signers    []tx.PrivateKey
		log        tx.PrivateKey
	}{
		{"nothing changed", "", func(*tx.Refound) {}, all, logKey},
		{"no auditor", "two persons of a party that is auditor", func(*tx.Refound) {}, all[:4], logKey},
		{"one person of the registry", "two persons of a party that is registry", func(*tx.Refound) {}, append(all[:3:3], all[4:]...), logKey},
		{"one person of the ministry", "two persons of the ministry", func(*tx.Refound) {}, all[1:], logKey},
		{"banks in the place of auditors", "two persons of a party that is auditor", func(*tx.Refound) {}, append(all[:4:4], l.Keys("bank")...), logKey},
		{"another root", "its root is not that of the entries", func(r *tx.Refound) { r.Kept.Root[0] ^= 1 }, all, logKey},
		{"another hash", "a history that ends elsewhere", func(r *tx.Refound) { r.Kept.Hash[0] ^= 1 }, all, logKey},
		{"the log's old name", "the refounding gives the log no name", func(r *tx.Refound) { r.LogOrigin = l.Founding.LogOrigin }, all, logKey},
		{"another's log key", "with a key that is not its own", func(*tx.Refound) {}, all, other},
	} {
		forged := in(fmt.Sprintf("forged-%d", i))
		policy := l.forge(in("copy"), forged, c.change, c.signers, c.log)
		out, err := verify(forged, policy)
		if c.want != "" {
			refuses(c.what, c.want, out, err)
		} else if err != nil || !strings.HasPrefix(out, "OK log of size") { // or the forger would prove nothing
			t.Errorf("%s: %v %s", c.what, err, out)
		}
	}
}

// attestedCheckpoint waits for a checkpoint in which a number of voters attest that a key can sign a recovery.
func attestedCheckpoint(t *testing.T, v *process.Validator, key tx.PrivateKey, voters int) []byte {
	t.Helper()
	return process.Await(t, "a checkpoint with attested signers", func() ([]byte, error) {
		signed, err := (&remote.Log{URL: logURL(v), Client: http.DefaultClient}).Get(t.Context(), proof.CheckpointPath)
		for _, attested := range voterchain.SignersOf(signed) {
			if bytes.Contains(attested.Signers, key.Public().Key) && len(attested.By) >= voters {
				return signed, nil
			}
		}
		return nil, errors.Join(err, errors.New("too few voters have attested the key"))
	})
}

// wantThirdPartyReads checks that readers which know no attached line accept a receipt and a checkpoint that have them.
func wantThirdPartyReads(t *testing.T, policyFile, receiptFile string, checkpoint []byte) {
	t.Helper()
	file, errReceipt := os.ReadFile(receiptFile)
	policy, errPolicy := os.ReadFile(policyFile)
	r, err := proof.ParseReceipt(file)
	if err := errors.Join(errReceipt, errPolicy, err); err != nil {
		t.Fatal(err)
	}
	if links, _ := voterchain.LinksOf(r.Checkpoint); len(links) != 1 {
		t.Fatalf("the receipt has no link:\n%s", file)
	}
	writeToolFile(t, receiptFile+".leaf", r.Record)
	if out, err := verifyReceipt(t, policyFile, receiptFile+".leaf", receiptFile); err != nil {
		t.Errorf("a third party's verifier refuses a receipt with a link: %v %s", err, out)
	}
	key, err := note.NewVerifier(regexp.MustCompile(`(?m)^log (\S+)`).FindStringSubmatch(string(policy))[1])
	if err == nil {
		_, err = note.Open(checkpoint, note.VerifierList(key))
	}
	if err != nil {
		t.Errorf("package note refuses a checkpoint with all lines: %v", err)
	}
}

// refound lets the register go on from what a stopped validator has, with the program's own
// commands. The log's new key, refounding and policy are in dir.
func (l live) refound(v *process.Validator, auditor tx.PrivateKey, dir string) tx.PrivateKey {
	l.T.Helper()
	in := func(name string) string { return filepath.Join(dir, name) }
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err == nil {
		err = keyfile.Write(in("log.key"), key, "", keyfile.Options{Unprotected: true})
	}
	if err == nil {
		err = keyfile.Write(in("auditor-3.key"), auditor, "", keyfile.Options{Unprotected: true})
	}
	if err != nil {
		l.T.Fatal(err)
	}
	data, genesis := v.Dir, l.Genesis
	l.run("recover", "plan", data, "--genesis", genesis, "--log-key", key.Public().String(), "--document", "D-9", "--off", "burnt", "--out", in("refound.tx"), "--policy", in("policy.txt"))
	cosign := []string{"cosign", in("refound.tx"), "--genesis", genesis, "--out", in("signed.tx"), "--key", l.Path("keys/ministry.key"), "--cosign", in("auditor-3.key"), "--yes"}
	for _, name := range []string{"ministry-2", "registry", "registry-2", "auditor"} {
		cosign = append(cosign, "--cosign", l.Path("keys/"+name+".key"))
	}
	l.run(cosign...)
	l.run("recover", "apply", in("signed.tx"), "--genesis", genesis, "--data", data, "--log-key", in("log.key"))
	if l.Refounding, err = os.ReadFile(in("signed.tx")); err != nil {
		l.T.Fatal(err)
	}
	return key
}

// forge writes the log of a copy anew with another refounding in it, and returns a policy for it.
func (l live) forge(from, to string, change func(*tx.Refound), signers []tx.PrivateKey, key tx.PrivateKey) (policy string) {
	l.T.Helper()
	bundles, err := filepath.Glob(filepath.Join(from, "tile", "entries", "000.p", "*"))
	if err != nil || len(bundles) != 1 {
		l.T.Fatal(bundles, err)
	}
	rest, err := os.ReadFile(bundles[0])
	if err != nil {
		l.T.Fatal(err)
	}
	s, origin := newSynthLog(l.T), ""
	for len(rest) > 0 {
		end := 2 + int(binary.BigEndian.Uint16(rest))
		entry := rest[2:end]
		rest = rest[end:]
		r, err := tx.DecodeRecord(entry)
		if err != nil {
			l.T.Fatal(err)
		}
		if r.Head != nil && r.Head.Refounding {
			t, err := tx.Decode(r.Transaction)
			if err != nil {
				l.T.Fatal(err)
			}
			o := t.Body.Operations[0].GetRefound()
			origin = o.LogOrigin
			change(o)
			if r.Transaction, err = tx.NewTransaction(l.Founding.Hash, &t.Body, signers...); err != nil {
				l.T.Fatal(err)
			}
			id, err := tx.TransactionID(l.Founding.Hash, r.Transaction)
			if err != nil {
				l.T.Fatal(err)
			}
			r.Receipt.Id = id[:]
			if entry, err = r.Marshal(); err != nil {
				l.T.Fatal(err)
			}
		}
		s.add(entry)
	}
	s.publish()
	for name, b := range s.files {
		file := filepath.Join(to, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			l.T.Fatal(err)
		}
		writeToolFile(l.T, file, b)
	}
	c, secret := proof.Checkpoint{Origin: origin, Size: uint64(len(s.leaves)), Root: proof.Hash(s.root())}, ed25519.NewKeyFromSeed(key.Secret())
	line, err := c.SignOrigin(secret)
	if err != nil {
		l.T.Fatal(err)
	}
	writeToolFile(l.T, filepath.Join(to, "checkpoint"), c.Note(line))
	policy = to + ".policy"
	writeToolFile(l.T, policy, []byte("log "+proof.OriginVKey(origin, key.Public().Key)+"\nquorum none\n"))
	return policy
}
