// Package yearplay invents the data year 2025 of many firms, from fuel to surrender, for "demo --scenario emissions".
package yearplay

import (
	"context"
	"crypto/sha256"
	"fmt"
	"math/big"
	"math/rand/v2"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/localnet"
	"carbonledger/cli/scenario"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

const (
	dataYear   tx.Year = 2025
	instrument         = "CEA25"
	firstDay   tx.Day  = 2024_10_28
	// bannedBody verifies the firms of the last province, and is banned before its results are confirmed.
	bannedBody = "body-4"
)

// The firms with a story. All are power plants.
const (
	objector = iota // the verifier raises its coal, and its objection is upheld
	smallest        // stays below the threshold of 26,000 t
	careless        // files heat for a condensing unit, and corrects it after a finding
	debtor          // surrenders too little, and is fined
)

type firm struct {
	id, province string
	plant        emissionsample.Plant
	lastYear     tx.Tonnes
	// What the ledger should compute. The intensity is compared over output.
	emitted, allocated, surrendered tx.Tonnes
	output, compared                big.Rat
}

// Year is an invented data year.
type Year struct {
	edition   *edition.Edition
	seed      uint64
	firms     []*firm
	provinces []string
	points    map[tx.Sector]string
	keys      map[string][]tx.PrivateKey
	// Genesis has the institutions.
	Genesis localnet.Options
}

// New invents a year of so many firms, at least 24. Their sectors have about the national market's shares.
func New(seed uint64, firms int) (*Year, error) {
	content, err := editionfile.Build(editionfile.Bundled(), dataYear)
	if err != nil {
		return nil, err
	}
	e, err := edition.Compile(content)
	if err != nil {
		return nil, err
	}
	y := &Year{edition: e, seed: seed, points: map[tx.Sector]string{}, keys: map[string][]tx.PrivateKey{}}
	y.Genesis = localnet.Options{
		Start: firstDay.Start(), FreeTransfers: true, Instruments: []tx.Instrument{{Code: instrument, Vintage: dataYear, ReferencePrice: 70_00}},
		Parameters: []tx.SetParameter{{Name: "obligation.deadline.2025", From: firstDay, Value: "2026-12-31"}},
	}
	y.found(scenario.Ministry, "Ministry", tx.Ministry, "", 2)
	y.found(scenario.Registry, "Registry", tx.Registry, "", 2)
	y.found(scenario.Auditor, "Auditor", tx.Auditor, "", 2)
	y.found(scenario.Timekeeper, "Timekeeper", tx.Timekeeper, "", 1)
	for i := 1; i <= 4; i++ {
		y.found(fmt.Sprint("body-", i), fmt.Sprint("Verification body ", i), tx.VerificationBody, "", 3)
	}
	for i := 1; i <= min(30, firms/8); i++ {
		id := fmt.Sprintf("province-%02d", i)
		y.provinces = append(y.provinces, id)
		y.found(id, fmt.Sprint("Province ", i), tx.RegionDepartment, "", 2)
		y.found(cityOf(id), fmt.Sprint("City of province ", i), tx.CityDepartment, id, 2)
	}
	r := rand.New(rand.NewPCG(seed, 37))
	for i := range firms {
		plant := emissionsample.Plant{ID: "main", Sector: tx.Power, Size: 50 + r.Int64N(1000), Excess: r.Int64N(71)}
		switch place := i * 100 / firms; {
		case i >= firms-2 || place >= 97:
			plant.Sector = tx.Aluminium
		case i >= firms-4 || place >= 90:
			plant.Sector = tx.Steel
		case place >= 63:
			plant.Sector = tx.Cement
		case i == smallest:
			plant.Size = 5
		case i == debtor:
			plant.Size, plant.Excess = 600, 100
		}
		f := &firm{id: fmt.Sprintf("firm-%04d", i+1), province: y.provinces[i%len(y.provinces)], plant: plant, lastYear: roughly(plant)}
		y.firms, y.keys[f.id] = append(y.firms, f), []tx.PrivateKey{y.key(f.id, 0)}
	}
	return y, nil
}

func cityOf(province string) string { return "city" + province[len("province"):] }

// key derives a key from the seed. Anybody can, so it is good for a demo only.
func (y *Year) key(party string, person int) tx.PrivateKey {
	secret := sha256.Sum256(fmt.Append(nil, "emissions demo ", y.seed, " ", party, " ", person))
	key, err := tx.NewPrivateKey(tx.Ed25519, secret[:])
	if err != nil {
		panic(err) // any 32 bytes are an Ed25519 key
	}
	return key
}

func (y *Year) found(id, name string, role tx.Role, region string, persons int) {
	for person := range persons {
		y.keys[id] = append(y.keys[id], y.key(id, person))
	}
	y.Genesis.Parties = append(y.Genesis.Parties, localnet.Party{ID: id, Name: name, Role: role, Region: region, Keys: y.keys[id]})
}

// AuditorKey returns a key of the party scenario.Auditor.
func (y *Year) AuditorKey() tx.PrivateKey { return y.keys[scenario.Auditor][0] }

// Rows compares the ledger with the expected figures, after all steps.
func (y *Year) Rows(ctx context.Context, auditor *api.Client) (rows []scenario.Row, err error) {
	compare := func(name string, want, have int64) {
		rows = append(rows, scenario.Row{Name: name, Published: amount.Grouped(want), Ledger: amount.Grouped(have), Equal: want == have})
	}
	var emitted, allocated, surrendered, complete int64
	for _, f := range y.firms {
		emitted, allocated, surrendered = emitted+int64(f.emitted), allocated+int64(f.allocated), surrendered+int64(f.surrendered)
		if f.surrendered == f.emitted {
			complete++
		}
	}
	client := emissions.NewEmissionsClient(auditor.Conn())
	firms, err := paging.All(func(cursor string) ([]tx.EmissionProgress, api.Page, error) {
		out, err := client.ListEmissionProgress(ctx, &emissions.ListEmissionProgressRequest{Year: dataYear, Cursor: cursor})
		return out.GetFirms(), out.GetPage(), err
	})
	if err != nil {
		return nil, err
	}
	var done, months, below int64
	for _, p := range firms {
		months += int64(p.MonthsFiled)
		done += count(p.Next == "done")
		below += count(p.Verified < 26_000)
	}
	compare("firms finally allocated", int64(len(y.firms)), done)
	compare("months filed", 12*int64(len(y.firms)), months)
	compare("firms below 26,000 t", 1, below)
	total, err := auditor.GetYearObligation(ctx, &api.GetYearObligationRequest{Year: dataYear})
	if err != nil {
		return nil, err
	}
	compare("verified emissions, t", emitted, int64(total.Obligation.Due))
	compare("allowances, t", allocated, int64(total.Obligation.Allocated))
	compare("surrendered, t", surrendered, int64(total.Obligation.Surrendered))
	compare("firms in compliance", complete, total.Obligation.Complete)
	points, err := client.ListBalancePoints(ctx, &emissions.ListBalancePointsRequest{Year: dataYear})
	if err != nil {
		return nil, err
	}
	for _, p := range points.Points {
		want := y.points[p.Sector]
		rows = append(rows, scenario.Row{Name: "balance point of " + edition.SectorName(p.Sector), Published: want, Ledger: p.Point, Equal: want == p.Point})
	}
	return rows, compareStories(ctx, client, y.firms[objector].id, compare)
}

func count(is bool) int64 {
	if is {
		return 1
	}
	return 0
}

func compareStories(ctx context.Context, client emissions.EmissionsClient, objecting string, compare func(string, int64, int64)) error {
	findings, err := client.ListFindings(ctx, &emissions.ListFindingsRequest{Year: dataYear})
	if err != nil {
		return err
	}
	compare("findings", 1, int64(len(findings.Findings)))
	bans, err := client.ListBodyBans(ctx, &emissions.ListBodyBansRequest{})
	if err != nil {
		return err
	}
	compare("banned bodies", 1, int64(len(bans.Bans)))
	year, err := client.GetEmissionYear(ctx, &emissions.GetEmissionYearRequest{Year: dataYear, Party: objecting})
	if err != nil {
		return err
	}
	compare("upheld objections", 1, count(year.Firm.Verifications[0].Objection.GetUpheld()))
	decisions, err := client.ListEnforcements(ctx, &emissions.ListEnforcementsRequest{})
	compare("fines", 1, int64(len(decisions.GetDecisions())))
	return err
}
