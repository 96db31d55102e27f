package signed

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/tx"
)

// monitored names a value of a project. An input that this program does not know keeps its identifier.
func (r *Reader) monitored(s scope, v tx.MonitoredValue) field {
	f := field{label: r.input(v.Name), value: FactWord(r.Language, v.Value)}
	for _, in := range slices.Concat(s.methodology.GetInputs(), s.methodology.GetLimits().GetSizes()) {
		if in.Name == v.Name && in.List == s.list {
			f.value = r.withUnit(f.value, cmp.Or(in.Unit, ccerview.Range(s.methodology, &in).Unit))
			break
		}
	}
	return f
}

func (r *Reader) input(name string) string { return InputLabel(r.Language, name) }

// accepted words the findings that a review accepts, which are names of a methodology's checks.
func (r *Reader) accepted(s scope, names string) string {
	lines := strings.Split(names, ",")
	for i, name := range lines {
		lines[i] = cmp.Or(ledgerFindings[strings.TrimSpace(name)].In(r.Language), name)
		for _, c := range s.methodology.GetLimits().GetChecks() {
			if c.Name == strings.TrimSpace(name) {
				lines[i] = cmp.Or(r.T(identifier.ReplaceAllStringFunc(c.ChineseText, r.input), c.Text), name)
			}
		}
	}
	return strings.Join(lines, "\n")
}

var identifier = regexp.MustCompile(`\w+`)

var grids = map[string]string{
	"north": "华北", "northeast": "东北", "east": "华东", "central": "华中",
	"northwest": "西北", "south": "南方", "southwest": "西南",
}

var factWords = map[string]string{
	"yes": "是", "no": "否", "underground, working": "在产井工煤矿", "flameless oxidation": "无焰氧化",
	"power": "发电", "heat": "供热", "heat and power": "热电联产", "protection": "防护林", "special use": "特种用途林",
	"timber": "用材林", "bare tidal flat": "无植被潮滩", "pond given up": "退养的养殖塘", "economic forest": "经济林",
	"greening of roads, towns, villages, mines": "通道、城镇、村庄或矿区绿化",
}

