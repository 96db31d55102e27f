// Package term is the vocabulary of the desk, the public site and their downloads, in Chinese and English.
//
// Certificates keep the words of cli/sentence, because they are verified byte for byte. Machine-readable values, such
// as those of --json, are not taken from here either.
package term

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"carbonledger/internal/rolename"
	"carbonledger/tx"
)

// Text is a term in both languages. The English one is written as in the middle of a sentence.
type Text struct{ ZH, EN string }

// Label returns the term for a heading, a cell or a choice.
func (t Text) Label() Text { return Text{t.ZH, Capitalize(t.EN)} }

// Capitalize starts a text with a capital letter.
func Capitalize(s string) string {
	_, size := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:size]) + s[size:]
}

// Nouns that several screens share.
var (
	Account    = Text{"账户", "account"}
	AccountID  = Text{"账户标识", "account ID"}
	CreditCode = Text{"统一社会信用代码", "unified social credit code"}
	Province   = Of(tx.RegionDepartment)
	Sector     = Text{"行业", "sector"}
	Status     = Text{"状态", "status"}
	Total      = Text{"合计", "total"}
	Auction    = Text{"有偿分配", "auction"}
)

// States that the ledger has no enumeration for.
var (
	AccountOpen   = Text{"正常", "open"}
	AccountClosed = Text{"已销户", "closed"}

	PenaltyOpen      = Text{"未履行", "open"}
	PenaltyOverdue   = Text{"逾期未履行", "overdue"}
	PenaltyFulfilled = Text{"已履行", "fulfilled"}
	PenaltyRevoked   = Text{"已撤销", "revoked"}
)

// The movements of a statement.
var (
	OpeningBalance = Text{"期初余额", "opening balance"}
	Increase       = Text{"本期增加", "increases"}
	Decrease       = Text{"本期减少", "decreases"}
	ClosingBalance = Text{"期末余额", "closing balance"}
)

// Of returns the name of a value of one of the ledger's enumerations, of a set of rights, or of a bool. A Text stays as
// it is. Any other value, such as one that a newer node has added, is printed as by fmt.
func Of(value any) Text {
	if name, ok := Lookup(value); ok {
		return name
	}
	return Text{fmt.Sprint(value), fmt.Sprint(value)}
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
			return Text{"是", "yes"}, true
		}
		return Text{"否", "no"}, true
	case tx.Role:
		name, ok := rolename.Of[v]
		return Text(name), ok
	case tx.Right:
		return rights(v)
	case interface{ EnumDescriptor() ([]byte, []int) }:
		for _, names := range []map[any]Text{accounts, compliance, market, ccer, network} {
			if name, ok := names[v]; ok {
				return name, true
			}
		}
		if strings.HasSuffix(fmt.Sprint(v), "_UNSPECIFIED") {
			return Text{"未指明", "unspecified"}, true
		}
	}
	return Text{}, false
}

func rights(set tx.Right) (Text, bool) {
	if set == 0 {
		return Text{"无", "none"}, true
	}
	var zh, en []string
	for rest := set; rest != 0; rest &= rest - 1 {
		name, ok := accounts[rest&-rest] // the lowest bit
		if !ok {
			return Text{}, false
		}
		zh, en = append(zh, name.ZH), append(en, name.EN)
	}
	return Text{strings.Join(zh, "、"), strings.Join(en, ", ")}, true
}
