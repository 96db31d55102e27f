package rule

import (
	"math"
	"reflect"
	"slices"
	"strings"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/tx"
)

// Rule is a row of the table of what may be asked of the ledger. The table is
// part of the protocol; docs/rules.md is written from it.
type Rule struct {
	// Operation is the name of its message in tx.proto; people see the other two.
	Operation, Chinese, English string
	// Says is what it does, as those read it who sign: fields of the message stand in braces,
	// the asking party as {party}. {"F"} is always in quotes, any other text where it is no
	// plain name. {F?a|b} is a where F is set and else b, and what is in brackets needs all its
	// fields. Empty: the sentence depends on more than that, and the command line has it.
	Says, SaysChinese string
	// Command is how people ask for it in a terminal; empty: the command line has one by hand, or
	// none.
	Command Command
	// Roles that may ask; nil: any, and the rule itself says who may ask for what.
	Roles []tx.Role
	// RolesSince holds the protocol version from which one of Roles may ask, if both are older than that.
	RolesSince map[tx.Role]uint32
	// Right that the key of the one who asks needs.
	Right tx.Right
	// Persons of the asking party that sign at least; the parameter
	// persons.OPERATION sets another number, and the party's own policy a greater.
	Persons int
	// InstitutionPairSince is the protocol version from which an institution signs with at least two persons,
	// whether it asks or agrees; 0 means never.
	InstitutionPairSince uint32
	// Since is the first protocol version that knows it.
	Since uint32
	// Opening says that it is possible while pages of the opening position are
	// missing.
	Opening bool
	// Preparable says that it can be laid down for other persons to approve.
	Preparable bool
	// WayOut says what can be done if the operation was a mistake. Every row declares it.
	WayOut wayout.Ways
	// Effects are what the operation does. Every row declares them. From protocol version 3 on, a policy or a
	// persons.* parameter holds for all operations that share an effect with the one it names.
	Effects effect.Set
	// Audience says who may read the operation. Every row declares it.
	Audience Audience
	// Fields describes the message's fields for certificates and forms. The key is the field's Go name, or
	// "Message.Field" within a nested message. Every row from protocol version 3 on declares all its fields.
	Fields map[string]Field
	// Source of the rule: article, or the part of the document.
	Source string
	// Promise is what it does and what it takes, in the registry's words.
	Promise string
	// Reasons of the rule itself, in the order in which it checks; one that it
	// checks in two places stands at the first.
	Reasons []tx.Reason

	Run              func(*Tx, *tx.Operation) *tx.Rejection
	personsParameter string // its name of "persons."
}

// Command is an operation as it is typed.
type Command struct {
	// Use is the command line. Braces hold a field of the message; a bar and a few words
	// after its name explain it. Brackets hold what may be left out:
	// "pledge create {Registration} --pledgee {Pledgee|id of the creditor} [--condition {Condition}]".
	Use string
	// Short is the line in lists of commands, Long the page of the command itself.
	Short, Long string
	// Example is what follows the command's name, By the party that asks in it.
	Example, By string
	// Heading is the command's place in the help of its parent, if that has headings.
	Heading string
}

// By runs a rule with the message that it reads.
func By[O any](message func(*tx.Operation) O, rule func(*Tx, O) *tx.Rejection) func(*Tx, *tx.Operation) *tx.Rejection {
	return func(x *Tx, o *tx.Operation) *tx.Rejection { return rule(x, message(o)) }
}

var (
	Ministry     = []tx.Role{tx.Ministry}
	Registry     = []tx.Role{tx.Registry}
	Exchange     = []tx.Role{tx.Exchange}
	Bank         = []tx.Role{tx.SettlementBank}
	Region       = []tx.Role{tx.RegionDepartment}
	Court        = []tx.Role{tx.Court}
	Verifier     = []tx.Role{tx.VerificationBody}
	CCERRegistry = []tx.Role{tx.CCERRegistry}
	CCERExchange = []tx.Role{tx.CCERExchange}
	EntityOnly   = []tx.Role{tx.KeyEmittingEntity}
	Traders      = []tx.Role{tx.KeyEmittingEntity, tx.OtherInstitution}
)

