package certificate

import "maps"

func init() {
	maps.Copy(fieldNames, map[string]bilingual{
		"Picks":                {"所摘申报", "Picked order"},
		"Partial":              {"可部分成交", "May be filled in part"},
		"Answers":              {"所回应的申报", "Answers order"},
		"OfferBlock.To":        {"对手方", "Addressed to"},
		"Reserve":              {"保留价（每吨）", "Reserve price (a tonne)"},
		"ScheduleBidding.From": {"开始时间", "From"},
		"AnnounceAuction.From": {"开始时间", "From"},
		"Until":                {"结束时间", "Until"},
	})
}
