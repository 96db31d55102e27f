package parse

import (
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/rolename"
	"carbonledger/tx"
)

// Roles lists the roles that Role reads, for help and errors.
const Roles = "ministry, province, city, registry, exchange, bank, company, auditor, ccer-registry, ccer-exchange, " +
	"ccer-participant, verification-body, court, regulator, certificate-centre, timekeeper or other"

// roleAliases are the names that genesis documents, output and tables use besides those of rolename.Of.
var roleAliases = map[string]tx.Role{
	"region": tx.RegionDepartment, "entity": tx.KeyEmittingEntity, "verifier": tx.VerificationBody,
	"bank": tx.SettlementBank, "regulator": tx.MarketRegulator, "certificatecentre": tx.CertificateCentre,
	"citydepartment": tx.CityDepartment, "other": tx.OtherInstitution, "其他机构": tx.OtherInstitution,
}

// Role reads a role's English or Chinese name, in any case and with spaces or hyphens.
func Role(s string) (tx.Role, error) {
	typed := strings.ReplaceAll(Key(s), "-", "")
	if role, ok := roleAliases[typed]; ok {
		return role, nil
	}
	for role, name := range rolename.Of {
		if typed == Key(name.EN) || typed == name.ZH {
			return role, nil
		}
	}
	return 0, bilingual.Errorf("%[1]s不是角色，请填写“重点排放单位”或“其他机构”",
		"%[1]s is not a role: use %[2]s", Quote(s), Roles)
}
