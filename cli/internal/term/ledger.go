package term

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// ledgerWords maps the ledger's words to those of the vocabulary. The longest match wins.
var ledgerWords = map[string]string{
	"公钥":    "密钥",
	"公钥编码":  "公钥编码",
	"增加公钥":  "添加密钥",
	"吊销的密钥": "撤销的密钥",
	"闭市":    "收市",
	"企业集团":  "集团",
	"文件号":   "文号",
	"配额品种":  "品种",
	"账户编号":  "账户标识",
	"参考号":   "业务流水号",
	"业务参考号": "业务流水号",
	"重新奠基":  "强制恢复",
	"发起恢复":  "发起重置",
	"期初结转":  "期初建账",
	"撤回文件":  "撤回项目文件",

	"交易主体可以重新委托": "交易主体可以重新申报",

	"撤销已批准的清缴":                "撤销已批准的申请",
	"reversal of a surrender": "reversal of an approved application",

	"an entity":             "a company",
	"entity":                "company",
	"key emitting entities": "companies",
	"firm":                  "company",
	"region's department":   "province",
	"region":                "province",
	"CCER file":             "CCER submission",
	"bulk":                  "block",
	"bulk agreement":        "block trade",
	"sealed bid":            "bid", // the released name of a bid that validators can read
}

// ledgerWord matches other English words too, so that "confirm" is not taken for "firm".
var ledgerWord = regexp.MustCompilePOSIX(strings.Join(slices.Sorted(maps.Keys(ledgerWords)), "|") + "|[Gg]rid region|[A-Za-z]+")

// FromLedger rewords a name, label or rejection that the ledger keeps as released. It is not for a user's text.
func FromLedger(zh, en string) Text {
	reword := func(word string) string { return cmp.Or(ledgerWords[word], word) }
	return Text{ZH: ledgerWord.ReplaceAllStringFunc(zh, reword), EN: ledgerWord.ReplaceAllStringFunc(en, reword)}
}
