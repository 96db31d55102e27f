package sentence

import (
	"maps"

	"carbonledger/tx"
)

func init() {
	maps.Copy(valueNames, map[any]wordPair{
		tx.NoticeKindUnspecified: {"未指明", "unspecified"}, tx.GeneralNotice: {"一般", "general"}, tx.RuleNotice: {"规则", "rule"},
		tx.TradingNotice: {"交易", "trading"}, tx.IncidentNotice: {"事件", "incident"},
	})
}
