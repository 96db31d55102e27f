package desk

import (
	"slices"

	"carbonledger/tx"
)

// ownScreens are the operations whose input comes from the ledger or from a spreadsheet, and the screens that have it.
var ownScreens = map[string]string{
	"Approve": "review", "WithdrawPrepared": "review", "DecideApplication": "applications",
	"PlaceOrder": "market", "TakeOrders": "market", "TakeBest": "market", "IssueTable": "allocation",
	"SetFacility": "emissions/file/facilities", "FilePlan": "emissions/file/plan",
	"FileEvidence": "emissions/file/evidence", "FileReport": "emissions/file/report",
}

// ownScreen returns the screen that replaces an operation's form. A request that brings the fields of a generated
// trading form still gets that form.
func (v *visit) ownScreen(operation string) (path string, ok bool) {
	path, ok = ownScreens[operation]
	if path == "market" && v.r.PathValue("operation") == operation && v.in.Values.Has("Instrument") {
		return "", false
	}
	return path, ok
}

// alsoForCCER are the operations whose instrument can be a batch of CCER, from protocol version 3 on.
var alsoForCCER = []string{
	"PlaceOrder", "TakeOrders", "TakeBest", "OfferBlock", "AcceptBlock", "SuspendTrading", "Freeze", "Pledge", "TransferByLaw",
	"WithdrawAllOrders",
}

// instrumentChoices lists the vintages and batches that the desk's role can name in an operation.
func (v *visit) instrumentChoices(operation string) (all []string) {
	if !v.is(tx.CCERParticipant, tx.CCERRegistry, tx.CCERExchange) {
		for _, listing := range v.instruments() {
			all = append(all, listing.Instrument)
		}
	}
	if v.head.ProtocolVersion < 3 || !slices.Contains(alsoForCCER, operation) || v.is(tx.Registry, tx.Exchange) {
		return all
	}
	for _, p := range v.ccerBatches(0) {
		all = append(all, p.Batch)
	}
	return all
}
