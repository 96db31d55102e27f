package cli_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func TestQueries(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.Traded(t)
	for command, want := range map[string]string{
		"party entity-1":                     `"role":"entity","name":"Entity 1","region":"region"`,
		"parties --role entity":              `"total":2,"complete":true,"cursor":"","parties":[{"id":"entity-1"`,
		"holdings":                           `"holdings":[{"party":"entity-1","instrument":"CEA22","tonnes":3490,"registry":2690,"trading":500,"locked":0,"pending":0,"pledged":200,"frozen":100,"receivable":0,"brought_forward":0},{"party":"entity-2","instrument":"CEA22","tonnes":1500`,
		"holdings entity-2":                  `"holdings":[{"party":"entity-2"`,
		"money":                              `{"party":"entity-2","yuan":"380000.00","locked_yuan":"0.00","proceeds_yuan":"0.00","brought_forward_yuan":"0.00"}`,
		"obligations 2023":                   `{"entity":"entity-1","region":"region","year":2023,"due":5000,"surrendered":5000,"offset":0,"submitted":0,"short":0,"state":"complete","allocated":0,"surplus":-5000,"completed":"2024-01-02"}`,
		"obligations 2023 --entity entity-2": `"due":100,"surrendered":0,"offset":5,"submitted":0,"short":95,"state":"partly"`,
		"regions 2023":                       `{"region":"region","year":2023,"entities":2,"complete":1,"due":5100,"surrendered":5000,"offset":5,"offset_entities":1}`,
		"year 2023":                          `"entities":2,"complete":1,"regions":1,"regions_complete":0,"due":5100,"surrendered":5000,"surrendered_own_vintage":0,"surrendered_older":5000`,
		"bulletin 2024-01-02":                `{"instrument":"CEA22","open":"80.00","high":"80.00","low":"80.00","close":"80.00","previous_close":"79.42","listed_tonnes":1500,"listed_yuan":"120000.00"`,
		"bulletins --instruments":            `{"day":"2024-01-02","closed":true,"instrument":"CEA23","open":"","high":"","low":"","close":"79.42"`,
		"totals 2024":                        `"trading_days":1,"trades":1,"listed_tonnes":1500,"listed_yuan":"120000.00"`,
		"order entity-2 O-1":                 `"quantity":2000,"filled":1500`,
		"volumes 2024":                       `{"quarter":"Q1","instrument":"CEA22","trades":1,"listed_tonnes":1500,"listed_yuan":"120000.00"`,
		"instruments":                        `"previous_close":"80.00","listed_lowest":"72.00","listed_highest":"88.00","block_lowest":"56.00","block_highest":"104.00"`,
		"calendar 2024":                      `"year":2024,"closed":"","working":""`,
		"orders entity-2":                    `"quantity":2000,"filled":1500,"instrument":"CEA22","side":"buy","limit_price":"80.00"`,
		"orders entity-1":                    `"time":""`,
		"trades 2024-01-02":                  `{"number":1,"kind":"listed","instrument":"CEA22","price":"80.00","tonnes":1500,"yuan":"120000.00","buyer":"entity-2","buy":"O-1","seller":"entity-1","sell":"O-1","state":"settled","buy_fee_yuan":"0.00","sell_fee_yuan":"0.00"}`,
		"settlement 2024-01-02":              `"trades":1,"exceptions":0,"tonnes":1500,"yuan":"120000.00","money_yuan":"500000.00","exchange_stated":true,"bank_stated":true,"reconciled":true`,
		"lots entity-1":                      `{"number":1,"to":"entity-1","beneficiary":"","instrument":"CEA22","tonnes":10000,"stage":"final","region":"region","document":"D1"`,
		"allocation entity-1 CEA22":          `"pre":false,"pre_tonnes":0,"final":true,"final_tonnes":10000`,
		"verifications 2023":                 `{"entity":"entity-1","year":2023,"tonnes":5000,"verifier":"verifier"`,
		"applications entity-1":              `{"applicant":"entity-1","application":"S-1","kind":"surrender","instrument":"CEA22","tonnes":5000,"beneficiary":"entity-1","year":"2023","purpose":"","state":"approved"`,
		"applications --state approved":      `"total":3,"complete":true,"cursor":"","applications":[{"applicant":"entity-1","application":"S-1"`,
		"voluntary":                          `"application":"V-1","kind":"cancellation","instrument":"CEA22","tonnes":10,"beneficiary":"","year":"","purpose":"A meeting"`,
		"cancellations":                      `{"cancellation":"entity-2/O-1","owner":"entity-2","batch":"B-1","tonnes":5,"for":"national-offset","day":"2024-01-02","booked":2023}`,
		"reductions":                         `{"batch":"B-1","project":"Wind","tonnes":50,"cancelled":5,"document":"R-1","old":false,"origin":"typed"}`,
		"ccer entity-2":                      `{"party":"entity-2","batch":"B-1","tonnes":45,"free":45,"locked":0,"pledged":0,"frozen":0}`,
		"prepared region":                    `"state":"waiting","signers":1`,
		"freezes entity-1":                   `{"document":"F-1","party":"entity-1","instrument":"CEA22","tonnes":100,"court":"court","shortfall":0}`,
		"pledges bank":                       `{"registration":"P-1","pledgor":"entity-1","pledgee":"bank","instrument":"CEA22","tonnes":200,"condition":"loan","released":false}`,
		"carry-over entity-1":                `"sold":1500,"bought":0,"net_sales":1500`,
		"risks 2023 --region region":         `{"entity":"entity-2","region":"region","due":100,"covered":5`,
		"penalty entity-2 2023":              `"unsurrendered":95`,
		"parameters":                         `{"name":"obligation.deadline.2023","from":"2024-01-02","value":"2024-12-31","height":0}`,
		"validators":                         `{"name":"wuhan-1","site":"Wuhan","voter":true`,
		"conservation":                       `{"instrument":"CEA22","brought_forward":0,"issued":10000,"held":4990,"surrendered":5000,"clawed_back":0,"cancelled":10,"carried_over":0}`,
		"block 1":                            `"operations":["issue to entity-1 what its final allocation of CEA22, 10,000 t in all,`,
	} {
		args := s.As("auditor", append([]string{"query"}, strings.Fields(command)...)...)
		out := clitest.MustRun(t, append(args, "--json")...)
		var said map[string]any
		if err := json.Unmarshal([]byte(out), &said); err != nil || !strings.Contains(out, want) || said["height"] == nil {
			t.Errorf("query %s prints\n%s\nwant %s (%v)", command, out, want, err)
		}
		if plain := clitest.MustRun(t, args...); plain == "" || strings.Contains(plain, "{") || strings.Contains(plain, "%!") {
			t.Errorf("query %s prints for people\n%s", command, plain)
		}
		if _, list := said["cursor"]; list {
			r := clitest.Run(append(args, "--csv")...)
			if lines := strings.Split(r.Out, "\n"); r.Code != exit.Done || len(lines) < 3 || !strings.Contains(r.Err, "; complete") {
				t.Errorf("query %s --csv prints\n%s%s", command, r.Out, r.Err)
			}
		}
	}
}

