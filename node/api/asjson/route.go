package asjson

// Route is a path at which a method can be read. What stands in braces is a field of its request;
// the query has the others.
type Route struct{ Path, Method string }

// AllowStale is the query parameter with which a read accepts stale data. Every route takes it.
const AllowStale = "allow_stale"

// Linearizable is the query parameter with which a read asks to see every earlier receipt. Every route takes it.
const Linearizable = "linearizable"

// Routes are all of them, in the order of openapi.json.
var Routes = []Route{
	{"/v1/status", "Status"}, {"/v1/validators", "ListValidators"}, {"/v1/attestations", "ListAttestations"}, {"/v1/refoundings", "ListRefoundings"}, {"/v1/drills", "ListDrills"},
	{"/v1/conservation", "CheckConservation"}, {"/v1/parameters", "ListParameters"}, {"/v1/instruments", "ListInstruments"}, {"/v1/calendars/{year}", "GetCalendar"},

	{"/v1/bulletins", "ListBulletins"}, {"/v1/bulletins/{day}", "GetBulletin"}, {"/v1/settlements/{day}", "GetSettlement"}, {"/v1/sessions/{session}", "GetSession"},
	{"/v1/years/{year}/totals", "GetYearTotals"}, {"/v1/years/{year}/volumes", "ListVolumes"}, {"/v1/trades/{day}", "ListTrades"},
	{"/v1/orders", "ListOrders"}, {"/v1/orders/{party}/{reference}", "GetOrder"},

	{"/v1/years/{year}/obligation", "GetYearObligation"}, {"/v1/years/{year}/regions", "ListRegionObligations"}, {"/v1/years/{year}/obligations", "ListObligations"},
	{"/v1/years/{year}/verifications", "ListVerifications"}, {"/v1/years/{year}/risks", "ListRisks"}, {"/v1/years/{year}/penalties/{entity}", "GetPenalty"},
	{"/v1/allocations/{entity}/{instrument}", "GetAllocation"}, {"/v1/lots", "ListLots"}, {"/v1/applications", "ListApplications"}, {"/v1/carry-over/{entity}", "GetCarryOver"},
	{"/v1/voluntary-cancellations", "ListVoluntaryCancellations"},

	{"/v1/ccer/batches", "ListReductions"}, {"/v1/ccer/holdings", "ListReductionHoldings"}, {"/v1/ccer/cancellations", "ListCancellations"},

	{"/v1/parties", "ListParties"}, {"/v1/parties/{id}", "GetParty"}, {"/v1/holdings", "ListHoldings"}, {"/v1/money", "ListMoney"},
	{"/v1/pledges", "ListPledges"}, {"/v1/freezes", "ListFreezes"}, {"/v1/prepared", "ListPrepared"}, {"/v1/reads", "ListReads"},

	{"/v1/receipts/{id}", "GetReceipt"}, {"/v1/transactions/{id}", "GetTransaction"}, {"/v1/proofs/{id}", "GetProof"},
	{"/v1/state-proofs/{party}", "GetStateProof"}, {"/v1/statements/{party}", "ListStatement"},
}
