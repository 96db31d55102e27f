package tx

// RestrictionBy returns the restriction that the given authority has placed on the account. A restriction from before
// protocol version 4, or from the genesis document, counts as the registry's.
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

// RestrictionAt returns the restriction that applies to the account in an exchange's market: the stricter of the
// exchange's and the registry's.
func (m *Party) RestrictionAt(exchange Role) Restriction {
	return max(m.RestrictionBy(Registry), m.RestrictionBy(exchange))
}
