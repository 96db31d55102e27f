// Package rolename names the parties' roles for people.
package rolename

import "carbonledger/tx"

// Of has the Chinese and the English name of each role.
var Of = map[tx.Role]struct{ ZH, EN string }{
	tx.Ministry:          {"生态环境部", "ministry"},
	tx.RegionDepartment:  {"省级主管部门", "province"},
	tx.CityDepartment:    {"市级主管部门", "city"},
	tx.Registry:          {"注册登记机构", "registry"},
	tx.Exchange:          {"交易机构", "exchange"},
	tx.SettlementBank:    {"结算银行", "settlement bank"},
	tx.KeyEmittingEntity: {"重点排放单位", "company"},
	tx.OtherInstitution:  {"其他交易主体", "other trader"},
	tx.Auditor:           {"审计人", "auditor"},
	tx.Timekeeper:        {"时钟设定人", "timekeeper"},
	tx.CCERRegistry:      {"自愿减排注册登记机构", "CCER registry"},
	tx.CCERExchange:      {"自愿减排交易机构", "CCER exchange"},
	tx.CCERParticipant:   {"自愿减排市场参与方", "CCER participant"},
	tx.VerificationBody:  {"核查机构", "verification body"},
	tx.Court:             {"人民法院", "court"},
	tx.MarketRegulator:   {"市场监管部门", "market regulator"},
	tx.CertificateCentre: {"绿证核发机构", "green certificate centre"},
}
