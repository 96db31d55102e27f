// Package movement derives the movements of an account from the entries of its statement. Validators, the export and
// offline verifiers all use it, for every protocol version.
//
// The records that an entry wrote decide how much each balance changed. Its operations and trades only divide and
// name that change, so the movements always add up to the balance. See docs/reference/movements.md.
package movement

import (
	"cmp"
	"encoding/binary"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Asset is a vintage, a batch of CCER, or without an instrument, money.
type Asset struct {
	Instrument string
	CCER       bool
}

// Money is the asset that is counted in fen.
var Money Asset

// compare puts money first, then vintages, then batches.
func (a Asset) compare(b Asset) int {
	rank := map[bool]int{true: 1}
	return cmp.Or(rank[a.CCER]-rank[b.CCER], strings.Compare(a.Instrument, b.Instrument))
}

// Amount gives a number the asset's unit.
func (a Asset) Amount(n int64) any {
	if a == Money {
		return tx.Fen(n)
	}
	return tx.Tonnes(n)
}

// Change is what a movement adds to an asset, and the balance after that.
func (a Asset) Change(m *tx.Movement) (change, after int64) {
	switch a {
	case Money:
		return int64(m.Amount), int64(m.AmountAfter)
	case unitsOf(m):
		return int64(m.Tonnes), int64(m.TonnesAfter)
	}
	return 0, 0
}

func unitsOf(m *tx.Movement) Asset { return Asset{m.Instrument, m.Ccer} }

// Key ranges of the state (docs/format.md).
const (
	rangeMoney       = 0x07
	rangeApplication = 0x25
	rangeCCER        = 0x27
	rangeCorrection  = 0xa0
)

// Balances are amounts in fen or tonnes.
type Balances map[Asset]int64

// BalancesIn decodes the balances among an account's records.
func BalancesIn(puts []proof.Put) Balances {
	all := Balances{}
	for _, put := range puts {
		var first int64 // 0 for a record that was removed
		if len(put.Value) >= 8 {
			first = int64(binary.BigEndian.Uint64(put.Value))
		}
		holding, err := proof.DecodeHolding(put.Key, put.Value)
		switch {
		case err == nil:
			all[Asset{Instrument: holding.Instrument}] = int64(holding.Tonnes)
		case inRange(put, rangeMoney):
			all[Money] = first
		case inRange(put, rangeCCER):
			_, batch, _ := strings.Cut(string(put.Key), "\x00")
			all[Asset{batch, true}] = first
		}
	}
	return all
}

func inRange(put proof.Put, r byte) bool { return len(put.Key) > 0 && put.Key[0] == r }

// BalancesOf is the reverse of List.
func BalancesOf(list []tx.Balance) Balances {
	all := Balances{}
	for _, b := range list {
		all[Asset{b.Instrument, b.Ccer}] = b.Amount
	}
	return all
}

// Assets lists the keys in the order of a statement.
func (b Balances) Assets() []Asset { return slices.SortedFunc(maps.Keys(b), Asset.compare) }

// List leaves out the balances of 0.
func (b Balances) List() (list []tx.Balance) {
	for _, a := range b.Assets() {
		if b[a] != 0 {
			list = append(list, tx.Balance{Instrument: a.Instrument, Ccer: a.CCER, Amount: b[a]})
		}
	}
	return list
}

// Entry is one entry of an account's statement, as its reader may see it.
type Entry struct {
	Index      uint64
	Record     *tx.OutcomeRecord
	Operations []tx.Done
	Puts       []proof.Put
	// Annex is nil in a statement without annexes.
	Annex *tx.AnnexEntry
}

// Time is when the entry's effects took place. The receipt of a transaction that set a script clock has the new time.
func (e *Entry) Time() tx.Instant { return cmp.Or(e.Record.Receipt.GetTime(), e.Record.Work.GetTime()) }

// Account follows an account's balances through its entries.
type Account struct {
	Party    string
	Balances Balances
	// Partial is set if a balance that Balances lacks is unknown, and not 0.
	Partial bool
}

// Enter returns the movements of the next entry.
func (a *Account) Enter(e *Entry) []tx.Movement {
	after := BalancesIn(e.Puts)
	if len(after) == 0 {
		return nil
	}
	claims := claimsOf(a.Party, e, false)
	all := a.divide(after, claims)
	if includes(all, Other) {
		claims = claimsOf(a.Party, e, true)
		all = a.divide(after, claims)
	}
	// Trades that do not add up to what was settled are not this entry's. The sums are shown without them.
	if includes(all, Settlement) {
		all = a.divide(after, slices.DeleteFunc(claims, func(c claim) bool { return c.TradeDay != 0 }))
	}
	maps.Copy(a.Balances, after)
	at := e.Time()
	for i := range slices.Backward(all) {
		m := &all[i]
		m.Time, m.RegistrationNumber, m.Account = at, e.Index, a.Party
		if m.Tonnes != 0 {
			m.TonnesAfter = tx.Tonnes(after[unitsOf(m)])
			after[unitsOf(m)] -= int64(m.Tonnes)
		}
		if m.Amount != 0 {
			m.AmountAfter = tx.Fen(after[Money])
			after[Money] -= int64(m.Amount)
		}
	}
	return all
}

func includes(all []tx.Movement, kind string) bool {
	return slices.ContainsFunc(all, func(m tx.Movement) bool { return m.Kind == kind })
}

// divide books each exact claim, and gives what is left of each change to the open claims.
func (a *Account) divide(after Balances, claims []claim) []tx.Movement {
	booked := make([][]tx.Movement, len(claims)+1)
	for i, c := range claims {
		if c.covers == nil && (c.Tonnes != 0 || c.Amount != 0) {
			booked[i] = append(booked[i], c.Movement)
		}
	}
	for _, asset := range after.Assets() {
		before, known := a.Balances[asset]
		if !known && a.Partial {
			first := tx.Movement{Kind: FirstBalance, Instrument: asset.Instrument, Ccer: asset.CCER}
			if asset == Money {
				first.AmountAfter = tx.Fen(after[asset])
			} else {
				first.TonnesAfter = tx.Tonnes(after[asset])
			}
			booked[len(claims)] = append(booked[len(claims)], first)
			continue
		}
		rest := after[asset] - before
		for i := range claims {
			if claims[i].covers == nil {
				change, _ := asset.Change(&claims[i].Movement)
				rest -= change
			}
		}
		for i, m := range share(claims, asset, rest) {
			booked[i] = append(booked[i], m)
		}
	}
	return slices.Concat(booked...)
}

// share explains a change of one asset by the open claims of the highest rank that cover it. It returns a movement
// for the position of each. If their stated amounts do not add up to the change, they share one movement.
func share(claims []claim, asset Asset, change int64) map[int]tx.Movement {
	var chosen []int
	var stated int64
	for i := range claims {
		c := &claims[i]
		if c.covers == nil || !c.covers(asset) || len(chosen) > 0 && c.rank < claims[chosen[0]].rank {
			continue
		}
		if len(chosen) > 0 && c.rank > claims[chosen[0]].rank {
			chosen, stated = nil, 0
		}
		chosen, stated = append(chosen, i), stated+c.hint
	}
	shares := map[int]tx.Movement{}
	if stated == change {
		for _, i := range chosen {
			if claims[i].hint != 0 {
				shares[i] = moving(claims[i].Movement, asset, claims[i].hint)
			}
		}
	} else if change != 0 {
		m := claims[chosen[0]].Movement
		documents := map[string]bool{}
		for _, i := range chosen {
			documents[claims[i].Document] = true
			m.Kind = common(m.Kind, claims[i].Kind, Other)
			m.Counterparty = common(m.Counterparty, claims[i].Counterparty, "")
		}
		delete(documents, "")
		m.Document = strings.Join(slices.Sorted(maps.Keys(documents)), "; ")
		shares[chosen[0]] = moving(m, asset, change)
	}
	return shares
}

func common(a, b, otherwise string) string {
	if a == b {
		return a
	}
	return otherwise
}

// moving makes m a change of one asset.
func moving(m tx.Movement, asset Asset, change int64) tx.Movement {
	if asset == Money {
		m.Amount = tx.Fen(change)
	} else {
		m.Instrument, m.Ccer, m.Tonnes = asset.Instrument, asset.CCER, tx.Tonnes(change)
	}
	return m
}

// Person is a signer's name. The holder of a key without a name is called by the key's first digits.
func Person(s tx.Signatory) string {
	short := unnamed.FindStringSubmatch(s.Person)
	switch {
	case short != nil:
		return short[1]
	case plainName.MatchString(s.Person):
		return s.Person
	}
	return strconv.Quote(s.Person) // its punctuation could pass for a key, or for several signers
}

var (
	unnamed   = regexp.MustCompile(`^(\w+:[0-9a-f]{8})[0-9a-f]{56,}$`)
	plainName = regexp.MustCompile(`^[\pL\pN .·'+_-]*$`)
)

// Names writes signers as "party/person; party".
func Names(signers []tx.Signatory) string {
	names := make([]string, len(signers))
	for i, s := range signers {
		names[i] = strings.TrimSuffix(s.Party+"/"+Person(s), "/")
	}
	return strings.Join(names, "; ")
}
