package emission

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const parameterExtension = "emission.deadline." // + the original day

var parameters = []*rule.Parameter{
	rule.Extensions(parameterExtension,
		"the extended deadline for quality-control plans, monthly evidence, emission reports, verifications, findings and "+
			"objections that were due on DAY"),
}

func (f *firm) extended(deadline tx.Day) tx.Day { return f.x.Extended(parameterExtension, deadline) }

// ExtendFinding applies the ministry's extensions to a finding that is read for display. The later tiers keep the
// length of their periods.
func ExtendFinding(x *rule.Tx, f *tx.Finding) {
	var delay tx.Instant
	for i, original := range f.Deadlines {
		f.Deadlines[i] = max(x.Extended(parameterExtension, original), (original.Start() + delay).Day())
		delay = f.Deadlines[i].Start() - original.Start()
	}
}

// shownVerification returns a verification for display, with the extended deadline of its objection.
func (f *firm) shownVerification(number uint32) *tx.VerificationReport {
	v := f.verification(number)
	if o := v.GetObjection(); o != nil {
		o.Due = f.extended(o.Due)
	}
	return v
}
