package domain

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/tx"
)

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
)
