package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/consensus"
	"carbonledger/internal/warning"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// examiner implements consensus.Examiner: it adds the warnings of the node's other components to the health that
// consensus reports. The status, the metrics and the log all derive from that one list.
type examiner struct{ *Node }

func (n examiner) Probe(ctx context.Context) {
	if n.publisher != nil {
		n.publisher.Probe(ctx)
	}
}

func (n examiner) Warnings(s *consensus.Status) []warning.Warning {
	head := n.consensus.Ledger().Head()
	all := slices.Concat(n.bugWarnings(), clockWarnings(s), programWarnings(s, &head),
		warning.About(warning.KindFork, s.Name, n.forkAlarm()),
		warning.About(warning.KindReadLog, s.Name, strings.Join(n.reads.Breaks(), "; ")))
	if breaks := n.unbalanced.Load(); breaks > 0 {
		all = append(all, warning.About(warning.KindUnbalanced, s.Name, fmt.Sprintf("%d sums of the books do not balance", breaks))...)
	}
	if n.publisher != nil {
		all = append(all, n.publisher.Warnings(s.Voter)...)
	}
	if s.Serving { // otherwise this replica may be out of date
		market, err := n.marketWarnings()
		if err != nil {
			n.log.Debug("cannot read the state of the market", "error", err) // the node reports a damaged store by itself
		}
		all = slices.Concat(all, market, n.chain.Warnings(head.Time))
	}
	all = slices.Concat(all, n.expiryWarnings(s.Name, s.Serving), n.backup.warnings(s.Name))
	select {
	case <-n.stopping:
		if s.Serving { // it answers its peers to the end, but stops cosigning earlier
			all = append(all, warning.About(warning.KindNotReady, s.Name, "it is stopping")...)
		}
	default:
	}
	return all
}

func clockWarnings(s *consensus.Status) []warning.Warning {
	all := slices.Concat(warning.ClockJump(s.Clock.Jump), warning.LedgerTime(s.Clock.LedgerLag),
		warning.ClockOffset(s.Name, s.Clock.Offset))
	for _, p := range s.Peers {
		all = append(all, warning.ClockOffset(p.Name, p.ClockOffset)...)
	}
	return all
}

func programWarnings(s *consensus.Status, head *tx.Head) []warning.Warning {
	programs := []warning.Program{{Validator: s.Name, Voter: s.Voter, Version: s.Known.Version}}
	for _, p := range s.Peers {
		programs = append(programs, warning.Program{Validator: p.Name, Voter: p.Voter, Version: p.Known.Version})
	}
	return warning.OldPrograms(head, programs)
}

// marketWarnings returns warnings about the trading day and about missing trading calendars. It uses ledger time, as
// the market does.
func (n *Node) marketWarnings() ([]warning.Warning, error) {
	v, err := n.consensus.Ledger().LogView() // a full view would flush the store's buffer
	if err != nil {
		return nil, err
	}
	head := v.Head()
	o, err := v.MarketOutlook()
	if err = errors.Join(err, v.Close()); err != nil {
		return nil, err
	}
	all := warning.Day(head.Time, warning.LastDay{
		Day: o.LastDay, Open: head.OpenDay != 0, Settlement: o.Settlement, Closes: o.Closes, NextOpens: o.NextOpens, Venues: o.Venues,
	})
	if head.Chain.ScriptClock { // its dates are made up, so it has no holidays to miss
		return all, nil
	}
	missing := func(year tx.Year) bool { return slices.Contains(o.MissingCalendars, year) }
	return append(all, warning.Calendar(head.Day, missing)...), nil
}

func apiWarnings(all []warning.Warning) (warnings, advisories []api.Warning) {
	for _, w := range all {
		to := &warnings
		if w.Advisory { // the check of an earlier release fails on every entry of the other list
			to = &advisories
		}
		*to = append(*to, api.Warning{Kind: w.Kind, Subject: w.Subject, Critical: w.Critical, Text: w.Text, Remedy: w.Remedy})
	}
	return warnings, advisories
}
