package rule

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/state/internal/meter"
	"carbonledger/tx"
)

const RangeParameter byte = 0x14

var parameterRecords = []Record{
	{Range: RangeParameter, Name: "parameter", Key: "name", Value: "list of tx.ParameterValue; from version 3 on, older ones are under the name, a zero byte and a day"},
}

// Parameter is a value of the market that holds from a day on. The ministry sets it, or the
// exchange; each stands beside the rule that reads it.
type Parameter struct {
	// Name; capitals at its end stand for what it is of: "persons.OPERATION".
	Name string
	// Default holds until one is set; "": none does.
	Default string
	// Later are defaults of later days, for plans that come into force.
	Later []tx.ParameterValue
	// Since is the first protocol version that knows the parameter; 0 means version 1.
	Since uint32
	// Revisions replace Default and Later from a protocol version on, oldest first. A default that a released
	// version has never changes, because old blocks are replayed with it.
	Revisions []Revision
	// Exchange and CCERExchange say that this exchange sets it, and not the ministry.
	Exchange, CCERExchange bool
	// Inherits names the parameter that served in its place before Since. See InheritParameters.
	Inherits string
	// LastDay marks a deadline. From version 3 on it can be extended at once, and never shortened into the past.
	LastDay bool
	// Fixed refuses a change of a LastDay that has become final; of is the last part of the name. It may be nil.
	Fixed func(x *Tx, of string) *tx.Rejection
	// Check refuses a well-formed value that the state of the ledger does not allow. It may be nil.
	Check func(*Tx, *tx.SetParameter) *tx.Rejection
	// CheckGenesis is Check for a value in a genesis document. It may be nil.
	CheckGenesis func(f *tx.Founding, value string) error
	// Means is what it does, for people; Source says who decided on the default.
	Means, Source string

	// Of says what may stand for the capitals; nil where there are none.
	Of     func(c *Chain, what string) bool
	Values values
}

// Revision holds the defaults of a parameter from a protocol version on.
type Revision struct {
	Since   uint32
	Default string
	Later   []tx.ParameterValue
}

// Defaults returns the default value and its dated successors under a protocol version.
func (p *Parameter) Defaults(version uint32) (first string, later []tx.ParameterValue) {
	first, later = p.Default, p.Later
	for _, r := range p.Revisions {
		if r.Since <= version {
			first, later = r.Default, r.Later
		}
	}
	return first, later
}

// SetBy is the role that sets the parameter.
func (p *Parameter) SetBy() tx.Role {
	switch {
	case p.Exchange:
		return tx.Exchange
	case p.CCERExchange:
		return tx.CCERExchange
	}
	return tx.Ministry
}

// Takes says in words what a value looks like.
func (p *Parameter) Takes() string { return p.Values.looks }

// TakesIn is Takes for an earlier protocol version.
func (p *Parameter) TakesIn(version uint32) string { return p.Values.in(version).looks }

func (p *Parameter) takes(c *Chain, version uint32, of, value string) bool {
	return len(value) <= maxValue && p.Values.in(version).holds(c, of, value)
}

const (
	TradingRules    = "trading rules of the exchange"
	OperatorsChoice = "the operator's choice"
)

// Parameters is the whole table, by subject.
func Parameters() []Parameter {
	var all []Parameter
	for _, p := range allParameters {
		all = append(all, *p)
	}
	return all
}

// parameterNamed finds a parameter that a protocol version knows, and what it is of.
func (c *Chain) parameterNamed(name string, version uint32) (p *Parameter, of string) {
	if p = ParametersByName[name]; p != nil && p.Since <= version && p.Of == nil {
		return p, ""
	}
	if operation, ok := strings.CutPrefix(name, ParameterPersons); ok && InVersion(operation, version) == nil {
		return nil, ""
	}
	end := strings.LastIndexByte(name, '.') + 1
	if p = ParametersByName[name[:end]]; p != nil && p.Since <= version && p.Of != nil && p.Of(c, name[end:]) {
		return p, name[end:]
	}
	return nil, ""
}

// CheckParameter says what is wrong with a parameter that a network is to be founded with:
// with its name, or with its value.
func CheckParameter(f *tx.Founding, name, value string) (wrongName, wrongValue error) {
	c := &Chain{Founding: *f, Instrument: map[string]tx.Instrument{}}
	for _, i := range f.Instruments {
		c.Instrument[i.Code] = i
	}
	version := max(1, f.ProtocolVersion)
	p, of := c.parameterNamed(name, version)
	if p == nil {
		if newer, _ := c.parameterNamed(name, ProtocolVersion); newer != nil {
			return fmt.Errorf("%q is not in protocol version %d: set protocol_version = %d, or remove it",
				name, f.ProtocolVersion, ProtocolVersion), nil
		}
		return fmt.Errorf("%q is no parameter: docs/rules.md lists them", name), nil
	}
	if !p.takes(c, version, of, value) {
		return nil, fmt.Errorf("%q: use %s", value, p.TakesIn(version))
	}
	if p.CheckGenesis != nil {
		return nil, p.CheckGenesis(f, value)
	}
	return nil, nil
}