func TestQueryTransaction(t *testing.T) {
	s := clitest.Traded(t)
	file := s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "3")
	clitest.MustRun(t, "submit", file, "--api", s.Address)
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	id, err := tx.TransactionID(s.Domain, raw)
	if err != nil {
		t.Fatal(err)
	}
	copied := filepath.Join(t.TempDir(), "copy.tx")
	out := clitest.MustRun(t, s.As("bank", "query", "transaction", id.String(), "--out", copied)...)
	if again, err := os.ReadFile(copied); err != nil || string(again) != string(raw) || !strings.Contains(out, "record a deposit of 3.00 yuan") || !strings.Contains(out, "ACCEPTED") {
		t.Errorf("%v; query transaction prints\n%s", err, out)
	}
	clitest.MustFail(t, exit.Failed, "may read only transactions that it asked for or that touched it", s.As("entity-2", "query", "transaction", id.String())...)
}

// A reader sees the persons of the accounts that it may read in full, and the keys of all others.
func TestQueryTransactionNamesSigners(t *testing.T) {
	t.Parallel()
	s := clitest.Traded(t)
	idOf := func(out string) string { return regexp.MustCompile(`"id":"([0-9a-f]{64})"`).FindStringSubmatch(out)[1] }
	signers := func(reader, id string) (got struct {
		Signers  []string
		Prepared []string `json:"prepared_signers"`
	}) {
		must(t, json.Unmarshal([]byte(clitest.MustRun(t, s.As(reader, "query", "transaction", id, "--json")...)), &got))
		return got
	}
	key := func(name string) string { return localnet.PartyKeyPath(s.Dir, name) }
	signs := func(party string, args ...string) string {
		return idOf(clitest.MustRun(t, s.As(party, append(args, "--yes", "--json", "--pending", t.TempDir())...)...))
	}

	cosigned := signs("entity-1", "holding", "move", "--instrument", "CEA22", "--tonnes", "1", "--to", "registry", "--cosign", key("region"))
	for reader, second := range map[string]string{"auditor": "region/", "entity-1": "ed25519:"} {
		got := signers(reader, cosigned).Signers
		if len(got) != 2 || !strings.HasPrefix(got[0], "entity-1/") || !strings.HasPrefix(got[1], second) {
			t.Errorf("%s reads the signers %q", reader, got)
		}
	}

	byProvince := signs("region", "policy", "set", "DecideApplication", "--persons", "2",
		"--cosign", key("region-2"), "--cosign", key("entity-1"))
	if got := signers("region", byProvince).Signers; !strings.HasPrefix(got[len(got)-1], "entity-1/") {
		t.Errorf("a province reads the signers %q", got)
	}
	listers := map[string]bool{}
	_, err := s.Reads(20000101, 20991231, "", func(r api.Read) bool {
		listers[r.Reader] = listers[r.Reader] || r.Method == "ListParties"
		return true
	})
	if err != nil || !listers["auditor"] || listers["entity-1"] {
		t.Errorf("accounts were listed by %v (%v), but a company cannot see the keys of others", listers, err)
	}

	prepared := signs("bank", "deposit", "--to", "entity-1", "--yuan", "3", "--prepare")
	approval := idOf(clitest.MustRun(t, "approve", prepared, "--yes", "--json", "--pending", t.TempDir(),
		"--api", s.Address, "--genesis", s.Genesis, "--party", "bank", "--key", key("bank-2")))
	first, got := signers("auditor", prepared), signers("auditor", approval)
	if len(got.Signers) != 1 || !strings.HasPrefix(got.Signers[0], "bank/") || !slices.Equal(got.Prepared, append(first.Signers, got.Signers...)) {
		t.Errorf("prepared by %v, approved by %v", first, got)
	}
}

