// Package ccer is the voluntary market: methodologies, projects and their reports, the issue of credits, trades,
// retirement, and the remedies for false credits. docs/adr/037-ccer-products-and-serial-numbers.md has the design.
package ccer

import (
	"slices"

	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/product"
	"carbonledger/state/rule"
)

// Subject is what the engine is told of this package.
var Subject = rule.Subject{
	Rules: slices.Concat(rules, methodologyRules, bodyRules, projectRules, reportRules, commentRules, fileRules, reviewRules,
		certificateRules, tradeRules, retireRules, sanctionRules, ownerRules, correctionRules, reopenRules, limitRules),
	Parameters: parameters,
	Records:    records,
	Timer:      indexTimer,
	Business:   business,
}

const (
	parameterCommentDays   = "ccer.comment.days"
	parameterReviewDays    = "ccer.review.days"
	parameterAttestDays    = "ccer.attest.days"
	parameterBuiltAfter    = "ccer.built.after"
	parameterProducedAfter = "ccer.produced.after"
	parameterAgeYears      = "ccer.age.years"
	parameterBanYears      = "ccer.ban.years"
	parameterCertificates  = "ccer.certificates.until"
	parameterAbroad        = "ccer.abroad"
	parameterGrids         = "ccer.grid."     // + the account of a province
	parameterExtension     = "ccer.deadline." // + the original day
)

// Sources.
const (
	measures     = "CCER Measures (Order 31)"
	tradingRules = "CCER trading rules"
	bodiesRules  = "rules for validation and verification (CNCA-CCER-01)"
)

var parameters = []*rule.Parameter{
	{Name: parameterCommentDays, Default: "20", Values: rule.UpTo(1000), Since: 2, Source: measures + ", Art. 12",
		Means: "working days for comments on a CCER file, counting the day of publication"},
	{Name: parameterReviewDays, Default: "15", Values: rule.UpTo(1000), Since: 2, Source: measures + ", Art. 15",
		Means: "working days for the CCER registry's decision; being late is shown, not refused"},
	{Name: parameterAttestDays, Default: "100", Values: rule.UpTo(1000), Since: 2, Source: bodiesRules + ", 4.3.3",
		Means: "days from publication to the body's opinion; being late is shown, not refused"},
	{Name: parameterBuiltAfter, Default: "2012-11-08", Values: rule.ADay, Since: 2, Source: measures + ", Art. 10",
		Means: "construction of a project must have begun after this day"},
	{Name: parameterProducedAfter, Default: "2020-09-22", Values: rule.ADay, Since: 2, Source: measures + ", Art. 17",
		Means: "reductions must have been produced after this day"},
	{Name: parameterAgeYears, Default: "5", Values: rule.UpTo(100), Since: 2, Source: measures + ", Art. 17",
		Means: "the most years between the start of a report's period and its application"},
	{Name: parameterBanYears, Default: "3", Values: rule.UpTo(100), Since: 2, Source: measures + ", Art. 43",
		Means: "years for which the owner of a revoked project may not apply"},
	{Name: product.ParameterTurnDays, Default: "5", Values: rule.UpTo(1000), Since: 2, Source: tradingRules + ", Art. 29",
		Means: "trading days between buying and selling the same product, either way round"},
	{Name: product.ParameterListedLimit, Default: "10/100", Values: rule.AShare, Since: 2, Source: tradingRules + ", Art. 16",
		Means: "how far a listed CCER trade may be from the base price"},
	{Name: product.ParameterBlockLimit, Default: "30/100", Values: rule.AShare, Since: 2, Source: tradingRules + ", Art. 16",
		Means: "how far a CCER block trade may be from the base price"},
	{Name: parameterCertificates, Default: "2026-09-10", Values: rule.ADay, Since: 2, Source: "assumed: two years from 国能综通新能〔2024〕124号",
		Means: "green certificates are checked for months that begin up to this day"},
	{Name: parameterAbroad, Default: "off", Values: rule.Words("on", "off"), Since: 2, Source: measures + ", Art. 29",
		Means: "on: CCER may be retired for use abroad"},
	{Name: parameterGrids + "REGION", Values: rule.IDs, Since: limitsSince, Source: "assumed: the provinces of the seven regional grids",
		Of:    func(_ *rule.Chain, region string) bool { return rule.ValidID(region) },
		Means: "the grids that projects in a province can name; until it is set, the account's name or id decides"},
	rule.Extensions(parameterExtension,
		"the new last day for comments, opinions, applications, decisions and compensation that were due on DAY"),
}

// holders are the roles that own projects and hold CCER.
var holders = asset.Holders
