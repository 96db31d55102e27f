package cli_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/genesis"
)

// TestKeysOfOpenSSL: OpenSSL's default forms of SM2 keys and signatures are converted, and a proof that was signed
// without the standard user ID is refused with the remedy.
func TestKeysOfOpenSSL(t *testing.T) {
	if version, _ := exec.Command("openssl", "version").Output(); !strings.HasPrefix(string(version), "OpenSSL 3") {
		t.Skip("needs OpenSSL 3")
	}
	o, dir := clitest.NewOffline(t), t.TempDir()
	openssl := func(out string, args ...string) string {
		out = filepath.Join(dir, out)
		if said, err := exec.Command("openssl", append(args, "-out", out)...).CombinedOutput(); err != nil {
			t.Fatalf("openssl %s: %v\n%s", args, err, said)
		}
		return out
	}
	private := openssl("private.pem", "genpkey", "-algorithm", "SM2")
	public := openssl("public.pem", "pkey", "-in", private, "-pubout")
	want := clitest.MustRun(t, "keys", "convert", public)
	for _, file := range []string{
		openssl("public.der", "pkey", "-in", private, "-pubout", "-outform", "DER"),
		openssl("compressed.pem", "ec", "-in", private, "-pubout", "-conv_form", "compressed"),
		clitest.TextFile(t, strings.TrimPrefix(want, "sm2:")),
	} {
		if got := clitest.MustRun(t, "keys", "convert", file); got != want {
			t.Errorf("%s: %q, want %q", file, got, want)
		}
	}
	passphrase := []string{"--passphrase-file", clitest.TextFile(t, "right and long"), "--work-factor", "2"}
	importing := func(file string) []string {
		return append([]string{"keys", "import", file, filepath.Join(t.TempDir(), "plant.key")}, passphrase...)
	}
	for _, file := range []string{private, openssl("sec1.pem", "ec", "-in", private), openssl("private.der", "pkey", "-in", private, "-outform", "DER")} {
		if got := clitest.MustRun(t, importing(file)...); got != want {
			t.Errorf("%s: imported %q, want %q", file, got, want)
		}
	}

	document, err := genesis.Read(o.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	hash := document.Hash()
	message := clitest.TextFile(t, "carbonledger/key/v1\x00"+string(hash[:])+"plant")
	sign := []string{"pkeyutl", "-sign", "-rawin", "-digest", "sm3", "-inkey", private, "-in", message}
	prove := func(signature, party string) []string {
		return []string{"keys", "convert", public, signature, "--proof", "--party", party, "--genesis", o.Genesis}
	}
	good := openssl("good.der", append(sign, "-pkeyopt", "distid:1234567812345678")...)
	if got := clitest.MustRun(t, prove(good, "plant")...); !strings.HasPrefix(got, strings.TrimSpace(want)+":") {
		t.Errorf("the proven key is %q", got)
	}
	clitest.MustFail(t, exit.Failed, "does not prove this key for other", prove(good, "other")...)
	clitest.MustFail(t, exit.Failed, "distid:1234567812345678", prove(openssl("bad.der", append(sign, "-pkeyopt", "distid:other")...), "plant")...)

	p256 := openssl("p256.pem", "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")
	for _, file := range []string{p256, public, openssl("encrypted.pem", "pkey", "-in", private, "-aes256", "-passout", "pass:secret")} {
		clitest.MustFail(t, exit.BadUsage, "not an unencrypted SM2 private key", importing(file)...)
	}
	for _, file := range []string{openssl("p256.pub", "pkey", "-in", p256, "-pubout"), private, os.DevNull} {
		clitest.MustFail(t, exit.BadUsage, "not an SM2 public key", "keys", "convert", file)
	}
	clitest.MustFail(t, exit.BadUsage, "not an SM2 signature", "keys", "convert", public, public)
}
