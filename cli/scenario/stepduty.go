package scenario

import (
	"crypto/sha256"
	"fmt"

	"carbonledger/tx"
)

// verify records the verified emissions.
func (a *author) verify(s *Step) error {
	year := a.p.ObligationYear()
	var verified []tx.Operation
	for i := range a.p.Entities {
		e := &a.p.Entities[i]
		report := a.files.Hash("核查报告 Verification report", fmt.Sprintf("%s, %d: %d t", e.ID, year, e.Due))
		verified = append(verified, tx.Operation{Operation: &tx.Operation_RecordVerification{RecordVerification: &tx.RecordVerification{
			Entity: e.ID, Year: year, Tonnes: e.Due, ReportSha256: report}}})
	}
	return a.signMany(s, Verifier, fmt.Sprintf("verified-%d", year), verified)
}

// allocate issues a stage of the own vintage on each province's document and table. With the final one
// the province sets what is due.
func (a *author) allocate(s *Step, stage tx.Stage) error {
	for _, r := range a.p.File.Invented.Regions {
		if err := a.allocateRegion(s, r.ID, stage); err != nil {
			return err
		}
	}
	return nil
}

// throughProvince is the first vintage that the province's account receives and releases.
const throughProvince = 2025

// allocateRegion allocates to the entities of one region.
func (a *author) allocateRegion(s *Step, region string, stage tx.Stage) error {
	year, code := a.p.ObligationYear(), a.p.File.Instruments[a.p.own]
	table := fmt.Appendf(nil, "%s %d\n", region, year)
	for i := range a.p.Entities {
		if e := &a.p.Entities[i]; e.Region == region {
			table = fmt.Appendf(table, "%s,%d\n", e.ID, e.Allocated)
		}
	}
	sum := sha256.Sum256(table)
	var issues, due []tx.Operation
	for i := range a.p.Entities {
		e := &a.p.Entities[i]
		atRegion, early := i == a.p.special.forced || e.AtRegion, a.p.early(e)
		if atRegion {
			early = 0
		}
		if e.Region != region || stage == tx.PreAllocation && early == 0 {
			continue
		}
		o := &tx.IssueAllowances{To: e.ID, Instrument: code, Tonnes: early, Stage: stage, Document: fmt.Sprintf("%s-%d-%d", region, year, stage), TableSha256: sum[:]}
		more := early
		if stage == tx.FinalAllocation {
			o.Tonnes, more = e.Allocated, e.Allocated-early
			due = append(due, tx.Operation{Operation: &tx.Operation_SetObligation{SetObligation: &tx.SetObligation{Entity: e.ID, Year: year, Tonnes: e.Due}}})
		}
		if atRegion || year >= throughProvince {
			o.To, o.Beneficiary = region, e.ID
		}
		issues = append(issues, tx.Operation{Operation: &tx.Operation_IssueAllowances{IssueAllowances: o}})
		if atRegion {
			continue
		}
		a.registered[i][a.p.own] += more
		if o.To != e.ID && more > 0 {
			issues = append(issues, tx.Operation{Operation: &tx.Operation_TransferByLaw{TransferByLaw: &tx.TransferByLaw{
				Kind: tx.Release, From: region, To: e.ID, Instrument: code, Tonnes: more, Document: o.Document}}})
		}
	}
	name := map[tx.Stage]string{tx.PreAllocation: "pre", tx.FinalAllocation: "final"}[stage]
	if err := a.signMany(s, Registry, fmt.Sprintf("%s-%d-%s", name, year, region), issues, region); err != nil {
		return err
	}
	return a.signMany(s, region, fmt.Sprintf("due-%d", year), due)
}

