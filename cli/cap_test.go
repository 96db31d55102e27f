package cli_test

import (
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/cli/localnet"
)

// cappedNetwork has allocated 300,000 t of CEA23, and announced an auction of 100,000 t.
type cappedNetwork struct{ *clitest.Solo }

func newCappedNetwork(t *testing.T) cappedNetwork {
	n := cappedNetwork{clitest.NewSolo(t, "--parameter", "engine.day=ledger", "--parameter", "engine.bidding=ledger",
		"--parameter", "allocation.cap.2023=500000", "--start", "2024-01-01T08:00:00+08:00")}
	n.Does("registry", n.issue("entity-1", "CEA23", "300,000")...)
	n.Does("ministry", n.with("registry", "auction announce A --instrument CEA23 --tonnes 100,000 --reserve 70 "+
		"--document M --day 2024-02-01 --from 10:00 --until 10:30")...)
	return n
}

// with returns a command that two persons of another party cosign.
func (n cappedNetwork) with(party, line string) []string {
	return append(strings.Fields(line), "--cosign", localnet.PartyKeyPath(n.Dir, party),
		"--cosign", localnet.PartyKeyPath(n.Dir, party+"-2"))
}

func (n cappedNetwork) issue(entity, instrument, tonnes string) []string {
	return n.with("region", "issue --stage final --document D --table "+strings.Repeat("0", 64)+" --to "+entity+
		" --instrument "+instrument+" --tonnes "+tonnes)
}

func setCap(value string) []string {
	return []string{"parameter", "set", "allocation.cap.2023", value, "--from", "2024-01-01"}
}

// says returns both outputs of a command, with single spaces.
func (n cappedNetwork) says(party string, args ...string) string {
	ran := clitest.Run(n.As(party, args...)...)
	return strings.Join(strings.Fields(ran.Out+ran.Err), " ")
}

func TestQueriesShowTheCap(t *testing.T) {
	t.Parallel()
	n := newCappedNetwork(t)
	n.Does("verifier", strings.Fields("verification record --entity entity-1 --year 2023 --tonnes 300,000 --report "+
		strings.Repeat("0", 64))...)
	n.Does("region", strings.Fields("obligation set --entity entity-1 --year 2023 --tonnes 300,000")...)
	anyone := func(s *clitest.Solo, line string) string {
		out := clitest.MustRun(t, append(strings.Fields("query "+line), "--api", s.Address)...)
		return strings.Join(strings.Fields(out), " ")
	}
	const figures = `"cap":500000,"used":400000,"left":100000,"above_cap":0`
	wantAll(t, anyone(n.Solo, "instruments --json"), figures, `"cap":null,"used":0,"left":null`)
	wantAll(t, anyone(n.Solo, "year 2023 --json"), figures)
	wantAll(t, anyone(n.Solo, "conservation --json"), figures+`,"allocated_net":300000,"auctioned":100000`)
	n.Does("ministry", setCap("0")...)
	wantAll(t, anyone(n.Solo, "conservation"), "CEA22 no cap 0 no cap no cap 0 0", "CEA23 0 400,000 0 400,000 300,000")

	older := clitest.NewSoloOn(t, 4)
	wantAll(t, anyone(older, "conservation"), "caps not counted")
	wantAll(t, anyone(older, "instruments --json"), `"cap":null,"used":null`)
}

func TestPreviewShowsTheCap(t *testing.T) {
	t.Parallel()
	n := newCappedNetwork(t)
	preview := func(party string, args []string) string { return n.says(party, append(args, "--dry-run")...) }
	wantAll(t, preview("registry", n.issue("entity-2", "CEA23", "60,000")),
		"Used of the 2023 cap of 500,000 t 2023年度配额总量（500,000吨）的已用量: 400,000 t -> 460,000 t",
		"的剩余量: 100,000 t -> 40,000 t")
	pagetest.RefuseShown(t, preview("registry", n.issue("entity-2", "CEA22", "60,000")), " cap ")
	wantAll(t, preview("registry", n.issue("entity-2", "CEA23", "100,001")), "OVER_VINTAGE_CAP", "raised that vintage's cap")
	wantAll(t, preview("ministry", setCap("350,000")), "Used above the 2023 cap from 2024-01-01, with 400,000 t used",
		"0 t -> 50,000 t", "1/1.14 of what is used of 2023 (400,000 t)")
	wantAll(t, preview("ministry", setCap("8,000,000,000")), "100,000 t -> 7,999,600,000 t", "16000 times the present cap")
	clitest.MustFail(t, exit.Rejected, "or none to remove the cap", n.As("ministry", append(setCap("all"), "--yes")...)...)

	// Other uses of the vintage do not make a waiting request outdated.
	waiting := n.Signs("registry", n.issue("entity-2", "CEA23", "60,000")...)
	n.Does("ministry", n.with("registry", "auction cancel A --document M-2 --reason withdrawn")...)
	submitted := n.says("registry", "submit", waiting)
	wantAll(t, submitted, "300,000 t -> 360,000 t")
	pagetest.RefuseShown(t, submitted, "400,000")
}

func TestAuditReportShowsTheCap(t *testing.T) {
	t.Parallel()
	n := newCappedNetwork(t)
	page := filepath.Join(t.TempDir(), "report.html")
	out := clitest.MustRun(t, "audit", n.Publish(), "--genesis", n.Genesis, "--report", page, "--json")
	wantAll(t, out, `{"instrument":"CEA23","cap":500000,"used":400000,"left":100000,"above_cap":0,`)
	wantAll(t, readText(t, page), "配额总量（吨）", "no cap 未设总量", "<bdi>500,000</bdi>", "<bdi>400,000</bdi>")
}
