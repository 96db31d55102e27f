//go:build unix

package canary

import (
	"carbonledger/cli/localnet"
	"carbonledger/internal/methodfile"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// cosignersForesee follows the main history. A party that must agree gets a verdict before the others have signed,
// wherever the result follows from what it may read.
func cosignersForesee(n *network) {
	const registry = "ccer-registry"
	n.foresees(region, "registry",
		&tx.IssueAllowances{To: partner, Instrument: scarce, Tonnes: 5, Document: "A-9", Stage: tx.Adjustment,
			TableSha256: someHash})
	n.foresees(region, "registry", n.issueOfTable(1))
	n.foresees(region, "registry", &tx.ForceSurrender{Entity: partner, Year: year, Document: "E-9"})
	n.foresees(region, region,
		&tx.CorrectEmissions{Entity: partner, Year: year, Tonnes: 80_000, ReportSha256: someHash, Document: "C-9",
			Reason: "slip"})

	// A merger also moves money and orders, so the province needs a signature of the registry.
	n.openFirm("late", 98)
	merge := &tx.MergeAccounts{From: "late", To: peer, Document: "M-9"}
	n.foresees(region+"+registry", "registry", merge)
	for reader, signers := range map[string][]string{region: {region}, otherRegion: {otherRegion, region, "registry"}} {
		var keys []tx.PrivateKey
		for _, party := range signers {
			keys = append(keys, n.parties[party].Keys[0])
		}
		got := n.preview(n.token(reader), 0, n.dryRun(draft("registry", merge), keys...))
		if got.Verdict != preview.NotChecked {
			n.t.Errorf("%s reads of a merger that %v have signed: %v", reader, signers, got)
		}
	}
	merger := n.dryRun(draft("registry", merge),
		append(n.parties["registry"].Keys, n.parties[region].Keys[0])...)
	got := n.preview(n.token(region), 0, merger)
	n.checkPart("a merger", region, got, n.preview(n.token("auditor"), 0, merger))
	if len(got.Changes) == 0 {
		n.t.Errorf("the province reads of a merger: %v", got)
	}

	n.send(canary, &tx.ApplyBidding{Session: "S-4", Instrument: instrument, Tonnes: 200_000, Mode: tx.UniformPrice})
	amendment := &tx.AmendBidding{Session: "S-4", Tonnes: 150_000, Document: "T-9", Reason: "slip"}
	n.foresees("exchange", "exchange", amendment)
	n.foresees(canary, "exchange", amendment)
	head, err := n.client.Head(n.t.Context())
	must(n.t, err)
	n.send("exchange", &tx.ScheduleBidding{Session: "S-4", Day: workingDay(head.Day, 10), From: 13 * 60, Until: 14 * 60})
	n.foresees("exchange", "exchange", amendment)

	n.foresees("market-regulator", "market-regulator", &tx.ApproveBody{Body: ownBody, Field: "energy", Document: "A-9"})
	n.foresees(registry, "market-regulator", &tx.ApproveBody{Body: ownBody, Field: "energy", Document: "A-9"})
	n.foresees(registry, registry, &tx.RevokeProject{Project: 1, Document: "S-8"})
	n.foresees(registry, registry, &tx.OrderCompensation{Project: 1, Tonnes: 9, Deadline: head.Day, Document: "S-9"})
	m, err := methodfile.Bundled().Find("CCER-07-001")
	must(n.t, err)
	// A project that is not registered yet counts against the limits of both owners.
	n.send(peer, &tx.PublishProject{
		Name: "Bridge", Methodology: m.Code, Version: m.Version, Facility: "F-2", Region: region, Body: "verifier",
		DesignSha256: someHash,
		Built:        2021_01_01, CreditingFrom: 2022_01_01, CreditingUntil: 2030_12_31,
	})
	transfer := &tx.TransferProject{Project: 2, From: peer, To: canary, Document: "O-9", Reason: "sale"}
	n.foresees(peer, peer, transfer)
	n.foresees(canary, peer, transfer)
	n.foresees(partner, partner, &tx.TransferProject{Project: 1, From: partner, To: peer, Document: "O-8", Reason: "sale"})
	n.send(partner, &tx.EndProject{Project: 1, Document: "E-9"})
	n.foresees(partner, partner, &tx.ReopenProject{Project: 1, Document: "R-9", Reason: "slip"})
}

func workingDay(day tx.Day, later int) tx.Day {
	for ; later > 0 || day.Weekday()%6 == 0; later-- {
		day = day.Next()
	}
	return day
}

func (n *network) openFirm(id string, number byte) {
	firm := localnet.Party{ID: id, Role: tx.KeyEmittingEntity, Keys: []tx.PrivateKey{mustKey(n, number)}}
	proven, err := tx.ProveKey(n.domain, id, firm.Keys[0])
	must(n.t, err)
	n.send("registry", &tx.OpenAccount{
		Id: id, Role: firm.Role, Name: id, Region: region, USCC: tx.PracticeUSCC(int(number)), Keys: []tx.ProvenKey{proven},
	})
	n.parties[id] = firm
}

func (n *network) issueOfTable(number uint32) *tx.IssueTable {
	out, err := emissions.NewEmissionsClient(n.client.Conn()).ListAllocationTables(n.t.Context(),
		&emissions.ListAllocationTablesRequest{Year: dataYear, Table: number})
	must(n.t, err)
	return &tx.IssueTable{Year: dataYear, Table: number, TableSha256: out.Tables[0].Sha256}
}

// previewsOfBalancePoint follows the fixing of a confidential point. The company's province gets the verdict on a table
// that rests on it, and another province cannot try values.
func previewsOfBalancePoint(n *network, point string) {
	n.send(region, &tx.DrawTable{Year: dataYear, Stage: tx.FinalAllocation, Entries: []tx.TableEntry{{Entity: partner}},
		Document: "T-2"})
	n.foresees(region, "registry", n.issueOfTable(2))
	for _, guess := range []string{point, "0.5"} {
		body := draft("ministry", &tx.CorrectBalance{Year: dataYear, Sector: tx.Cement, Point: guess,
			Document: "B", Reason: "r"})
		out := n.preview(n.token(otherRegion), 1, n.dryRun(body, n.parties[otherRegion].Keys[0]))
		if out.Verdict != preview.NotChecked {
			n.t.Errorf("another province tries the point %s: %v", guess, out)
		}
	}
}

// shortForcedSurrender takes more than a company has. That ends its sell orders, which its province may not read. They
// matter only if they lock units, and the province does read whether any are locked.
func shortForcedSurrender(n *network) {
	n.openFirm("short", 97)
	n.send("verifier", &tx.RecordVerification{Entity: "short", Year: year, Tonnes: 900, ReportSha256: someHash})
	n.send(region, &tx.SetObligation{Entity: "short", Year: year, Tonnes: 900})
	n.send("registry+region",
		&tx.IssueAllowances{To: "short", Instrument: scarce, Tonnes: 500, Document: "A-8", Stage: tx.FinalAllocation,
			TableSha256: someHash})
	n.send("bank", &tx.Deposit{Party: "short", Amount: 1e6})
	n.send("short", &tx.MoveHolding{Instrument: scarce, Tonnes: 500, To: tx.TradingAvailable})
	head, err := n.client.Head(n.t.Context())
	must(n.t, err)
	order := func(side tx.Side, price tx.Fen) any {
		return &tx.PlaceOrder{Reference: side.String(), Day: head.Day, Instrument: scarce, Side: side, Price: price,
			Tonnes: 10}
	}
	force := &tx.ForceSurrender{Entity: "short", Year: year, Document: "E-8"}
	n.foresees(region, "registry", force)
	n.send("short", order(tx.Buy, 79_00))
	n.foresees(region, "registry", force)
	n.send("short", order(tx.Sell, 81_00))
	held, err := n.Client(region, n.Validators[0]).ListHoldings(n.t.Context(), &api.ListHoldingsRequest{Party: "short"})
	must(n.t, err)
	out := n.preview(n.token(region), 0, n.dryRun(draft("registry", force), n.parties[region].Keys[0]))
	if held.Holdings[0].Locked != 10 || out.Verdict != preview.NotChecked {
		n.t.Errorf("with %v, the province reads %v", held.Holdings, out)
	}
}
