package desk_test

import (
	"slices"
	"testing"

	"carbonledger/tx"
)

func TestPositionDropsNoDebt(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	const correct = "bank payment correct paid --of entity-2 --yuan 100.00 --document C --reason typo --recorded "
	n.run("ccer-registry ccer register WIND --project P --to entity-1 --tonnes 900 --document R",
		"ccer-registry ccer order-compensation --batch WIND --owner entity-1 --tonnes 510 --by 2099-01-01 --document S"+n.cosign("region"),
		"bank deposit --to entity-2 --yuan 1,000.00 --reference paid",
		"bank withdraw --from entity-2 --yuan 700.00",
		correct+"1,000.00 --partial")
	_, noPosition := n.exported()
	contains(t, noPosition, "entity-1 owes 510 t of compensation", "600.00 yuan are outstanding from the corrected deposit paid of bank for entity-2")

	n.run("entity-1 ccer retire C-1 --batch WIND --tonnes 510 --for compensation",
		"bank deposit --to entity-2 --yuan 600.00",
		correct+"100.00")
	if _, noPosition := n.exported(); noPosition != "" {
		t.Error(noPosition)
	}
}

// Protocol version 2 records a receivable without a holding if the company never had one.
func TestPositionHasAReceivableWithoutAHolding(t *testing.T) {
	n := onVersion2(t, "allocation.verified.2023=power")
	issue := "registry issue --to region --beneficiary entity-1 --instrument CEA23 --table " + zeroHash + n.cosign("region")
	n.oblige("entity-1", "2023", "500")
	n.run(issue+" --stage final --tonnes 500 --document A",
		"registry force-surrender --entity entity-1 --year 2023 --document F"+n.cosign("region"),
		issue+" --stage adjustment --tonnes=-70 --document B")
	v, err := n.Ledger.View()
	must(t, err)
	defer v.Close()
	_, rows, err := v.Position()
	must(t, err)
	if !slices.Contains(rows.Holdings, tx.OpeningHolding{Party: "entity-1", Instrument: "CEA23", Receivable: 70}) {
		t.Errorf("the holdings lack the receivable: %v", rows.Holdings)
	}
}
