package cli_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents/documentstest"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/localnet"
	"carbonledger/internal/fileref"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

const (
	maxUpload    = 10_000
	recordReport = "verification record --entity entity-1 --year 2023 --tonnes 85,000 --report "
)

// served is a ledger with a document service.
type served struct {
	*clitest.Solo
	service *documentstest.Service
	pending string
}

func newServed(t *testing.T) *served {
	s := &served{Solo: clitest.NewSolo(t), pending: t.TempDir()}
	key, err := keyfile.Read(localnet.PartyKeyPath(s.Dir, "registry"), "")
	if err != nil {
		t.Fatal(err)
	}
	s.service = documentstest.Start(t, api.ClientConfig{Addresses: []string{s.Address}, Party: "registry", Key: &key, Domain: s.Domain},
		func(c *server.Config) { c.MaxFile = maxUpload })
	return s
}

func (s *served) args(party, line string) []string {
	if !strings.Contains(line, "--documents") {
		line += " --documents " + s.service.URL
	}
	return s.As(party, strings.Fields(line)...)
}

// sign runs a signing command, and checks its exit code and messages.
func (s *served) sign(code int, party, line string, messages ...string) clitest.Ran {
	s.T.Helper()
	r := clitest.Run(s.args(party, line+" --yes --pending "+s.pending)...)
	if r.Code != code || slices.ContainsFunc(messages, func(m string) bool { return !strings.Contains(r.Err, m) }) {
		s.T.Fatalf("%s: exit code %d, want %d with %q:\n%s%s", line, r.Code, code, messages, r.Err, r.Out)
	}
	return r
}

func (s *served) stored(party string) []string {
	paths, _ := filepath.Glob(filepath.Join(s.service.Store, "uploads", party, "*"))
	for i := range paths {
		paths[i] = filepath.Base(paths[i])
	}
	return paths
}

func (s *served) wantStored(party string, n int) {
	s.T.Helper()
	if got := s.stored(party); len(got) != n {
		s.T.Fatalf("the service has %d files of %s, want %d", len(got), party, n)
	}
}

// follow runs the first documents command that a text suggests.
func (s *served) follow(text string, more ...string) {
	s.T.Helper()
	_, rest, found := strings.Cut(text, "carbonledger documents ")
	if !found {
		s.T.Fatalf("no command is suggested in:\n%s", text)
	}
	line, _, _ := strings.Cut(rest, "\n")
	clitest.MustRun(s.T, append(strings.Fields("documents "+line), more...)...)
}

// fillHashes gives every field of bytes in a message a hash of its own.
func fillHashes(v reflect.Value, path string) {
	switch {
	case v.Type() == reflect.TypeFor[[]byte]():
		sum := sha256.Sum256([]byte(path))
		v.SetBytes(sum[:])
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillHashes(v.Elem(), path)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillHashes(v.Index(0), path)
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fillHashes(v.Field(i), fmt.Sprint(path, "/", i))
		}
	}
}

