// Package term is the vocabulary of the desk, the public site and their downloads, in Chinese and English.
//
// Certificates keep the words of cli/sentence, because they are verified byte for byte. Machine-readable values, such
// as those of --json, are not taken from here either.
package term

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/rolename"
	"carbonledger/tx"
)

// Text is a term in both languages. The English one is written as in the middle of a sentence.
type Text = bilingual.Text

// Label is Of for a heading, a cell or a choice.
func Label(value any) Text {
	name := Of(value)
	return Text{ZH: name.ZH, EN: Capitalize(name.EN)}
}

// Capitalize starts a text with a capital letter.
func Capitalize(s string) string {
	_, size := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:size]) + s[size:]
}

// MissingKeepers lists the keepers for whom a session waits, or through whose absence it was not held.
func MissingKeepers(s *tx.BiddingSession) []string {
	if s.Concluded && s.NotHeld != tx.NotHeldKeeperAbsent {
		return nil
	}
	return s.Seal.Awaited()
}

// Nouns that several screens share.
var (
	Account    = Text{ZH: "账户", EN: "account"}
	AccountID  = Text{ZH: "账户标识", EN: "account ID"}
	CreditCode = Text{ZH: "统一社会信用代码", EN: "unified social credit code"}
	Province   = Of(tx.RegionDepartment)
	Sector     = Text{ZH: "行业", EN: "sector"}
	Status     = Text{ZH: "状态", EN: "status"}
	Total      = Text{ZH: "合计", EN: "total"}
	Auction    = Text{ZH: "有偿分配", EN: "auction"}
)

// States that the ledger has no enumeration for.
var (
	AccountOpen   = Text{ZH: "正常", EN: "open"}
	AccountClosed = Text{ZH: "已销户", EN: "closed"}

	PenaltyOpen      = Text{ZH: "未履行", EN: "open"}
	PenaltyOverdue   = Text{ZH: "逾期未履行", EN: "overdue"}
	PenaltyFulfilled = Text{ZH: "已履行", EN: "fulfilled"}
	PenaltyRevoked   = Text{ZH: "已撤销", EN: "revoked"}
)

// The movements of a statement.
var (
	OpeningBalance = Text{ZH: "期初余额", EN: "opening balance"}
	Increase       = Text{ZH: "本期增加", EN: "increases"}
	Decrease       = Text{ZH: "本期减少", EN: "decreases"}
	ClosingBalance = Text{ZH: "期末余额", EN: "closing balance"}
)

// Of returns the name of a value of one of the ledger's enumerations, of a set of rights, or of a bool. A Text stays as
// it is. Any other value, such as one that a newer node has added, is printed as by fmt.
func Of(value any) Text {
	if name, ok := Lookup(value); ok {
		return name
	}
	return bilingual.Plain(fmt.Sprint(value))
}

// Lookup is Of, but reports whether the value has a name.
func Lookup(value any) (Text, bool) {
	switch v := value.(type) {
	case tx.Reason:
		return FromLedger(v.TextChinese(), v.Text()), true
	case Text:
		return v, true
	case bool:
		if v {
			return Text{ZH: "是", EN: "yes"}, true
		}
		return Text{ZH: "否", EN: "no"}, true
	case tx.Role:
		name, ok := rolename.Of[v]
		return name, ok
	case tx.Right:
		return rights(v)
	case interface{ EnumDescriptor() ([]byte, []int) }:
		for _, names := range []map[any]Text{accounts, compliance, market, ccer, network} {
			if name, ok := names[v]; ok {
				return name, true
			}
		}
		if strings.HasSuffix(fmt.Sprint(v), "_UNSPECIFIED") {
			return Text{ZH: "未指明", EN: "unspecified"}, true
		}
	}
	return Text{}, false
}

func rights(set tx.Right) (Text, bool) {
	if set == 0 {
		return Text{ZH: "无", EN: "none"}, true
	}
	var zh, en []string
	for rest := set; rest != 0; rest &= rest - 1 {
		name, ok := accounts[rest&-rest] // the lowest bit
		if !ok {
			return Text{}, false
		}
		zh, en = append(zh, name.ZH), append(en, name.EN)
	}
	return Text{ZH: strings.Join(zh, "、"), EN: strings.Join(en, ", ")}, true
}
