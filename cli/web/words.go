package web

import (
	"cmp"
	"fmt"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

// province is one on the map: how the name of its account begins, its names, its code in English (ISO
// 3166-2:CN), and its place.
type province struct {
	Begins, ZH, EN, Code string
	X, Y                 int
}

// provinces are all of them, each a tile near its place. The corps comes before the region whose name
// its own begins with.
var provinces = []province{
	{"新疆生产建设兵团", "兵团", "Xinjiang Production and Construction Corps", "XPCC", 0, 1},
	{"新疆", "新疆", "Xinjiang", "XJ", 0, 2},
	{"西藏", "西藏", "Tibet", "XZ", 0, 3},
	{"甘肃", "甘肃", "Gansu", "GS", 1, 2},
	{"青海", "青海", "Qinghai", "QH", 1, 3},
	{"四川", "四川", "Sichuan", "SC", 1, 4},
	{"云南", "云南", "Yunnan", "YN", 1, 5},
	{"宁夏", "宁夏", "Ningxia", "NX", 2, 2},
	{"陕西", "陕西", "Shaanxi", "SN", 2, 3},
	{"重庆", "重庆", "Chongqing", "CQ", 2, 4},
	{"贵州", "贵州", "Guizhou", "GZ", 2, 5},
	{"广西", "广西", "Guangxi", "GX", 2, 6},
	{"海南", "海南", "Hainan", "HI", 2, 7},
	{"山西", "山西", "Shanxi", "SX", 3, 2},
	{"河南", "河南", "Henan", "HA", 3, 3},
	{"湖北", "湖北", "Hubei", "HB", 3, 4},
	{"湖南", "湖南", "Hunan", "HN", 3, 5},
	{"广东", "广东", "Guangdong", "GD", 3, 6},
	{"澳门", "澳门", "Macao", "MO", 3, 7},
	{"内蒙古", "内蒙古", "Inner Mongolia", "NM", 4, 1},
	{"北京", "北京", "Beijing", "BJ", 4, 2},
	{"河北", "河北", "Hebei", "HE", 4, 3},
	{"安徽", "安徽", "Anhui", "AH", 4, 4},
	{"江西", "江西", "Jiangxi", "JX", 4, 5},
	{"福建", "福建", "Fujian", "FJ", 4, 6},
	{"香港", "香港", "Hong Kong", "HK", 4, 7},
	{"天津", "天津", "Tianjin", "TJ", 5, 2},
	{"山东", "山东", "Shandong", "SD", 5, 3},
	{"江苏", "江苏", "Jiangsu", "JS", 5, 4},
	{"浙江", "浙江", "Zhejiang", "ZJ", 5, 5},
	{"辽宁", "辽宁", "Liaoning", "LN", 6, 2},
	{"上海", "上海", "Shanghai", "SH", 6, 4},
	{"台湾", "台湾", "Taiwan", "TW", 6, 6},
	{"黑龙江", "黑龙江", "Heilongjiang", "HL", 7, 0},
	{"吉林", "吉林", "Jilin", "JL", 7, 1},
}

func provinceOf(name string) *province {
	for i := range provinces {
		if strings.HasPrefix(name, provinces[i].Begins) {
			return &provinces[i]
		}
	}
	return nil
}

// province is the name of a region's account as the page's readers know it.
func (l language) province(name string) string {
	if p := provinceOf(name); p != nil {
		return l.T(name, p.EN)
	}
	return name
}

// chineseCities has the Chinese names of the demo's sites.
var chineseCities = map[string]string{"Wuhan": "武汉", "Shanghai": "上海", "Beijing": "北京"}

// city translates the name of a site, if it is one of the demo's.
func (l language) city(name string) string { return l.T(cmp.Or(chineseCities[name], name), name) }

// figure is a number that is read at a glance, with its unit.
type figure struct{ Value, Unit string }

// large shows money and tonnes in the units in which people speak of them.
func (l language) large(v any) figure {
	n, unit := int64(0), ""
	switch v := v.(type) {
	case tx.Tonnes:
		n, unit = int64(v), l.T("吨", "t")
	case tx.Fen:
		n, unit = int64(v)/100, l.T("元", "yuan")
	}
	step, word := int64(100_000_000), "亿"
	if l.code == "en" {
		step, word = 1_000_000, "million "
		if n >= 1_000_000_000 {
			step, word = 1_000_000_000, "billion "
		}
	}
	if n < step {
		return figure{amount.Grouped(n), unit}
	}
	hundredths := (n + step/200) / (step / 100)
	return figure{fmt.Sprintf("%s.%02d", amount.Grouped(hundredths/100), hundredths%100), word + unit}
}

// share is a part in percent, rounded down: what is not whole never shows as 100.
func share(part, whole tx.Tonnes) string {
	if whole <= 0 {
		return "–"
	}
	hundredths := int64(part) * 10_000 / int64(whole)
	return fmt.Sprintf("%d.%02d", hundredths/100, hundredths%100)
}

// term is the name of an enumeration value or a term.Text.
func (l language) term(value any) string {
	name := term.Of(value)
	return l.T(name.ZH, name.EN)
}

// label is term with a capital letter.
func (l language) label(value any) string { return l.term(term.Label(value)) }

// change is how a close differs from the one before.
type change struct{ Text, Class string }

func changeOf(q *tx.Quote) change {
	if q.PreviousClose == 0 || q.Trades == 0 {
		return change{"–", ""}
	}
	hundredths := int64(q.Close-q.PreviousClose) * 10_000
	half := int64(q.PreviousClose) / 2
	switch {
	case hundredths > 0:
		hundredths = (hundredths + half) / int64(q.PreviousClose)
		return change{fmt.Sprintf("+%d.%02d", hundredths/100, hundredths%100), "up"}
	case hundredths < 0:
		hundredths = (half - hundredths) / int64(q.PreviousClose)
		return change{fmt.Sprintf("−%d.%02d", hundredths/100, hundredths%100), "dn"}
	}
	return change{"0.00", ""}
}