// TestQueryPages: a list is whole, or says that it is not.
func TestQueryPages(t *testing.T) {
	s := clitest.NewSolo(t)
	query := []string{"query", "parties", "--api", s.Address, "--limit", "2"}
	if out := clitest.MustRun(t, query...); !strings.Contains(out, "2 of 13 parties at height 0; goes on: --cursor ") {
		t.Errorf("one page says\n%s", out)
	}
	var ids []string
	cursor := ""
	for range 13 {
		var page struct {
			Total    *int
			Complete bool
			Cursor   string
			Parties  []struct{ ID string }
		}
		if err := json.Unmarshal([]byte(clitest.MustRun(t, append(query, "--json", "--cursor", cursor)...)), &page); err != nil {
			t.Fatal(err)
		}
		if first := cursor == ""; first != (page.Total != nil) || first && *page.Total != 13 {
			t.Fatalf("behind the cursor %q, the total is %v", cursor, page.Total)
		}
		if out := clitest.MustRun(t, append(query, "--cursor", cursor)...); cursor != "" && !strings.Contains(out, fmt.Sprintf("\n%d parties at height 0; ", len(page.Parties))) {
			t.Errorf("behind the cursor %q, a page says\n%s", cursor, out)
		}
		for _, p := range page.Parties {
			ids = append(ids, p.ID)
		}
		if cursor = page.Cursor; page.Complete {
			break
		}
	}
	out := clitest.MustRun(t, append(query, "--all", "--csv")...)
	if len(ids) != 13 || strings.Count(out, "\n") != 14 {
		t.Errorf("pages hold %v, --all prints\n%s", ids, out)
	}
	if out := clitest.MustRun(t, append(query, "--all")...); !strings.Contains(out, "13 of 13 parties at height 0; complete") {
		t.Errorf("--all says\n%s", out)
	}
	clitest.MustFail(t, exit.Failed, "cursor", append(query, "--cursor", "nonsense")...)
}

