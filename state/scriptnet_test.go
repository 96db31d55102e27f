package state_test

import "carbonledger/tx"

// compareNetAllocations checks each year's net allocation against the figures of its companies. Only a company with an
// obligation shows its figure, so the sums must be equal if every company with an allocation has one.
func (s *script) compareNetAllocations() {
	v, err := s.ledger.View()
	s.must(err)
	defer v.Close()
	companies, _, _, err := v.Parties(tx.KeyEmittingEntity, "", "", 1000)
	s.must(err)
	instruments, err := v.Listings()
	s.must(err)
	for _, instrument := range instruments {
		year, ok, err := v.YearObligation(instrument.Vintage)
		s.must(err)
		if !ok {
			continue
		}
		obligations, _, _, err := v.Obligations(year.Year, "", "", "", 1000)
		s.must(err)
		var sum tx.Tonnes
		shown := map[string]bool{}
		for _, o := range obligations {
			sum, shown[o.Entity] = sum+o.Allocated, true
		}
		complete := true
		for _, company := range companies {
			a, _, err := v.Allocation(company.Id, instrument.Instrument)
			s.must(err)
			complete = complete && (shown[company.Id] || !a.Pre && !a.Final && a.Adjusted == 0)
		}
		if !year.HasAllocatedNet || year.AllocatedNet < sum || complete && year.AllocatedNet != sum {
			s.t.Errorf("%d: the net allocation is %d t, and the companies' figures add up to %d t", year.Year, year.AllocatedNet, sum)
		}
	}
}
