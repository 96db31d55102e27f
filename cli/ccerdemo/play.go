package ccerdemo

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/samplefile"
	"carbonledger/cli/localnet"
	"carbonledger/cli/scenario"
	"carbonledger/internal/driver"
	"carbonledger/internal/methodfile"
	"carbonledger/tx"
)

// Start is the ledger time at which the network of Market begins.
var Start = firstDay.Start()

// Play is a list of transactions by day.
type Play struct {
	region       string
	methods      *methodfile.File
	keys         map[string][]tx.PrivateKey
	events       map[tx.Day][]event
	files        samplefile.Set
	participants int
	signed       int
	// creditedFrom is the first year of the crediting periods.
	creditedFrom tx.Year
	// soldMWh of a project's electricity are sold as green certificates each January.
	soldMWh int64
	// tradingDays have the CCER exchange's totals, and deposits the bank's daily sums. Both are nil for a play without trades.
	tradingDays map[tx.Day]*tx.StateTotals
	deposits    map[tx.Day]tx.Fen
}

// event is a transaction before it is signed. Proofs of keys depend on the network, so it is built late.
type event struct {
	party    string
	keys     []tx.PrivateKey
	messages func(tx.Domain) ([]any, error)
	// opens is set if later transactions need the keys that it adds.
	opens bool
}

// newKey derives a key from its name. Such keys are public knowledge, and fit only a demonstration.
func newKey(party string, person int) tx.PrivateKey {
	return driver.Key(fmt.Sprintln("ccer demo key", party, person))
}

// keysOf returns a party's keys. One that the play does not open is an institution of two persons.
func (p *Play) keysOf(party string) []tx.PrivateKey {
	if p.keys[party] == nil {
		p.keys[party] = []tx.PrivateKey{newKey(party, 0), newKey(party, 1)}
	}
	return p.keys[party]
}

// Keys returns the keys of a party that the play has opened, or nil.
func (p *Play) Keys(party string) []tx.PrivateKey { return p.keys[party] }

// Parties returns the parties of the genesis document for Market. The first is the auditor.
func (p *Play) Parties() []localnet.Party {
	all := []localnet.Party{
		{ID: scenario.Auditor, Role: tx.Auditor, Name: "Auditor"}, {ID: scenario.Ministry, Role: tx.Ministry, Name: "Ministry"},
		{ID: scenario.Registry, Role: tx.Registry, Name: "Registry"}, {ID: scenario.Timekeeper, Role: tx.Timekeeper, Name: "Timekeeper"},
		{ID: scenario.CCERRegistry, Role: tx.CCERRegistry, Name: "CCER registry"},
		{ID: scenario.CCERExchange, Role: tx.CCERExchange, Name: "CCER exchange"},
		{ID: p.region, Role: tx.RegionDepartment, Name: "江苏省生态环境厅"},
		{ID: scenario.Exchange, Role: tx.Exchange, Name: "Exchange"}, {ID: scenario.Bank, Role: tx.SettlementBank, Name: "Settlement bank"},
	}
	for i := range all {
		all[i].Keys = p.keysOf(all[i].ID)[:2]
	}
	return all
}

// send adds a transaction of the first party, which all persons of all the parties sign.
func (p *Play) send(on tx.Day, parties []string, messages ...any) {
	var keys []tx.PrivateKey
	for _, party := range parties {
		keys = append(keys, p.keysOf(party)...)
	}
	p.sendSigned(on, parties[0], keys, messages...)
}

func (p *Play) sendSigned(on tx.Day, party string, keys []tx.PrivateKey, messages ...any) {
	p.events[on] = append(p.events[on], event{party: party, keys: keys, messages: func(tx.Domain) ([]any, error) { return messages, nil }})
}

// accountName invents a name from an ID such as owner-02.
func accountName(id string, role tx.Role) string {
	number := id[strings.LastIndex(id, "-")+1:]
	switch {
	case role == tx.MarketRegulator:
		return "市场监管部门 (Market regulator)"
	case role == tx.CertificateCentre:
		return "绿证核发机构 (Green certificate centre)"
	case role == tx.VerificationBody:
		return fmt.Sprintf("示例认证中心%s (Example Certification %[1]s)", number)
	case strings.HasPrefix(id, "owner-"):
		return fmt.Sprintf("示例新能源公司%s (Example Renewables %[1]s)", number)
	}
	return id + " (synthetic)"
}

