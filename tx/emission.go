package tx

// State returns the status of the enforcement decision: "open", "fulfilled" or "revoked".
func (m *Enforcement) State() string {
	switch {
	case m.Revoked:
		return "revoked"
	case m.Closed != 0:
		return "fulfilled"
	}
	return "open"
}

// Overdue reports whether the decision is still open after its last day.
func (m *Enforcement) Overdue(today Day) bool { return m.Closed == 0 && today > m.Decision.Due }
