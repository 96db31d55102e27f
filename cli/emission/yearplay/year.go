// Package yearplay invents the data years 2025 and 2026 of many firms, from fuel to surrender, for
// "demo --scenario emissions".
package yearplay

import (
	"fmt"
	"math/big"
	"math/rand/v2"

	"carbonledger/cli/localnet"
	"carbonledger/cli/scenario"
	"carbonledger/internal/driver"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

const (
	firstYear tx.Year = 2025
	firstDay  tx.Day  = 2024_10_28
	// bannedBody verifies the firms of the last province, and is banned before its results are confirmed.
	bannedBody = "body-4"
	// One firm in so many also plays the second year, which keeps the run short.
	secondYearShare = 8
)

// The firms with a story. All are power plants.
const (
	objector = iota // the verifier raises its coal, and its objection is upheld
	smallest        // stays below the threshold of 26,000 t
	careless        // files heat for a condensing unit, and corrects it after a finding
	debtor          // surrenders too little, and is fined
	forger          // files too little coal, which is found after the close
	origin          // merges into the successor before the second surrender
	successor
)

// firm is one data year of a firm.
type firm struct {
	// index is the firm's place in the first year.
	index        int
	id, province string
	plant        emissionsample.Plant
	lastYear     tx.Tonnes
	// What the ledger should compute. The intensity is compared over output.
	emitted, allocated, surrendered tx.Tonnes
	output, compared                big.Rat
	// due and held are what its account owes for the year, and has received for it.
	due, held                 tx.Tonnes
	verifications, cutPercent uint32
}

// period is a data year.
type period struct {
	year       tx.Year
	instrument string
	edition    *edition.Edition
	firms      []*firm
	points     map[tx.Sector]string
	tables     uint32
}

// Year is an invented data year, with the year after it.
type Year struct {
	seed          uint64
	first, second period
	provinces     []string
	keys          map[string][]tx.PrivateKey
	// concealed is what the forger left out of the first year.
	concealed tx.Tonnes
	// Genesis has the institutions.
	Genesis localnet.Options
}

// New invents a year of so many firms, at least 24, and a second year of some of them. Their sectors have about the
// national market's shares.
func New(seed uint64, firms int) (*Year, error) {
	y := &Year{seed: seed, keys: map[string][]tx.PrivateKey{}, Genesis: localnet.Options{Start: firstDay.Start(), FreeTransfers: true}}
	for i, p := range []*period{&y.first, &y.second} {
		p.year, p.points = firstYear+tx.Year(i), map[tx.Sector]string{}
		p.instrument = fmt.Sprintf("CEA%d", p.year%100)
		content, err := editionfile.Build(editionfile.Bundled(), p.year)
		if err == nil {
			p.edition, err = edition.Compile(content)
		}
		if err != nil {
			return nil, err
		}
		y.Genesis.Instruments = append(y.Genesis.Instruments, tx.Instrument{Code: p.instrument, Vintage: p.year, ReferencePrice: 70_00})
		y.Genesis.Parameters = append(y.Genesis.Parameters, tx.SetParameter{
			Name: fmt.Sprintf("obligation.deadline.%d", p.year), From: firstDay, Value: fmt.Sprintf("%d-12-31", p.year+1),
		})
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
		id, province := fmt.Sprintf("firm-%04d", i+1), y.provinces[i%len(y.provinces)]
		y.keys[id] = []tx.PrivateKey{y.key(id, 0)}
		y.first.firms = append(y.first.firms, &firm{index: i, id: id, province: province, plant: plant, lastYear: roughly(plant)})
		if i <= successor || i%secondYearShare == 0 || i >= firms-4 {
			plant.Excess = max(0, plant.Excess-5)
			y.second.firms = append(y.second.firms, &firm{index: i, id: id, province: province, plant: plant})
		}
	}
	return y, nil
}

func cityOf(province string) string { return "city" + province[len("province"):] }

// key derives a key from the seed. Anybody can, so it is good for a demo only.
func (y *Year) key(party string, person int) tx.PrivateKey {
	return driver.Key(fmt.Sprint("emissions demo ", y.seed, " ", party, " ", person))
}

func (y *Year) found(id, name string, role tx.Role, region string, persons int) {
	for person := range persons {
		y.keys[id] = append(y.keys[id], y.key(id, person))
	}
	y.Genesis.Parties = append(y.Genesis.Parties, localnet.Party{ID: id, Name: name, Role: role, Region: region, Keys: y.keys[id]})
}

// AuditorKey returns a key of the party scenario.Auditor.
func (y *Year) AuditorKey() tx.PrivateKey { return y.keys[scenario.Auditor][0] }

// Keys returns the keys of a party, or nil.
func (y *Year) Keys(party string) []tx.PrivateKey { return y.keys[party] }
