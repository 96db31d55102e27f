// Package quorum computes which failures of validators and sites a network can survive, and which step would make it
// more fault-tolerant. It only counts votes.
package quorum

import (
	"cmp"
	"slices"
)

// Member describes a validator for the purpose of counting votes.
type Member struct {
	Name, Site string
	Voter      bool
	Up         bool
	// Behind is set if the validator is up but has not caught up yet, so that its vote cannot be relied on.
	Behind bool
	// CannotLead is set if the validator's vote counts, but clients would get no receipts with Merkle proofs while it
	// was the leader.
	CannotLead bool
}

// Losses describes which further failures a network can survive in its current state, and which it cannot.
type Losses struct {
	// Voters is the number of further voters that may fail at the same time, whichever they are. It is negative if the
	// network has no quorum now.
	Voters int
	// Sites lists the sites whose failure the network survives, one at a time, and Pairs the pairs of sites that may
	// fail together. Neither includes a site that is already down.
	Sites []string
	Pairs [][2]string
	// Critical lists the sites with a voter without which the network cannot operate.
	Critical []string
}

// Bearable returns the failures that a network of these members can survive. To operate, it needs more than half of its
// voters up and caught up, one of them able to lead. They must be spread over at least as many sites as must store a
// write before it is acknowledged, which the argument sites gives as 1 or 2. Site names in the result are sorted.
func Bearable(all []Member, sites int) (l Losses) {
	type count struct {
		votes, up, leaders int
		anyUp              bool // some member at the site is up, so the site can still fail
	}
	named := siteNames(all)
	counts := make([]count, len(named))
	voters, up, largest, leaders := 0, 0, 0, 0
	for _, m := range all {
		c := &counts[slices.Index(named, m.Site)]
		c.anyUp = c.anyUp || m.Up
		if m.Voter {
			voters++
			c.votes++
		}
		if m.Voter && m.Up && !m.Behind {
			up++
			c.up++
			largest = max(largest, c.up)
			if !m.CannotLead {
				leaders++
				c.leaders++
			}
		}
	}
	survives := func(lost ...string) bool {
		left, at, led := 0, 0, false
		for i, c := range counts {
			if c.up > 0 && !slices.Contains(lost, named[i]) {
				left, at, led = left+c.up, at+1, led || c.leaders > 0
			}
		}
		return left > voters/2 && at >= sites && led
	}
	l.Voters = min(up-(voters/2+1), max(leaders-1, 0))
	if sites > 1 && up > 0 { // a voter outside the largest site must remain
		l.Voters = min(l.Voters, up-largest-1)
	}
	for i, site := range named {
		switch survived := survives(site); {
		case survived && counts[i].anyUp:
			l.Sites = append(l.Sites, site)
		case !survived && counts[i].votes > 0:
			l.Critical = append(l.Critical, site)
		}
	}
	for i, a := range l.Sites {
		for _, b := range l.Sites[i+1:] {
			if survives(a, b) {
				l.Pairs = append(l.Pairs, [2]string{a, b})
			}
		}
	}
	return l
}

// NewlyCritical returns the sites whose failure would stop the network after a membership change, but not before it.
// sites is the number of sites that must store a write, as in Bearable.
func NewlyCritical(before, after []Member, sites int) []string {
	was := Bearable(before, sites).Critical
	return slices.DeleteFunc(Bearable(after, sites).Critical, func(site string) bool { return slices.Contains(was, site) })
}

// siteNames returns the distinct sites of the members, sorted.
func siteNames(all []Member) []string {
	sites := make([]string, 0, len(all))
	for _, m := range all {
		sites = append(sites, m.Site)
	}
	slices.Sort(sites)
	return slices.Compact(sites)
}

// Step is an action that an operator can take to improve fault tolerance. The zero value means that none is needed.
type Step struct {
	Do Do
	// Names lists the validators that the step applies to: one, or two that must become voters together.
	Names []string
	// Instead, in a step that starts a voter that is down, names a non-voter at the same site that could be promoted in
	// its place. It is empty if there is none.
	Instead string
	// Site is the site at which to add a validator. Empty means any site that has no voter yet.
	Site string
}

