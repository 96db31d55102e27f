//go:build unix

package documents

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// Run files a year on a new network, and then plays each case on a newly started service. env has the stores' keys.
func Run(t *testing.T, store, mirror Store, env []string) {
	s := newSite(t, store, mirror, env)
	s.restart(t)
	s.fileYear()
	for _, c := range []struct {
		name string
		play func()
	}{
		{"readers", s.readers}, {"bad uploads", s.badUploads}, {"paths and HTML", s.pathsAndHTML}, {"damage", s.damage},
		{"destroyed store", s.destroyedStore}, {"mirror away", s.mirrorAway}, {"unmounted at the start", s.unmountedAtStart},
		{"service stopped", s.serviceStopped}, {"refiled month", s.refiledMonth}, {"mistakes", s.mistakes},
		{"parallel uploads", s.parallelUploads}, {"proof of an opening", s.openingProof}, {"expiry", s.expiry},
	} {
		s.Subtest(c.name, func(t *testing.T) {
			s.restart(t)
			c.play()
		})
	}
}

func (s *site) fileYear() {
	sheet := filepath.Join(s.filed, "year.csv")
	s.CLI.Run("emission", "template", sheet, "--sector", "power", "--year", "2025", "--example").Must()
	s.does("ministry", "emission edition publish --year 2025 --document E-1")
	s.does("region", "emission enrol entity-1 entity-2 --year 2025 --document L-1")
	s.does("region", "emission commission entity-1 --year 2025 --body verifier --document C-1")
	s.does(firm, "emission file facilities", sheet)
	s.does(firm, "emission file plan", sheet, "--file", filepath.Join(s.filed, "plan.txt"))
	s.does(firm, "emission file month --month 1,2,3,4,5,6,7,8,9,10,11,12", sheet)
	s.does("region", "emission finding close entity-1 1 2 3 4 5 6 7 8 9 10 11 --year 2025 --text late")
	s.does(firm, "emission file report --declare", sheet, "--file", filepath.Join(s.filed, "report.txt"))
	s.does("region", "emission finding raise entity-1 --year 2025 --text explain")
}

// fetchYear requires that a party gets every file of the year.
func (s *site) fetchYear(party string) (dir string) {
	s.T.Helper()
	dir = filepath.Join(s.T.TempDir(), "year")
	s.as(party, "documents get --entity entity-1 --year 2025 --out", dir).Must()
	paths := []string{"plan/plan.txt", "report/report.txt"}
	for month := 1; month <= 12; month++ {
		paths = append(paths, fmt.Sprintf("evidence/unit-1/%02d/unit-1-2025-%02[1]d.txt", month))
	}
	for _, path := range paths {
		if s.read(dir, path) != s.read(s.filed, filepath.Base(path)) {
			s.T.Errorf("%s got another %s", party, path)
		}
	}
	return dir
}

// attach answers a finding with a file that it does not upload.
func (s *site) attach(party string, finding uint32, name, content string) {
	sum := sha256.Sum256([]byte(content))
	answer := &tx.AnswerFinding{Year: 2025, Finding: finding, Text: "see the file", Files: []tx.FileDigest{{Name: name, Sha256: sum[:], Length: int64(len(content))}}}
	s.Commit(s.Sign(party, tx.Operation{Operation: &tx.Operation_AnswerFinding{AnswerFinding: answer}}))
}

