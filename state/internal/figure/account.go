package figure

import (
	"encoding/hex"
	"fmt"
	"strings"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

var accountKinds = map[string]Kind{
	// Rules read the confidential part of an account only for the operations that state.accountEffects names.
	"party": {name: "account", method: public, list: message(party)},
	"group membership": {name: "group", method: "ListGroupMembers", list: message(func(s *sheet, m *tx.GroupMembership) {
		s.party = m.Party
		s.add("group", "所属集团", "Corporate group", m.Group)
	})},
	"correction": {method: everything, whole: true, appended: true},
	"parameter":  {name: "parameter", method: public, list: parameter},
	"calendar": {name: "calendar", method: public, list: message(func(s *sheet, c *tx.SetCalendar) {
		s.about("", "%v年", "%v", c.Year)
		s.add("closed", "%v休市日", "Closed days of %v", strings.Trim(fmt.Sprint(c.Closed), "[]"))
		s.add("working", "%v调休工作日", "Working weekends of %v", strings.Trim(fmt.Sprint(c.Working), "[]"))
	})},
	"log key": {name: "log", method: public, list: func(s *sheet, value []byte) {
		s.add("key", "日志公钥", "Key of the log", hex.EncodeToString(value))
	}},
	"validators": {name: "validator", method: public, list: func(s *sheet, value []byte) {
		for _, v := range rule.DecodeValidators(value) {
			s.about("", "验证节点%v", "validator %v", v.Name)
			s.add("site", "%v的站点", "Site of %v", v.Site)
			s.add("address", "%v的地址", "Address of %v", v.Address)
			s.add("voter", "%v参与表决", "Vote of %v", v.Voter)
		}
	}},
}

func party(s *sheet, p *tx.Party) {
	s.party = p.Id
	s.add("name", "名称", "Name", p.Name)
	s.add("region", "省级主管部门", "Province", account(p.Region))
	s.add("uscc", "统一社会信用代码", "Unified social credit code", p.USCC)
	s.addIfSet("sector", "行业", "Sector", p.Sector)
	for _, sector := range p.MoreSectors {
		s.subject = sector.String()
		s.add("further_sector", "其他行业", "Further sector", sector)
	}
	s.subject = ""
	s.add("restriction", "账户限制", "Restriction", p.Restriction)
	s.addIfSet("registry_restriction", "注册登记机构的限制", "Restriction by the registry", p.RestrictionBy(tx.Registry))
	s.addIfSet("exchange_restriction", "交易机构的限制", "Restriction by the exchange", p.RestrictionBy(tx.Exchange))
	s.addIfSet("ccer_restriction", "CCER交易机构的限制", "Restriction by the CCER exchange", p.RestrictionBy(tx.CCERExchange))
	s.add("closed", "已销户", "Account closed", p.ClosedHeight != 0)
	s.add("successor", "承继单位", "Successor", account(p.Successor))

	s.method = "GetParty"
	s.add("contact", "联系方式", "Contact", p.Contact)
	s.add("recovery_from", "重置的密钥生效时间", "Recovered keys begin", p.Recovery.GetFrom())
	for _, policy := range p.Policies {
		if r := rule.Named[policy.Operation]; r != nil {
			s.subject, s.chineseTitle, s.englishTitle = r.Operation, r.Chinese, r.English
			s.add("persons", "须签署人数：%v", "People who must sign: %v", policy.Persons)
		}
	}
	for _, k := range p.Keys {
		if k.RevokedHeight != 0 {
			continue
		}
		s.subject, s.chineseTitle, s.englishTitle = k.Key.String(), k.Person, k.Person
		s.add("rights", "%v的密钥权限", "Rights of the key of %v", tx.Right(k.Rights))
		s.add("valid_until", "%v的密钥有效期至", "End of the key of %v", k.ValidUntil)
		s.addIfSet("limit_tonnes", "%v的单笔数量限额", "Tonnes in one transaction, for %v", k.Limit.GetTonnes())
		s.addIfSet("limit_amount", "%v的单笔金额限额", "Amount in one transaction, for %v", k.Limit.GetAmount())
		s.addIfSet("limit_day_tonnes", "%v的单日数量限额", "Tonnes in one day, for %v", k.Limit.GetDayTonnes())
		s.addIfSet("limit_day_amount", "%v的单日金额限额", "Amount in one day, for %v", k.Limit.GetDayAmount())
	}
}

// parameter lists the value that applies on each day for which the newer record sets one.
func parameter(s *sheet, value []byte) {
	x := rule.New(nil, oneRecord{s.key, value}, s.facts)
	for _, v := range rule.DecodeParameters(s.newest) {
		if v.Name == s.key[1:] { // or else it is an archive of older values
			s.about("", "参数%v", "Parameter %v", v.Name)
			day := v.From.String()
			s.add("value", "%v（自"+day+"起）", "%v, from "+day, setting(x.Parameter(v.Name, v.From)))
			s.addCapFrom(rule.CappedVintage(v.Name), day, x.Parameter(v.Name, v.From))
		}
	}
}

// oneRecord is a rule.Store that has nothing else.
type oneRecord struct {
	key   string
	value []byte
}

func (r oneRecord) Read(into, key []byte, _ bool) ([]byte, bool, error) {
	return append(into, r.value...), string(key) == r.key, nil
}
