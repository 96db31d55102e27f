package export

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
)

// sampler picks rows of a table by chance that anybody can repeat: those for which the
// SHA-256 of SEED/TABLE/KEY is smallest, smallest first. So it depends on nothing but
// the seed and what the ledger calls the row, and a larger sample begins with the
// smaller one.
type sampler[R row] struct {
	table, seed string
	size        int
	population  int64
	all         []picked[R]
}

type picked[R row] struct {
	sum [sha256.Size]byte
	row R
}

func (s *sampler[R]) see(key string, r R) {
	if s.size == 0 {
		return
	}
	s.population++
	s.all = append(s.all, picked[R]{sha256.Sum256([]byte(s.seed + "/" + s.table + "/" + key)), r})
	if len(s.all) >= 2*s.size+batchRows {
		s.cut()
	}
}

func (s *sampler[R]) cut() {
	slices.SortFunc(s.all, func(a, b picked[R]) int { return bytes.Compare(a.sum[:], b.sum[:]) })
	if len(s.all) > s.size {
		clear(s.all[s.size:])
		s.all = s.all[:s.size]
	}
}

// pick is what a row of a sample has before the row itself.
type pick struct {
	// Pick is its place in the sample, from 1.
	Pick ordinal `parquet:"pick"`
	Seed string  `parquet:"seed,dict"`
	// Population is how many rows the sample was taken from.
	Population int64  `parquet:"population"`
	SHA256     string `parquet:"sha256"`
}

type pickedTrade struct {
	pick
	trade
}

type pickedTransaction struct {
	pick
	transaction
}

// writeSample writes what was picked as a table of its own.
func writeSample[R, P row](e *export, s *sampler[R], join func(pick, R) P) error {
	if s.size == 0 {
		return nil
	}
	s.cut()
	err := writeTable(e, "sample_"+s.table, uint64(len(s.all)), func(take func(P) error) error {
		for i, one := range s.all {
			p := pick{Pick: ordinal(i + 1), Seed: s.seed, Population: s.population, SHA256: fmt.Sprintf("%x", one.sum)}
			if err := take(join(p, one.row)); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		e.tables[len(e.tables)-1].Population = s.population
	}
	return err
}

func (e *export) samples() error {
	err := writeSample(e, &e.sampledTrades, func(p pick, t trade) pickedTrade { return pickedTrade{p, t} })
	if err != nil {
		return err
	}
	return writeSample(e, &e.sampledTransactions, func(p pick, t transaction) pickedTransaction { return pickedTransaction{p, t} })
}