// An operation that gains a file fails here until a command fills that field and uploads the file. Each @ is a new file.
func TestEveryNamedFileIsUploaded(t *testing.T) {
	longtest.Slow(t)
	s, sheet := newServed(t), exampleSheet(t, t.TempDir(), "power", "year.csv")
	proven := clitest.MustRun(t, "keys", "prove", localnet.PartyKeyPath(s.Dir, "entity-2"), "--party", "plant", "--genesis", s.Genesis)
	commands := map[string]string{
		"OpenAccount":        "account open plant --role verifier --name Plant --document D --file @ --file @ --proven " + proven,
		"FilePlan":           "emission file plan --file @ " + sheet,
		"FileEvidence":       "emission file month --month 3 " + sheet,
		"FileReport":         "emission file report --declare --file @ " + sheet,
		"RaiseFinding":       "emission finding raise plant --year 2025 --text T --file @",
		"AnswerFinding":      "emission finding answer 1 --year 2025 --file @ --file @",
		"FileObjection":      "emission object --year 2025 --text T --file @ --file @",
		"SubmitVerification": "emission verify plant --year 2025 --file @",
		"RecordVerification": recordReport + "@",
		"CorrectEmissions":   "obligation correct --entity entity-1 --year 2023 --tonnes 85,000 --document D --reason R --report @",
		"PublishNotice":      "notice --document N --kind incident --began 2024-01-02 --title T --text @ --file @ --file @",
		"RecordEnforcement":  "emission enforcement record plant --year 2025 --offence false-data --due 2026-12-31 --document D --file @",
		"PublishMethodology": "ccer publish-methodology CCER-01-002 --text @",
		"PublishProject": "ccer publish-project P --methodology M --version V01 --facility F --region region --built 2020-01-01 " +
			"--from 2021-01-01 --until 2030-12-31 --body verifier --design @",
		"CorrectProject": "ccer correct-project 1 --document D --reason R --design @ --report 1 --series @",
		"PublishReport":  "ccer publish-report 1 --from 2023-12-01 --until 2023-12-31 --body b --value 2023:a=1 --report-file @ --series @",
		"CommentFile":    "ccer comment 1 --comment @",
		"AnswerComment":  "ccer answer 1 --comment 1 --answer @",
		"AttestFile":     "ccer attest 1 --opinion @ --commitment @",
		"ApplyFile":      "ccer apply 1 --commitment @",
	}
	named := 0
	for _, rule := range state.Rules() {
		full, message := tx.NewOperation(rule.Operation)
		fillHashes(message, "")
		fields, line := len(fileref.Named("entity-1", &full, nil)), commands[rule.Operation]
		if (fields == 0) != (line == "") {
			t.Errorf("%s has %d fields with files, and the command %q", rule.Operation, fields, line)
		}
		if line == "" {
			continue
		}
		for strings.Contains(line, "@") {
			line = strings.Replace(line, "@", clitest.TextFile(t, line), 1)
		}
		out := filepath.Join(t.TempDir(), "signed.tx")
		r := clitest.Run(s.args("entity-1", line+" --yes --upload required --out "+out)...)
		raw, _ := os.ReadFile(out)
		signed, err := tx.Decode(raw)
		if err != nil {
			t.Errorf("%s signed nothing: %s", rule.Operation, r.Err)
			continue
		}
		refs := fileref.Named("entity-1", &signed.Body.Operations[0], nil)
		if named += len(refs); len(refs) < fields {
			t.Errorf("the command for %s fills %d of %d fields with files", rule.Operation, len(refs), fields)
		}
		for _, ref := range refs {
			if !slices.Contains(s.stored("entity-1"), ref.SHA256) || strings.Contains(r.Err, "PUBLIC") != ref.Folder.Public() {
				t.Errorf("%+v is not uploaded, or its readers are misstated:\n%s", ref, r.Err)
			}
		}
	}
	s.wantStored("entity-1", named) // and no spreadsheet or text of a notice
}

func TestTableOfAccountsTakesADocumentButNoFile(t *testing.T) {
	s := newServed(t)
	key, err := tx.NewPrivateKey(tx.Ed25519, make([]byte, 32))
	if err != nil {
		t.Fatal(err)
	}
	proven, err := tx.ProveKey(s.Domain, "plant", key)
	if err != nil {
		t.Fatal(err)
	}
	table := filepath.Join(t.TempDir(), "accounts.csv")
	rows := fmt.Sprintf("id,name,uscc,proven\nplant,Plant,914200000000000030,%s:%x\n", proven.Key.String(), proven.Proof)
	if err := os.WriteFile(table, []byte(rows), 0o600); err != nil {
		t.Fatal(err)
	}
	line := "account open --role entity --region region --document HB-7 --table " + table
	s.sign(exit.BadUsage, "registry", line+" --file "+table, "without --table")
	out := filepath.Join(t.TempDir(), "signed.tx")
	s.sign(exit.Done, "registry", line+" --out "+out)
	raw, _ := os.ReadFile(out)
	signed, err := tx.Decode(raw)
	if err != nil || signed.Body.Operations[0].GetOpenAccount().GetDocument() != "HB-7" {
		t.Errorf("the row lacks the document: %v", err)
	}
}

func TestUploadOnlyWhenSigning(t *testing.T) {
	s, line := newServed(t), recordReport+clitest.TextFile(t, "report")
	clitest.MustFail(t, exit.BadUsage, "nothing was signed", s.args("verifier", line)...)
	clitest.MustFail(t, exit.BadUsage, "give --documents", s.As("verifier", strings.Fields(line+" --yes --upload required")...)...)
	s.sign(exit.BadUsage, "verifier", line+" --upload yes", "auto, required or never")
	s.sign(exit.Done, "verifier", line+" --dry-run --upload required", "uploads nothing")
	s.sign(exit.Done, "verifier", line+" --out "+filepath.Join(t.TempDir(), "out.tx"), "1 file not uploaded")
	s.sign(exit.Done, "verifier", recordReport+strings.Repeat("ab", 32), "only the SHA-256")
	s.sign(exit.BadUsage, "verifier", recordReport+strings.Repeat("ab", 32)+" --upload required", "name a regular file")
	later := s.sign(exit.Done, "verifier", line+" --upload never")
	s.wantStored("verifier", 0)
	s.follow(later.Err)
	s.wantStored("verifier", 1)

	rows := "entity,tonnes,report\nentity-1,85001," + clitest.TextFile(t, "one") + "\nentity-2,85002," + clitest.TextFile(t, "two")
	s.sign(exit.Done, "verifier", "verification record --year 2023 --table "+clitest.TextFile(t, rows), "Uploaded 2 files")
	s.wantStored("verifier", 3)
	s.sign(exit.Done, "ministry", "ccer publish-methodology CCER-01-002 --prepare --text "+clitest.TextFile(t, "text"))
	s.wantStored("ministry", 1)
}