// encumber pledges some units of one entity and freezes some of another.
func (a *author) encumber(s *Step) error {
	code, p := a.p.File.Instruments[a.p.own], &a.p.special
	if p.pledgor >= 0 {
		id := a.p.Entities[p.pledgor].ID
		op := tx.Operation{Operation: &tx.Operation_Pledge{Pledge: &tx.Pledge{
			Pledgee: Bank, Instrument: code, Tonnes: p.quantity, Registration: a.p.name("pledge-" + id), Condition: "the loan is repaid"}}}
		if err := a.sign(s, id, a.p.name("pledge"), []tx.Operation{op}); err != nil {
			return err
		}
	}
	if p.frozen >= 0 {
		id := a.p.Entities[p.frozen].ID
		op := tx.Operation{Operation: &tx.Operation_Freeze{Freeze: &tx.Freeze{
			Party: id, Instrument: code, Tonnes: p.quantity, Document: a.p.name("order-" + id)}}}
		return a.sign(s, Court, a.p.name("freeze"), []tx.Operation{op})
	}
	return nil
}

// release ends the pledge and the freeze.
func (a *author) release(s *Step) error {
	p := &a.p.special
	if p.pledgor >= 0 {
		op := tx.Operation{Operation: &tx.Operation_ReleasePledge{ReleasePledge: &tx.ReleasePledge{Registration: a.p.name("pledge-" + a.p.Entities[p.pledgor].ID)}}}
		if err := a.sign(s, Bank, a.p.name("release"), []tx.Operation{op}); err != nil {
			return err
		}
	}
	if p.frozen >= 0 {
		op := tx.Operation{Operation: &tx.Operation_Unfreeze{Unfreeze: &tx.Unfreeze{Freeze: a.p.name("order-" + a.p.Entities[p.frozen].ID), Tonnes: p.quantity}}}
		return a.sign(s, Court, a.p.name("unfreeze"), []tx.Operation{op})
	}
	return nil
}

// surrender makes the applications of the entities that surrender after this day's
// close, and the decisions of their provinces.
func (a *author) surrender(s *Step, i int) error {
	year := tx.Year(a.p.File.obligation().Year)
	decisions := map[string][]tx.Operation{}
	for n := range a.p.Entities {
		e := &a.p.Entities[n]
		if e.surrender.day != i {
			continue
		}
		if n == a.p.special.forced {
			op := tx.Operation{Operation: &tx.Operation_ForceSurrender{ForceSurrender: &tx.ForceSurrender{
				Entity: e.ID, Year: year, Document: fmt.Sprintf("entrustment-%s-%d", e.Region, year)}}}
			if err := a.sign(s, Registry, a.p.name("force-"+e.ID), []tx.Operation{op}, e.Region); err != nil {
				return err
			}
			continue
		}
		if err := a.offset(s, e, year, decisions); err != nil {
			return err
		}
		if err := a.apply(s, n, year, decisions); err != nil {
			return err
		}
	}
	for k, r := range a.p.File.Invented.Regions {
		if all := decisions[r.ID]; len(all) > 0 {
			if err := a.decide(s, r.ID, fmt.Sprintf("decisions-%s", a.p.Days[i]), all, k == 0); err != nil {
				return err
			}
		}
	}
	return nil
}

// offset registers CCER for an entity, which applies to cover a part of its obligation with it.
func (a *author) offset(s *Step, e *Entity, year tx.Year, decisions map[string][]tx.Operation) error {
	if e.Offset == 0 {
		return nil
	}
	batch, application := a.p.name("ccer-"+e.ID), fmt.Sprintf("offset-%d", year)
	for _, x := range []struct {
		party string
		op    tx.Operation
	}{
		{CCERRegistry, tx.Operation{Operation: &tx.Operation_RegisterReduction{RegisterReduction: &tx.RegisterReduction{
			Batch: batch, Project: "offshore wind " + e.ID, To: e.ID, Tonnes: e.Offset, Document: a.p.name("registration-" + e.ID)}}}},
		{e.ID, tx.Operation{Operation: &tx.Operation_Offset{Offset: &tx.Offset{Batch: batch, Tonnes: e.Offset, Year: year, Application: application}}}},
	} {
		if err := a.sign(s, x.party, a.p.name("offset-"+e.ID), []tx.Operation{x.op}); err != nil {
			return err
		}
	}
	decisions[e.Region] = append(decisions[e.Region], tx.Operation{Operation: &tx.Operation_DecideApplication{DecideApplication: &tx.DecideApplication{
		Applicant: e.ID, Application: application, Approved: true, Kind: tx.OffsetApplication, Batch: batch, Tonnes: e.Offset, Beneficiary: e.ID, Year: year}}})
	return nil
}

