package parse

import (
	"fmt"
	"strings"

	"carbonledger/genesis"
	"carbonledger/internal/rolename"
	"carbonledger/tx"
)

// Roles lists the roles that Role reads, for help and errors.
const Roles = "ministry, province, city, registry, exchange, bank, company, auditor, ccer-registry, ccer-exchange, " +
	"ccer-participant, verification-body, court, regulator, certificate-centre, timekeeper or other"

// Role reads a role by its name in a genesis document, or by its English or Chinese name in the manual.
func Role(s string) (tx.Role, error) {
	if role, err := genesis.ParseRole(Key(s)); err == nil {
		return role, nil
	}
	typed := strings.ReplaceAll(Key(s), "-", "")
	for role, name := range rolename.Of {
		if typed == Key(name.EN) || typed == name.ZH {
			return role, nil
		}
	}
	return 0, fmt.Errorf("%s is not a role: use %s", Quote(s), Roles)
}
