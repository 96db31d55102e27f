// Package movementstest compares the movements of a ledger with its balances and trades. The simulations, the rule scripts,
// the demos and the data of earlier releases all use it.
package movementstest

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"carbonledger/genesis"
	"carbonledger/internal/movement"
	"carbonledger/node/api/movements"
	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"
)

const all = 1 << 30

// paired are the kinds whose tonnes and money only change hands.
var paired = []string{
	movement.Purchase, movement.Sale, movement.Fees, movement.Transfer, movement.Release, movement.TransferByLaw, movement.Merger,
}

// Check returns how many movements of each kind a ledger has, or the first fault:
//
//   - For each account and asset, the movements up to the end of each day add up to the ledger's balance then.
//   - Every movement is explained, and an account sees the same changes as an auditor.
//   - Transfers and trades sum to zero over the accounts, in each log entry.
//   - Each settled trade appears once for each side.
func Check(v *state.View) (kinds map[string]int, err error) {
	c := &checker{v: v, kinds: map[string]int{}, sums: map[entryAsset]int64{}, sides: map[trade]int{}}
	if err := c.findDays(); err != nil {
		return nil, err
	}
	accounts, _, _, err := v.Parties(0, "", "", all)
	var parties []string
	for _, account := range accounts {
		parties = append(parties, account.Id)
	}
	audited, auditedErr := c.read(parties, false)
	own, ownErr := c.read(parties, true)
	err = errors.Join(err, auditedErr, ownErr)
	for i := 0; err == nil && i < len(parties); i++ {
		err = c.account(parties[i], audited[parties[i]], own[parties[i]])
	}
	if err != nil {
		return nil, err
	}
	for at, sum := range c.sums {
		if sum != 0 {
			return nil, fmt.Errorf("the transfers of entry %d sum to %d of %q", at.index, sum, at.Instrument)
		}
	}
	return c.kinds, c.trades()
}

type entryAsset struct {
	index uint64
	movement.Asset
}

type trade struct {
	day    tx.Day
	number int64
}

type checker struct {
	v *state.View
	// ends are the last heights of the days that have a block.
	ends  []*state.Past
	kinds map[string]int
	sums  map[entryAsset]int64
	sides map[trade]int
}

func (c *checker) findDays() error {
	for height := uint64(0); ; height++ {
		first, err := c.v.At(height)
		if err != nil {
			return err
		}
		if height, err = c.v.HeightAt(first.Time().Day().Next().Start() - 1); err != nil {
			return err
		}
		end, err := c.v.At(height)
		c.ends = append(c.ends, end)
		if err != nil || height == c.v.Head().Height {
			return err
		}
	}
}

func (c *checker) read(parties []string, own bool) (map[string][]tx.Movement, error) {
	lists := map[string][]tx.Movement{}
	return lists, movements.Each(c.v, parties, own, func(m tx.Movement) error {
		lists[m.Account] = append(lists[m.Account], m)
		return nil
	})
}

func (c *checker) account(party string, list, own []tx.Movement) error {
	if !maps.Equal(byEntry(list), byEntry(own)) {
		return fmt.Errorf("%s sees other changes than an auditor:\n%v\n%v", party, own, list)
	}
	sums := movement.Balances{}
	for _, end := range c.ends {
		size, err := c.v.SizeAt(end.Height())
		if err != nil {
			return err
		}
		for ; len(list) > 0 && list[0].RegistrationNumber < size; list = list[1:] {
			if err := c.add(sums, &list[0]); err != nil {
				return fmt.Errorf("%w: %v", err, &list[0])
			}
		}
		want, err := balances(end, party)
		if err != nil {
			return err
		}
		if !slices.Equal(sums.List(), want.List()) {
			return fmt.Errorf("on %s the movements of %s add up to %v, and the ledger has %v", end.Time().Day(), party, sums, want)
		}
	}
	return nil
}

func assetsOf(m *tx.Movement) []movement.Asset {
	return slices.Compact([]movement.Asset{movement.Money, {Instrument: m.Instrument, CCER: m.Ccer}})
}

func byEntry(list []tx.Movement) map[entryAsset]int64 {
	sums := map[entryAsset]int64{}
	for i := range list {
		for _, asset := range assetsOf(&list[i]) {
			change, _ := asset.Change(&list[i])
			sums[entryAsset{list[i].RegistrationNumber, asset}] += change
		}
	}
	maps.DeleteFunc(sums, func(_ entryAsset, sum int64) bool { return sum == 0 })
	return sums
}

func (c *checker) add(sums movement.Balances, m *tx.Movement) error {
	if m.Kind == movement.Other || m.Kind == movement.Settlement || movement.Chinese[m.Kind] == "" {
		return errors.New("a movement is not explained")
	}
	c.kinds[m.Kind]++
	if m.TradeDay != 0 {
		c.sides[trade{m.TradeDay, m.TradeNumber}]++
	}
	for _, asset := range assetsOf(m) {
		change, after := asset.Change(m)
		sums[asset] += change
		if change != 0 && (after != sums[asset] || after < 0) {
			return fmt.Errorf("the balance after a movement is %d", sums[asset])
		}
		if slices.Contains(paired, m.Kind) || m.Kind == movement.Auction && asset == movement.Money {
			c.sums[entryAsset{m.RegistrationNumber, asset}] += change
		}
	}
	return nil
}

func balances(at *state.Past, party string) (movement.Balances, error) {
	want := movement.Balances{}
	money, _, _, moneyErr := at.Money(party, "", all)
	for _, m := range money {
		want[movement.Money] = int64(m.Amount)
	}
	holdings, _, _, holdingsErr := at.Holdings(party, "", "", all)
	for _, h := range holdings {
		want[movement.Asset{Instrument: h.Instrument}] = int64(h.Tonnes)
	}
	batches, _, _, err := at.ReductionHoldings(party, "", all)
	for _, h := range batches {
		want[movement.Asset{Instrument: h.Batch, CCER: true}] = int64(h.Tonnes)
	}
	return want, errors.Join(moneyErr, holdingsErr, err)
}

func (c *checker) trades() error {
	bulletins, _, _, err := c.v.Bulletins(0, c.v.Head().Day, 0, all)
	if err != nil {
		return err
	}
	for _, b := range bulletins {
		trades, _, _, err := c.v.Trades(b.Day, "", all)
		if err != nil {
			return err
		}
		for _, t := range trades {
			want := map[bool]int{true: 2}[t.State == tx.TradeSettled]
			if got := c.sides[trade{t.Day, t.Number}]; got != want {
				return fmt.Errorf("%d movements, not %d, show the trade %v", got, want, &t)
			}
		}
	}
	return nil
}

// CheckAudited is Check for the state that "audit --dir" has left in a directory.
func CheckAudited(dir, genesisFile string) (kinds map[string]int, err error) {
	document, err := genesis.Read(genesisFile)
	if err != nil {
		return nil, err
	}
	f := document.Founding()
	ledger, err := state.Open(filepath.Join(dir, audit.LedgerDir), f, tx.NewVerifier(f.Hash), state.Options{})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, ledger.Close()) }()
	v, err := ledger.View()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	return Check(v)
}
