package signed

import (
	"cmp"
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/parse"
	"carbonledger/internal/sector"
)

// Parameter names a parameter of the ledger. One that this program does not know keeps its identifier.
func (r *Reader) Parameter(name string) string {
	if t, ok := parameters[name]; ok {
		return t.In(r.Language)
	}
	for prefix, t := range parameters {
		if of, ok := strings.CutPrefix(name, prefix); ok && strings.HasSuffix(prefix, ".") {
			switch prefix {
			case "persons.":
				of = r.operationName(of)
			case "ccer.grid.":
				of = r.Ledger.Account(of)
			default:
				of = r.T(emissionname.Word(of), of)
			}
			return r.within(t.In(r.Language), of)
		}
	}
	return name
}

// ParameterValue translates the words of a parameter's value.
func (r *Reader) ParameterValue(name, value string) string {
	switch {
	case strings.HasSuffix(name, ".account"):
		return r.Ledger.Account(value)
	case (name == "log.witnesses" || name == "bidding.keepers") && value != "none":
		return value
	}
	if n, err := strconv.ParseInt(value, 10, 64); err == nil && n > 9999 { // not a year
		return r.Show(n)
	}
	if value = share.ReplaceAllStringFunc(value, percent); r.Language == page.English {
		return value
	}
	return settingWord.ReplaceAllStringFunc(value, func(w string) string { return cmp.Or(settings[w], grids[w], emissionname.Word(w)) })
}

// ParameterWords turns the Chinese words that ParameterValue writes back into the ledger's.
func ParameterWords(typed string) string {
	return chineseWord.ReplaceAllStringFunc(typed, func(chinese string) string {
		for _, words := range []map[string]string{settings, grids} {
			for word, translated := range words {
				if translated == chinese {
					return word
				}
			}
		}
		if id, err := parse.Sector(chinese); err == nil {
			return sector.Of(id).Name
		}
		return chinese
	})
}

// percent writes a fraction as a percentage, if that is exact.
func percent(fraction string) string {
	if r, ok := new(big.Rat).SetString(fraction); ok {
		if digits, exact := r.Mul(r, big.NewRat(100, 1)).FloatPrec(); exact {
			return r.FloatString(digits) + "%"
		}
	}
	return fraction
}

var share, chineseWord = regexp.MustCompile(`\d+/\d+`), regexp.MustCompile(`\p{Han}+`)

var settingWord = regexp.MustCompile(`[a-z]+(-[a-z0-9]+)*`)

var settings = map[string]string{
	"on": "开启", "off": "关闭", "none": "无", "any": "不限", "own": "当年", "exchange": "交易机构", "ledger": "账本",
	"refuse": "拒绝", "watch": "监控", "stand": "保留", "pledge": "质押优先",
	"duty": "清缴优先", "calendar-month": "上一自然月",
	"current-first": "当年配额优先", "oldest-first": "最早配额优先", "until-deadline": "截止日前一个月",
}

