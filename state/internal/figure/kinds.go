package figure

import (
	"maps"
	"strings"
)

// The queries whose read rights apply to several kinds.
const (
	everything   = "GetTransaction"
	holdings     = "ListHoldings"
	credits      = "ListReductionHoldings"
	emissionData = "GetEmissionYear"
)

// withoutFigures names the other records that a reader may know, by the query that says who. A preview needs this to
// tell whether its result follows from what the reader may read. A record that is missing here is confidential.
var withoutFigures = map[string]string{
	public: `unified social credit code; governing parties; drill; refounding; public correction;
		money supply; supply of CCER; corrected obligation; part of an obligation; part of an allocation;
		origins of a successor; merged firm; search for early mergers;
		unsettled pre-allocation; search for unsettled pre-allocations; reversible cancellation; cut of a buyer;
		edition page; editions of a year; firms of a sector; firm of a sector; fields of a body;
		highest number of a CCER project; project of a facility; next project of a facility; compensation by project;
		compensation by deadline; sanction that the ministry signed;
		comment on a file; comments of a party on a file; issue of a product; message of a certificate centre;
		serial range; serial range by beneficiary; CCER bulletin; bulletin; last close;
		notice; number of notices; document number of a notice;
		unfinished market job; settlement in progress; scheduled sessions; market event; market feed;
		outage; number of outages, and catch-up; unreconciled day of a shut market;
		announced phase of a market; count of what vintages have used;` +
		// These are not public, but no result reveals them. Rules read only the keys that have signed, and only count
		// corrections. They reach the others, and a supply's sum of trading holdings, only through a confidential record.
		`key; corrections; supply; history of a balance point; validity of a bidding application;
		market at the start of version 4; units taken over by succession`,
	holdings: `holding brought forward; holding at the end of a year; net sales; carried over; carried over in a round;
		carry-over before a merger; corrections of version 3; lateness before a correction;
		surrendered of a vintage; cover of an obligation; correction of a carry-over; pledges and freezes to lift`,
	// The CCER registry reads the documents of CCER. A court learns what is sold from the shortfall of its freeze.
	"ListFreezes": `document; sold and undelivered units; last session that ended for a holding`,
	"ListOrders":  `envelope of a bid`,
	"GetSession":  `locks adopted from version 2`,
	credits:       `CCER of all batches`,
	emissionData: `summary of a month; partial verification; confirmed intensities; reports of a consultant;
		corrections before a transfer; seller of a facility`,
	everything: `money brought forward; use of a key limit; open things of a party; last changes of a key's rights;
		prepared transaction; last CCER trades; open and filled CCER orders of a day`,
}

// declarations returns the kinds by the names of their records.
func declarations() map[string]Kind {
	all := map[string]Kind{}
	for method, names := range withoutFigures {
		for name := range strings.SplitSeq(names, ";") {
			all[strings.Trim(name, " \t\n")] = Kind{method: method}
		}
	}
	groups := []map[string]Kind{accountKinds, assetKinds, complianceKinds, emissionKinds, marketKinds, ccerKinds}
	for _, kinds := range groups {
		maps.Copy(all, kinds)
	}
	return all
}
