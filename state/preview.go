package state

import (
	"slices"
	"strconv"

	"carbonledger/internal/correcting"
	"carbonledger/internal/readwork"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// PreviewCorrections returns the records that a dry run (see Check) would write if everybody had signed it, including
// those of operations that it prepares or approves. The caller checks who may read them.
//
// reads says whose dry runs the reader may repeat. One such party must have signed. Missing signatures must not let it
// probe other parties' data, so only correcting operations run, and only those count that it sends or must agree to.
// A transaction that is not admitted gives a *tx.Rejection.
func (v *View) PreviewCorrections(raw []byte, reads func(party string) bool) (all []tx.CorrectionRecord, err error) {
	defer rule.Recover(&err)
	g, err := tx.Glance(raw)
	if err != nil {
		return nil, err
	}
	x, b, err := v.beginDryRun()
	if err != nil || x.Version < correction.Since {
		return nil, err
	}
	if n := admitBy(x, g.ChainID, g.Party, g.Signers); n != nil && n.Reason != tx.NotSignedByParty {
		return nil, n
	}
	p := preview{v: v, x: x, byRole: map[tx.Role][]string{}}
	for _, k := range slices.Concat(x.Own, x.Others) {
		if p.signer.Id == "" && k.Rights&^tx.RightView != 0 && reads(k.Party) {
			p.signer, _ = x.Account(k.Party)
		}
	}
	if p.signer.Id == "" {
		return nil, rule.About(tx.NotSignedByParty, "a preview needs a signature of its reader")
	}
	m := meterOf(v.store)
	if smallOnly(m) && len(raw) > smallDryRunBytes {
		return nil, m.CutOff()
	}
	if x.Verified, err = v.verifyDryRun(&g, raw); err != nil {
		return nil, err
	}
	x.Meter.Reset()
	x.Meter.Add(verificationWork(x.Verified))
	finished := x.Meter.Within(b.perTransaction, func() { all = p.run() })
	switch m.Add(readwork.Work(x.Meter.Used())); {
	case finished:
		return all, nil
	case smallOnly(m):
		return nil, m.CutOff()
	}
	return nil, rule.No(tx.WorkLimit)
}

// preview executes operations with stand-ins for their signers, so the rules need no mode that skips a check.
type preview struct {
	v      *View
	x      *rule.Tx
	signer rule.Account
	// byRole has the parties that can stand in for a role.
	byRole map[tx.Role][]string
}

func (p *preview) run() (all []tx.CorrectionRecord) {
	for i, outer := range p.x.Verified.Body().Operations {
		p.x.Op = i
		for _, o := range p.unwrap(outer) {
			if o.GetPrepare() == nil && correcting.Possible(o) {
				all = append(all, p.operation(&o)...)
			}
		}
	}
	for i := range all {
		all[i].Number, all[i].Height, all[i].Transaction = 0, 0, nil
	}
	return all
}

// unwrap returns what an operation prepares or approves, or else itself.
func (p *preview) unwrap(o tx.Operation) []tx.Operation {
	if prepare := o.GetPrepare(); prepare != nil {
		return prepare.Operations
	}
	if approve := o.GetApprove(); approve != nil {
		c, prepared := rule.Read[tx.Prepared](p.x, append([]byte{rule.RangeOf[tx.Prepared]()}, approve.Prepared...))
		p.x.Meter.Add(meter.ReadByte*meter.Work(len(c.Value)) + meter.Unit*meter.Work(len(prepared.Operations)))
		if prepared.Party == p.x.Asker.Id && prepared.State == tx.PreparedWaiting && prepared.Lapses >= p.x.Facts.Time {
			return prepared.Operations
		}
	}
	return []tx.Operation{o}
}

// operation repeats an operation, each time with one more party whose signature its rule has asked for.
func (p *preview) operation(o *tx.Operation) []tx.CorrectionRecord {
	x, r := p.x, rule.For(o)
	// alternatives can replace the last of the agreeing parties, if the rule refuses that one.
	var agreeing, alternatives []string
	for {
		saved := x.Save()
		x.Own, x.Others = p.standIns(r, x.Asker.Id), p.standIns(r, agreeing...)
		n := x.Operation(o)
		if n == nil && (p.signer.Id == x.Asker.Id || slices.Contains(agreeing, p.signer.Id)) {
			return correction.Written(x)
		}
		switch x.Restore(saved); {
		case n == nil:
			return nil
		case n.Reason == tx.MissingCosignature:
			alternatives = p.candidates(n.Subject)
		case len(agreeing) > 0 && n.Subject == agreeing[len(agreeing)-1]:
			agreeing = agreeing[:len(agreeing)-1]
		default:
			return nil
		}
		if len(alternatives) == 0 || slices.Contains(agreeing, alternatives[0]) {
			return nil
		}
		agreeing, alternatives = append(agreeing, alternatives[0]), alternatives[1:]
	}
}

// standIns returns enough keys for the parties to sign an operation.
func (p *preview) standIns(r *rule.Rule, parties ...string) (keys []rule.KeyFacts) {
	const mostCountedByRules = 3
	for _, party := range parties {
		a, _ := p.x.Account(party)
		for i := range max(mostCountedByRules, p.x.Needed(r, &a)) {
			keys = append(keys, rule.KeyFacts{Party: party, Person: "\x00" + strconv.Itoa(i), Rights: ^tx.Right(0)})
		}
	}
	return keys
}

// candidates returns who can give a missing signature, which a refusal names by a party or a role.
func (p *preview) candidates(missing string) []string {
	role := tx.Role(tx.Role_value[missing])
	switch {
	case role == tx.RoleUnspecified:
		return []string{missing}
	case role == p.signer.Role:
		return []string{p.signer.Id}
	}
	if _, searched := p.byRole[role]; !searched {
		p.byRole[role] = nil
		p.v.Source().Public().Scan([]byte{rule.RangeOf[tx.Party]()}, nil, func(value []byte) bool {
			var a tx.Party
			if rule.Decode(value, &a); a.Role == role && a.ClosedHeight == 0 {
				p.byRole[role] = append(p.byRole[role], a.Id)
			}
			return true
		})
	}
	return p.byRole[role]
}
