//go:build unix

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/internal/release"
	"carbonledger/state"
)

// openBusiness is what a release's stored network has left open on 2026-03-03.
type openBusiness struct {
	set string
	// version is the protocol version of the stored network.
	version uint32
	// more is business that the stored network lacks. It is opened under the release's version.
	more []string
	// nextDay are steps, as in questions.txt, that follow the start of the next day.
	nextDay []string
	// finish ends the business on the next day. newer follows it only under the next version, and changes no list.
	finish, newer []string
	// lists show the result, besides commonLists.
	lists      []string
	auditFlags []string
	// then uses the next version after the lists have been read.
	then func(*network)
}

const regionCosigns = " --cosign net/keys/region.key --cosign net/keys/region-2.key"

var commonLists = []string{
	"@auditor query holdings", "@auditor query money", "@auditor query orders", "@auditor query trades 2026-03-03",
	"@auditor query settlement 2026-03-03", "query sessions", "@auditor query obligations 2025",
	"@auditor query reduction-holdings", "ccer sanctions",
}

// The networks of versions 2 to 4 have resting orders, bulk offers, sealed bids, an unsettled trade, a drawn allocation
// table and a CCER design that waits for comments. tableAndDesign ends the last two, and then takes further steps.
func tableAndDesign(further ...string) []string {
	return append([]string{
		"@@registry emission issue-table 2 --year 2025" + regionCosigns,
		"@mill ccer retire R-4 --batch CCER.000001.2023 --tonnes 50 --for voluntary",
		"@mill ccer comment 2 --comment files/values.csv",
		"@owner ccer answer 2 --comment 1 --answer files/values.csv",
	}, further...)
}

const moveAuctioned = "@mill holding move --instrument CEA24 --tonnes 20,000 --to registry" // won in the auction A-2

var storedBusiness = []openBusiness{{
	set: release.Version2, version: 2,
	finish: tableAndDesign(moveAuctioned),
	newer: []string{ // its wind farm gets limits and a capacity, and keeps its credits
		"@@ministry ccer set-limits CCER-01-002 --document L-1",
		"@@ccer-registry ccer correct-project 1 --fact capacity_mw=400 --document C-1 --reason capacity " +
			"--cosign net/keys/owner.key --cosign net/keys/verifier.key --cosign net/keys/verifier-2.key",
	},
}, {
	// It also has an extended day, resting CCER orders, fees, a pledge and a freeze of CCER, a merger and corrections.
	set: release.Version3, version: 3,
	finish: tableAndDesign(
		moveAuctioned,
		"@@court unfreeze E-7 --tonnes 300",
		"@@bank pledge release L-1",
		"@@bank payment correct P-7 --of entity-1 --recorded 500,000.00 --yuan 50,000.00 --document V-5 --reason Again",
		"@mill surrender --instrument CEA23 --tonnes 340,000 --year 2023 --application S-1",
		"@@region application decide mill/S-1 --approve",
	),
	lists: []string{
		"@auditor query pledges", "@auditor query freezes", "@auditor query obligations 2023", "query corrections",
		"@exchange query fees --month 2026-03", "@ccer-exchange query fees --month 2026-03", "ccer serials",
	},
}, {
	// It has had a forced recovery. It also has orders that lapse, three restrictions of one account, a freeze with a
	// shortfall and a supplement for a closed year. Its keepers open the sealed bids after the activation.
	set: release.Version4, version: 4,
	more: []string{
		announcing("A-3", 2025, 150_000),
		"@entity-1 carryover apply --instrument CEA23 --tonnes 4,000 --application K-1",
	},
	then: (*network).checkCaps,
	nextDay: []string{
		"spawn registry keeper --party registry --key net/keys/registry-keeper.key --secret-file net/keys/registry.secret",
		"spawn auditor keeper --party auditor --key net/keys/auditor-keeper.key --secret-file net/keys/auditor.secret",
		"await 2026-03-03 query settlement 2026-03-03",
		"stop registry auditor",
	},
	auditFlags: []string{"--refounding", "files/recovery/refounding.tx"},
	finish: tableAndDesign(
		"@@court unfreeze E-7 --tonnes 300",
		"@@bank pledge release L-1",
		"@@exchange account restrict buyer --restriction none --document X-4",
		"@mill surrender --instrument CEA23 --tonnes 600 --year 2023 --application S-2",
		"@@region application decide mill/S-2 --approve",
		"@@registry application decide entity-1/K-1 --approve",
	),
	lists: []string{
		"@auditor query pledges", "@auditor query freezes", "@auditor query obligations 2023", "@auditor query supplements",
		"@auditor query parties", "@exchange query fees --month 2026-03", "ccer serials",
		"@auditor query carry-over entity-1",
	},
}, {
	// It has a cap, an auction with bids and an announced one, resting orders, an unsettled trade, an application for
	// carry-over, allocations that the province holds, and a paper mill that has filed one month.
	set: release.Version5, version: 5,
	finish: []string{
		"@@registry application decide entity-1/J-4 --approve",
		"@@registry transfer-by-law --kind release --from region --to entity-2 --instrument CEA25 --tonnes 150,000 " +
			"--document HB-22" + regionCosigns,
		"@plant holding move --instrument CEA25 --tonnes 31,003 --to registry", // won in the auctions
		"@mill emission file month files/mill.csv --month 2",
		announcing("A-4", 2025, 265_000+100_000-20_004), // what the cap left, and what A-2 did not sell
	},
	lists: []string{
		"query instruments", "@auditor query lots", "@auditor query applications", "@auditor query carry-over entity-1",
		"@mill emission evidence mill 2025 --month 2 --values",
	},
}}

