package pitfall

import "carbonledger/tx"

// Typical values are round assumptions, meant to catch a misplaced decimal point. Intensities are direct emissions for
// a tonne of iron, clinker or metal; margins are for a megawatt-hour.
var (
	typicalIntensity = map[tx.Sector]figure{
		tx.Steel:     decimal("1.2", Text{EN: "a typical intensity of steel", ZH: "钢铁行业典型排放强度"}),
		tx.Cement:    decimal("0.8", Text{EN: "a typical intensity of cement", ZH: "水泥行业典型排放强度"}),
		tx.Aluminium: decimal("1.6", Text{EN: "a typical intensity of aluminium", ZH: "铝冶炼行业典型排放强度"}),
	}
	typicalOperatingMargin = decimal("0.85", Text{EN: "a typical one", ZH: "典型值"})
	typicalBuildMargin     = decimal("0.25", Text{EN: "a typical one", ZH: "典型值"})

	ofTypicalFactors = tolerance{unusual: 2, gross: 3}
	ofEarlierFactors = tolerance{unusual: 1.2, gross: 2}
	// Build margins differ widely between grids and years.
	ofBuildMargins = tolerance{unusual: 5, gross: 6}
)

func (f *slipFinder) checkFactors(op *tx.Operation) {
	if o := op.GetFixBalance(); o.GetGiven() {
		f.balancePoint(o.Year, o.Sector, o.Point)
	}
	if o := op.GetCorrectBalance(); o.GetGiven() {
		f.balancePoint(o.Year, o.Sector, o.Point)
	}
	if o := op.GetSetGridFactor(); o != nil {
		f.gridFactor(o)
	}
}

// factor compares with the typical value, and then with the earlier ones that were not slips themselves.
func (f *slipFinder) factor(value, typical figure, earlier []figure, ofTypical, ofEarlier tolerance) {
	if f.compare(value, ofTypical, typical) {
		return
	}
	var sound []figure
	for _, e := range earlier {
		if e.factor(typical) < ofTypical.gross {
			sound = append(sound, e)
		}
	}
	f.compare(value, ofEarlier, sound...)
}

func valueOfYear(digits string, year tx.Year) figure {
	return decimal(digits, textf("the value for %d", "%d年度数值", year))
}

func (f *slipFinder) balancePoint(year tx.Year, sector tx.Sector, point string) {
	var earlier []figure
	for _, y := range []tx.Year{year, year - 1} {
		p := find(f.balancePoints(y), func(p tx.BalancePoint) bool { return p.Sector == sector })
		earlier = append(earlier, valueOfYear(p.Point, y))
	}
	value := decimal(point, textf("Balance point for %d", "%d年度平衡值", year))
	f.factor(value, typicalIntensity[sector], earlier, ofTypicalFactors, ofEarlierFactors)
}

func (f *slipFinder) gridFactor(o *tx.SetGridFactor) {
	var operating, build []figure
	for _, g := range f.gridFactors() {
		if g.Grid == o.Grid {
			operating, build = append(operating, valueOfYear(g.OperatingMargin, g.Year)), append(build, valueOfYear(g.BuildMargin, g.Year))
		}
	}
	f.factor(decimal(o.OperatingMargin, textf("Operating margin of %s", "%s电网电量边际排放因子", o.Grid)),
		typicalOperatingMargin, operating, ofTypicalFactors, ofEarlierFactors)
	f.factor(decimal(o.BuildMargin, textf("Build margin of %s", "%s电网容量边际排放因子", o.Grid)),
		typicalBuildMargin, build, ofBuildMargins, ofBuildMargins)
}
