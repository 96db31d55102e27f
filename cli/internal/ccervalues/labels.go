package ccervalues

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/emissionname"
	"carbonledger/internal/bilingual"
)

// InputLabel names an input of a methodology, or of an item such as fuels[1].amount. An unknown one keeps its identifier.
func InputLabel(l bilingual.Language, name string) string {
	if m := itemName.FindStringSubmatch(name); m != nil {
		return l.T("%v%v：%v", "%v %v: %v", InputLabel(l, m[1]), m[2], InputLabel(l, m[3]))
	}
	return cmp.Or(inputLabels[name].In(l), name)
}

var stepLabels = map[string]bilingual.Text{
	"exported":  bilingual.Pair("计入的上网电量", "Exports counted"),
	"imported":  bilingual.Pair("计入的下网电量", "Imports counted"),
	"net":       bilingual.Pair("净上网电量", "Net electricity"),
	"factor":    bilingual.Pair("组合边际排放因子", "Combined margin"),
	"baseline":  bilingual.Pair("基准线排放量", "Baseline emissions"),
	"project":   bilingual.Pair("项目排放量", "Project emissions"),
	"reduction": bilingual.Pair("减排量（取整前）", "Reduction before rounding"),
	"measured":  bilingual.Pair("实测甲烷量", "Methane measured"),
	"derived":   bilingual.Pair("按供能量反推的甲烷量", "Methane derived from the output"),
	"methane":   bilingual.Pair("计入的甲烷量", "Methane counted"),
	"renewable": bilingual.Pair("可再生能源制氢量", "Renewable hydrogen"),
}

// StepLabel names a step of a methodology.
func StepLabel(l bilingual.Language, name string) string { return cmp.Or(stepLabels[name].In(l), name) }

// InputUnit words a methodology's unit. A pure number has none.
func InputUnit(l bilingual.Language, unit string) string {
	if unit == "" || unit == "1" {
		return ""
	}
	alternatives := strings.Split(unit, " or ")
	for i := range alternatives {
		terms := strings.Split(alternatives[i], "/")
		for k, term := range terms {
			terms[k] = cmp.Or(moreUnits[term], emissionname.Unit(term))
		}
		alternatives[i] = strings.Join(terms, "/")
	}
	return l.T(strings.Join(alternatives, "或"), unit)
}

// FactWord words the value of a fact.
func FactWord(l bilingual.Language, value string) string {
	return l.T(cmp.Or(factWords[value], value), value)
}

var factWords = map[string]string{
	"yes": "是", "no": "否", "underground, working": "在产井工煤矿", "flameless oxidation": "无焰氧化",
	"power": "发电", "heat": "供热", "heat and power": "热电联产", "protection": "防护林", "special use": "特种用途林",
	"timber": "用材林", "bare tidal flat": "无植被潮滩", "pond given up": "退养的养殖塘", "economic forest": "经济林",
	"greening of roads, towns, villages, mines": "通道、城镇、村庄或矿区绿化",
}

