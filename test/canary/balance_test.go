//go:build unix

package canary

import (
	"slices"

	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// balanceOfOneFirm fixes a point that rests on three kilns of the partner, and so is the partner's intensity.
func balanceOfOneFirm(n *network) {
	content, err := editionfile.Build(editionfile.Bundled(), dataYear)
	must(n.t, err)
	e, err := edition.Compile(content)
	must(n.t, err)
	n.send("registry+region", &tx.ChangeAccount{Party: partner, Sector: tx.Cement, Document: "S-1"})
	n.send(region, &tx.SetEnrolment{Entity: partner, Year: dataYear, City: "city-other", Document: "L-2"},
		&tx.CommissionBody{Entity: partner, Year: dataYear, Body: ownBody, Document: "C-3"})
	var facilities, months []any
	for _, id := range []string{"k1", "k2", "k3"} {
		kiln := emissionsample.Plant{ID: id, Sector: tx.Cement, Size: 600, Excess: 83}
		facility := kiln.Facility(dataYear)
		facility.Values[0].Value = "2024-12-01"
		facilities, months = append(facilities, facility), append(months, kiln.Month(dataYear, 12))
	}
	plan := emissionsample.Plan(dataYear, e.Parameters([]tx.Sector{tx.Cement}))
	report := emissionsample.Plant{ID: "k1", Sector: tx.Cement, Size: 600}.Report(dataYear)
	n.send(partner, slices.Concat(facilities, []any{plan}, months)...)
	n.send(region, &tx.CloseFinding{Entity: partner, Year: dataYear, Finding: 1, Text: "done"})
	n.send(partner, report)
	n.send(ownBody, &tx.SubmitVerification{Entity: partner, Year: dataYear, File: emissionsample.File("v.txt")})
	as := func(reader string) emissions.EmissionsClient {
		return emissions.NewEmissionsClient(n.Client(reader, n.Validators[0]).Conn())
	}
	ctx, ministry := n.t.Context(), as("ministry")
	progress, err := ministry.ListEmissionProgress(ctx, &emissions.ListEmissionProgressRequest{Year: dataYear, Party: partner})
	must(n.t, err)
	n.send(region, &tx.ConfirmVerification{Entity: partner, Year: dataYear, Tonnes: progress.Firms[0].Verified, Document: "V-2"})
	computed, err := ministry.ComputeBalancePoint(ctx, &emissions.ComputeBalancePointRequest{Year: dataYear, Sector: tx.Cement})
	if computed.GetPoint().GetLines() != 3 {
		n.t.Fatalf("the computed point is %v, %v", computed, err)
	}
	point := computed.Point.Point
	n.probe("ministry", &tx.FixBalance{Year: dataYear, Sector: tx.Cement, Point: "9", Document: "BP-1"})
	shown := n.observe(anonymous).showing(anonymous, point)
	n.send("ministry", &tx.FixBalance{Year: dataYear, Sector: tx.Cement, Point: point, Document: "BP-1"})
	// Neither a given point in its place nor the same point computed again publishes it.
	if n.version >= 3 {
		n.send("ministry", &tx.CorrectBalance{Year: dataYear, Sector: tx.Cement, Point: "0.9", Given: true, Document: "BP-2", Reason: "r"})
		shown = append(shown, n.observe(anonymous).showing(anonymous, point)...)
		n.send("ministry", &tx.CorrectBalance{Year: dataYear, Sector: tx.Cement, Point: point, Document: "BP-3", Reason: "r"})
	}
	if shown = append(shown, n.observe(anonymous).showing(anonymous, point)...); len(shown) > 0 {
		n.t.Errorf("anybody reads one firm's intensity from %v", shown)
	}
	if n.version >= 3 {
		previewsOfBalancePoint(n, point)
	}
	for reader, want := range map[string]string{
		"ministry": point, partner: point, region: point, "city": "", peer: "", otherRegion: "", "exchange": "",
	} {
		out, err := as(reader).ListBalancePoints(ctx, &emissions.ListBalancePointsRequest{Year: dataYear})
		if err != nil || out.Points[0].Point != want || slices.Contains(out.Page.Hidden, "point") != (want == "") {
			n.t.Errorf("%s reads %v, %v; want the point %q", reader, out, err, want)
		}
	}
}