func TestUploadDuringAnOutage(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := newServed(t)
	line := func(content string) string { return recordReport + clitest.TextFile(t, content) }
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer silent.Close()
	s.sign(exit.Done, "verifier", line("a")+" --timeout 1h --documents "+silent.URL+","+s.service.URL, "Uploaded 1 file")

	s.service.Stop()
	s.sign(exit.Failed, "verifier", line("b")+" --upload required", "nothing was signed", "unavailable")
	r := s.sign(exit.Done, "verifier", line("b")+" --json", "carbonledger documents upload ")
	if strings.Count(r.Err, "warning:") != 1 || strings.Count(r.Out, "\n") != 1 || s.Submits != 2 {
		t.Errorf("want one warning, one line of JSON and 2 submissions, have %d:\n%s%s", s.Submits, r.Err, r.Out)
	}

	// A repeat must not claim to be without effect while the first attempt may be booked.
	repeated := line("c")
	s.Set(func() { s.Lost = api.ErrUnknownOutcome })
	s.sign(exit.Unknown, "verifier", repeated+" --wait=false")
	s.Set(func() { s.Lost = nil })
	s.sign(exit.Unknown, "verifier", repeated+" --upload required", "--again")
	s.sign(exit.Done, "verifier", repeated, "signed before", "documents upload")
}

// editor changes a file while the signer reads what will be signed.
type editor struct {
	shown bytes.Buffer
	path  string
}

func (e *editor) Write(b []byte) (int, error) {
	e.shown.Write(b)
	return len(b), os.WriteFile(e.path, []byte("edited"), 0o600)
}

func TestRefusedUploadSignsNothing(t *testing.T) {
	longtest.Slow(t)
	s := newServed(t)
	large := clitest.TextFile(t, strings.Repeat("x", maxUpload+1))
	s.sign(exit.Failed, "verifier", recordReport+large, "nothing was signed", large, "compress or split", "--upload never")
	e := &editor{path: clitest.TextFile(t, "report")}
	code := cli.Run(s.args("verifier", recordReport+e.path+" --yes --pending "+s.pending), strings.NewReader(""), e, e)
	if code != exit.Failed || !strings.Contains(e.shown.String(), "does not match") || s.Submits != 0 {
		t.Errorf("a changed file gives exit code %d after %d submissions:\n%s", code, s.Submits, &e.shown)
	}
	s.wantStored("verifier", 0)
}

func TestUploadedEvidenceIsTraced(t *testing.T) {
	longtest.Slow(t)
	s, sheet := newServed(t), exampleSheet(t, t.TempDir(), "power", "year.csv")
	s.sign(exit.Done, "ministry", "emission edition publish --year 2025 --document E")
	s.sign(exit.Done, "region", "emission enrol entity-1 --year 2025 --document L")
	s.sign(exit.Done, "entity-1", "emission file facilities "+sheet)
	s.sign(exit.Done, "entity-1", "emission file plan "+sheet+" --file "+clitest.TextFile(t, "plan"))
	s.sign(exit.Done, "timekeeper", "clock set 2025-03-05T09:00:00+08:00")
	s.sign(exit.Done, "entity-1", "emission file month --month 1,2 "+sheet, "Uploaded 2 files")
	for query, want := range map[string]int{"why entity-1 2025 --month 2": 1, "evidence entity-1 2025 --values": 2, "report entity-1 2025": 2} {
		r, dir := clitest.Run(s.args("region", "emission "+query)...), t.TempDir()
		s.follow(r.Out+r.Err, "--out", dir)
		if got, _ := filepath.Glob(filepath.Join(dir, "evidence", "unit-1", "*", "*.txt")); len(got) != want {
			t.Errorf("%s leads to %v, want %d files", query, got, want)
		}
	}
	out := clitest.MustRun(t, s.args("region", "emission why entity-1 2025 --json")...)
	if !strings.Contains(out, `"url":"`+s.service.URL+"/v1/files/firms/entity-1/2025/") {
		t.Errorf("no URL in %s", out)
	}
}
