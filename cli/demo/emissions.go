package demo

import (
	"fmt"

	"carbonledger/cli/amount"
	"carbonledger/cli/emission/yearplay"
)

func init() {
	for name, firms := range map[string]int{"emissions": 3500, "emissions-small": 32} {
		scripts[name] = func(seed uint64) (*script, error) {
			y, err := yearplay.New(seed, firms)
			if err != nil {
				return nil, err
			}
			return &script{
				title:   fmt.Sprintf("the data year 2025 of %s invented companies, and 2026 of some", amount.Grouped(int64(firms))),
				genesis: y.Genesis, keys: y.Keys, steps: y.Steps, count: y.StepCount(), rows: y.Rows,
				folder: "--entity firm-0001 --year 2025",
			}, nil
		}
	}
}
