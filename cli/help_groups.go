package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

const tools = "Tools"

// helpGroups has the headings of each long list of commands, by the path of their parent. A test requires them for
// lists of more than ten commands, and a heading for every command of such a list. A command that a rule's row declares
// has its heading there.
var helpGroups = map[string][]struct{ title, commands string }{
	"carbonledger": {
		{"Try it on this machine", "practice demo bench"},
		{"Daily work in a browser", "desk"},
		{"Companies and traders", "emission ccer order bulk bidding holding offset carryover pledge receivable"},
		{"Exchanges and banks", "day trade trading payment"},
		{"Provinces and verification bodies", "verification obligation allocation application deduction"},
		{"Registry and courts", "account instrument issue year transfer-by-law opening"},
		{"Ministry", "parameter calendar auction validator protocol"},
		{"Auditors", "audit archive reads"},
		{"Validator operators", "init node status membership introduction snapshot clock rebuild recover drill diverge web"},
		{"Keys and signing", "keys key policy token inbox cosign approve prepared show submit keeper"},
		{"Queries, files and proofs", "query documents receipt prove statement"},
		{tools, "config version"},
	},
	"carbonledger query": {
		{"Accounts and holdings", "party parties holdings money movements freezes pledges groups group-members"},
		{"Allocation", "verifications allocation lots cuts"},
		{"Compliance", "obligations regions year applications risks penalty carry-over supplements credits voluntary"},
		{"Live market data", "board book books offers tape candles feed"},
		{"Orders and trades", "order orders open-orders own-offers order-events trades fees alerts"},
		{"Bidding and auctions", "session sessions bidding-applications"},
		{"Trading results", "bulletin bulletins settlement totals volumes"},
		{`CCER (projects and reports are under "carbonledger ccer")`, "ccer reduction-holdings reductions cancellations"},
		{"Rules and announcements", "parameters instruments calendar notice notices corrections"},
		{"Transactions", "receipt transaction prepared block voided"},
		{"The network", "validators voters policy conservation outages drills refoundings"},
	},
	"carbonledger emission": {
		{"Companies", "template next-year trial file remove-facility object"},
		{"Review and verification", "finding verify compute"},
		{"Provinces and the registry", "enrol transfer-facility commission correct-writer confirm decide " +
			"draw-table issue-table evaluate enforcement"},
		{"Ministry", "edition impact fix-balance correct-balance ban"},
		{"Queries", "status why evidence report findings table balance entities bodies"},
	},
	"carbonledger ccer": {
		{"Project owners", "compute template publish-project publish-report"},
		{"Holders and the public", "certificate"},
		{"Verification bodies and the CCER registry", "check attest"},
		{"Changes and corrections", "correct-project"},
		{"CCER exchange", ""},
		{"Authorities", "publish-methodology set-limits"},
		{"Queries about projects", "projects files show comments green-certificates sanctions"},
		{"Queries about credits", "products issues bulletins totals serials touched why"},
		{"Queries about rules", "methodologies methodology grid-factors bodies"},
	},
}

// groupCommands applies helpGroups to a command and all below it.
func groupCommands(parent *cobra.Command) {
	for _, g := range helpGroups[parent.CommandPath()] {
		parent.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		names := strings.Fields(g.commands)
		for _, cmd := range parent.Commands() {
			if slices.Contains(names, cmd.Name()) || cmd.Annotations["heading"] == g.title {
				cmd.GroupID = g.title
			}
		}
	}
	for _, cmd := range parent.Commands() {
		groupCommands(cmd)
	}
}
