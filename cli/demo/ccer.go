package demo

import (
	"context"
	"slices"

	"carbonledger/cli/ccerdemo"
	"carbonledger/cli/localnet"
	"carbonledger/cli/scenario"
	"carbonledger/tx"
)

func init() {
	scripts["ccer"] = func(uint64) (*script, error) {
		play := ccerdemo.Market()
		parties := play.Parties()
		return &script{
			title: "the voluntary market up to August 2025", keys: play.Keys, folder: "--project 2",
			genesis: localnet.Options{Parties: parties, Start: ccerdemo.Start, Instruments: []tx.Instrument{{Code: "CEA24", Vintage: 2024}}},
			steps:   play.Steps, count: 2 * play.Days(), rows: ccerdemo.Rows,
		}, nil
	}
}

// sampleProjects returns the CCER projects that go with the built-in market years, or nil for other scenarios.
func (d *demo) sampleProjects() (*ccerdemo.Play, error) {
	if !slices.Contains(scenario.Years, d.scenarios[0]) {
		return nil, nil
	}
	return ccerdemo.Sample(d.plan.File.Invented.Regions[0].ID, d.plan.Keys)
}

// playProjects submits what the sample of CCER projects does up to a day.
func (d *demo) playProjects(ctx context.Context, projects *ccerdemo.Play, day tx.Day) error {
	for step, err := range projects.Due(d.net.Document.ChainID, d.net.Document.Hash(), day) {
		if err == nil {
			err = d.submit(ctx, step)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
