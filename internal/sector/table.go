package sector

import "carbonledger/tx"

// table has one row for each value of tx.Sector, in the order of their numbers. The names, the facility and the
// defaults of a released row are part of the protocol.
var table = []Sector{
	{
		ID: tx.Power, Chinese: "发电", Facility: "unit",
		Aliases:   "electricity 电力 火力发电 热电联产 4411 4412 4417",
		Pre:       Default{"2019-2024:70/100 2025-9999:50/100", "plans 国环规气候〔2024〕1号 and 〔2026〕1号, part 4"},
		Final:     Default{"2019-9999:200/100", "our choice: the benchmarks set no limit, and this one catches typing errors"},
		CarryBase: Default{"10000", "plan 国环规气候〔2024〕1号, annex 5"},
	},
	{
		ID: tx.Steel, Chinese: "钢铁", Facility: "enterprise", Aliases: "炼铁 炼钢 3110 3120",
		Pre: industryPre, Final: industryFinal, CarryBase: industryCarryBase,
	},
	{
		ID: tx.Cement, Chinese: "水泥", Facility: "line", Aliases: "水泥制造 3011",
		Pre: industryPre, Final: industryFinal, CarryBase: industryCarryBase,
	},
	{
		ID: tx.Aluminium, Chinese: "铝冶炼", Facility: "potline", Aliases: "aluminum 电解铝 3216",
		Pre: industryPre, Final: industryFinal, CarryBase: industryCarryBase,
	},
	{ID: tx.Petrochemicals, Chinese: "石化", Aliases: "petrochemical 石油化工 炼油 2511"},
	{ID: tx.Chemicals, Chinese: "化工", Aliases: "chemical"},
	{ID: tx.FlatGlass, Chinese: "平板玻璃", Aliases: "glass 玻璃 平板玻璃制造 3041"},
	{ID: tx.Copper, Chinese: "铜冶炼", Aliases: "3211"},
	{ID: tx.Paper, Chinese: "造纸", Aliases: "2211 2212 2221"},
	{ID: tx.Aviation, Chinese: "民航", Aliases: "civil-aviation civilaviation 民用航空 5611 5612 5631"},
}

const industryPlans = "plans 国环规气候〔2025〕2号 and 〔2026〕1号, part 4"

var (
	industryPre       = Default{"2025:70/100 2026-9999:50/100", industryPlans}
	industryFinal     = Default{"2019-2024:100/100 2025-9999:103/100", industryPlans + ": at most 3 % more than the emissions"}
	industryCarryBase = Default{"100000", "plan 国环规气候〔2025〕2号, part 6"}
)
