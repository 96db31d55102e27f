package desk_test

import (
	"cmp"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/state"
	"carbonledger/tx"
)

// impliedOperations have no entry, because the desk adds them to another action.
var impliedOperations = map[string]string{
	"SealedBid":      "the form of Bid makes it",
	"PublishSlotKey": "only a keeper's service sends it",
	"ConfirmSlotEnd": "only a keeper's service sends it",
	"RevealSlotKey":  "only a keeper's service sends it",
	"Prepare":        "wraps an action that a colleague must approve",
	"SummarizeMonth": "precedes a FileReport that is too large for one transaction",
	"VerifyFacility": "precedes a SubmitVerification that is too large for one transaction",
}

// forbiddenWording is what no form may say.
var forbiddenWording = map[string]*regexp.Regexp{
	"names a command or flag":          regexp.MustCompile(`carbonledger [a-z]+|(^|[^\w-])--[a-z]+|命令行|终端命令|(?i:command line|\bterminal\b)`),
	"asks for digits of a key or hash": regexp.MustCompile(`(?i)hexadecimal|十六进制|ed25519:|sm2:`),
	"asks for separated values":        regexp.MustCompile(`(?i)\bcommas?\b|逗号|每行一项|one on each line:`),
}

var (
	typedInput = regexp.MustCompile(`<(?:input type="text"|textarea)[^>]* name="([^"]+)"[^>]*>`)
	// ledgerIdentifier matches the name of an input that refers to a record of the ledger.
	ledgerIdentifier = regexp.MustCompile(`(?i)(^|-)(party|account|to|entity|applicant|beneficiary|seller|buyer|pledgee|region|owner|body|` +
		`city|origin|writer|group|instrument|batch(es)?|project|report|comment|methodology|grid|field|facility|finding|table|session|order|` +
		`answers|reference|application|cancellation|freeze|registration|original|corrects|decision|replaces|prepared|operation|sector|rights|` +
		`\w*keys?|\w*sha256|hash)$`)
	// notIdentifiers have such a name, but are copied from papers outside the ledger, or name something new.
	notIdentifiers = strings.Fields(`createinstrument.instrument pledge.registration registerreduction.batch registerreduction.project
		publishproject.facility correctproject.facility recordenforcement.order retireccer.beneficiary`)
)

// formFaults lists what a clerk could not fill in from the screen alone.
func formFaults(operation string, s shown) (faults []string) {
	if s.status != http.StatusOK {
		faults = append(faults, fmt.Sprint("has status ", s.status, " at ", s.path))
	}
	_, s.html, _ = strings.Cut(s.html, "<main")
	for fault, pattern := range forbiddenWording {
		if found := pattern.FindString(s.text()); found != "" {
			faults = append(faults, fmt.Sprintf("%s: %q", fault, found))
		}
	}
	for _, f := range regexp.MustCompile(`(?s)<form[^>]*method="post".*?</form>`).FindAllString(s.html, -1) {
		for _, m := range typedInput.FindAllStringSubmatch(f, -1) {
			_, help, _ := strings.Cut(f, `id="`+m[1]+`-help"`)
			help, _, _ = strings.Cut(help, "</div>")
			generated := strings.Contains(help, "自动生成") || strings.Contains(help, "generated")
			if m[1] == "Session" && (operation == "AnnounceAuction" || operation == "ApplyBidding") { // the desk suggests a new number
				generated = !strings.Contains(m[0], `value=""`)
			}
			if ledgerIdentifier.MatchString(m[1]) && !generated && !slices.Contains(notIdentifiers, strings.ToLower(operation+"."+m[1])) {
				faults = append(faults, "takes "+m[1]+" as free text")
			}
		}
	}
	return faults
}

var firstChoice = regexp.MustCompile(`(?s)<select [^>]*name="(\w+)".*?<option value="([^"]+)"`)

// afterChoice returns where the first record leads on a screen that starts with a choice of one.
func (p *person) afterChoice(operation string, s shown) string {
	_, s.html, _ = strings.Cut(s.html, "<main")
	if strings.Contains(s.html, `method="post"`) {
		return ""
	}
	path, _, _ := strings.Cut(s.path, "?")
	for _, link := range p.links(s) {
		if strings.Contains(link, "actions/"+operation+"?") && !strings.Contains(link, "download=") {
			return link
		}
	}
	if m := firstChoice.FindStringSubmatch(s.html); m != nil {
		return path + "?" + m[1] + "=" + url.QueryEscape(html.UnescapeString(m[2]))
	}
	return ""
}