// open opens those of the accounts that are new.
func (p *Play) open(on tx.Day, opener string, role tx.Role, persons int, ids ...string) {
	const inTransaction = 250
	ids = slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return p.keys[id] != nil })
	for _, id := range ids {
		for person := range persons {
			p.keys[id] = append(p.keys[id], newKey(id, person))
		}
	}
	if role == tx.CCERParticipant {
		p.participants += len(ids)
	}
	for some := range slices.Chunk(ids, inTransaction) {
		p.events[on] = append(p.events[on], event{party: opener, keys: p.keysOf(opener), opens: true,
			messages: func(domain tx.Domain) (all []any, _ error) {
				for _, id := range some {
					o := &tx.OpenAccount{Id: id, Role: role, Name: accountName(id, role)}
					for _, key := range p.keys[id] {
						proven, err := tx.ProveKey(domain, id, key)
						if err != nil {
							return nil, err
						}
						o.Keys = append(o.Keys, proven)
					}
					all = append(all, o)
				}
				return all, nil
			}})
	}
}

// addThirdReviewer gives the CCER registry the third person that its reviews need.
func (p *Play) addThirdReviewer(on tx.Day) {
	const party = scenario.CCERRegistry
	two, third := p.keysOf(party), newKey(party, 2)
	p.keys[party] = append(slices.Clone(two), third)
	p.events[on] = append(p.events[on], event{party: party, keys: slices.Concat(two, p.keysOf(scenario.Ministry)), opens: true, messages: func(domain tx.Domain) ([]any, error) {
		proven, err := tx.ProveKey(domain, party, third)
		return []any{&tx.AddKey{Key: proven}}, err
	}})
}

func (p *Play) sign(chainID string, domain tx.Domain, e event) ([]byte, error) {
	messages, err := e.messages(domain)
	if err != nil {
		return nil, err
	}
	p.signed++
	body := &tx.Body{ChainId: chainID, Party: e.party, Reference: fmt.Sprint("ccer-", p.signed)}
	for _, m := range messages {
		body.Operations = append(body.Operations, driver.Operation(m))
	}
	return tx.NewTransaction(domain, body, e.keys...)
}

// inStep bounds the transactions of one request.
const inStep = 200

// Due yields the steps up to a day that it has not yielded before. The ledger's clock must be at that day.
func (p *Play) Due(chainID string, domain tx.Domain, until tx.Day) iter.Seq2[scenario.Step, error] {
	return func(yield func(scenario.Step, error) bool) {
		for _, on := range slices.Sorted(maps.Keys(p.events)) {
			if on > until {
				return
			}
			events := p.events[on]
			delete(p.events, on)
			step := scenario.Step{Day: until, What: "voluntary market", Files: p.files}
			for i, e := range events {
				raw, err := p.sign(chainID, domain, e)
				step.Transactions = append(step.Transactions, raw)
				if err == nil && !e.opens && i < len(events)-1 && len(step.Transactions) < inStep {
					continue
				}
				if !yield(step, err) || err != nil {
					return
				}
				step.Transactions = nil
			}
		}
	}
}

// Days returns how many days have transactions.
func (p *Play) Days() int { return len(p.events) }

// by returns a transaction that all persons of a party sign.
func (p *Play) by(party string, message any) event {
	return event{party: party, keys: p.keysOf(party), messages: func(tx.Domain) ([]any, error) { return []any{message}, nil }}
}

func (p *Play) clock(at tx.Instant) event { return p.by(scenario.Timekeeper, &tx.SetClock{Time: at}) }

// advance returns the step that ends one day and sets the clock to another.
func (p *Play) advance(chainID string, domain tx.Domain, from, to tx.Day) (scenario.Step, error) {
	step := scenario.Step{Day: to, What: "clock"}
	for _, e := range append(p.closing(from), p.clock(p.startTime(to))) {
		raw, err := p.sign(chainID, domain, e)
		if err != nil {
			return step, err
		}
		step.Transactions = append(step.Transactions, raw)
	}
	return step, nil
}

// Steps yields all steps, sets the clock to each day, and reconciles the trading days.
func (p *Play) Steps(chainID string, domain tx.Domain) iter.Seq2[scenario.Step, error] {
	return func(yield func(scenario.Step, error) bool) {
		var previous tx.Day
		// Every play reaches bookDay, whose first block puts the last state root into the log.
		for _, on := range slices.Compact(append(slices.Sorted(maps.Keys(p.events)), bookDay)) {
			if !yield(p.advance(chainID, domain, previous, on)) {
				return
			}
			for step, err := range p.Due(chainID, domain, on) {
				if !yield(step, err) {
					return
				}
			}
			previous = on
		}
	}
}
