package tx

// RestrictionBy returns the restriction that one authority has set on the account. One that was set before protocol
// version 4, or in the genesis document, is the registry's.
func (m *Party) RestrictionBy(authority Role) Restriction {
	if len(m.Restrictions) == 0 && authority == Registry {
		return m.Restriction
	}
	for _, r := range m.Restrictions {
		if r.Authority == authority {
			return r.Restriction
		}
	}
	return Unrestricted
}

// RestrictionAt returns the restriction that holds in an exchange's market: the stricter of its own and the registry's.
func (m *Party) RestrictionAt(exchange Role) Restriction {
	return max(m.RestrictionBy(Registry), m.RestrictionBy(exchange))
}
