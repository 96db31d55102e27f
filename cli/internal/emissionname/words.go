package emissionname

import "carbonledger/internal/sector"

// words are the Chinese names of the values that fields allow. An edition labels its fields, but not these.
var words = sector.AddChinese(map[string]string{
	// Fuels.
	"crude-oil": "原油", "fuel-oil": "燃料油", "gasoline": "汽油", "diesel": "柴油", "kerosene": "煤油",
	"other-oil-products": "其他石油制品", "lng": "液化天然气", "lpg": "液化石油气",
	"refinery-gas": "炼厂干气", "natural-gas": "天然气", "blast-furnace-gas": "高炉煤气",
	"converter-gas": "转炉煤气", "coke-oven-gas": "焦炉煤气", "other-gas": "其他煤气",
	"coking-coal": "洗精煤", "other-washed-coal": "其他洗煤", "gangue": "煤矸石", "slime": "煤泥",
	"coke": "焦炭", "petroleum-coke": "石油焦", "other-coal-products": "其他煤制品", "coal-tar": "煤焦油",
	"anthracite": "无烟煤", "bituminous": "烟煤", "lignite": "褐煤", "unknown-coal": "未区分煤种",

	// Offences.
	"plan-not-followed":     "未按规定制定并执行数据质量控制方案",
	"report-not-filed":      "未按规定报送数据或年度排放报告",
	"report-not-disclosed":  "未按规定公开年度排放报告信息",
	"records-not-kept":      "未按规定保存原始记录和管理台账",
	"false-test-report":     "出具不实或虚假的检验检测报告",
	"defective-report":      "报告或技术审核意见存在重大缺陷或遗漏",
	"market-manipulation":   "操纵市场",
	"market-disruption":     "扰乱市场秩序",
	"inspection-obstructed": "拒绝、阻碍监督检查",

	// Materials of steel.
	"limestone": "石灰石", "dolomite": "白云石", "electrode": "电极", "ferronickel": "镍铁",
	"ferromolybdenum": "钼铁", "ferrosilicon": "硅铁", "silicomanganese": "锰硅合金",
	"low-carbon-silicomanganese": "低碳锰硅合金", "blast-furnace-ferromanganese": "高炉锰铁",
	"high-carbon-ferromanganese": "电炉高碳锰铁", "micro-carbon-ferromanganese": "微碳锰铁",
	"high-carbon-ferrochrome": "高碳铬铁", "pig-iron": "生铁", "direct-reduced-iron": "直接还原铁",
	"scrap": "废钢", "crude-steel": "粗钢", "tar": "焦油", "crude-benzene": "粗苯",

	// Substitute raw materials of cement.
	"calcium-hydroxide": "脱硫粉剂（氢氧化钙）", "slaked-lime": "熟石灰", "carbide-slag": "电石渣",
	"magnesium-slag": "镁渣", "paper-sludge": "造纸白泥", "calcium-fluoride-sludge": "氟化钙污泥",
	"phosphorus-slag": "磷渣", "vanadium-titanium-slag": "钒钛渣", "nitrogen-slag": "氮渣",
	"fly-ash-incineration": "飞灰", "ferroalloy-slag": "铁合金炉渣", "fgd-gypsum": "脱硫石膏",
	"phosphogypsum": "磷石膏", "titanogypsum": "钛石膏", "fluorogypsum": "氟石膏", "borogypsum": "硼石膏",
	"mould-gypsum": "模型石膏", "citric-acid-slag": "柠檬酸渣", "steel-slag": "钢渣", "nickel-slag": "镍渣",
	"manganese-slag": "锰渣", "zinc-slag": "锌渣", "tin-slag": "锡渣", "municipal-sludge": "市政污泥",
	"aluminium-slag": "铝渣", "pyrite-cinder": "硫酸渣", "copper-slag": "铜渣", "lead-zinc-slag": "铅锌渣",
	"coal-ash": "粉煤灰", "red-mud": "赤泥",

	// Processes, and roles of materials.
	"coking": "焦化", "sintering": "烧结", "pelletising": "球团", "ironmaking": "炼铁", "converter": "转炉炼钢",
	"electric": "电炉炼钢", "carbonate": "碳酸盐", "carbon-material": "含碳原料", "product": "含碳产品",

	// Facilities.
	"coal": "燃煤", "gas": "燃气", "oil": "燃油", "condensing": "纯凝", "chp": "热电联产",
	"pulverised": "煤粉锅炉", "fluidised-bed": "循环流化床锅炉", "w-flame": "W型火焰锅炉", "other": "其他",
	"extraction": "抽凝", "back-pressure": "背压", "water-open": "水冷-开式循环",
	"water-closed": "水冷-闭式循环", "air-direct": "直接空冷", "air-indirect": "间接空冷",
	"portland": "硅酸盐水泥熟料", "white": "白色硅酸盐水泥熟料",
	"sulfoaluminate": "硫铝酸盐水泥熟料", "aluminate": "铝酸盐水泥熟料", "I": "I类", "II": "II类",
	"III": "III类", "IV": "IV类",

	// Measurements. 无 would be read as an empty cell.
	"yes": "是", "no": "否", "none": "没有", "measured": "实测", "default": "缺省值", "computed": "计算值",
	"design": "设计值", "fired": "入炉", "received": "入厂", "cma": "CMA", "cnas": "CNAS", "alone": "单独计量",
	"with-substitutes": "与其他替代原料混合计量", "with-raw-material": "与生料混合计量",

	// Special cases.
	"special-gas": "仅使用特殊燃料气", "waste-gas": "仅使用自产废气",
	"converted-boiler": "燃煤锅炉改造燃气机组", "igcc": "整体煤气化联合循环", "engine": "内燃机组",
	"reserve": "应急备用", "hydrogen": "掺烧绿氢绿氨", "heat-only": "纯供热",
	"oxygen-furnace": "富氢碳循环氧气高炉", "closed": "核定前关停", "small-entity": "年排放低于门槛",
})

// lists name the forms of items, without their sector.
var lists = map[string]string{
	"fuel": "燃料", "material": "物料", "substitute": "替代原料", "process": "工序", "process-fuel": "工序燃料",
}

// units are the terms of which the editions' units consist.
var units = map[string]string{
	"t": "吨", "10^4 t": "万吨", "10^4 Nm3": "万标准立方米", "tC": "吨碳", "tCO2": "吨二氧化碳", "GJ": "吉焦",
	"MWh": "兆瓦时", "MW": "兆瓦", "kA": "千安", "m": "米", "h": "小时", "d": "天", "a": "年", "number": "个",
	"tCO2e": "吨二氧化碳当量", "days": "天",
}

// byVolume are the fuels whose factors are given for 10^4 Nm3.
var byVolume = []string{"natural-gas", "blast-furnace-gas", "converter-gas", "coke-oven-gas", "other-gas"}