// Do is a kind of step.
type Do int

// The kinds of steps.
const (
	Nothing Do = iota
	Start      // start a validator that is down
	Await      // wait until a validator has caught up
	Vote       // promote non-voters to voters
	Add        // add a validator, initially as a non-voter
)

// Next returns the most useful step towards a network that survives the loss of any one site. No step makes a further
// site critical, that is, a single point of failure. sites is the number of sites that must store a write, as in
// Bearable.
func Next(all []Member, sites int) Step {
	now := Bearable(all, sites)
	if down := bestVoterToStart(all, sites); down.Name != "" {
		step := Step{Do: Start, Names: []string{down.Name}}
		for _, m := range all {
			if now.Voters >= 0 && !m.Voter && m.Up && !m.Behind && m.Site == down.Site {
				step.Instead = m.Name
			}
		}
		return step
	}
	if i := slices.IndexFunc(all, func(m Member) bool { return m.Voter && m.Behind }); i >= 0 {
		return Step{Do: Await, Names: []string{all[i].Name}}
	}
	if len(now.Critical) > 0 {
		return stepToAddVoter(all, now.Critical)
	}
	for _, m := range all {
		if !m.Up {
			return Step{Do: Start, Names: []string{m.Name}}
		}
	}
	return Step{}
}

// bestVoterToStart returns the voter that is down whose restart would leave the fewest critical sites (single points of
// failure). It returns the zero Member if all voters are up.
func bestVoterToStart(all []Member, sites int) (best Member) {
	fewest := 0
	for i, m := range all {
		if !m.Voter || m.Up {
			continue
		}
		with := slices.Clone(all)
		with[i].Up = true
		if n := len(Bearable(with, sites).Critical); best.Name == "" || n < fewest {
			best, fewest = m, n
		}
	}
	return best
}

// stepToAddVoter returns the next step towards one more voter, given the critical sites (single points of failure).
// While fewer than three sites have voters, the voter must be at a new site, because the larger of two sites is always
// critical. Otherwise any site that is not critical helps, and the one with the fewest voters helps most.
func stepToAddVoter(all []Member, critical []string) Step {
	votes, voting := map[string]int{}, 0
	for _, m := range all {
		if m.Voter {
			if votes[m.Site]++; votes[m.Site] == 1 {
				voting++
			}
		}
	}
	fits := func(site string) bool {
		return votes[site] == 0 || voting >= 3 && !slices.Contains(critical, site)
	}
	var spare []Member
	for _, m := range all {
		if !m.Voter && fits(m.Site) {
			spare = append(spare, m)
		}
	}
	rank := func(m Member) int {
		switch {
		case !m.Up:
			return 2
		case m.Behind:
			return 1
		}
		return 0
	}
	slices.SortStableFunc(spare, func(a, b Member) int {
		return cmp.Or(cmp.Compare(votes[a.Site], votes[b.Site]), cmp.Compare(rank(a), rank(b)))
	})
	// A quorum of two voters needs both, so go from one voter straight to three.
	need := 1
	if voting == 1 && votes[critical[0]] == 1 {
		need = 2
		spare = slices.CompactFunc(spare, func(a, b Member) bool { return a.Site == b.Site })
	}
	if len(spare) < need {
		return Step{Do: Add, Site: smallestSite(all, votes, fits)}
	}
	step := Step{Do: Vote}
	for _, m := range spare[:need] {
		switch {
		case !m.Up:
			return Step{Do: Start, Names: []string{m.Name}}
		case m.Behind:
			return Step{Do: Await, Names: []string{m.Name}}
		}
		step.Names = append(step.Names, m.Name)
	}
	return step
}

// smallestSite returns the site with the fewest voters among those that have a voter and satisfy fits, or "" if there
// is none. votes holds the number of voters at each site.
func smallestSite(all []Member, votes map[string]int, fits func(string) bool) (name string) {
	for _, site := range siteNames(all) {
		if votes[site] > 0 && fits(site) && (name == "" || votes[site] < votes[name]) {
			name = site
		}
	}
	return name
}
