// Package rolename names the parties' roles for people.
package rolename

import (
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Of has the Chinese and the English name of each role.
var Of = map[tx.Role]bilingual.Text{
	tx.Ministry:          {ZH: "生态环境部", EN: "ministry"},
	tx.RegionDepartment:  {ZH: "省级主管部门", EN: "province"},
	tx.CityDepartment:    {ZH: "市级主管部门", EN: "city"},
	tx.Registry:          {ZH: "注册登记机构", EN: "registry"},
	tx.Exchange:          {ZH: "交易机构", EN: "exchange"},
	tx.SettlementBank:    {ZH: "结算银行", EN: "settlement bank"},
	tx.KeyEmittingEntity: {ZH: "重点排放单位", EN: "company"},
	tx.OtherInstitution:  {ZH: "其他交易主体", EN: "other trader"},
	tx.Auditor:           {ZH: "审计人", EN: "auditor"},
	tx.Timekeeper:        {ZH: "时钟设定人", EN: "timekeeper"},
	tx.CCERRegistry:      {ZH: "自愿减排注册登记机构", EN: "CCER registry"},
	tx.CCERExchange:      {ZH: "自愿减排交易机构", EN: "CCER exchange"},
	tx.CCERParticipant:   {ZH: "自愿减排市场参与方", EN: "CCER participant"},
	tx.VerificationBody:  {ZH: "核查机构", EN: "verification body"},
	tx.Court:             {ZH: "人民法院", EN: "court"},
	tx.MarketRegulator:   {ZH: "市场监管部门", EN: "market regulator"},
	tx.CertificateCentre: {ZH: "绿证核发机构", EN: "green certificate centre"},
}