// CheckParameter checks name, day and value.
func (x *Tx) CheckParameter(o *tx.SetParameter) (*Parameter, *tx.Rejection) {
	if !o.From.Valid() {
		return nil, About(tx.BadParameterValue, "day "+strconv.Itoa(int(o.From)))
	}
	p, of := x.Chain.parameterNamed(o.Name, x.Version)
	if p == nil {
		return nil, About(tx.UnknownParameter, o.Name)
	}
	if !p.takes(x.Chain, x.Version, of, o.Value) {
		return nil, About(tx.BadParameterValue, o.Name)
	}
	return p, nil
}

// PutParameter keeps a parameter's values in order of their days.
func (x *Tx) PutParameter(o *tx.SetParameter) {
	c := x.At(KeyOf1(x.Key(), RangeParameter, o.Name))
	all := slices.DeleteFunc(DecodeParameters(c.Value), func(v tx.ParameterValue) bool { return v.From == o.From })
	all = append(all, tx.ParameterValue{Name: o.Name, From: o.From, Value: o.Value, Height: x.Height})
	slices.SortFunc(all, func(a, b tx.ParameterValue) int { return int(a.From) - int(b.From) })
	x.Set(c, encodeParameters(x.archiveOldValues(all)))
}

// InheritParameters starts each parameter that has no value yet with the values of the one that it inherits from. It runs
// once, at the genesis or when the parameter's version begins, and reports whether it set anything.
func (x *Tx) InheritParameters() (set bool) {
	for _, p := range allParameters {
		if p.Inherits == "" || p.Since > x.Version || x.At(KeyOf1(x.Key(), RangeParameter, p.Name)).Exists() {
			continue
		}
		for _, v := range DecodeParameters(x.At(KeyOf1(x.Key(), RangeParameter, p.Inherits)).Value) {
			x.PutParameter(&tx.SetParameter{Name: p.Name, From: v.From, Value: v.Value})
			set = true
		}
	}
	return set
}

// Parameter is a parameter's value on a day, its default, or "".
func (x *Tx) Parameter(name string, day tx.Day) string {
	value := ""
	if p := ParametersByName[name]; p != nil {
		var dated []tx.ParameterValue
		value, dated = p.Defaults(x.Version)
		for _, later := range dated {
			if later.From <= day {
				value = later.Value
			}
		}
	}
	for _, v := range x.valuesAround(name, day) {
		if v.From <= day {
			value = v.Value
		}
	}
	return value
}

// ShareOn and what follows it read parameters whose values were checked when they were
// set.
func (x *Tx) ShareOn(name string, day tx.Day) Share {
	s, ok := parseShare(x.Parameter(name, day))
	if !ok {
		panic("state: the parameter " + name + " holds no share")
	}
	return s
}

// tableOn is Parameter for a value that the caller parses as a table, and charges for that.
func (x *Tx) tableOn(name string, day tx.Day) string {
	table := x.Parameter(name, day)
	x.Meter.Add(meter.TableByte * meter.Work(len(table)))
	return table
}

// YearShareOn is the share of a year in a table of them; none where it has no row.
func (x *Tx) YearShareOn(name string, day tx.Day, year tx.Year) Share {
	share, _ := shareOfYear(x.tableOn(name, day), year)
	return share
}

// shareOfYear also reports whether the table has a row for the year.
func shareOfYear(table string, year tx.Year) (Share, bool) {
	all, _ := ParseYearShares(table)
	for _, s := range all {
		if s.From <= year && year <= s.Until {
			return s.Share, true
		}
	}
	return Share{0, 1}, false
}

// MostOn is a number, or the greatest where there is no bound.
func (x *Tx) MostOn(name string, day tx.Day) int64 {
	n, ok := ParseMost(x.Parameter(name, day))
	if !ok {
		panic("state: the parameter " + name + " holds no bound")
	}
	return n
}

func (x *Tx) WholeOn(name string, day tx.Day) int64 {
	n, ok := ParseWhole(x.Parameter(name, day))
	if !ok {
		panic("state: the parameter " + name + " holds no number")
	}
	return n
}

// ParameterCap is followed by the year of the vintage that it limits.
const ParameterCap = "allocation.cap."

// CappedVintage returns the vintage whose cap a parameter is, or 0 for any other parameter.
func CappedVintage(parameter string) tx.Year {
	year, isCap := strings.CutPrefix(parameter, ParameterCap)
	if !isCap || !validYear(year) {
		return 0
	}
	n, _ := ParseWhole(year)
	return tx.Year(n)
}