func TestEveryOperationHasAUsableScreen(t *testing.T) {
	t.Parallel()
	n, ids := everyRole(t)
	reported := map[string]bool{}
	for _, role := range tx.Roles() {
		p := n.person(ids[role])
		for _, language := range []page.Language{page.Chinese, page.English} {
			entries := map[string]string{}
			_, directory, _ := strings.Cut(p.get(string(language)+"/actions").html, "<main")
			for _, m := range regexp.MustCompile(`<a [^>]*>([^<]*)</a>`).FindAllStringSubmatch(directory, -1) {
				entries[html.UnescapeString(m[1])] = p.links(shown{html: m[0]})[0]
			}
			for _, r := range state.Rules() {
				if r.Roles != nil && !slices.Contains(r.Roles, role) || impliedOperations[r.Operation] != "" {
					continue
				}
				name := language.Label(term.FromLedger(r.Chinese, r.English))
				path, listed := entries[name]
				if delete(entries, name); !listed { // two operations must not share an entry
					t.Errorf("%v finds no %s in %s", role, r.Operation, language)
					continue
				}
				s := p.get(path)
				faults := formFaults(r.Operation, s)
				if next := p.afterChoice(r.Operation, s); next != "" {
					faults = append(faults, formFaults(r.Operation, p.get(next))...)
				}
				for _, fault := range faults {
					if !reported[r.Operation+fault] {
						reported[r.Operation+fault] = true
						t.Errorf("%s (%v, %s) %s", r.Operation, role, s.path, fault)
					}
				}
			}
		}
	}
}

// everyRole returns a network on which all operations are switched on, and an account of each role.
func everyRole(t *testing.T) (*network, map[tx.Role]string) {
	n := newNetwork(t, "one.person=on other.institutions=on engine.day=ledger engine.listed=ledger engine.block=ledger "+
		"engine.bidding=ledger engine.ccer=ledger", "--free-transfers")
	ids := map[tx.Role]string{
		tx.Ministry: "ministry", tx.RegionDepartment: "region", tx.Registry: "registry", tx.Exchange: "exchange", tx.SettlementBank: "bank",
		tx.KeyEmittingEntity: "entity-1", tx.Timekeeper: "timekeeper", tx.CCERRegistry: "ccer-registry", tx.VerificationBody: "verifier",
	}
	openers := map[tx.Role]string{tx.OtherInstitution: "registry", tx.CCERParticipant: "ccer-registry"}
	for _, role := range tx.Roles() {
		if ids[role] == "" {
			ids[role] = fmt.Sprintf("role%d", role)
			account, opener := n.account(role, ids[role], ids[role]), cmp.Or(openers[role], "ministry")
			account.USCC = tx.PracticeUSCC(100 + int(role))
			n.submit(opener, opener, account)
		}
	}
	n.run("ministry emission edition publish --year 2025 --document E", "region emission enrol entity-1 --year 2025 --document L",
		"ministry ccer publish-methodology CCER-01-002 --text "+zeroHash, "timekeeper clock set 2026-01-05T13:00:00+08:00")
	n.run(fmt.Sprint(ids[tx.MarketRegulator], " ccer approve-body verifier --document A --field 01", n.cosign("ministry")),
		"ministry ccer grid-factor east --year 2021 --om 0.8 --bm 0.2 --document G",
		"entity-1 ccer publish-project P --version V01 --region region --built 2020-01-01 --from 2021-01-01 --until 2030-12-31 --body verifier "+
			"--methodology CCER-01-002 --fact distance_km=36 --fact capacity_mw=400 --facility F --grid east --design "+zeroHash,
		"bank deposit --to entity-1 --yuan 1,000")
	return n, ids
}

var actionPath = regexp.MustCompile(`^\w+/actions/(\w+)`)

// checkForm applies formFaults to every form that any test opens. Many appear only once their order, session or report exists.
func (p *person) checkForm(s shown) shown {
	p.t.Helper()
	p.checkLabels(s)
	if m := actionPath.FindStringSubmatch(s.path); m != nil && s.status == http.StatusOK && !p.typesIdentifiers {
		for _, fault := range formFaults(m[1], s) {
			p.t.Errorf("%s %s", s.path, fault)
		}
	}
	return s
}
