package cli_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/recourse"
	"carbonledger/state"
	"carbonledger/tx"
)

var holders = []tx.Role{tx.KeyEmittingEntity, tx.OtherInstitution, tx.CCERParticipant}

// audienceRoles has the words with which a summary may end, and the roles that they can mean.
var audienceRoles = map[string][]tx.Role{
	"anyone": nil, "any party": nil, "party": nil, "operator": nil,
	"applicant": holders,
	"successor": {tx.KeyEmittingEntity}, "both companies": {tx.KeyEmittingEntity}, "provinces": {tx.RegionDepartment},
	"ministry": {tx.Ministry}, "province": {tx.RegionDepartment}, "city": {tx.CityDepartment}, "company": {tx.KeyEmittingEntity},
	"registry": {tx.Registry}, "CCER registry": {tx.CCERRegistry}, "registries": {tx.Registry, tx.CCERRegistry},
	"exchange": {tx.Exchange}, "CCER exchange": {tx.CCERExchange}, "exchanges": {tx.Exchange, tx.CCERExchange},
	"bank": {tx.SettlementBank}, "court": {tx.Court}, "auditor": {tx.Auditor}, "verification body": {tx.VerificationBody},
	"timekeeper": {tx.Timekeeper}, "market regulator": {tx.MarketRegulator}, "green certificate centre": {tx.CertificateCentre},
	"holder": holders, "trader": holders, "project owner": holders, "project owners": holders,
	"creditor":  {tx.SettlementBank, tx.KeyEmittingEntity, tx.OtherInstitution},
	"reviewers": {tx.CityDepartment, tx.RegionDepartment, tx.VerificationBody},
	"keeper":    slices.DeleteFunc(tx.Roles(), func(r tx.Role) bool { return !r.Institution() }),
}

var (
	summaryEnd  = regexp.MustCompile(` \(([^()]+)\)$`)
	article     = regexp.MustCompile(`\b(the|its|an?) `)
	conjunction = regexp.MustCompile(`, | and | or `)
)

// audienceOf returns who may use a command according to its summary, and who signs with them.
func audienceOf(summary string) (users, cosigners []string) {
	m := summaryEnd.FindStringSubmatch(summary)
	if m == nil {
		return nil, nil
	}
	first, second, cosigned := strings.Cut(article.ReplaceAllString(m[1], ""), ", with ")
	if cosigned {
		cosigners = conjunction.Split(second, -1)
	}
	return conjunction.Split(first, -1), cosigners
}

func namesRole(users []string, role tx.Role) bool {
	return slices.ContainsFunc(users, func(word string) bool { return slices.Contains(audienceRoles[word], role) })
}

func TestHelpSummariesNameTheirAudience(t *testing.T) {
	for path, cmd := range listedCommands() {
		if !cmd.Runnable() || cmd.Annotations["group-only"] != "" {
			continue
		}
		users, cosigners := audienceOf(cmd.Short)
		if users == nil {
			t.Errorf("%s: end %q with who may use it, such as (company, province)", path, cmd.Short)
		}
		for _, word := range slices.Concat(users, cosigners) {
			if _, known := audienceRoles[word]; !known {
				t.Errorf("%s: %q is not an audience: see \"help roles\"", path, word)
			}
		}
	}
	if page := clitest.MustRun(t, "issue", "--help"); !strings.Contains(page, "\nWho may use it: registry, with the province.\n") {
		t.Errorf("issue --help prints\n%s", page)
	}
}

