package tx

// State returns open, fulfilled or revoked.
func (m *Enforcement) State() string {
	switch {
	case m.Revoked:
		return "revoked"
	case m.Closed != 0:
		return "fulfilled"
	}
	return "open"
}