func (s *site) readers() {
	plan := s.read(s.filed, "plan.txt")
	for _, party := range []string{firm, "verifier", "region"} {
		s.fetchYear(party)
	}
	for party, status := range map[string]int{"": 401, "entity-2": 403, "exchange": 403, "bank": 403, "court": 403, "ccer-registry": 403} {
		for _, path := range []string{"/v1/folders/" + folder, "/v1/files/" + folder + "/" + hash(plan), "/v1/uploads/entity-1/" + hash(plan)} {
			s.request(party, http.MethodGet, path, "", status)
		}
		s.request(party, http.MethodPost, "/v1/check", "", status)
	}
	s.request("verifier", http.MethodGet, "/v1/folders/firms/entity-1/2024", "", 403)
	s.request("auditor", http.MethodDelete, "/v1/files/"+folder+"/"+hash(plan), "", 404)
	s.As(firm, "reads", "--entity", firm).Want(0, "verifier", "AuthorizeFiles")

	// Another firm names the plan's hash, and one that nobody has uploaded. It cannot tell them apart.
	s.does("region", "emission finding raise entity-2 --year 2025 --text explain")
	var answers []string
	for _, content := range []string{plan, "unknown"} {
		s.attach("entity-2", 1, "guess.txt", content)
		answer, _ := s.request("entity-2", http.MethodGet, "/v1/files/firms/entity-2/2025/"+hash(content), "", 404)
		answers = append(answers, answer)
	}
	if answers[0] != answers[1] {
		s.T.Errorf("the answers reveal which file exists: %q", answers)
	}
	s.as("entity-2", "documents list --year 2025 --json").Want(0, `"not_uploaded":2`)
	s.as("auditor", "documents check").Want(1, "2 not uploaded", "firms/entity-2/2025", "answers/1")
}

func (s *site) badUploads() {
	s.restart(s.T, "--max-file", "100kB", "--quota", "150KiB")
	const party = "bank"
	s.request(party, http.MethodPut, "/v1/uploads/bank/"+hash("one"), "two", 422)
	s.request(party, http.MethodPut, "/v1/uploads/bank/..%2F..%2Fname", "one", 400)
	s.request(party, http.MethodPut, "/v1/uploads/..%2Fbank/"+hash("one"), "one", 400)
	s.request(party, http.MethodPut, "/v1/uploads/entity-1/"+hash("one"), "one", 403)
	s.as(party, "documents upload", s.write("large.pdf", strings.Repeat("x", 5<<20))).Want(1, "large.pdf", "at most 98 KiB", "split")

	conn, err := net.Dial("tcp", s.listen)
	s.must(err)
	_, err = fmt.Fprintf(conn, "PUT /v1/uploads/bank/%s HTTP/1.1\r\nHost: x\r\nAuthorization: %s\r\nContent-Length: 9\r\n\r\none",
		hash("one"), s.token(party))
	s.must(err, conn.(*net.TCPConn).CloseWrite())
	if answer, _ := io.ReadAll(conn); !strings.Contains(string(answer), "INTERRUPTED") {
		s.T.Errorf("an interrupted upload: %s", answer)
	}
	s.must(conn.Close())
	for _, dir := range []string{s.data + "/spool", s.store.Dir + "/tmp", s.store.Dir + "/uploads/bank", s.mirror.Dir + "/uploads/bank"} {
		if left, _ := os.ReadDir(dir); len(left) > 0 {
			s.T.Errorf("refused uploads left %v in %s", left, dir)
		}
	}
	for _, content := range []string{"one", "two", "one"} { // neither refusals nor repeats use the quota
		s.put(party, content, 200)
	}
	s.put(party, "three", 403)
	s.as(party, "documents remove", hash("one")).Must()
	s.put(party, "three", 200)
}

func (s *site) pathsAndHTML() {
	const page, name = "<html><script>alert(1)</script>", `../../../a"; b\报告.html`
	for _, content := range []string{"an earlier version", page} {
		s.put(firm, content, 200)
		s.attach(firm, 12, name, content)
	}
	part, header := s.request("verifier", http.MethodGet, "/v1/files/"+folder+"/"+hash(page), "", 206, "Range", "bytes=6-13")
	if part != "<script>" || header.Get("Content-Type") != "application/octet-stream" || header.Get("X-Content-Type-Options") != "nosniff" ||
		!strings.HasPrefix(header.Get("Content-Disposition"), "attachment; filename*=utf-8''_.._.._a_") {
		s.T.Errorf("a range of a page: %q with %v", part, header)
	}
	dir := s.fetchYear("verifier")
	stem := filepath.Join(dir, "answers/12/_.._.._a_; b_报告")
	if s.read(stem+".html") != page || s.read(stem+"."+hash("an earlier version")[:8]+".html") != "an earlier version" {
		s.T.Error("the newest version must have the plain name")
	}
	s.must(os.WriteFile(stem+".html", []byte("notes"), 0o600))
	s.as("verifier", "documents get --entity entity-1 --year 2025 --out", dir).Want(1, "present", "a different file has this name")
	if s.read(stem+".html") != "notes" {
		s.T.Error("get has overwritten the user's file")
	}
}

