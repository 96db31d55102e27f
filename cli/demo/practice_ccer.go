package demo

import (
	"context"

	"carbonledger/cli/ccerdemo"
	"carbonledger/cli/scenario"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// commentDays is 1 in the practice, so that a project's comment period ends with the next trading day.
const commentDays = "ccer.comment.days"

// projectSteps take the practice's CCER projects through their stages. This moves the clock by a few days.
func (p *practice) projectSteps() []setupStep {
	steps := []setupStep{p.planProjects}
	for stage := range ccerdemo.PracticeStages {
		if stage > 0 {
			steps = append(steps, p.passComments)
		}
		steps = append(steps, func(ctx context.Context) error {
			for _, step := range p.stages[stage] {
				if err := p.commit(ctx, step.Transactions, step.Files); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return steps
}

// planProjects signs all stages in advance, so that an interrupted one can be sent again.
func (p *practice) planProjects(ctx context.Context) error {
	head, _, err := p.market(ctx)
	if err != nil {
		return err
	}
	if err := p.send(ctx, by(scenario.Ministry), &tx.SetParameter{Name: commentDays, From: head.Day.Next(), Value: "1"}); err != nil {
		return err
	}
	out, err := ccerdata.NewCCERDataClient(p.client.Conn()).GetCCERTotals(ctx, &ccerdata.GetCCERTotalsRequest{})
	if err != nil {
		return err
	}
	next := tx.ProjectNumber(out.Totals.ProjectsPublished + 1)
	if p.ccer, err = ccerdemo.NewPractice(p.projects, p.plan.File.Invented.Regions[0].ID, p.plan.Keys, head.Day, next); err != nil {
		return err
	}
	for stage := range p.stages {
		p.stages[stage] = nil
		for step, err := range p.ccer.Stage(p.net.Document.ChainID, p.net.Document.Hash(), stage) {
			if err != nil {
				return err
			}
			p.stages[stage] = append(p.stages[stage], step)
		}
	}
	p.projects = p.ccer.Play
	return nil
}

// passComments moves the clock to the next day on which the comment periods are over. No trading day opens at midnight.
func (p *practice) passComments(ctx context.Context) error {
	head, _, err := p.market(ctx)
	if err != nil {
		return err
	}
	out, err := ccerdata.NewCCERDataClient(p.client.Conn()).ListProjectFiles(ctx, &ccerdata.ListProjectFilesRequest{Project: p.ccer.Project})
	if err != nil {
		return err
	}
	last := head.Day
	for _, f := range out.Files {
		last = max(last, f.CommentsUntil)
	}
	return p.setClock(ctx, last.Next().Start())
}
