package state_test

import (
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// TestWaysOut makes mistakes and takes the ways out that their rows declare. It covers those that use an everyday
// operation. Operations that exist only to amend or correct have their own rule scripts.
func TestWaysOut(t *testing.T) {
	longtest.Sequential(t)
	t.Parallel()
	p := businessCase{before: withUnits + withObligation + "\n" + enrolledOther}.openFor(t, 0)
	defer p.ledger.Close()
	ruleOf := func(line string) *rule.Rule {
		_, operation, _ := strings.Cut(line, ":")
		return rule.For(&simMust(tx.Decode(p.transaction(&datadriven.TestData{}, "e0 r:"+operation))).Body.Operations[0])
	}
	for pair := range strings.SplitSeq(strings.ReplaceAll(mistakes, "DAY", "20270105"), "\n\n") {
		p.accept(pair)
		mistake, remedy, _ := strings.Cut(pair, "\n")
		var declared []string
		for _, way := range ruleOf(mistake).WaysOut(state.ProtocolVersion) {
			declared = append(declared, way.By...)
		}
		if !slices.Contains(declared, ruleOf(remedy).Operation) {
			t.Errorf("the row declares %v:\n%s", declared, pair)
		}
	}
}

const enrolledOther = "edition\nhubei: set-enrolment of=e1 year=2025 doc=d"

// mistakes are pairs of a mistake and its way out. Each sale or lock takes all units, so the next shows that they came back.
const mistakes = `e0: place-order reference=o day=DAY of=CEA24 side=sell price=8000 t=100000
e0: withdraw-order reference=o

e0: move of=CEA24 t=100000 to=registry
e0: move of=CEA24 t=100000 to=trading

e0: surrender of=CEA25 t=10 year=2025 application=a
e0: withdraw-application application=a

e0: pledge pledgee=bank of=CEA25 t=10 registration=p
bank: release-pledge registration=p

court: freeze party=e0 of=CEA25 t=10 doc=f
court: unfreeze freeze=f t=10

e0: cancel-voluntarily of=CEA25 t=10 purpose=p application=b
e0: withdraw-application application=b

registry: restrict party=e0 restriction=use doc=d
registry: restrict party=e0 restriction=none doc=d

registry: set-group party=e0 group=wrong doc=d
registry: set-group party=e0 doc=d

registry with=hubei: change party=e0 sector=cement doc=d
registry with=hubei: change party=e0 sector=power doc=d

e0: add-key key=e0/4
e0: revoke-key key=e0/4

e0 by=e0,e0/2: policy operation=Surrender n=2
e0 by=e0,e0/2: policy operation=Surrender n=1

verifier: verification of=e2 year=2025 t=1000
verifier: verification of=e2 year=2025 t=100

ministry: parameter name=price.limit.listed from=20270111 value=1/100
ministry: parameter name=price.limit.listed from=20270111 value=10/100

ministry: set-grid-factor grid=east year=2023 operating-margin=7.7 build-margin=0.2 doc=d
ministry: set-grid-factor grid=east year=2023 operating-margin=0.77 build-margin=0.2 doc=d

ministry: ban-body body=verifier kind=verifier term=permanent doc=d
ministry: ban-body body=verifier kind=verifier term=lifted doc=d

hubei: raise-finding of=e1 year=2025 text=wrong
hubei: close-finding of=e1 year=2025 finding=1 text=mistake

e1: set-facility year=2025 set=started:2025-12-01
e1: set-facility year=2025 set=started:2025-11-01

exchange: suspend-trading of=CEA24 suspended doc=d
exchange: suspend-trading of=CEA24 doc=d`
