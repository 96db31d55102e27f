package desk_test

import (
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// holdingForThree has allowances at the province: entity-1 and entity-2 can be released, and a mill must surrender first.
func holdingForThree(t *testing.T) *office {
	o := newOffice(newNetwork(t, "allocation.province.since=2023 allocation.verified.2023=steel"))
	mill := o.account(tx.KeyEmittingEntity, "mill", "青岚钢铁（示例）")
	mill.USCC = tx.PracticeUSCC(77)
	mill.Sector = tx.Steel
	o.submit("registry", "registry registry-2", mill)
	for company, tonnes := range map[string]string{"entity-1": "12500", "entity-2": "200", "mill": "700"} {
		o.oblige(company, "2023", tonnes)
		o.run("registry issue --stage final --to region --instrument CEA23 --document A --table " + zeroHash +
			" --beneficiary " + company + " --tonnes " + tonnes + o.cosign("region"))
	}
	return o
}

// complete has a colleague and two persons of the province sign what the registry has sent.
func (o *office) complete() {
	o.seat("registry-2").approveAll()
	o.seat("region").approveAll()
	contains(o.T, o.seat("region-2").approveAll().text(), "Receipt")
}

func TestHeldListIsTheTableOfReleasesAndSurrenders(t *testing.T) {
	longtest.Slow(t)
	for _, language := range []string{"zh", "en"} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			o := holdingForThree(t)
			registry := o.seat("registry")
			list := registry.get(registry.addressWith(registry.get(language+"/"), "/allocation?"))
			file := "@" + writeFile(t, "held.csv", registry.get(registry.addressWith(list, "download=held")).html)
			releases := registry.addressWith(list, "tables/TransferByLaw")
			surrenders := registry.addressWith(list, "tables/ForceSurrender")

			check := registry.propose(releases, "sheet-content", file, "document", "R-1")
			contains(t, check.text(), "12,700", "mill")
			contains(t, registry.get(strings.Replace(check.path, "zh/", "en/", 1)).text(), "Release allowances: Entity 1, Entity 2")
			registry.post(check.path)
			o.complete()
			contains(t, o.query("registry", "query holdings entity-1"), "12,500")
			again := registry.post(strings.Replace(releases, "zh/", "en/", 1), "sheet-content", file, "document", "R-1")
			contains(t, again.text(), "There is nothing to book", "Already on the ledger: 2", "because the action is surrender: mill")

			registry.sign(surrenders, "sheet-content", file, "document", "F-1")
			o.complete()
			contains(t, o.query("registry", "query obligations 2023 --csv"), "mill,region,2023,700,700,", "entity-2,region,2023,200,0,")
		})
	}
}

// LibreOffice 7.4 saved this workbook, which has a title, a unit, an empty row and a total.
func TestReleaseWorkbookNamesEveryRefusedRow(t *testing.T) {
	t.Parallel()
	o := holdingForThree(t)
	registry := o.seat("registry")
	answer := registry.post("en/tables/TransferByLaw", "sheet-content", "@"+filepath.Join("testdata", "releases.xlsx"),
		"instrument", "CEA23", "document", "R-1")
	contains(t, answer.text(), "row 6", "region holds 200 t of CEA23 for entity-2", "row 7", "DUTY_FIRST", "Nothing was signed")
	registry.doesNotSee(answer, "row 4")

	other := o.seat("ccer-registry")
	other.doesNotSee(other.get("en/actions/TransferByLaw"), "spreadsheet")
}