// Subject is a part of the rules, as the engine knows it.
type Subject struct {
	Rules      []*Rule
	Parameters []*Parameter
	Records    []Record
	// Open books what a page of the opening position has for the subject; nil: nothing.
	Open func(*Tx, *tx.OpeningPage) *tx.Rejection
	// Opened ends the opening when all pages are booked: they add up to what was signed.
	Opened func(*Tx, *tx.BringForward) *tx.Rejection
	// Timer is the subject's time-driven work; nil: it has none.
	Timer *Timer
	// Business declares what changes of circumstance do to the subject's open business.
	Business []Business
	// Watches returns the ranges that the subject follows. It is called once its records and all earlier ones are declared.
	Watches func() []Watch
}

// tableOfRules is in the order of the operations' numbers; Named finds a row by the
// operation's name, ruleByMessage by what a transaction holds. allParameters are in the
// order of the subjects; ParametersByName finds one by its name, of those with capitals by
// what is before them.
var (
	tableOfRules     []*Rule
	Named            = map[string]*Rule{}
	ruleByMessage    = map[reflect.Type]*Rule{}
	allParameters    []*Parameter
	ParametersByName = map[string]*Parameter{}
	openers          []func(*Tx, *tx.OpeningPage) *tx.Rejection
	opened           []func(*Tx, *tx.BringForward) *tx.Rejection
)

// Declare makes the tables, once and before any rule runs: rules look into them.
func Declare(subjects ...Subject) {
	for _, s := range append([]Subject{{Parameters: personParameters, Records: slices.Concat(factsRecords, chainRecords, accountRecords, parameterRecords, limitRecords)}}, subjects...) {
		for _, r := range s.Rules {
			r.personsParameter = ParameterPersons + r.Operation
			Named[r.Operation] = r
		}
		for _, p := range s.Parameters {
			ParametersByName[strings.TrimRight(p.Name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ")] = p
		}
		allParameters = append(allParameters, s.Parameters...)
		businesses = append(businesses, s.Business...)
		for i := range s.Records {
			declareRecord(&s.Records[i])
		}
		if s.Watches != nil {
			for _, w := range s.Watches() {
				watchers[w.Range] = w.Written
			}
		}
		if s.Open != nil {
			openers = append(openers, s.Open)
		}
		if s.Timer != nil {
			timers = append(timers, s.Timer)
		}
		if s.Opened != nil {
			opened = append(opened, s.Opened)
		}
	}
	for _, o := range (*tx.Operation)(nil).XXX_OneofWrappers() {
		message := reflect.TypeOf(o)
		r := Named[message.Elem().Field(0).Name]
		if r == nil {
			panic("state: there is no rule for " + message.Elem().Field(0).Name)
		}
		tableOfRules, ruleByMessage[message] = append(tableOfRules, r), r
	}
}

// OpenPage lets every subject, in their order, book what a page of the opening position has for it.
// All of that counts as done on the day at whose end the position stood.
func (x *Tx) OpenPage(o *tx.BringForward, p *tx.OpeningPage) *tx.Rejection {
	x.day, x.dayOf = o.AsOf, x.Facts.Time
	defer func() { x.day = 0 }()
	for _, open := range openers {
		if n := open(x, p); n != nil {
			return n
		}
	}
	return nil
}

// Opened lets every subject check that the pages add up to what was signed.
func (x *Tx) Opened(o *tx.BringForward) *tx.Rejection {
	for _, end := range opened {
		if n := end(x, o); n != nil {
			return n
		}
	}
	return nil
}

// Each books rows until one is refused.
func Each[T any](rows []T, book func(*T) *tx.Rejection) *tx.Rejection {
	for i := range rows {
		if n := book(&rows[i]); n != nil {
			return n
		}
	}
	return nil
}

// unknown is the row of what is no operation: no version has it.
var unknown = &Rule{Since: math.MaxUint32}

func For(o *tx.Operation) *Rule {
	if r := ruleByMessage[reflect.TypeOf(o.Operation)]; r != nil {
		return r
	}
	return unknown
}

// InVersion returns the rule of an operation by name, or nil if the protocol version does not have it.
func InVersion(operation string, version uint32) *Rule {
	if r := Named[operation]; r != nil && r.Since <= version {
		return r
	}
	return nil
}

// WaysOut returns the ways out that a protocol version has. There is at least one, which may be that it is final.
func (r *Rule) WaysOut(version uint32) wayout.Ways {
	return r.WayOut.In(version, func(operation string) bool { return InVersion(operation, version) != nil })
}

// Rules is the whole table.
func Rules() []Rule {
	var all []Rule
	for _, r := range tableOfRules {
		c := *r
		c.Roles, c.Reasons = slices.Clone(r.Roles), slices.Clone(r.Reasons)
		all = append(all, c)
	}
	return all
}
