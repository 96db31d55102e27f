package cluster

import (
	"context"
	"slices"
	"time"

	"carbonledger/tx"
)

// dispensable waits until the cluster has settled, and returns a running voter without which a majority keeps running.
func (s *simulation) dispensable(t target) (name string, ok bool) {
	s.settle()
	voters, running := 0, 0
	for _, v := range s.listed() {
		if v.Voter {
			voters++
		}
		if s.runningVoter(v) {
			running++
		}
	}
	v, ok := s.first(t.order, func(v tx.Validator) bool { return s.runningVoter(v) && (!t.leader || s.Nodes[v.Name].Leads()) })
	return v.Name, ok && running-1 > voters/2
}

// isolate cuts a voter off, and leaves it with a payment that nobody else has if it leads.
func (s *simulation) isolate(name string, silently bool) {
	if silently {
		s.Wire.Silence(name)
	} else {
		s.Wire.Cut(name, s.Names...)
	}
	s.isolated = name
	s.payAside(name)
}

func (s *simulation) heal() {
	s.Wire.Heal()
	s.isolated = ""
}

// absence takes a voter away for longer than Raft's longest back-off, while it misses a payment.
func (s *simulation) absence(step step) {
	name, ok := s.dispensable(step.target)
	if !ok {
		return
	}
	s.logf("%s: %s", step.action, name)
	if step.action == stopForAWhile {
		s.Stop(name)
		defer s.start(name)
	} else {
		s.isolate(name, step.action == silenceForAWhile)
		defer s.heal()
	}
	s.commit()
	time.Sleep(step.length)
}

// restartInNewTerm restarts a deposed leader after it has heard of the new term, and before it has any entry of it.
func (s *simulation) restartInNewTerm(step step) {
	name, ok := s.dispensable(step.target)
	if !ok {
		return
	}
	term := s.Nodes[name].Status().Term
	s.isolate(name, false)
	s.commit()
	s.unheard.Store(&name) // the leader never learns where their logs part
	s.heal()
	s.await(name+" hears of the new term", func() bool { return s.Nodes[name].Status().Term > term })
	s.logf("restart %s in its new term", name)
	if step.payments%2 == 0 {
		s.Stop(name)
	} else {
		s.Crash(name)
	}
	s.unheard.Store(nil)
	s.start(name)
}

// payAside submits a payment in the background. The step ends by repeating it, in case the outcome stayed unknown.
func (s *simulation) payAside(at string) {
	n, raw, end := s.Nodes[at].Node, s.Sign("bank", s.reference(), payObserved()), s.history.beginPayment()
	s.history.pending.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if receipts, err := n.Submit(ctx, [][]byte{raw}); err == nil {
			end(receipts[0])
		}
	})
	s.repeats = append(s.repeats, func() { end(s.book(raw)) })
}

// readEverywhere reads at every running validator, also at one that is cut off or removed.
func (s *simulation) readEverywhere() {
	for _, name := range slices.Backward(s.Names) {
		if n := s.Nodes[name]; n.Up {
			s.history.read(n.Node)
		}
	}
}
