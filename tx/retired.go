package tx

// Reasons of release f66bc66 that no rule returns any more. Their numbers are not reused.
//
// Deprecated: offsets are now applications, and a second deduction is refused with NothingDue.
const (
	AlreadyRecorded     Reason = 188
	UnknownCancellation Reason = 204
	NotForOffset        Reason = 205
	NotOwner            Reason = 207
)

// GetBooked returns the tonnes of CCER that were used to offset obligations.
//
// Deprecated: use GetNationalOffset. CCER are now cancelled only when they count.
func (m *ReductionSupply) GetBooked() Tonnes { return m.GetNationalOffset() }