func TestHelpAudiencesMatchTheRules(t *testing.T) {
	commands := listedCommands()
	for _, r := range state.Rules() {
		paths := []string{recourse.ByCommand(&r).EN}
		switch r.Operation {
		case "Prepare", "Refound": // a flag, and a transaction that an operator writes for others to sign
			continue
		case "SuspendTrading":
			paths = []string{"trading suspend", "trading resume"}
		}
		for _, path := range paths {
			users, _ := audienceOf(commands[path].Short)
			if r.Roles == nil {
				if !slices.Equal(users, []string{"any party"}) {
					t.Errorf("%s is for %q, but any party may send %s", path, users, r.Operation)
				}
				continue
			}
			for _, role := range r.Roles {
				if !namesRole(users, role) {
					t.Errorf("%s is for %q, but %v may send %s too", path, users, role, r.Operation)
				}
			}
			for _, word := range users {
				// "help roles" says that holders include CCER participants only for CCER.
				refused := func(role tx.Role) bool { return role != tx.CCERParticipant && !slices.Contains(r.Roles, role) }
				if audienceRoles[word] == nil || slices.ContainsFunc(audienceRoles[word], refused) {
					t.Errorf("%s is for %q, but only %v may send %s", path, word, r.Roles, r.Operation)
				}
			}
		}
	}
}

// readMethods has the API method behind each command that reads confidential data.
var readMethods = map[string]string{
	"query alerts": "ListAlerts", "query applications": "ListApplications", "query bidding-applications": "ListBiddingApplications",
	"query block": "Blocks", "query carry-over": "GetCarryOver", "query ccer": "ListReductionHoldings",
	"query credits": "ListObligationCredits", "query fees": "ListFees", "query freezes": "ListFreezes",
	"query movements":     "ListMovements",
	"query group-members": "ListGroupMembers", "query groups": "ListGroupPositions", "query holdings": "ListHoldings",
	"query lots": "ListLots", "query money": "ListMoney", "query open-orders": "ListOpenOrders", "query order": "GetOrder",
	"query order-events": "OrderEvents", "query orders": "ListOrders", "query own-offers": "ListOwnOffers",
	"query penalty": "GetPenalty", "query pledges": "ListPledges", "query prepared": "ListPrepared",
	"query reduction-holdings": "ListReductionHoldings", "query risks": "ListRisks", "query trades": "ListTrades",
	"query transaction": "GetTransaction", "query voided": "ListVoided",

	"emission status": "ListEmissionProgress", "emission evidence": "ListEvidence", "emission findings": "ListFindings",
	"emission report": "GetEmissionYear", "emission why": "GetEmissionYear", "emission impact": "ListEmissionResults",
	"emission table": "ListAllocationTables",

	"reads": "ListReads", "statement": "ListStatement", "receipt get": "GetProof", "prove holding": "GetStateProof",
	"prove obligation": "GetStateProof", "diverge": "CompareReplica", "audit": "Blocks", "archive": "Blocks",
}

// TestHelpAudiencesMatchReadAccess compares summaries with the table of read rights, which another test compares with the node.
func TestHelpAudiencesMatchReadAccess(t *testing.T) {
	page, err := os.ReadFile("../docs/reference/read-access.md")
	if err != nil {
		t.Fatal(err)
	}
	// The table's columns after "anybody".
	columns := [][]tx.Role{
		{tx.KeyEmittingEntity}, {tx.RegionDepartment}, {tx.Registry}, {tx.Exchange}, {tx.SettlementBank},
		{tx.CCERRegistry, tx.CCERExchange}, {tx.Ministry, tx.Auditor},
	}
	for path, cmd := range listedCommands() {
		users, _ := audienceOf(cmd.Short)
		if readMethods[path] == "" {
			if strings.HasPrefix(path, "query ") && !slices.Equal(users, []string{"anyone"}) {
				t.Errorf("%s is confidential: add it to readMethods", path)
			}
			continue
		}
		row := regexp.MustCompile("(?m)^\\|.* `" + readMethods[path] + "` [^|]*\\|$").Find(page)
		cells := strings.Split(string(row), " | ")
		if len(cells) < len(columns)+2 {
			t.Fatalf("read-access.md has no row for %s", readMethods[path])
		}
		for i, roles := range columns {
			for _, role := range roles {
				cell := cells[i+2]
				if role == tx.CCERRegistry && cell == "market" {
					cell = "–"
				} else if role == tx.CCERRegistry && cell == "own, market" || role == tx.CCERExchange && cell == "own, custody" {
					cell = "own"
				}
				if cell != "own" && namesRole(users, role) == (cell == "–") {
					t.Errorf("%s is for %q, but read-access.md has %q for %v", path, users, cell, role)
				}
			}
		}
	}
}
