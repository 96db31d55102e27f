package ccer_test

import (
	"crypto/sha256"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/internal/driver"
	"carbonledger/internal/methodfile"
	"carbonledger/internal/methodfile/widest"
	"carbonledger/state"
	"carbonledger/tx"
)

const (
	start = tx.Day(2024_01_02)
	// attested is a bundled methodology without formulas.
	attested = "CCER-07-001"
)

var (
	hash  = sha256.New().Sum(nil)
	firms = []string{"a", "b", "c"}
)

// ledger drives a real ledger with signed transactions. One person signs for each party.
type ledger struct {
	*state.Ledger
	driver.Signer
	t testing.TB
}

func newLedger(t testing.TB, version uint32) *ledger {
	l := &ledger{t: t}
	firstPerson := func(party string) []tx.PrivateKey { return []tx.PrivateKey{driver.Key(party)} }
	l.Signer = driver.NewSigner(driver.Founding("ccer", version, start), firstPerson, l.must)
	l.Founding.Instruments = []tx.Instrument{{Code: "CEA23", Vintage: 2023}}
	l.Founding.Parameters = []tx.SetParameter{{Name: "one.person", Value: "on", From: start}}
	found := func(id string, role tx.Role) {
		o := tx.OpenAccount{Id: id, Role: role}
		if role == tx.KeyEmittingEntity {
			o.Region = "province"
		}
		if role.Since() <= version {
			driver.AddParty(&l.Founding, o, driver.Key(id), driver.Key(id+"/2"))
		}
	}
	found("ministry", tx.Ministry)
	found("province", tx.RegionDepartment)
	found("timekeeper", tx.Timekeeper)
	found("registry", tx.CCERRegistry)
	found("exchange", tx.CCERExchange)
	found("regulator", tx.MarketRegulator)
	found("validator", tx.VerificationBody)
	found("verifier", tx.VerificationBody)
	for _, id := range firms {
		found(id, tx.KeyEmittingEntity)
	}
	_, benchmark := t.(*testing.B)
	var err error
	l.Ledger, err = state.Open("ledger", l.Founding, tx.NewVerifier(l.Founding.Hash),
		state.Options{FS: vfs.NewMem(), CheckConservation: !benchmark})
	l.must(err)
	t.Cleanup(func() { l.must(l.Close()) })
	return l
}

func (l *ledger) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

// send executes one transaction in a block of its own.
func (l *ledger) send(signers string, messages ...any) tx.Receipt {
	l.t.Helper()
	applied, err := driver.Apply(l.Ledger, tx.Block{Proposer: "n1", Transactions: [][]byte{l.Sign(signers, messages...)}})
	l.must(err)
	return applied.Receipts[0]
}

func (l *ledger) accept(signers string, messages ...any) {
	l.t.Helper()
	if r := l.send(signers, messages...); r.Reason != tx.Accepted {
		l.t.Fatalf("%T of %s: %v", messages[r.Operation], signers, r.Rejection())
	}
}

// read runs a function on a view of the newest height.
func read[T any](l *ledger, f func(v *state.View) (T, error)) T {
	l.t.Helper()
	v, err := l.View()
	l.must(err)
	defer func() { l.must(v.Close()) }()
	answer, err := f(v)
	l.must(err)
	return answer
}

func (l *ledger) wait(days int) {
	l.accept("timekeeper", &tx.SetClock{Time: l.Head().Time + tx.Instant(days)*24*3600*1000})
}

// allowProjects publishes the attested methodology and approves both bodies.
func (l *ledger) allowProjects() {
	m, err := methodfile.Bundled().Find(attested)
	l.must(err)
	m.From, m.TextSha256 = start, hash
	l.accept("ministry", widest.Limit(m, l.Head().ProtocolVersion))
	for _, body := range []string{"validator", "verifier"} {
		l.accept("regulator+ministry", &tx.ApproveBody{Body: body, Field: m.Field, Document: "A"})
	}
}

func design(number tx.ProjectNumber) *tx.PublishProject {
	return &tx.PublishProject{
		Name: "Tunnel", Methodology: attested, Version: "V01", Facility: number.String(), Region: "province", Body: "validator",
		Built: 2020_01_01, CreditingFrom: 2021_01_01, CreditingUntil: 2040_12_31, DesignSha256: hash,
	}
}

// report is one that covers a single day.
func report(project tx.ProjectNumber, day tx.Day, tonnes tx.Tonnes) *tx.PublishReport {
	return &tx.PublishReport{
		Project: project, From: day, Until: day, Body: "verifier", ReportSha256: hash, Years: []tx.MonitoredYear{{Year: day.Year(), Tonnes: tonnes}},
	}
}

// register takes the same file of some projects from the end of the comments to the registration.
func (l *ledger) register(owner string, report uint32, tonnes tx.Tonnes, projects ...tx.ProjectNumber) {
	l.t.Helper()
	var opinions, applications, reviews []any
	for _, p := range projects {
		opinions = append(opinions, &tx.AttestFile{Project: p, Report: report, OpinionSha256: hash, CommitmentSha256: hash})
		applications = append(applications, &tx.ApplyFile{Project: p, Report: report, CommitmentSha256: hash})
		for i, named := range []tx.Tonnes{0, 0, tonnes} {
			reviews = append(reviews, &tx.ReviewFile{Project: p, Report: report, Review: uint32(i + 1), Tonnes: named, Document: "R"})
		}
	}
	l.accept(map[bool]string{true: "validator", false: "verifier"}[report == 0], opinions...)
	l.accept(owner, applications...)
	l.accept("registry", reviews...)
}

// newProject registers the next project.
func (l *ledger) newProject(owner string, number tx.ProjectNumber) {
	l.accept(owner, design(number))
	l.wait(30)
	l.register(owner, 0, 0, number)
}

// issue adds tonnes to a project's product of 2023, by its nth report.
func (l *ledger) issue(owner string, project tx.ProjectNumber, nth uint32, tonnes tx.Tonnes) {
	l.accept(owner, report(project, (tx.Day(2023_06_01).Start()+tx.Instant(nth)*24*3600*1000).Day(), tonnes))
	l.wait(30)
	l.register(owner, nth, tonnes, project)
}

// oblige gives a firm an obligation for 2023.
func (l *ledger) oblige(firm string, due tx.Tonnes) {
	l.accept("verifier", &tx.RecordVerification{Entity: firm, Year: 2023, Tonnes: due, ReportSha256: hash})
	l.accept("province", &tx.SetObligation{Entity: firm, Year: 2023, Tonnes: due})
}

// decide decides a firm's application, and returns it as it was submitted.
func (l *ledger) decide(firm, number string, approved bool) tx.Application {
	for _, a := range read(l, func(v *state.View) ([]tx.Application, error) {
		all, _, _, err := v.Applications(firm, "", tx.ApplicationSubmitted, "", 1000)
		return all, err
	}) {
		if a.Application == number {
			l.accept("province", a.Decision(approved))
			return a
		}
	}
	l.t.Fatalf("%s has no application %s", firm, number)
	return tx.Application{}
}

func (l *ledger) serial(batch string, serial int64) *tx.SerialRange {
	return read(l, func(v *state.View) (*tx.SerialRange, error) { return v.CCER().Serial(batch, serial) })
}