// inputLabels name what the bundled methodologies ask for. A methodology on the ledger has no labels.
var inputLabels = map[string]bilingual.Text{
	"exported_uncalibrated_mwh":  bilingual.Pair("未校准期间上网电量", "Exported, meter not calibrated"),
	"imported_uncalibrated_mwh":  bilingual.Pair("未校准期间下网电量", "Imported, meter not calibrated"),
	"degree_days_change_percent": bilingual.Pair("度日数变化率", "Change of degree days"),

	"exported_mwh":         bilingual.Pair("上网电量", "Electricity exported"),
	"imported_mwh":         bilingual.Pair("下网电量", "Electricity imported"),
	"meter_error":          bilingual.Pair("电表最大允许误差", "Error of the meter"),
	"capacity_mw":          bilingual.Pair("装机容量", "Installed capacity"),
	"distance_km":          bilingual.Pair("离岸距离", "Distance from the coast"),
	"depth_m":              bilingual.Pair("水深", "Water depth"),
	"metered_alone":        bilingual.Pair("单独计量", "Metered separately"),
	"fuels":                bilingual.Pair("化石燃料", "Fossil fuels"),
	"fuel":                 bilingual.Pair("燃料名称", "Fuel"),
	"amount":               bilingual.Pair("消耗量", "Amount burnt"),
	"uncalibrated":         bilingual.Pair("未校准期间消耗量", "Burnt, meter not calibrated"),
	"error":                bilingual.Pair("计量最大允许误差", "Error of the fuel meter"),
	"ncv":                  bilingual.Pair("低位发热量", "Net calorific value"),
	"carbon":               bilingual.Pair("单位热值含碳量", "Carbon content"),
	"oxidation":            bilingual.Pair("碳氧化率", "Share oxidised"),
	"methane_m3":           bilingual.Pair("甲烷体积", "Methane volume"),
	"heat_gj":              bilingual.Pair("供热量", "Heat delivered"),
	"consumed_mwh":         bilingual.Pair("项目耗电量", "Electricity consumed"),
	"loss":                 bilingual.Pair("电网线损率", "Line loss"),
	"conversion":           bilingual.Pair("转换效率", "Conversion efficiency"),
	"capacity_m3_per_hour": bilingual.Pair("额定处理气量", "Rated gas flow"),
	"methane_percent":      bilingual.Pair("甲烷体积浓度", "Methane concentration"),
	"inlet_m3_per_hour":    bilingual.Pair("进气流量", "Inlet flow"),
	"pumps_m3_per_hour":    bilingual.Pair("抽采泵流量", "Flow of the drainage pumps"),
	"mine":                 bilingual.Pair("煤矿类型", "Kind of mine"),
	"technology":           bilingual.Pair("技术类型", "Technology"),
	"use":                  bilingual.Pair("利用方式", "Use of the heat"),
	"diluted":              bilingual.Pair("人为稀释", "Diluted on purpose"),
	"biomass":              bilingual.Pair("生物质碳储量变化", "Carbon change in biomass"),
	"dead":                 bilingual.Pair("死有机质碳储量变化", "Carbon change in dead matter"),
	"soil":                 bilingual.Pair("土壤碳储量变化", "Carbon change in soil"),
	"fire":                 bilingual.Pair("火灾排放量", "Emissions of fires"),
	"earlier":              bilingual.Pair("原有植被碳储量变化", "Carbon change in earlier plants"),
	"risk":                 bilingual.Pair("非持久性风险扣减量", "Deduction for risk"),
	"area_ha":              bilingual.Pair("项目面积", "Area"),
	"years_without_forest": bilingual.Pair("无林年数", "Years without forest"),
	"plot_m2":              bilingual.Pair("地块连续面积", "Connected plot size"),
	"cleared_percent":      bilingual.Pair("清除植被面积比例", "Share cleared"),
	"wetland":              bilingual.Pair("属于湿地", "Wetland"),
	"kind":                 bilingual.Pair("林种", "Kind of forest"),
	"title":                bilingual.Pair("权属清晰", "Title documented"),
	"site":                 bilingual.Pair("地块类型", "Kind of site"),
	"biomass_c":            bilingual.Pair("生物质固碳量", "Carbon gained in biomass"),
	"soil_c":               bilingual.Pair("土壤固碳量", "Carbon gained in soil"),
	"methane":              bilingual.Pair("甲烷排放量", "Methane emitted"),
	"nitrous":              bilingual.Pair("氧化亚氮排放量", "Nitrous oxide emitted"),
	"expected_t":           bilingual.Pair("预计年减排量", "Expected yearly reduction"),
	"hydrogen_t":           bilingual.Pair("氢气销售量", "Hydrogen sold"),
	"own_mwh":              bilingual.Pair("自有可再生能源电量", "Own renewable electricity"),
	"grid_mwh":             bilingual.Pair("电网供电量", "Electricity from the grid"),
	"hydrogen_factor":      bilingual.Pair("制氢基准排放因子", "Baseline factor of hydrogen"),
	"new":                  bilingual.Pair("新建项目", "New plant"),
	"one_legal_person":     bilingual.Pair("属于同一法人", "One legal person"),
	"before":               bilingual.Pair("基准线排放量", "Baseline emissions"),
	"after":                bilingual.Pair("项目排放量", "Project emissions"),
	"refrigerant":          bilingual.Pair("制冷剂逸散排放量", "Refrigerant lost"),
	"floor_m2":             bilingual.Pair("建筑面积", "Floor area"),
	"baseline_months":      bilingual.Pair("基准期月数", "Months of the baseline"),
	"hours_in_least_month": bilingual.Pair("单月最少使用时长", "Hours of use in the lowest month"),
	"tonnes":               bilingual.Pair("减排量", "Reduction"),

	"om":            bilingual.Pair("电量边际排放因子", "Operating margin"),
	"bm":            bilingual.Pair("容量边际排放因子", "Build margin"),
	"om_weight":     bilingual.Pair("电量边际权重", "Weight of the operating margin"),
	"bm_weight":     bilingual.Pair("容量边际权重", "Weight of the build margin"),
	"density":       bilingual.Pair("甲烷密度", "Density of methane"),
	"gwp":           bilingual.Pair("全球增温潜势", "Global warming potential"),
	"efficiency":    bilingual.Pair("甲烷销毁率", "Share of methane destroyed"),
	"oxidiser":      bilingual.Pair("氧化装置能效", "Efficiency of the oxidiser"),
	"heating_value": bilingual.Pair("甲烷热值", "Heating value of methane"),
	"heat_factor":   bilingual.Pair("供热排放因子", "Emission factor of heat"),
	"burnt_factor":  bilingual.Pair("甲烷燃烧排放因子", "Emission factor of burnt methane"),
}

// moreUnits are the terms of the methodologies' units.
var moreUnits = map[string]string{
	"km": "千米", "m2": "平方米", "m3": "立方米", "ha": "公顷",
	"tCO2e": "吨二氧化碳当量", "tH2": "吨氢", "tCH4": "吨甲烷", "years": "年", "months": "个月",
}
