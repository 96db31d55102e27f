package desk_test

import (
	"testing"

	"carbonledger/internal/longtest"
)

func TestReceiptOfAnIssueLeadsToTheRelease(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(confirmedYear(t))
	o.run("region emission draw-table --ready --year 2025 --stage final --document T-1")
	o.seat("region").sign("en/allocation/2025/1")
	o.seat("region-2").approveAll()
	o.seat("registry-2").approveAll()
	receipt := o.seat("registry").approveAll()
	contains(t, receipt.text()+receipt.html, "Release 2,389,564 t of CEA25", "actions/TransferByLaw?")
}