// inputs name what the bundled methodologies ask for. A methodology on the ledger has no labels.
var inputs = map[string]page.Text{
	"exported_uncalibrated_mwh":  text("未校准期间上网电量", "Exported, meter not calibrated"),
	"imported_uncalibrated_mwh":  text("未校准期间下网电量", "Imported, meter not calibrated"),
	"degree_days_change_percent": text("度日数变化率", "Change of degree days"),

	"exported_mwh":         text("上网电量", "Electricity exported"),
	"imported_mwh":         text("下网电量", "Electricity imported"),
	"meter_error":          text("电表最大允许误差", "Error of the meter"),
	"capacity_mw":          text("装机容量", "Installed capacity"),
	"distance_km":          text("离岸距离", "Distance from the coast"),
	"depth_m":              text("水深", "Water depth"),
	"metered_alone":        text("单独计量", "Metered separately"),
	"fuels":                text("化石燃料", "Fossil fuels"),
	"fuel":                 text("燃料名称", "Fuel"),
	"amount":               text("消耗量", "Amount burnt"),
	"uncalibrated":         text("未校准期间消耗量", "Burnt, meter not calibrated"),
	"error":                text("计量最大允许误差", "Error of the fuel meter"),
	"ncv":                  text("低位发热量", "Net calorific value"),
	"carbon":               text("单位热值含碳量", "Carbon content"),
	"oxidation":            text("碳氧化率", "Share oxidised"),
	"methane_m3":           text("甲烷体积", "Methane volume"),
	"heat_gj":              text("供热量", "Heat delivered"),
	"consumed_mwh":         text("项目耗电量", "Electricity consumed"),
	"loss":                 text("电网线损率", "Line loss"),
	"conversion":           text("转换效率", "Conversion efficiency"),
	"capacity_m3_per_hour": text("额定处理气量", "Rated gas flow"),
	"methane_percent":      text("甲烷体积浓度", "Methane concentration"),
	"inlet_m3_per_hour":    text("进气流量", "Inlet flow"),
	"pumps_m3_per_hour":    text("抽采泵流量", "Flow of the drainage pumps"),
	"mine":                 text("煤矿类型", "Kind of mine"),
	"technology":           text("技术类型", "Technology"),
	"use":                  text("利用方式", "Use of the heat"),
	"diluted":              text("人为稀释", "Diluted on purpose"),
	"biomass":              text("生物质碳储量变化", "Carbon change in biomass"),
	"dead":                 text("死有机质碳储量变化", "Carbon change in dead matter"),
	"soil":                 text("土壤碳储量变化", "Carbon change in soil"),
	"fire":                 text("火灾排放量", "Emissions of fires"),
	"earlier":              text("原有植被碳储量变化", "Carbon change in earlier plants"),
	"risk":                 text("非持久性风险扣减量", "Deduction for risk"),
	"area_ha":              text("项目面积", "Area"),
	"years_without_forest": text("无林年数", "Years without forest"),
	"plot_m2":              text("地块连续面积", "Connected plot size"),
	"cleared_percent":      text("清除植被面积比例", "Share cleared"),
	"wetland":              text("属于湿地", "Wetland"),
	"kind":                 text("林种", "Kind of forest"),
	"title":                text("权属清晰", "Title documented"),
	"site":                 text("地块类型", "Kind of site"),
	"biomass_c":            text("生物质固碳量", "Carbon gained in biomass"),
	"soil_c":               text("土壤固碳量", "Carbon gained in soil"),
	"methane":              text("甲烷排放量", "Methane emitted"),
	"nitrous":              text("氧化亚氮排放量", "Nitrous oxide emitted"),
	"expected_t":           text("预计年减排量", "Expected yearly reduction"),
	"hydrogen_t":           text("氢气销售量", "Hydrogen sold"),
	"own_mwh":              text("自有可再生能源电量", "Own renewable electricity"),
	"grid_mwh":             text("电网供电量", "Electricity from the grid"),
	"hydrogen_factor":      text("制氢基准排放因子", "Baseline factor of hydrogen"),
	"new":                  text("新建项目", "New plant"),
	"one_legal_person":     text("属于同一法人", "One legal person"),
	"before":               text("基准线排放量", "Baseline emissions"),
	"after":                text("项目排放量", "Project emissions"),
	"refrigerant":          text("制冷剂逸散排放量", "Refrigerant lost"),
	"floor_m2":             text("建筑面积", "Floor area"),
	"baseline_months":      text("基准期月数", "Months of the baseline"),
	"hours_in_least_month": text("单月最少使用时长", "Hours of use in the lowest month"),
	"tonnes":               text("减排量", "Reduction"),

	"om":            text("电量边际排放因子", "Operating margin"),
	"bm":            text("容量边际排放因子", "Build margin"),
	"om_weight":     text("电量边际权重", "Weight of the operating margin"),
	"bm_weight":     text("容量边际权重", "Weight of the build margin"),
	"density":       text("甲烷密度", "Density of methane"),
	"gwp":           text("全球增温潜势", "Global warming potential"),
	"efficiency":    text("甲烷销毁率", "Share of methane destroyed"),
	"oxidiser":      text("氧化装置能效", "Efficiency of the oxidiser"),
	"heating_value": text("甲烷热值", "Heating value of methane"),
	"heat_factor":   text("供热排放因子", "Emission factor of heat"),
	"burnt_factor":  text("甲烷燃烧排放因子", "Emission factor of burnt methane"),
}

// moreUnits are the terms of the methodologies' units.
var moreUnits = map[string]string{
	"km": "千米", "m2": "平方米", "m3": "立方米", "ha": "公顷",
	"tCO2e": "吨二氧化碳当量", "tH2": "吨氢", "tCH4": "吨甲烷", "years": "年", "months": "个月",
}

func (r *Reader) withUnit(value, unit string) string {
	if value == "" || unit == "" || unit == "1" {
		return value
	}
	return emissionname.Grouped(value) + " " + InputUnit(r.Language, unit)
}
