package state

import (
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/figure"
	"carbonledger/state/internal/meter"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// conceal removes from an attempt's receipt the details of orders that the sender may not read, as Check does.
func (s *series) conceal(a *attempt) {
	a.receipt.Orders = nil
	if a.x.DryRun {
		market.Data{X: a.x}.ConcealOrder(&a.receipt)
	}
}

// restricts reports whether the dry run a of the partly signed transaction t may use only the records that the
// requester of the preview may read. That is so if the run simulates a missing signature of another party, or one of
// the requester's own party although none of its persons has signed t.
func (s *series) restricts(a *attempt, t partial) bool {
	reader := s.viewer.Reader.Party()
	return !s.viewer.ReadsAll() && slices.ContainsFunc(a.standIns, func(k standIn) bool {
		return k.Party != reader || !signedBy(t.signers, reader)
	})
}

// accountEffects are the effects of the operations whose rules read an account's keys, policies or contacts. Other
// operations use only the public part of an account.
const accountEffects = effect.ChangeSigners | effect.ChangeAccount | effect.CloseAccount | effect.SetRules

// readsConfidential reports whether an attempt so far has read something that the reader may not read.
func (s *series) readsConfidential(t partial) bool {
	for _, outer := range t.Body().Operations {
		if outer.GetApprove() != nil && !s.readsSender() {
			return true
		}
		for _, o := range s.unwrap(outer) {
			if rule.For(&o).Effects&accountEffects != 0 || o.GetRecoverKeys() != nil || o.GetStopRecovery() != nil {
				return true
			}
		}
	}
	for ; s.checked < len(s.store.read); s.checked++ {
		key := s.store.read[s.checked]
		s.spend(meter.Unit)
		value := s.ledger.Uncharged([]byte(key))
		if !s.viewer.Reads(key, value) {
			return true
		}
		s.locked = s.locked || figure.LocksUnits(key, value)
	}
	return s.locked && s.store.skippedSweep // ending the orders could free units that the rule would take
}

// asCosigner reruns a transaction whose preview was withheld, for a reader that must cosign it. It returns the attempt
// if the transaction is accepted and a person of every required party has signed, and otherwise nil. Those signatures
// fix the content, so the reader cannot vary it to probe confidential data. The reader learns no more than it will once
// the remaining persons have signed.
func (s *series) asCosigner(t partial) *attempt {
	reader, others := s.viewer.Reader.Party(), t
	if reader == s.sender || !signedBy(t.signers, reader) || !signedBy(t.signers, s.sender) {
		return nil
	}
	others.signers = slices.DeleteFunc(slices.Clone(t.signers), func(k rule.KeyFacts) bool { return k.Party == reader })
	never := func(*attempt) bool { return false }
	s.cosigns = true
	a := s.complete(s.attempts(others), never)
	turn := slices.IndexFunc(a.standIns, func(k standIn) bool { return k.Party == reader })
	needed, awaited := turn >= 0, a.standIns
	// The registry may read everything, so its cosigners need not wait for the parties that the rule checks after them.
	if sender, _ := s.ledger.Account(s.sender); needed && sender.Role == tx.Registry {
		awaited = awaited[:turn]
	}
	unsigned := slices.ContainsFunc(awaited, func(k standIn) bool { return !signedBy(t.signers, k.Party) })
	if needed && !unsigned {
		a = s.complete(s.attempts(t), never)
	}
	s.cosigns, s.withheld = false, !needed || unsigned || s.exhausted || a.receipt.Reason != tx.Accepted
	if s.withheld {
		return nil
	}
	return a
}
