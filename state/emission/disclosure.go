package emission

import (
	"carbonledger/state/edition"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// ConfidentialBalance reports whether a computed balance point may rest on only one or two firms, and then returns the
// sector's firms. Such a point is one firm's intensity, or lets each of two firms compute the other's. No rule calls it.
//
// The ledger records only how many facilities a point rests on. It is confidential if two firms ever had that many, so
// that no later enrolment or correction publishes it. The answer holds for all points that were computed for the year,
// because the log keeps those that were replaced.
func ConfidentialBalance(x *rule.Tx, year tx.Year, s tx.Sector) (firms []string, confidential bool) {
	fewest := uint32(historyOf(x, year, s).lines)
	if fewest == 0 || fewest > 2*maxFacilities {
		return nil, false
	}
	sector := edition.SectorName(s)
	var largest, second uint32
	for i := range uint32(x.At(key(rangeSectorCount, year, sector)).Number()) {
		entity := string(x.At(key(rangeSectorMember, year, sector, i+1)).Value)
		lines := mostLines(x, year, entity, s)
		largest, second = max(largest, lines), max(second, min(largest, lines))
		firms = append(firms, entity)
	}
	if largest+second < fewest {
		return nil, false
	}
	return firms, true
}

// mostLines is the greatest number of facilities that a confirmed result of a firm gave to a sector's balance point.
func mostLines(x *rule.Tx, year tx.Year, entity string, s tx.Sector) (most uint32) {
	for i := range get[tx.FirmYear](x, key(rangeFirmYear, year, entity)).GetVerifications() {
		v := get[tx.VerificationReport](x, key(rangeVerification, year, entity, i+1))
		if v.GetConfirmed() != 0 {
			most = max(most, linesOf(v, s))
		}
	}
	return most
}

// linesOf counts the facilities that a result gives to a sector's balance point.
func linesOf(v *tx.VerificationReport, s tx.Sector) (lines uint32) {
	for _, r := range v.Results {
		if r.Sector == s && edition.ValueOf(r.Values, "intensity") != "" && edition.ValueOf(r.Values, "special") != "yes" {
			lines++
		}
	}
	return lines
}