// parameters has the names of the ledger's parameters. A key that ends in a dot stands for a family.
var parameters = map[string]page.Text{
	"persons.":              text("须签署人数", "People who must sign"),
	"one.person":            text("练习网络免除复核", "Practice without second signers"),
	"log.witnesses":         text("日志见证方", "Witnesses of the log"),
	"root.minutes":          text("状态根请求间隔（分钟）", "Minutes between state roots"),
	"quota.entity":          text("单位每小时用量上限（千字节）", "Hourly quota of a company (KiB)"),
	"quota.office":          text("机构每小时用量上限（千字节）", "Hourly quota of an institution (KiB)"),
	"risk.days":             text("截止日前的高风险天数", "Days of high risk before the deadline"),
	"fine.window":           text("罚款计价期间", "Price period for fines"),
	"drill.days":            text("恢复演练间隔（天）", "Days between recovery drills"),
	"sites.acknowledged":    text("确认前须执行的站点数", "Sites that must execute a block"),
	"other.institutions":    text("其他交易主体开户", "Accounts for other institutions"),
	"prepared.days":         text("复核期限（天）", "Days to approve"),
	"pledge.duty":           text("质押与清缴的先后", "Priority of pledge or obligation"),
	"price.limit.listed":    text("挂牌协议交易涨跌幅", "Price limit of listed trades"),
	"price.limit.block":     text("大宗协议交易涨跌幅", "Price limit of block trades"),
	"price.limit.bidding":   text("单向竞价涨跌幅", "Price limit of bidding"),
	"price.reference.":      text("初始参考价（元）", "First reference price (yuan)"),
	"order.listed.below":    text("挂牌单笔须低于（吨）", "Listed trades stay below (t)"),
	"order.listed.least":    text("挂牌最小申报量（吨）", "Smallest listed order (t)"),
	"order.block.least":     text("大宗最小申报量（吨）", "Smallest block trade (t)"),
	"order.bidding.least":   text("单向竞价最小数量（吨）", "Smallest bidding session (t)"),
	"bidding.notice":        text("单向竞价须提前申请的工作日", "Working days' notice of a session"),
	"bidding.fund":          text("竞价前备足配额的工作日", "Working days to fund a session"),
	"bidding.lapse":         text("单向竞价申请有效天数", "Days until a bidding application lapses"),
	"bidding.keepers":       text("密钥保管方", "Keepers of sealed bids"),
	"bidding.amend":         text("变更竞价须提前的工作日", "Working days' notice of new terms"),
	"composite.weights":     text("综合价格权重", "Weights of the composite price"),
	"hours.listed":          text("挂牌协议交易时段", "Hours of listed trading"),
	"hours.block":           text("大宗协议交易时段", "Hours of block trading"),
	"hours.bidding":         text("单向竞价时段", "Hours of bidding"),
	"hours.extension":       text("交易时间最多延长（分钟）", "Longest extension of hours (minutes)"),
	"hours.ccer":            text("CCER交易时段", "Hours of CCER trading"),
	"outage.grace":          text("中断后配额申报的撤单保护期（秒）", "Protection of allowance orders after an outage (s)"),
	"outage.ccer.grace":     text("中断后CCER申报的撤单保护期（秒）", "Protection of CCER orders after an outage (s)"),
	"engine.day":            text("开收市及交收执行方", "Who runs the trading day"),
	"engine.listed":         text("挂牌协议交易撮合方", "Who matches listed orders"),
	"engine.block":          text("大宗协议交易撮合方", "Who matches block trades"),
	"engine.bidding":        text("单向竞价执行方", "Who runs bidding sessions"),
	"engine.ccer":           text("CCER撮合方", "Who matches CCER"),
	"holding.over":          text("持仓可超出分配量（吨）", "Holding allowed above the allocation (t)"),
	"listed.crossing":       text("价格交叉申报的处理", "Orders that cross the book"),
	"listed.passed":         text("摘牌可跳过的价位数", "Better prices that a taker may pass"),
	"group.listed":          text("集团内挂牌交易的处理", "Listed trades within a group"),
	"auction.share":         text("单一主体竞买比例上限", "Largest share of an auction"),
	"alert.group":           text("集团内交易预警", "Alert for trades within a group"),
	"alert.away":            text("价格偏离预警比例", "Alert for a price jump"),
	"alert.share":           text("成交占比预警比例", "Alert for a share of the day's trades"),
	"alert.withdrawn":       text("撤单预警比例", "Alert for withdrawn orders"),
	"alert.round":           text("相互买卖预警天数", "Alert for round trips (days)"),
	"alert.holder":          text("持仓接近限额预警比例", "Alert near the holding limit"),
	"alert.ccer.group":      text("CCER集团内交易预警", "CCER alert for trades within a group"),
	"alert.ccer.away":       text("CCER价格偏离预警比例", "CCER alert for a price jump"),
	"alert.ccer.share":      text("CCER成交占比预警比例", "CCER alert for a share of the day's trades"),
	"alert.ccer.withdrawn":  text("CCER撤单预警比例", "CCER alert for withdrawn orders"),
	"alert.ccer.round":      text("CCER相互买卖预警天数", "CCER alert for round trips (days)"),
	"fee.allowance.buy":     text("配额买方手续费率", "Buyer's fee for allowances"),
	"fee.allowance.sell":    text("配额卖方手续费率", "Seller's fee for allowances"),
	"fee.allowance.account": text("配额手续费收款方", "Recipient of fees for allowances"),
	"fee.ccer.buy":          text("CCER买方手续费率", "Buyer's fee for CCER"),
	"fee.ccer.sell":         text("CCER卖方手续费率", "Seller's fee for CCER"),
	"fee.ccer.account":      text("CCER手续费收款方", "Recipient of fees for CCER"),
	"fee.vat":               text("手续费增值税率", "VAT on fees"),

	"allocation.verified.":      text("按核查排放量等量分配的行业", "Sectors allocated their verified emissions"),
	"allocation.province.since": text("经省级账户发放的起始年度", "First vintage issued through provinces"),
	"allocation.pre.":           text("预分配比例上限", "Largest pre-allocation"),
	"allocation.final.":         text("核定配额比例上限", "Largest final allocation"),
	"allocation.unverified":     text("未经核查单位的分配上限（吨）", "Largest allocation without verification (t)"),
	"allocation.cap.":           text("年度配额总量（吨）", "Cap of a vintage (t)"),
	"deduction.missing":         text("欠缴量等量核减", "Deduction of missing tonnes"),
	"obligation.deadline.":      text("清缴截止日", "Surrender deadline"),
	"obligation.vintages":       text("各年度可用于清缴的配额", "Vintages that count for each year"),
	"offset.share":              text("CCER抵销比例上限", "Largest offset by CCER"),
	"forced.order":              text("强制履约的扣划顺序", "Order of vintages in a forced surrender"),
	"carryover.year":            text("结转目标年度", "Vintage received in a carry-over"),
	"carryover.sales.since":     text("净卖出量起算年度", "First year of net sales"),
	"carryover.duties.since":    text("须按时履约的起始年度", "First year that must be fulfilled on time"),
	"carryover.base.":           text("基础结转量（吨）", "Basic carry-over (t)"),
	"carryover.rate":            text("结转倍率", "Carry-over for each tonne sold"),
	"carryover.from":            text("结转申请起始日", "First day for carry-over"),
	"carryover.until":           text("结转申请截止日", "Last day for carry-over"),
	"supplement.days":           text("补缴期限（天）", "Days for a supplementary obligation"),
	"supplement.deadline.":      text("顺延补缴期限", "Extension of a supplementary deadline"),
	"emission.deadline.":        text("顺延排放报送期限", "Extension of a reporting deadline"),

	"ccer.listed.least":       text("CCER挂牌最小申报量（吨）", "Smallest listed CCER order (t)"),
	"ccer.block.least":        text("CCER大宗最小申报量（吨）", "Smallest block offer of CCER (t)"),
	"ccer.old.until":          text("早期备案减排量使用截止日", "Last day for old CCER"),
	"ccer.comment.days":       text("CCER公示期（工作日）", "Working days for comments on CCER"),
	"ccer.review.days":        text("CCER登记审核期限（工作日）", "Working days for the CCER review"),
	"ccer.attest.days":        text("审定与核查期限（天）", "Days for the body's opinion"),
	"ccer.built.after":        text("项目开工须晚于", "Construction must begin after"),
	"ccer.produced.after":     text("减排量产生须晚于", "Reductions must arise after"),
	"ccer.age.years":          text("减排量申请年限", "Years to apply for reductions"),
	"ccer.ban.years":          text("项目撤销后的禁入年数", "Years of an owner's ban"),
	"ccer.turn.days":          text("反向交易间隔（交易日）", "Trading days between buying and selling"),
	"ccer.limit.listed":       text("CCER挂牌涨跌幅", "Price limit of listed CCER"),
	"ccer.limit.block":        text("CCER大宗涨跌幅", "Price limit of CCER block trades"),
	"ccer.certificates.until": text("绿证核对截止日", "Green certificates are checked until"),
	"ccer.abroad":             text("CCER跨境使用", "Use of CCER abroad"),
	"ccer.grid.":              text("可选区域电网", "Grids of a province"),
	"ccer.deadline.":          text("顺延CCER期限", "Extension of a CCER deadline"),

	"open.findings":             text("未关闭问题数上限", "Most open findings"),
	"open.tables":               text("未发放分配表数上限", "Most tables not yet issued"),
	"open.enforcements":         text("未结处理决定数上限", "Most open enforcement decisions"),
	"open.prepared":             text("待复核业务数上限", "Most actions waiting for approval"),
	"open.applications":         text("待审核申请数上限", "Most undecided applications"),
	"open.pledges":              text("未解除质押数上限", "Most open pledges"),
	"open.freezes":              text("未解除冻结数上限", "Most open freezes"),
	"open.projects":             text("未登记项目数上限", "Most unregistered projects"),
	"open.projects.yearly":      text("每年公示项目数上限", "Most projects in a year"),
	"open.reports":              text("未登记报告数上限", "Most unregistered reports"),
	"open.comments":             text("公示期内意见数上限", "Most open comments"),
	"open.cancellations.yearly": text("每年注销笔数上限", "Most retirements in a year"),
	"open.orders":               text("未成交申报数上限", "Most open orders"),
	"open.offers":               text("未成交大宗报价数上限", "Most open block offers"),
	"open.sessions":             text("未排期竞价申请数上限", "Most unscheduled sessions"),
}
