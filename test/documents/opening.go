//go:build unix

package documents

import (
	"crypto/sha256"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// openAccount opens an account with a licence as its proof, and gives the account a key under its own name.
func (s *site) openAccount(opener, id, details string) (licence string) {
	licence = "licence of " + id
	seed := sha256.Sum256([]byte(id))
	key, err := tx.NewPrivateKey(tx.Ed25519, seed[:])
	s.must(err, keyfile.Write(s.KeyFile(id), key, "", keyfile.Options{Unprotected: true}))
	proven := strings.TrimSpace(s.CLI.Run("keys", "prove", s.KeyFile(id), "--party", id, "--genesis", s.Genesis).Must().Stdout)
	line := "account open " + id + " --name Test " + details
	proof := []string{"--proven", proven, "--file", s.write("licence.pdf", licence)}
	s.as(opener, line, proof...).Want(2, "--file needs --document")
	s.does(opener, line+" --document HB-7", proof...).Want(0, "by document HB-7", "licence.pdf", "Uploaded 1 file")
	return licence
}

func (s *site) openingProof() {
	for _, c := range []struct{ id, opener, stranger, details string }{
		{"plant", "registry", "ccer-registry", "--role entity --region region --uscc 914200000000000030"},
		{"farm", "ccer-registry", "registry", "--role ccer-participant --uscc 91420000MA4KXRK357"},
	} {
		id := c.id
		licence := s.openAccount(c.opener, id, c.details)
		for _, party := range []string{c.opener, id, "ministry", "auditor"} {
			dir := s.T.TempDir()
			s.as(party, "documents get --folder accounts/"+id+" --out", dir).Must()
			if s.read(dir, "opening/HB-7/licence.pdf") != licence {
				s.T.Errorf("%s got another licence of %s", party, id)
			}
		}
		for party, status := range map[string]int{
			"": 401, c.stranger: 403, "region": 403, firm: 403, "verifier": 403, "exchange": 403, "ccer-exchange": 403, "bank": 403, "court": 403,
		} {
			s.request(party, http.MethodGet, "/v1/folders/accounts/"+id, "", status)
			s.request(party, http.MethodGet, "/v1/files/accounts/"+id+"/"+hash(licence), "", status)
			s.request(party, http.MethodPost, "/v1/check?folder=accounts/"+id, "", status)
		}
		s.As(id, "reads", "--entity", id).Want(0, "auditor", "AuthorizeFiles")
	}
	s.as("auditor", "documents list --folder accounts/plant").Want(0, "opening/HB-7", "licence.pdf", "registry")
	s.as("auditor", "documents list --folder accounts/nobody").Want(1, "nobody")
	s.auditOpenings()
}

func (s *site) auditOpenings() {
	copied := filepath.Join(s.T.TempDir(), "copy")
	audit := func(party, id, files string) process.Result {
		return s.CLI.Run("audit", copied, "--genesis", s.Genesis, "--policy", s.Path("policy.txt"),
			"--party", party, "--key", s.KeyFile(party), "--files", files, "--files-entity", id, "--json")
	}
	process.Until(s.T, "the log has the openings", func() error {
		s.Audit(s.Validators, "--save", copied).Must()
		r := audit("auditor", "farm", s.url())
		if r.Code != 0 {
			return errors.New(r.Stderr)
		}
		return nil
	})
	audit("auditor", "farm", s.url()).Want(0, `"files_verdict":"passed"`, `"files_equal":1`)
	audit("registry", "farm", s.url()).Want(0, `"files_verdict":"not checked"`, `"files_withheld":["accounts/farm`)

	dir := s.T.TempDir()
	s.as("auditor", "documents get --folder accounts/plant --out", filepath.Join(dir, "accounts/plant")).Must()
	audit("auditor", "plant", dir).Want(0, `"files_verdict":"passed"`, `"files_equal":1`)
	s.must(os.WriteFile(filepath.Join(dir, "accounts/plant/opening/HB-7/licence.pdf"), []byte("forged"), 0o600))
	audit("auditor", "plant", dir).Want(1, `"files_verdict":"failed"`, "licence.pdf")
}
