package domain

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/tx"
)

// The groups of roles that share screens.
var (
	Companies   = []tx.Role{tx.KeyEmittingEntity}
	Traders     = []tx.Role{tx.KeyEmittingEntity, tx.OtherInstitution}
	Holders     = []tx.Role{tx.KeyEmittingEntity, tx.OtherInstitution, tx.CCERParticipant}
	Supervisors = []tx.Role{tx.RegionDepartment, tx.Registry, tx.Ministry, tx.Auditor}
	Deciders    = []tx.Role{tx.RegionDepartment, tx.Registry}
	Reviewers   = []tx.Role{tx.RegionDepartment, tx.CityDepartment, tx.Ministry}
	Settlers    = []tx.Role{tx.Exchange, tx.SettlementBank, tx.Registry, tx.CCERExchange, tx.CCERRegistry}
	Operators   = []tx.Role{core.Validator, tx.Ministry, tx.Auditor}

	EmissionRoles   = core.With(Reviewers, tx.KeyEmittingEntity, tx.VerificationBody)
	EmissionReaders = core.With(EmissionRoles, tx.Auditor)
	CCERRoles       = core.With(Holders, tx.VerificationBody, tx.CCERRegistry)
	// StatementReaders may read the statement of any account.
	StatementReaders = []tx.Role{tx.Registry, tx.Ministry, tx.Auditor}
)

// ReadsAllOf reports whether the desk's role may read every record of an account. The node enforces this (see
// docs/reference/read-access.md). The page only avoids asking for what would be refused.
func ReadsAllOf(v *core.Visit, a *tx.Party) bool {
	return a.Id == v.Self.Id || v.Is(StatementReaders...)
}

// ReadsHoldingsOf reports whether the desk's role may read an account's holdings, applications and shortfalls.
func ReadsHoldingsOf(v *core.Visit, a *tx.Party) bool {
	return ReadsAllOf(v, a) || a.Role == tx.KeyEmittingEntity && a.Region == v.Self.Id
}

// OwnProvince returns the province to which the desk's lists are confined, if any.
func OwnProvince(v *core.Visit) string {
	if v.Is(tx.RegionDepartment) {
		return v.Self.Id
	}
	return ""
}

// Decides reports whether the desk's party decides an application. The registry decides cancellations and carry-overs,
// and the beneficiary's province decides the rest.
func Decides(v *core.Visit, a *tx.Application) bool {
	if a.Kind == tx.CancellationApplication || a.Kind == tx.CarryOverApplication {
		return v.Is(tx.Registry)
	}
	return v.Account(a.Beneficiary).Region == v.Self.Id
}
