package desk_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/localnet"
	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/node/readlog"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// country is a ledger on disk with many companies, behind a real API server. Unlike network, it also serves benchmarks.
// Company i is co-i, owes 2,000,000+i t, holds at most 2,000,040 t, and belongs to province p-(i mod provinces).
type country struct {
	t        testing.TB
	solo     *clitest.Solo
	founding tx.Founding
	keys     map[string][]tx.PrivateKey
}

func newCountry(t testing.TB, provinces, companies int) *country {
	c := foundCountry(t)
	places, hash := strings.Fields("湖北 安徽 山东 广东 河北 江苏 浙江 四川"), slices.Repeat([]byte{1}, 32)
	for p := range provinces {
		province, place := fmt.Sprint("p-", p), places[p%len(places)]
		c.submit("ministry", c.withKeys(&tx.OpenAccount{Id: province, Role: tx.RegionDepartment, Name: place + "省生态环境厅"}, 2))
		var accounts, verified, due, issued, paid []any
		for i := p; i < companies; i += provinces {
			id, tonnes := fmt.Sprint("co-", i), tx.Tonnes(2_000_000+i)
			accounts = append(accounts, c.withKeys(&tx.OpenAccount{Id: id, Role: tx.KeyEmittingEntity, Region: province,
				Name: fmt.Sprintf("%s示例第%d能源有限公司", place, i), USCC: tx.PracticeUSCC(100 + i), Sector: tx.Sector(1 + i%3)}, 1))
			verified = append(verified, &tx.RecordVerification{Entity: id, Year: 2023, Tonnes: tonnes, ReportSha256: hash})
			due = append(due, &tx.SetObligation{Entity: id, Year: 2023, Tonnes: tonnes})
			issued = append(issued, &tx.IssueAllowances{To: id, Instrument: "CEA23", Tonnes: min(tonnes, 2_000_040),
				Stage: tx.FinalAllocation, Document: "D", TableSha256: hash})
			paid = append(paid, &tx.Deposit{Party: id, Amount: 123_456_789_00})
		}
		c.submit("registry", accounts...)
		c.submit("verifier", verified...)
		c.submit(province, due...)
		c.submit("registry "+province, issued...)
		c.submit("bank", paid...)
	}
	return c
}

func foundCountry(t testing.TB) *country {
	dir := filepath.Join(t.TempDir(), "net")
	ran := clitest.Run("init", "--all", "1", "--dir", dir, "--clock", "script", "--start", "2024-01-02T09:00:00+08:00",
		"--instrument", "CEA22:2022:79.42", "--instrument", "CEA23:2023:79.42", "--parameter", "obligation.deadline.2023=2024-12-31")
	document, err := genesis.Read(filepath.Join(dir, "genesis.toml"))
	if err != nil {
		t.Fatal(err, ran)
	}
	s := &clitest.Solo{Dir: dir, Domain: document.Hash()}
	c := &country{t, s, document.Founding(), map[string][]tx.PrivateKey{}}
	s.Ledger, err = state.Open(filepath.Join(dir, "ledger"), c.founding, tx.NewVerifier(s.Domain), state.Options{})
	must(t, err)
	s.ReadLog, err = readlog.Open(readlog.Config{Dir: filepath.Join(dir, "reads"), Now: time.Now, Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	s.Server, err = api.NewServer(api.Config{Listen: "127.0.0.1:0", Name: "wuhan-1"}, s)
	must(t, err)
	s.Server.SetProblem("")
	served := make(chan error, 1)
	go func() { served <- s.Server.Serve() }()
	t.Cleanup(func() {
		must(t, errors.Join(s.Server.Shutdown(context.Background()), <-served, s.Ledger.Close(), s.ReadLog.Close()))
	})
	for party := range strings.FieldsSeq("ministry registry verifier bank exchange") {
		for _, name := range []string{party, party + "-2"} {
			key, err := keyfile.Read(localnet.PartyKeyPath(dir, name), "")
			must(t, err)
			c.keys[party] = append(c.keys[party], key)
		}
	}
	return c
}

func (c *country) withKeys(o *tx.OpenAccount, people int) *tx.OpenAccount {
	for range people {
		key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
		must(c.t, err)
		proven, err := tx.ProveKey(c.solo.Domain, o.Id, key)
		must(c.t, err)
		o.Keys, c.keys[o.Id] = append(o.Keys, proven), append(c.keys[o.Id], key)
	}
	return o
}

// submit books messages for the first of some parties, with the signatures of them all.
func (c *country) submit(parties string, messages ...any) {
	c.t.Helper()
	var keys []tx.PrivateKey
	for party := range strings.FieldsSeq(parties) {
		keys = append(keys, c.keys[party]...)
	}
	for some := range slices.Chunk(messages, 100) {
		body := &tx.Body{ChainId: c.founding.ChainID, Party: strings.Fields(parties)[0], Reference: rand.Text()}
		for _, m := range some {
			body.Operations = append(body.Operations, form.Wrap(m))
		}
		raw, err := tx.NewTransaction(c.solo.Domain, body, keys...)
		must(c.t, err)
		receipts, err := c.solo.Submit(c.t.Context(), [][]byte{raw})
		must(c.t, err)
		if no := receipts[0].Rejection(); no != nil {
			c.t.Fatal(no)
		}
	}
}

func (c *country) person(t testing.TB, party string) *person {
	return sit(t, desk.Config{Founding: c.founding, PendingDir: t.TempDir(), Timeout: patience,
		Client: api.ClientConfig{Addresses: []string{c.solo.Server.Address()}, Party: party, Key: &c.keys[party][0]}})
}

// BenchmarkCompanyList measures whole requests of the ministry for 3,700 companies, with the queries to the node. A desk
// keeps the accounts' names for a minute, so "first" uses a new desk each time.
func BenchmarkCompanyList(b *testing.B) {
	c := newCountry(b, 31, 3700)
	const companies = "zh/firms?view=companies"
	for _, visit := range []struct{ name, path, want string }{
		{"first", companies, "共3,700行"},
		{"list", companies, "共3,700行"},
		{"search", companies + "&firms.q=" + tx.PracticeUSCC(2000), "3,700行中有1行"},
		{"sort", companies + "&firms.sort=1&firms.page=74", "浙江示例"},
		{"export", companies + "&download=firms", "(co-3699)"},
		{"provinces", "zh/firms", "共31行"},
		{"accounts", "zh/accounts", "co-3688"},
		{"all-rows", companies + "&firms.page=all", "第0能源"},
	} {
		b.Run(visit.name, func(b *testing.B) {
			p := c.person(b, "ministry")
			p.get(visit.path)
			for b.Loop() {
				if visit.name == "first" {
					b.StopTimer()
					p.stop()
					p = c.person(b, "ministry")
					b.StartTimer()
				}
				contains(b, p.get(visit.path).html, visit.want)
			}
		})
	}
}
