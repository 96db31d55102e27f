// Package quorum says which losses a network of validators survives, and what would make
// it safer. It counts votes and knows nothing else.
package quorum

import (
	"cmp"
	"slices"
)

// Member is a validator as its vote counts.
type Member struct {
	Name, Site string
	Voter      bool
	Up         bool
	// Behind: it is up, and has not caught up yet, so its vote cannot be relied on.
	Behind bool
	// CannotLead: its vote counts, but with it as the leader there would be no proven receipts.
	CannotLead bool
}

// Losses are what may be lost now, and what may not.
type Losses struct {
	// Voters is how many more may be lost at the same time, whichever they are. Below 0
	// there is no majority now.
	Voters int
	// Sites may be lost, each by itself, and Pairs both at the same time. A site that is down
	// already cannot be lost again.
	Sites []string
	Pairs [][2]string
	// Critical sites have a vote without which there is no majority.
	Critical []string
}

// Bearable is what the members can lose without a stop: more than half of the voters must be
// up, at as many sites as must have what is acknowledged, which is one or two, and one of them
// must be able to lead. Names are in order.
func Bearable(all []Member, sites int) (l Losses) {
	type count struct {
		votes, up, leaders int
		anyUp              bool // it has something to lose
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
	if sites > 1 && up > 0 { // the largest site must not be all that is left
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

// NewlyCritical are the sites that may not fail after a change, and may before.
func NewlyCritical(before, after []Member, sites int) []string {
	was := Bearable(before, sites).Critical
	return slices.DeleteFunc(Bearable(after, sites).Critical, func(site string) bool { return slices.Contains(was, site) })
}

// siteNames are those of the sites, in order.
func siteNames(all []Member) []string {
	sites := make([]string, 0, len(all))
	for _, m := range all {
		sites = append(sites, m.Site)
	}
	slices.Sort(sites)
	return slices.Compact(sites)
}

// Step is one thing to do. The empty one is nothing.
type Step struct {
	Do Do
	// Names are validators: one, or two that must get their votes together.
	Names []string
	// Instead of a voter that is down this one at its site can get the vote.
	Instead string
	// Site is where to add a validator; empty for one that has no voter yet.
	Site string
}

// Do is a kind of step.
type Do int

// The kinds of steps.
const (
	Nothing Do = iota
	Start      // a validator that is down
	Await      // that a validator has caught up
	Vote       // give one to validators that only follow
	Add        // a validator, first without a vote
)

// Next is the most useful step towards a network that survives the loss of any site. No
// step makes a site critical that is not.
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

// bestVoterToStart is the voter that is down with whose start the fewest sites are critical.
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

// stepToAddVoter finds one more vote. While fewer than three sites vote, it must be at a new one:
// of two sites the larger is always critical. Else any but the critical site helps, and
// the one with the fewest votes most.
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
	// A second voter beside a single one would only be a second that must not fail.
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

// smallestSite is the site with the fewest votes among those that have one and fit; empty for
// none.
func smallestSite(all []Member, votes map[string]int, fits func(string) bool) (name string) {
	for _, site := range siteNames(all) {
		if votes[site] > 0 && fits(site) && (name == "" || votes[site] < votes[name]) {
			name = site
		}
	}
	return name
}