func TestQueryRefuses(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t)
	s.NoWait.Store(true)
	for command, want := range map[string]string{
		"party nobody":              "party nobody has no account (at height 0)",
		"bulletin 2024-01-02":       "(at height 0)",
		"parties --min-height 5":    "not yet at 5",
		"parties --region BAD!":     "region",
		"bulletins --limit 5000000": "limit",
	} {
		r := clitest.Run(append([]string{"query", "--api", s.Address}, strings.Fields(command)...)...)
		if r.Code != exit.Failed || !strings.Contains(r.Err, want) {
			t.Errorf("query %s: %+v, want %q", command, r, want)
		}
	}
	clitest.MustFail(t, exit.BadUsage, "is not a height", s.As("auditor", "query", "block", "0")...)
	clitest.MustFail(t, exit.BadUsage, "is not a height", s.As("auditor", "query", "block", "1x")...)
	clitest.MustFail(t, exit.Failed, "not yet at 1", s.As("auditor", "query", "block", "1")...)
	clitest.MustFail(t, exit.BadUsage, "is not a role", "query", "parties", "--role", "boss", "--api", s.Address)
	clitest.MustFail(t, exit.BadUsage, "is not an id", s.As("auditor", "query", "transaction", "12")...)
	clitest.MustFail(t, exit.Failed, "may not read the data of entity-2", s.As("entity-1", "query", "money", "entity-2")...)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	clitest.MustFail(t, exit.Failed, "Blocks is denied to entity-1", s.As("entity-1", "query", "block", "1")...)
}

// TestAtADayWithoutHyphens: a height that the ledger has not reached, and that reads as
// a day, is refused with both readings wherever a height or a day is given.
func TestAtADayWithoutHyphens(t *testing.T) {
	s := clitest.NewSolo(t)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	for command, flag := range map[string]string{
		"query holdings entity-1": "at", "query money entity-1": "at", "prove holding entity-1 CEA22": "at", "statement entity-1": "from", "statement entity-1 ": "to",
	} {
		words := func(at string) []string { return s.As("auditor", append(strings.Fields(command), "--"+flag, at)...) }
		r := clitest.Run(words("20240131")...)
		want := fmt.Sprintf("--%[1]s 20240131 is a height, which the ledger has not reached (it is at height 1), or the day 2024-01-31 without its hyphens: for the day write --%[1]s 2024-01-31\n", flag)
		if r.Code != exit.BadUsage || !strings.Contains(r.Err, want) {
			t.Errorf("%s: %+v, want %q", command, r, want)
		}
		for _, at := range []string{"20240230", "9999999", "202401310"} { // which are no day
			want := "at_height: " + at + " is above this node's height 1"
			if flag == "from" {
				continue // the end is looked for first
			}
			if r := clitest.Run(words(at)...); r.Code != exit.Failed || !strings.Contains(r.Err, want) {
				t.Errorf("%s --%s %s: %+v, want %q", command, flag, at, r, want)
			}
		}
	}
	for _, at := range []string{"1", "2024-01-02"} {
		clitest.MustRun(t, s.As("auditor", "query", "money", "entity-1", "--at", at)...)
	}
}
