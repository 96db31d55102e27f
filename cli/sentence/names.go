package sentence

import (
	"fmt"

	"carbonledger/tx"
)

// wordPair is a word in both languages.
type wordPair struct{ Chinese, English string }

// valueNames are the words for enumerations and for what is switched.
var valueNames = map[any]wordPair{
	tx.RoleUnspecified: {"未指明", "unspecified"}, tx.Ministry: {"生态环境部", "ministry"}, tx.RegionDepartment: {"省级生态环境主管部门", "provincial department"},
	tx.Registry: {"注册登记机构", "registration institution"}, tx.Exchange: {"交易机构", "trading institution"}, tx.SettlementBank: {"结算银行", "settlement bank"},
	tx.KeyEmittingEntity: {"重点排放单位", "key emitting entity"}, tx.Auditor: {"审计人", "auditor"}, tx.Timekeeper: {"时钟设定人", "timekeeper"},
	tx.CCERRegistry: {"温室气体自愿减排注册登记机构", "CCER registration institution"}, tx.CCERExchange: {"温室气体自愿减排交易机构", "CCER trading institution"},
	tx.VerificationBody: {"核查技术服务机构", "verification body"}, tx.Court: {"人民法院", "court"}, tx.OtherInstitution: {"其他交易主体", "other institution"},

	tx.SectorUnspecified: {"未指明", "unspecified"}, tx.Power: {"发电", "power"}, tx.Steel: {"钢铁", "steel"}, tx.Cement: {"水泥", "cement"}, tx.Aluminium: {"铝冶炼", "aluminium"},

	tx.StageUnspecified: {"未指明", "unspecified"}, tx.PreAllocation: {"预分配", "pre-allocation"}, tx.FinalAllocation: {"核定", "final allocation"}, tx.Adjustment: {"调整", "adjustment"},

	tx.SideUnspecified: {"未指明", "unspecified"}, tx.Buy: {"买入", "buy"}, tx.Sell: {"卖出", "sell"},

	tx.TradeKindUnspecified: {"未指明", "unspecified"}, tx.Listed: {"挂牌协议交易", "listed"}, tx.BlockTrade: {"大宗协议交易", "block trade"}, tx.Bidding: {"单向竞价", "bidding"},

	tx.Unrestricted: {"无限制", "none"}, tx.NoTrading: {"限制交易", "no trading"}, tx.NoUse: {"限制使用", "no use but for the obligation"},

	tx.SubBalanceUnspecified: {"未指明", "unspecified"}, tx.RegistryAvailable: {"登记可用量", "registry holding"}, tx.TradingAvailable: {"交易可用量", "trading holding"},

	tx.BiddingModeUnspecified: {"未指明", "unspecified"}, tx.UniformPrice: {"统一价", "all winners pay the lowest winning bid"}, tx.PayAsBid: {"各按申报价", "each winner pays its own bid"},

	tx.ApplicationKindUnspecified: {"未指明", "unspecified"}, tx.SurrenderApplication: {"清缴", "surrender"}, tx.OnBehalfApplication: {"代为清缴", "surrender on behalf of another"},
	tx.CancellationApplication: {"自愿注销", "voluntary cancellation"}, tx.CarryOverApplication: {"结转", "carry-over"}, tx.OffsetApplication: {"CCER抵销", "offset by CCER"},

	tx.CancellationKindUnspecified: {"未指明", "unspecified"}, tx.NationalOffset: {"全国碳市场抵销", "national offset"}, tx.LocalOffset: {"地方碳市场抵销", "local offset"},
	tx.EventNeutrality: {"大型活动碳中和", "carbon neutrality of an event"}, tx.CorporateOffset: {"企业自愿抵销", "voluntary offset of an enterprise"}, tx.VoluntaryBenefit: {"自愿注销", "voluntary cancellation"},

	tx.TransferKindUnspecified: {"未指明", "unspecified"}, tx.Succession: {"承继", "succession"}, tx.Division: {"合并分立", "merger or division"},
	tx.Judicial: {"司法扣划", "judicial transfer"}, tx.Release: {"省级释放", "release by the province"}, tx.Correction: {"更正", "correction"},

	tx.DrillKindUnspecified: {"未指明", "unspecified"}, tx.RestoreDrill: {"由副本恢复", "restored from a copy"}, tx.SiteDrill: {"站点停运", "loss of a site"},
	tx.RefoundDrill: {"多数节点丧失后重建", "refounded after the loss of a majority"},

	true: {"是", "yes"}, false: {"否", "no"},
}

// ValueName is the word for a value in both languages; the value itself where it has none.
func ValueName(v any) string {
	if name, ok := valueNames[v]; ok {
		return name.Chinese + " " + name.English
	}
	return fmt.Sprint(v)
}

// Name is the word for an enumeration value in this wording's language.
func (w Wording) Name(v any) string { return w.in(valueNames[v].Chinese, valueNames[v].English) }
