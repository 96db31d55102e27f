package tx

import "slices"

// Institution reports whether parties of the role act on behalf of other parties or supervise them. Such a party needs
// more than one person to sign operations that create institutions, keys, money, units or rules.
func (r Role) Institution() bool {
	switch r {
	case Ministry, RegionDepartment, Registry, Exchange, SettlementBank, Auditor, CCERRegistry, CCERExchange, VerificationBody, Court:
		return true
	case CityDepartment, MarketRegulator, CertificateCentre:
		return true
	}
	return false
}

// Since returns the protocol version that introduced the role.
func (r Role) Since() uint32 { return max(1, additions["Role."+r.String()]) }

// Roles returns every role, in order of number.
func Roles() []Role {
	var all []Role
	for number := range Role_name {
		if number != 0 {
			all = append(all, Role(number))
		}
	}
	slices.Sort(all)
	return all
}
