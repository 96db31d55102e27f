package ccer

import (
	"strings"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/places"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var retireRules = []*rule.Rule{
	{
		Operation: "RetireCCER", Chinese: "CCER注销（载明受益人）", English: "retirement of CCER",
		Roles: holders, Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: ministryAbroadSince, Since: 2, Preparable: true,
		WayOut:   cancellationWayOut,
		Effects:  effect.CancelUnits,
		Audience: rule.Everybody,
		Says: `permanently retire {Tonnes} of {party}'s {Batch} for {Kind}[ on behalf of {"Beneficiary"}][, with the purpose {"Purpose"}]` +
			`[, to {Country} by authorisation {Authorisation}]{Adjusted?, with the corresponding adjustment made|}, as cancellation {Cancellation}`,
		SaysChinese: `永久注销{party}的{Batch} {Tonnes}，用于{Kind}[，受益人{"Beneficiary"}][，目的{"Purpose"}]` +
			`[，依据授权{Authorisation}转往{Country}]{Adjusted?，已作相应调整|}，注销编号{Cancellation}`,
		Command: rule.Command{
			Use: "ccer retire {Cancellation|NUMBER} --batch {Batch|product or batch} --tonnes {Tonnes} " +
				"--for {Kind|local-offset, event, corporate, voluntary, compensation or abroad} " +
				"[--beneficiary {Beneficiary|on whose behalf; published (default: the holder)}] [--purpose {Purpose|published}] " +
				"[--country {Country|for abroad: two-letter country code}] [--authorisation {Authorisation|for abroad: number of the document}] " +
				"[--adjusted {Adjusted|for abroad: the corresponding adjustment is made}]",
			Short: "Retire CCER for a beneficiary (holder)",
			Long: `Retire CCER. NUMBER identifies the retirement and can be used once. The tonnes get
the batch's next serial numbers, and "ccer certificate" writes the proof. To cover your own
obligation, use "offset apply". Only "ccer reverse" undoes a retirement, within its limits.
The ministry also signs a transfer abroad (--cosign).`,
			Example: "R-2025-1 --batch CCER.000002.2022 --tonnes 1,200 --for event --beneficiary 'Wuhan Marathon 2025'",
			By:      "plant", Heading: "Holders and the public",
		},
		Source: measures + ", Art. 28, 29 and 43",
		Promise: "Cancels units like CancelCCER, with a public beneficiary and purpose. It also pays compensation, and transfers units " +
			"abroad if the parameter ccer.abroad is on. From version 4 on, the ministry also signs such a transfer.",
		Reasons: []tx.Reason{
			tx.UnknownBatch, tx.AmountNotPositive, tx.BadCancellation, tx.CancellationUsed, tx.InsufficientHolding, tx.AccountRestricted,
			tx.BadValue, tx.AbroadNotOpen, tx.MissingCosignature, tx.MoreThanOwed, tx.CompensationOwed, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetRetireCCER, retire),
	},
}

const maxBeneficiary = 80

// ministryAbroadSince is the first protocol version in which the ministry signs a transfer abroad.
const ministryAbroadSince = 4

// checkCancellation checks what CancelCCER and RetireCCER have in common.
func checkCancellation(x *rule.Tx, k *tx.Cancellation, kindAllowed bool) *tx.Rejection {
	if n := batchAmount(x, k.Batch, k.Tonnes); n != nil {
		return n
	}
	// An offset is an application. Numbers with a slash are for offsets and forced compensation.
	if !kindAllowed || k.Kind == tx.CancellationKindUnspecified || k.Kind == tx.NationalOffset ||
		strings.Contains(k.Cancellation, "/") || !rule.PrintableText(k.Cancellation, rule.MaxDocument) {
		return rule.About(tx.BadCancellation, k.Cancellation)
	}
	if book.CancellationNamed(x, k.Cancellation).Exists() {
		return rule.About(tx.CancellationUsed, k.Cancellation)
	}
	if have := book.ReductionFree(x, k.Owner, k.Batch); have < k.Tonnes {
		return rule.Counted(tx.InsufficientHolding, k.Batch+" of "+k.Owner, have, int64(k.Tonnes))
	}
	// Compensation is a duty like an offset, and a restriction of use leaves both possible.
	if x.Version >= change.Since && k.Kind != tx.Compensation {
		return rule.Unrestricted(&x.Asker, tx.NoUse)
	}
	return nil
}

// countCancellation bounds the serial ranges that a holder adds, because every later state root hashes each of them.
func countCancellation(x *rule.Tx) *tx.Rejection {
	return places.CancellationsYearly.Take(x, endOfYear(x))
}

func retire(x *rule.Tx, o *tx.RetireCCER) *tx.Rejection {
	k := &tx.Cancellation{Cancellation: o.Cancellation, Owner: x.Asker.Id, Batch: o.Batch, Tonnes: o.Tonnes, Kind: o.Kind}
	if n := checkCancellation(x, k, true); n != nil {
		return n
	}
	if n := checkRetirement(x, o); n != nil {
		return n
	}
	c, standing := book.StandingOf(x, k.Owner)
	compensates := o.Kind == tx.Compensation
	if compensates && o.Tonnes > standing.Owed {
		return rule.Counted(tx.MoreThanOwed, k.Owner, standing.Owed, o.Tonnes)
	}
	if n := book.CheckNoCompensation(x, k.Owner); n != nil && !compensates {
		return n
	}
	// The limit never keeps an owner from paying all that it can.
	if !compensates || o.Tonnes < min(standing.Owed, book.ReductionFree(x, k.Owner, k.Batch)) {
		if n := countCancellation(x); n != nil {
			return n
		}
	}
	// Past this point the units are retired.
	if compensates {
		standing.Owed, standing.Paid = standing.Owed-o.Tonnes, standing.Paid+o.Tonnes
		x.SetMessage(c, standing)
		renewDeadline(x, k.Owner)
	}
	book.ChangeReduction(x, k.Owner, k.Batch, -k.Tonnes)
	book.RetireReduction(x, k, tx.SerialRange{
		Beneficiary: o.Beneficiary, Purpose: o.Purpose, Country: o.Country, Authorisation: o.Authorisation, Adjusted: o.Adjusted,
		ReversibleUntil: reversibleUntil(x, o.Kind),
	})
	return nil
}

func checkRetirement(x *rule.Tx, o *tx.RetireCCER) *tx.Rejection {
	abroad := o.Kind == tx.TransferAbroad
	switch {
	// Compensation makes up for tonnes that somebody has already claimed, so nobody else may claim it.
	case o.Beneficiary != "" && (!rule.PrintableText(o.Beneficiary, maxBeneficiary) || o.Kind == tx.Compensation):
		return rule.About(tx.BadValue, "beneficiary")
	case !abroad && (o.Country != "" || o.Authorisation != "" || o.Adjusted):
		return rule.About(tx.BadValue, "country, authorisation or adjustment")
	case abroad && x.Parameter(parameterAbroad, x.Today()) != "on":
		return rule.No(tx.AbroadNotOpen)
	case abroad && (len(o.Country) != 2 || strings.Trim(o.Country, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" || o.Country == "CN"):
		return rule.About(tx.BadValue, "country")
	case abroad && !rule.PrintableText(o.Authorisation, rule.MaxDocument):
		return rule.About(tx.BadValue, "authorisation")
	case abroad && x.Version >= ministryAbroadSince:
		return x.AgreesByRole(tx.Ministry, "RetireCCER")
	}
	return nil
}
