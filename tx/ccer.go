package tx

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// ProjectNumber identifies a CCER project. Projects are numbered in the order of publication.
type ProjectNumber uint32

// MaxProjectNumber is the greatest number that fits a product's name.
const MaxProjectNumber ProjectNumber = 999_999

// String writes the number with six digits.
func (p ProjectNumber) String() string { return fmt.Sprintf("%06d", uint32(p)) }

// ParseProjectNumber reads a decimal number, with or without leading zeros.
func ParseProjectNumber(s string) (ProjectNumber, error) {
	n, err := strconv.ParseUint(s, 10, 32)
	if err != nil || n == 0 || ProjectNumber(n) > MaxProjectNumber {
		return 0, fmt.Errorf("%q is not a project number: use a number such as 000002", s)
	}
	return ProjectNumber(n), nil
}

// ProductName returns the name of the CCER batch of a project and year, such as CCER.000002.2022. It cannot collide
// with the name of a manually entered batch, which must not contain a dot.
func ProductName(project ProjectNumber, year Year) string {
	return fmt.Sprintf("CCER.%s.%04d", project, year)
}

// ParseProductName returns the project and year in a batch name such as CCER.000002.2022, and false if batch is not in
// the form that ProductName returns.
func ParseProductName(batch string) (ProjectNumber, Year, bool) {
	number, digits, _ := strings.Cut(strings.TrimPrefix(batch, "CCER."), ".")
	project, err := ParseProjectNumber(number)
	year, yearErr := strconv.ParseUint(digits, 10, 16)
	ok := err == nil && yearErr == nil && len(digits) == 4 && ProductName(project, Year(year)) == batch
	return project, Year(year), ok
}

// Tonnes returns how many serial numbers the range has.
func (m *SerialRange) Tonnes() Tonnes { return Tonnes(m.Last - m.First + 1) }

// Serials formats the range of CCER serial numbers as BATCH:FIRST-LAST. If the whole cancellation was reversed, it
// formats the numbers that the reversal voided.
func (m *SerialRange) Serials() string {
	if m.Tonnes() == 0 {
		return m.VoidSerials()
	}
	return fmt.Sprintf("%s:%d-%d", m.Batch, m.First, m.Last)
}

// VoidSerials formats the serial numbers that a reversal voided as BATCH:FIRST-LAST, or returns "" if there are none.
func (m *SerialRange) VoidSerials() string {
	if m.Reversed == 0 {
		return ""
	}
	return fmt.Sprintf("%s:%d-%d", m.Batch, m.First-int64(m.Reversed), m.First-1)
}

// ReversalDays is the number of calendar days after a voluntary cancellation in which it can be reversed, from protocol
// version 4 on. The value is this project's assumption. Certificates state it, so it is a constant and not a parameter.
const ReversalDays = 10

// Voluntary reports whether a CCER cancellation of this kind is voluntary, that is, fulfils no obligation in this or
// another market.
func (x CancellationKind) Voluntary() bool {
	return x == EventNeutrality || x == CorporateOffset || x == VoluntaryBenefit
}

// Tonnes returns the number of tonnes of CCER that were issued.
func (m *ProductIssue) Tonnes() Tonnes { return Tonnes(m.Last - m.First + 1) }

// Name returns the project's number for a project design, and PROJECT/REPORT for a monitoring report.
func (m *ProjectFile) Name() string {
	if m.Report == 0 {
		return m.Project.String()
	}
	return fmt.Sprintf("%s/%d", m.Project, m.Report)
}

// HoldsCCER reports whether parties of the role can own projects and hold CCER.
func (r Role) HoldsCCER() bool {
	return r == KeyEmittingEntity || r == OtherInstitution || r == CCERParticipant
}

// Tonnes returns the tonnes of listed and block trades together.
func (m *CCERBulletin) Tonnes() Tonnes {
	return min(m.ListedTonnes, math.MaxInt64-m.BlockTonnes) + m.BlockTonnes
}

// Amount returns the total value of listed and block trades.
func (m *CCERBulletin) Amount() Fen {
	return min(m.ListedAmount, math.MaxInt64-m.BlockAmount) + m.BlockAmount
}
