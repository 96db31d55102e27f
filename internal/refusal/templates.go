package refusal

import (
	"regexp"

	"carbonledger/tx"
)

// correction replaces the unit or the template of tx.Reason.Numbers, for subjects that match. That table cannot
// change, because certificates quote it.
type correction struct {
	subject        *regexp.Regexp
	unit, template string
	reasons        []tx.Reason
}

func correct(subject, unit, template string, reasons ...tx.Reason) correction {
	return correction{regexp.MustCompile(subject), unit, template, reasons}
}

// The first match counts.
var corrections = []correction{
	correct(`^(fen|price)$`, tx.InFen, "", tx.AmountNotPositive, tx.TermsDiffer, tx.OpeningTotalsDiffer),
	correct(`^(locked )?money of `, tx.InFen, "", tx.OpenBusiness),
	correct(`^(CCER projects of|pledges and freezes|firms merged) `, Count, "", tx.OpenBusiness),
	correct(`^time$`, tx.InInstants, "the limit is {have}", tx.BadParameterValue),
	correct(`^no obligations$| has no reference price$`, "", "asked for {want}", tx.BadYear, tx.PriceOutOfLimit),
	correct("", "", "the limit is {have}, asked for {want}", tx.BadYear, tx.BadName, tx.BadContact, tx.BadPolicy,
		tx.BadSalt, tx.TooManyKeys, tx.NotAlone, tx.PreparedTooLarge, tx.BadRefounding, tx.AlreadyCredited),
	correct("", "", "it has {have}, and needs {want}", tx.BadParameterValue, tx.LastVoter, tx.VersionNotKnown),
	correct("", "", "{have} of {want} persons signed", tx.MissingSecondPerson),
	correct("", "", "{want} are missing", tx.OpeningIncomplete),
	correct("", "", "the vintage is {have}, the year {want}", tx.VintageNotUsable, tx.VintageNotCarried),
	correct("", "", "the earliest day for this is {have}", tx.DateInPast, tx.DayOpen),
	correct("", "", "possible from {have}, today is {want}", tx.CarryOverNotOpen),
	correct("", "", "the deadline is {have}, today is {want}",
		tx.DeadlineNotPassed, tx.CarryOverTooLate, tx.ReductionTooOld),
	correct("", "", "it expired after {have}, the ledger's time was {want}", tx.PreparedLapsed),
	correct("", tx.InInstants, "the earliest is {have}", tx.RootTooSoon),
}

var inChinese = map[string]string{
	"there were {have}, asked for {want}: short by {more}":     "可用{have}，需要{want}，还差{more}",
	"at most {have}, asked for {want}: {more} too much":        "上限为{have}，本次为{want}，超出{more}",
	"at least {have}, asked for {want}: {less} too little":     "下限为{have}，本次为{want}，还差{less}",
	"{have} are covered, asked for {want}: {less} too little":  "已清缴{have}，本次为{want}，还差{less}",
	"at least {have}, asked for {want}":                        "下限为{have}，本次为{want}",
	"the ledger has {have}, the transaction {want}":            "账本上为{have}，本次为{want}",
	"it is {have}, not {want}":                                 "登记金额为{have}，本次为{want}",
	"verified are {have}, asked for {want}":                    "经核查为{have}，本次为{want}",
	"the best price is {have}, asked for {want}":               "当前最优价为{have}，本次报价为{want}",
	"the order has {have}, asked for {want}":                   "该申报为{have}，本次为{want}",
	"the order's limit is {have}, the price {want}":            "申报限价为{have}，成交价为{want}",
	"{want} is too far from {have}":                            "{want}偏离{have}过多",
	"that order has the price {have}, this one {want}":         "该反向申报的价格为{have}，本次为{want}",
	"the ledger's time was {have}, the order lapses at {want}": "账本时间为{have}，失效时间为{want}",
	"it can be taken from {have}":                              "自{have}起可以成交",
	"the limit is {have}":                                      "限值为{have}",
	"the limit is {have}, asked for {want}":                    "限值为{have}，本次为{want}",
	"it has {have}, and needs {want}":                          "现为{have}，须为{want}",
	"asked for {want}":                                         "本次为{want}",
	"the amount is {want}":                                     "本次为{want}",
	"there are {most}":                                         "尚有{most}",
	"{want} are missing":                                       "尚缺{want}页",
	"{have} are open":                                          "尚有{have}个未关闭",
	"{have} of {want} are answered":                            "共{want}条，已答复{have}条",
	"{have} of {want} persons":                                 "需要{want}人，现有{have}人",
	"{have} of {want} persons signed":                          "需要{want}人，现有{have}人",
	"{have} of {want} working days have passed":                "须满{want}个工作日，已过{have}个",
	"the vintage is {have}, the year {want}":                   "配额年度为{have}，本次针对{want}年度",
	"the earliest is {have}":                                   "最早为{have}",
	"the earliest day for this is {have}":                      "最早可自{have}起生效",
	"the slot can begin at {have} or later":                    "时段最早可自{have}开始",
	"the deadline is {have}, today is {want}":                  "截止日为{have}，今天是{want}",
	"its last day is {have}, today is {want}":                  "最后一日为{have}，今天是{want}",
	"its last day was {have}, today is {want}":                 "最后一日为{have}，今天是{want}",
	"the last day was {have}, and today is {want}":             "最后一日为{have}，今天是{want}",
	"possible from {have}, today is {want}":                    "自{have}起方可办理，今天是{want}",
	"banned until {have}, today is {want}":                     "禁止至{have}，今天是{want}",
	"it ends on {want}, and today is {have}":                   "该月于{want}结束，今天是{have}",
	"it must be after {have}, and was {want}":                  "须晚于{have}，实为{want}",
	"it expired after {have}, the ledger's time was {want}":    "有效期至{have}，账本时间为{want}",
	"the ledger's time was {have}, the clock {want}":           "账本时间为{have}，时钟为{want}",

	"the period may begin on {have} at the earliest, and begins on {want}":        "核算期最早可自{have}开始，本次为{want}",
	"the ledger follows version {have}, and the transaction needs version {want}": "账本为版本{have}，该交易需要版本{want}",
	"the limit is {have} units of work, it needs about {want} or more":            "工作量上限为{have}，约需{want}或更多",
}
