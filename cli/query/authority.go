package query

import (
	"context"
	"fmt"
	"strings"

	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// addAuthority adds what a party's policies cover on this network, and the limits of its persons, if it has any.
func addAuthority(ctx context.Context, c *api.Client, r *output.Record, p *tx.Party) error {
	if len(p.Policies) > 0 {
		status, err := c.Status(ctx, &api.StatusRequest{})
		if err != nil {
			return err
		}
		var covers output.Lines
		for _, policy := range p.Policies {
			covered := rule.Covers(policy.Operation, p.Role, status.Head.ProtocolVersion)
			covers = append(covers, fmt.Sprintf("%s: %s", policy.Operation, strings.Join(covered, ", ")))
		}
		r.Add("policies_cover", covers)
	}
	var limits []output.Record
	seen := map[string]bool{}
	for _, k := range p.Keys {
		if k.Limit == nil || k.RevokedHeight != 0 || seen[k.Person] {
			continue
		}
		seen[k.Person] = true
		var l output.Record
		l.Add("person", k.Person)
		addLimit(&l, "tonnes", k.Limit.Tonnes)
		addLimit(&l, "amount", k.Limit.Amount)
		addLimit(&l, "day_tonnes", k.Limit.DayTonnes)
		addLimit(&l, "day_amount", k.Limit.DayAmount)
		limits = append(limits, l)
	}
	if limits != nil {
		r.Add("limits", limits)
	}
	return nil
}

// addLimit leaves a limit that is not set empty, because 0 would read as a ban.
func addLimit[N tx.Tonnes | tx.Fen](r *output.Record, name string, limit N) {
	if limit == 0 {
		r.Add(name, "")
		return
	}
	r.Add(name, limit)
}