// TestActivationWithOpenBusiness activates the next protocol version on the stored network of each release. Its open
// business must end as it does on a copy that stays with the release's version.
func TestActivationWithOpenBusiness(t *testing.T) {
	longtest.Slow(t)
	reservePorts(t)
	for _, b := range longtest.Size(storedBusiness[len(storedBusiness)-1:], storedBusiness) {
		t.Run(b.set, func(t *testing.T) {
			var before, after map[string]any
			t.Run(fmt.Sprint("version ", b.version), func(t *testing.T) { before = b.finishUnder(t, b.version) })
			t.Run(fmt.Sprint("version ", b.version+1), func(t *testing.T) { after = b.finishUnder(t, b.version+1) })
			if before == nil || after == nil {
				return // a run failed, or will be repeated
			}
			for _, d := range differences(before, after, false, "") {
				t.Errorf("under version %d: %s", b.version+1, d)
			}
		})
	}
}

// TestActivationOfEveryVersion takes the oldest stored network to the newest protocol version, with a deposit under each.
func TestActivationOfEveryVersion(t *testing.T) {
	longtest.Slow(t)
	reservePorts(t)
	n := unpack(t, filepath.Join("testdata", release.Version1))
	n.Start(n.Validators...)
	ask := asking(t, n)
	for version := uint32(2); version <= state.ProtocolVersion; version++ {
		day := n.AwaitSame().Time.Day().Next()
		ask(fmt.Sprintf("@@ministry protocol set %d --from %s --yes", version, day))
		ask(fmt.Sprintf("@timekeeper clock set %sT09:00:00+08:00 --yes", day))
		ask(fmt.Sprintf("@@bank deposit --to entity-1 --yuan 1.00 --reference V-%d --yes", version))
		if have := n.AwaitSame().ProtocolVersion; have != version {
			t.Fatalf("the ledger follows version %d, want %d", have, version)
		}
	}
	awaitAudit(t, n)
}

// finishUnder runs the stored network into the next day, and returns the rows of the lists that show the result.
func (b openBusiness) finishUnder(t *testing.T, version uint32) map[string]any {
	n := unpack(t, filepath.Join("testdata", b.set))
	n.Start(n.Validators...)
	ask, steps := asking(t, n), slices.Concat([]string{"@timekeeper clock set 2026-03-04T09:01:00+08:00"}, b.finish)
	if b.version >= 3 { // its clients upload files
		n.step("documents", nil)
	}
	for i, line := range b.more {
		ask(fmt.Sprintf("%s --reference more-%d --yes", line, i))
	}
	if version > b.version {
		ask(fmt.Sprintf("@@ministry protocol set %d --from 2026-03-04 --yes", version))
		steps = append(steps, b.newer...)
	}
	ask("@timekeeper clock set 2026-03-04T09:00:00+08:00 --yes")
	if have := n.AwaitSame().ProtocolVersion; have != version {
		t.Fatalf("the ledger follows version %d", have)
	}
	for _, line := range b.nextDay {
		words := strings.Fields(line)
		n.step(words[0], words[1:])
	}
	for i, line := range steps {
		ask(fmt.Sprintf("%s --reference finish-%d --yes", line, i))
	}

	lists := map[string]any{}
	for _, line := range slices.Concat(commonLists, b.lists) {
		// The activation is one more block.
		lists[line] = loosen(ask(line), []string{"height"}, nil, "")
	}
	if version > b.version && b.then != nil {
		b.then(n)
	}
	if version > b.version { // a validator that starts again replays the activation
		follower := n.Others(n.Leader())[0]
		n.Kill(follower)
		n.Start(follower)
		awaitAudit(t, n, b.auditFlags...)
	}
	return lists
}

// asking returns a function that runs a command, which must succeed, and returns its JSON answer.
func asking(t *testing.T, n *network) func(line string) map[string]any {
	return func(line string) map[string]any {
		t.Helper()
		answer, stderr := n.answer(strings.Fields(line))
		if fmt.Sprint(answer["exit"]) != "0" {
			n.Leader()
			t.Fatalf("%s: %s\n%s", line, encode(answer), stderr)
		}
		n.AwaitSame()
		object, _ := answer["json"].(map[string]any)
		return object
	}
}

func awaitAudit(t *testing.T, n *network, flags ...string) {
	head := n.AwaitSame()
	token := n.CLI.Run("token", "--party", "auditor", "--key", n.KeyFile("auditor")).Must().Stdout
	must(t, os.WriteFile(n.Path("keys", "auditor.token"), []byte(token), 0o600))
	n.AwaitAudited(head.Height, n.Validators, flags...)
}
