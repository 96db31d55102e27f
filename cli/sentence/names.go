package sentence

import (
	"fmt"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/sector"
	"carbonledger/tx"
)

// valueNames are the words for enumerations and for what is switched.
var valueNames = sector.AddNames(map[any]bilingual.Text{
	tx.RoleUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.Ministry: {ZH: "生态环境部", EN: "ministry"}, tx.RegionDepartment: {ZH: "省级生态环境主管部门", EN: "provincial department"},
	tx.Registry: {ZH: "注册登记机构", EN: "registration institution"}, tx.Exchange: {ZH: "交易机构", EN: "trading institution"}, tx.SettlementBank: {ZH: "结算银行", EN: "settlement bank"},
	tx.KeyEmittingEntity: {ZH: "重点排放单位", EN: "key emitting entity"}, tx.Auditor: {ZH: "审计人", EN: "auditor"}, tx.Timekeeper: {ZH: "时钟设定人", EN: "timekeeper"},
	tx.CCERRegistry: {ZH: "温室气体自愿减排注册登记机构", EN: "CCER registration institution"}, tx.CCERExchange: {ZH: "温室气体自愿减排交易机构", EN: "CCER trading institution"},
	tx.VerificationBody: {ZH: "核查技术服务机构", EN: "verification body"}, tx.Court: {ZH: "人民法院", EN: "court"}, tx.OtherInstitution: {ZH: "其他交易主体", EN: "other institution"},

	tx.SectorUnspecified: {ZH: "未指明", EN: "unspecified"},

	tx.StageUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.PreAllocation: {ZH: "预分配", EN: "pre-allocation"}, tx.FinalAllocation: {ZH: "核定", EN: "final allocation"}, tx.Adjustment: {ZH: "调整", EN: "adjustment"},

	tx.SideUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.Buy: {ZH: "买入", EN: "buy"}, tx.Sell: {ZH: "卖出", EN: "sell"},

	tx.TradeKindUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.Listed: {ZH: "挂牌协议交易", EN: "listed"}, tx.BlockTrade: {ZH: "大宗协议交易", EN: "block trade"}, tx.Bidding: {ZH: "单向竞价", EN: "bidding"},

	tx.Unrestricted: {ZH: "无限制", EN: "none"}, tx.NoTrading: {ZH: "限制交易", EN: "no trading"}, tx.NoUse: {ZH: "限制使用", EN: "no use but for the obligation"},

	tx.SubBalanceUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.RegistryAvailable: {ZH: "登记可用量", EN: "registry holding"}, tx.TradingAvailable: {ZH: "交易可用量", EN: "trading holding"},

	tx.BiddingModeUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.UniformPrice: {ZH: "统一价", EN: "all winners pay the lowest winning bid"}, tx.PayAsBid: {ZH: "各按申报价", EN: "each winner pays its own bid"},

	tx.ApplicationKindUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.SurrenderApplication: {ZH: "清缴", EN: "surrender"}, tx.OnBehalfApplication: {ZH: "代为清缴", EN: "surrender on behalf of another"},
	tx.CancellationApplication: {ZH: "自愿注销", EN: "voluntary cancellation"}, tx.CarryOverApplication: {ZH: "结转", EN: "carry-over"}, tx.OffsetApplication: {ZH: "CCER抵销", EN: "offset by CCER"},

	tx.CancellationKindUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.NationalOffset: {ZH: "全国碳市场抵销", EN: "national offset"}, tx.LocalOffset: {ZH: "地方碳市场抵销", EN: "local offset"},
	tx.EventNeutrality: {ZH: "大型活动碳中和", EN: "carbon neutrality of an event"}, tx.CorporateOffset: {ZH: "企业自愿抵销", EN: "voluntary offset of an enterprise"}, tx.VoluntaryBenefit: {ZH: "自愿注销", EN: "voluntary cancellation"},

	tx.TransferKindUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.Succession: {ZH: "承继", EN: "succession"}, tx.Division: {ZH: "合并分立", EN: "merger or division"},
	tx.Judicial: {ZH: "司法扣划", EN: "judicial transfer"}, tx.Release: {ZH: "省级释放", EN: "release by the province"}, tx.Correction: {ZH: "更正", EN: "correction"},

	tx.DrillKindUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.RestoreDrill: {ZH: "由副本恢复", EN: "restored from a copy"}, tx.SiteDrill: {ZH: "站点停运", EN: "loss of a site"},
	tx.RefoundDrill: {ZH: "多数节点丧失后重建", EN: "refounded after the loss of a majority"},

	true: {ZH: "是", EN: "yes"}, false: {ZH: "否", EN: "no"},
})

// ValueName is the word for a value in both languages; the value itself where it has none.
func ValueName(v any) string {
	if name, ok := valueNames[v]; ok {
		return name.ZH + " " + name.EN
	}
	return fmt.Sprint(v)
}

// Name is the word for an enumeration value in this wording's language.
func (w Wording) Name(v any) string { return w.in(valueNames[v].ZH, valueNames[v].EN) }