func (s *site) damage() {
	plan := s.read(s.filed, "plan.txt")
	spoil := func(in Store) { s.must(os.WriteFile(in.path(firm, plan), []byte("#"+plan[1:]), 0o600)) }
	const check = "documents check --entity entity-1 --year 2025 --json"
	spoil(s.mirror)
	s.as(firm, check).Want(0, `"repaired":1,`, `"record":"plan"`)
	spoil(s.store)
	s.fetchYear("region")
	s.awaitMetric("repairs_total 2") // the read has repaired it

	spoil(s.store)
	s.must(os.Remove(s.mirror.path(firm, plan)))
	s.request(firm, http.MethodGet, "/v1/files/"+folder+"/"+hash(plan), "", 410, "Range", "bytes=0-0")
	s.request(firm, http.MethodGet, "/v1/files/"+folder+"/"+hash(plan), "", 304, "If-None-Match", `"`+hash(plan)+`"`) // reads no copy
	s.as(firm, check).Want(1, `"damaged":1,`)
	s.must(os.Remove(s.store.path(firm, plan)))
	s.as(firm, check).Want(1, `"missing":1,`)
	s.awaitMetric("lost_files 1")
	s.as(firm, "documents upload", s.filed).Want(2, "--year")
	s.as(firm, "documents upload --year 2025 --json", s.filed).Want(0, `"skipped":1,`) // the sheet
	s.as(firm, check).Must()
	s.awaitMetric("lost_files 0")
}

func (s *site) destroyedStore() {
	for _, destroyed := range []Store{s.store, s.mirror} {
		s.must(os.RemoveAll(destroyed.Dir))
		s.fetchYear("verifier")
		s.put(firm, "not acknowledged", 503)
		s.as("registry", "documents check --uploaded-only").Must()
		s.as("registry", "documents check --uploaded-only --json").Want(0, `"repaired":0,`)
	}
	s.must(os.WriteFile(filepath.Join(s.mirror.Dir, "carbonledger-documents"), []byte("overwritten"), 0o600))
	s.as("registry", "documents check --uploaded-only").Must()
	// The service's whole machine is lost.
	s.service.Kill()
	s.must(os.RemoveAll(s.data), os.RemoveAll(s.store.Dir))
	s.restart(s.T)
	s.fetchYear("verifier")
	// The record that entity-2 never uploaded two files was lost with the catalog.
	s.as("registry", "documents check --uploaded-only --json").Want(1, `"missing":0,`, `"unchecked":2,`)
	s.awaitMetric("unchecked_files 2")
	s.put("entity-2", s.read(s.filed, "plan.txt"), 200)
	s.put("entity-2", "unknown", 200)
	s.as("registry", "documents check --uploaded-only").Must()
}

func (s *site) mirrorAway() {
	s.restart(s.T, "--min-copies", "1")
	s.mirror.Disconnect()
	s.awaitMetric(fmt.Sprintf("store_up{store=%q} 0", s.mirror.Address))
	s.put(firm, "during the outage", 200)
	s.fetchYear("verifier")
	s.as(firm, "documents check --entity entity-1").Want(1, "unrepaired", "the mirror of the document service is unavailable")
	s.mirror.Reconnect()
	process.Await(s.T, "the mirror catches up", func() (os.FileInfo, error) { return os.Stat(s.mirror.path(firm, "during the outage")) })
	s.awaitMetric("unreplicated_files 0")
}

func (s *site) unmountedAtStart() {
	away := filepath.Join(s.T.TempDir(), "volume")
	s.service.Stop()
	s.must(os.Rename(s.mirror.Dir, away))
	s.restart(s.T)
	s.put(firm, "on the mount point", 503)

	// A check fills the mount point. Mounting the volume then hides the newer files.
	s.as("registry", "documents check --uploaded-only").Must()
	s.put(firm, "on the mount point", 200)
	s.must(os.Rename(s.mirror.Dir, away+".hidden"), os.Rename(away, s.mirror.Dir))
	process.Await(s.T, "the mirror catches up", func() (os.FileInfo, error) { return os.Stat(s.mirror.path(firm, "on the mount point")) })
}

