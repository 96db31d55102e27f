package refusal

import (
	"fmt"
	"regexp"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/rolename"
	"carbonledger/tx"
)

// Subject returns what a rejection is about. Subjects are hashed into receipts, so they stay English on the ledger.
// The Chinese text translates the common ones, and quotes the rest.
func Subject(no *tx.Rejection) bilingual.Text {
	at := withRole.FindStringSubmatch(no.Subject)
	if at == nil {
		return bilingual.Pair(translate(no.Subject), no.Subject)
	}
	text, known := rolename.Of[tx.Role(tx.Role_value[at[1]])]
	if !known {
		text = bilingual.Pair(at[1], at[1])
	}
	if at[2] != "" {
		text = bilingual.New("%v（%v）", "%v (%v)", at[2], text)
	}
	if at[3] != "" {
		text = bilingual.New("%v，品种%v", "%v for %v", text, at[3])
	}
	return text
}

// withRole matches a role, which a party and an instrument may follow.
var withRole = regexp.MustCompile(`^(ROLE_\w+)(?: (\S+))?(?: for (\S+))?$`)

var phrases = map[string]string{
	"money": "资金", "fen": "金额", "price": "价格", "tonnes": "数量", "a signer": "签署人",
	"order": "申报", "block offer": "大宗协议报价",
	"deposit": "入金", "withdrawal": "出金", "obligation": "清缴义务", "compensation": "应补偿量",
	"locked": "已锁定", "pending": "待交收", "pledged": "已质押", "frozen": "已冻结", "receivable": "应退回",
	"verification": "核查", "confirmed emissions": "经确认的排放量", "CCER projects": "CCER项目",

	// What a trading day waits for.
	"its settlement": "完成交收", "the exchange to open it": "交易机构开市",
	"the first units or money":     "首笔配额或资金到账",
	"the registry to reconcile it": "注册登记机构日终对账",
	"the exchange":                 "交易机构", "the bank": "结算银行", "the exchange and the bank": "交易机构和结算银行",

	"the CCER registry to reconcile it": "自愿减排注册登记机构日终对账",
	"the CCER exchange":                 "自愿减排交易机构",
	"the CCER exchange and the bank":    "自愿减排交易机构和结算银行",
}

// patterns translate a whole subject, with its groups translated in turn. The first match counts.
var patterns = []struct {
	english *regexp.Regexp
	chinese string
}{
	{regexp.MustCompile(`^(\S+) waits for (.+)$`), "交易日%v尚待%v"},
	{regexp.MustCompile(`^the totals of (the .+)$`), "%v报送对账单"},
	{regexp.MustCompile(`^corrected totals of (the .+)$`), "%v更正对账单"},
	{regexp.MustCompile(`^(\S+) is restricted by another authority, which alone can lift that$`),
		"%v受其他机构限制，只能由该机构解除"},
	{regexp.MustCompile(`^pre-allocation (\d+) of (.+)$`), "%[2]v的%[1]v年度预分配配额尚未结清"},
	{regexp.MustCompile(`^key limit: (.+)$`), "个人限额：%v"},
	{regexp.MustCompile(`^(.+) a transaction$`), "每笔%v"},
	{regexp.MustCompile(`^(.+) a day, (.+) left$`), "每日%v，尚余%v"},
	{regexp.MustCompile(`^([\d.]+) t$`), "%v吨"},
	{regexp.MustCompile(`^([\d.]+) yuan$`), "%v元"},
	{regexp.MustCompile(`^money to take back from (\S+)$`), "须从%v扣回的资金"},
	{regexp.MustCompile(`^((?:\w+ )?\S+) of (\S+)$`), "%[2]v的%[1]v"},
	{regexp.MustCompile(`^(order|deposit|withdrawal|obligation|locked|pending|pledged|frozen|receivable) (\S+)$`), "%v%v"},
}

// code matches what needs no quotes, such as CEA22, a number or a date.
var code = regexp.MustCompile(`^(\S*\d\S*|[A-Z]*)$`)

func translate(subject string) string {
	if chinese, ok := phrases[subject]; ok {
		return chinese
	}
	for _, p := range patterns {
		if groups := p.english.FindStringSubmatch(subject); groups != nil {
			var parts []any
			for _, group := range groups[1:] {
				parts = append(parts, translate(group))
			}
			return fmt.Sprintf(p.chinese, parts...)
		}
	}
	if code.MatchString(subject) {
		return subject
	}
	return "“" + subject + "”"
}
