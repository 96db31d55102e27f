package sentence

import (
	"maps"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

func init() {
	maps.Copy(valueNames, map[any]bilingual.Text{
		tx.NoticeKindUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.GeneralNotice: {ZH: "一般", EN: "general"},
		tx.RuleNotice:    {ZH: "规则", EN: "rule"},
		tx.TradingNotice: {ZH: "交易", EN: "trading"}, tx.IncidentNotice: {ZH: "事件", EN: "incident"},
	})
}