func (s *site) refiledMonth() {
	const name, month = "unit-1-2025-01.txt", "evidence/unit-1/01"
	const year = " --entity entity-2 --year 2025"
	dir, out := s.T.TempDir(), s.T.TempDir()
	sheet := filepath.Join(dir, "year.csv")
	s.CLI.Run("emission", "template", sheet, "--sector", "power", "--year", "2025", "--example").Must()
	s.does("entity-2", "emission file facilities", sheet)
	s.does("entity-2", "emission file plan", sheet, "--file", filepath.Join(dir, "plan.txt"))
	template := s.read(sheet)
	file := func(as, content, flags string) {
		s.must(os.WriteFile(sheet, []byte(strings.ReplaceAll(template, name, as)), 0o600))
		s.must(os.WriteFile(filepath.Join(dir, as), []byte(content), 0o600))
		s.does("entity-2", "emission file month --month 1 --reference "+content+flags, sheet)
	}
	file(name, "overwritten", " --upload never")
	s.as("region", "documents check"+year).Want(1, "1 not uploaded")
	file("draft.txt", "draft", "")
	s.as("region", "documents get"+year, "--out", out).Must()
	file(name, "final", "")
	s.as("region", "documents get"+year, "--out", out).Want(0, "superseded, and never uploaded")
	if current, _ := os.ReadDir(filepath.Join(out, month)); len(current) != 1 || s.read(out, month, name) != "final" ||
		s.read(out, "superseded", month, "draft."+hash("draft")[:8]+".txt") != "draft" {
		s.T.Errorf("the month must hold only its current evidence: %v", current)
	}
	s.as("region", "documents verify"+year, out).Must()
	s.as("region", "documents list --json"+year).Want(0, `"not_uploaded":0`, `"superseded":true`)
	s.as("region", "documents check --json"+year).Want(0, `"superseded":1`)
}

func (s *site) mistakes() {
	s.as(firm, "documents upload", s.write("plan.txt", "edited since")).Want(0, "no record of entity-1 names")
	s.as(firm, "documents upload --json", filepath.Join(s.filed, "plan.txt")).Want(0, `"named":true`)
	s.request("entity-2", http.MethodGet, "/v1/uploads/entity-1/"+hash("edited since")+"/status", "", 403)
	s.as(firm, "documents upload", s.KeyFile(firm)).Want(1, "private key")
	s.as("auditor", "documents check --entity entity-1 --year 2024").Want(1, "no record there names a file")
}

func (s *site) serviceStopped() {
	s.service.Stop()
	file := s.write("late.txt", "filed without the service")
	s.does(firm, "emission finding answer 12 --year 2025 --text checked --file", file).Want(0, "accepted", "documents upload")
	s.as("verifier", "emission findings 2025").Want(0, "checked")
	s.restart(s.T)
	s.as("verifier", "documents get --entity entity-1 --year 2025 --out", s.T.TempDir()).Want(1, "entity-1 has not uploaded")
	s.as(firm, "documents upload", file).Must()
	s.fetchYear("verifier")
}

func (s *site) expiry() {
	s.put(firm, "never named", 200)
	s.service.Kill()
	s.must(os.RemoveAll(s.data)) // an empty catalog must not make named files expire
	s.restart(s.T, "--expire-after", "1ms")
	s.as("auditor", "documents check --uploaded-only --json").Want(1, `"missing":0,`, `"unchecked":1,`) // see refiledMonth
	s.request(firm, http.MethodGet, "/v1/uploads/entity-1/"+hash("never named"), "", 200)               // ledger time has not advanced
	s.Does("timekeeper", "clock", "set", time.Now().Add(time.Hour).Format(time.RFC3339)).Must()
	s.as("auditor", "documents check")
	s.request(firm, http.MethodGet, "/v1/uploads/entity-1/"+hash("never named"), "", 404)
	s.fetchYear("verifier")
}
