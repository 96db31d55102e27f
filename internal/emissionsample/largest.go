package emissionsample

import (
	"fmt"
	"strings"

	"carbonledger/tx"
)

// The ledger's limits for one firm.
const (
	MostFacilities = 50
	MostValues     = 400 // of a month
)

var (
	steelFuels = strings.Fields(`coke coking-coal other-washed-coal gangue slime petroleum-coke other-coal-products crude-oil
		fuel-oil gasoline diesel kerosene other-oil-products lng lpg coal-tar refinery-gas natural-gas blast-furnace-gas
		converter-gas coke-oven-gas other-gas anthracite bituminous lignite`)
	steelMaterials = strings.Fields(`limestone dolomite electrode ferronickel ferromolybdenum ferrosilicon silicomanganese
		pig-iron scrap tar`)
	steelProcesses = strings.Fields("ironmaking sintering coking pelletising converter electric")
)

// Works returns one of a large firm's steel enterprises, which are numbered from 0.
func Works(i int) Plant { return Plant{ID: fmt.Sprint("works-", i), Sector: tx.Steel, Size: 1000} }

// LargestMonth returns the month of a steel enterprise that takes the most computation: it has MostValues values in as
// many items as possible. It is not plausible, and so opens findings.
func (p Plant) LargestMonth(year tx.Year, month uint32) *tx.FileEvidence {
	o := &tx.FileEvidence{Year: year, Month: month, Facility: p.ID}
	facts, files := Values("method=measured rank=1"), []tx.FileDigest{File("e")}
	measure := func(field string, amount int) {
		value := fmt.Sprint(amount+len(o.Readings)+int(month), ".37")
		o.Readings = append(o.Readings, tx.Reading{Field: field, Value: value, Facts: facts, Files: files})
	}
	measure("crude_steel", 300_000)
	for _, fuel := range steelFuels {
		o.Readings = append(o.Readings, tx.Reading{Field: "fuels." + fuel + ".ncv_method", Value: "default"})
		measure("fuels."+fuel+".bought", 7000)
		measure("fuels."+fuel+".sold", 0)
	}
	for _, material := range steelMaterials {
		for _, role := range []string{"carbonate", "electrode", "carbon-material"} {
			measure("materials."+material+"/"+role+".amount", 100)
		}
	}
	for _, process := range steelProcesses {
		o.Readings = append(o.Readings, tx.Reading{Field: "processes." + process + ".capacity", Value: "401"})
		measure("processes."+process+".output", 300_000)
	}
	for i := 0; len(o.Readings) < MostValues; i++ {
		item := "processes." + steelProcesses[i/len(steelFuels)] + ".fuels." + steelFuels[i%len(steelFuels)]
		measure(item+".in", 1000)
		measure(item+".out", 0)
	}
	return o
}