// apply makes an entity's applications, after it has moved what it needs into its
// registry holding.
func (a *author) apply(s *Step, n int, year tx.Year, decisions map[string][]tx.Operation) error {
	e := &a.p.Entities[n]
	var operations []tx.Operation
	decide := func(kind tx.ApplicationKind, applicant, application string, instrument int, t tx.Tonnes) {
		decisions[e.Region] = append(decisions[e.Region], tx.Operation{Operation: &tx.Operation_DecideApplication{
			DecideApplication: &tx.DecideApplication{Applicant: applicant, Application: application, Approved: true,
				Kind: kind, Instrument: a.p.File.Instruments[instrument], Tonnes: t, Beneficiary: e.ID, Year: year}}})
	}
	for k, t := range e.surrender.tonnes {
		if t == 0 {
			continue
		}
		if lack := t - a.registered[n][k]; lack > 0 {
			operations = append(operations, a.move(n, k, lack, tx.RegistryAvailable))
		}
		a.registered[n][k] -= t
		application := fmt.Sprintf("surrender-%d-%d", year, k+1)
		operations = append(operations, tx.Operation{Operation: &tx.Operation_Surrender{Surrender: &tx.Surrender{
			Instrument: a.p.File.Instruments[k], Tonnes: t, Year: year, Application: application}}})
		decide(tx.SurrenderApplication, e.ID, application, k, t)
	}
	if len(operations) > 0 {
		if err := a.sign(s, e.ID, fmt.Sprintf("surrender-%d", year), operations); err != nil {
			return err
		}
	}
	if n != a.p.special.beneficiary {
		return nil
	}
	provider, older := a.p.special.provider, olderThan(a.p.own)
	a.registered[provider][older] -= a.p.special.quantity
	id := a.p.Entities[provider].ID
	decide(tx.OnBehalfApplication, id, a.p.name("on-behalf"), older, a.p.special.quantity)
	op := tx.Operation{Operation: &tx.Operation_SurrenderOnBehalf{SurrenderOnBehalf: &tx.SurrenderOnBehalf{
		Beneficiary: e.ID, Instrument: a.p.File.Instruments[older], Tonnes: a.p.special.quantity, Year: year, Application: a.p.name("on-behalf")}}}
	return a.sign(s, id, a.p.name("on-behalf"), []tx.Operation{op})
}

// decide approves applications by two persons of a region: together, or where one
// prepares and another approves, one after the other.
func (a *author) decide(s *Step, region, reference string, operations []tx.Operation, prepared bool) error {
	if !prepared {
		return a.signMany(s, region, reference, operations)
	}
	keys, err := a.keysOf(region)
	if err != nil {
		return err
	}
	const most = 400 // of the operations of one preparation: they fit a transaction
	for n := 1; len(operations) > 0; n++ {
		part := operations[:min(most, len(operations))]
		operations = operations[len(part):]
		id, err := a.signBy(s, region, fmt.Sprintf("%s-%d", reference, n), []tx.Operation{{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: part}}}}, keys[:1])
		if err != nil {
			return err
		}
		approve := tx.Operation{Operation: &tx.Operation_Approve{Approve: &tx.Approve{Prepared: id[:]}}}
		if _, err := a.signBy(s, region, fmt.Sprintf("%s-%d-approved", reference, n), []tx.Operation{approve}, keys[1:]); err != nil {
			return err
		}
	}
	return nil
}
