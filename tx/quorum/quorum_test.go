package quorum

import (
	"fmt"
	"math/bits"
	"reflect"
	"slices"
	"testing"

	"carbonledger/internal/longtest"
)

var places = []string{"A", "B", "C", "D"}

// layouts calls f with every network of up to 7 voters at up to 4 sites. If someDown is set, any number of the voters
// may be down. Each site has no non-voter, one that is up, or one that is down.
func layouts(someDown bool, f func([]Member)) {
	var fill func(all []Member, site, left int)
	fill = func(all []Member, site, left int) {
		if site == len(places) {
			if left < 7 {
				f(all)
			}
			return
		}
		for voters := 0; voters <= left; voters++ {
			for down := 0; down <= voters && (down == 0 || someDown); down++ {
				next := slices.Clone(all)
				for i := range voters {
					next = append(next, Member{Name: fmt.Sprint(places[site], i), Site: places[site], Voter: true, Up: i >= down})
				}
				follower := Member{Name: places[site] + "-follows", Site: places[site]}
				fill(next, site+1, left-voters)
				fill(append(next, follower), site+1, left-voters)
				follower.Up = true
				fill(append(slices.Clone(next), follower), site+1, left-voters)
			}
		}
	}
	fill(nil, 0, 7)
}

// TestBearable compares Bearable with a brute-force search over every set of failed validators.
func TestBearable(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for sites := 1; sites <= 2; sites++ {
		t.Run(fmt.Sprint("acknowledged at ", sites), func(t *testing.T) {
			t.Parallel()
			count := 0
			layouts(true, func(all []Member) {
				count++
				compareLosses(t, all, sites)
			})
			t.Log(count, "layouts")
		})
	}
}

func compareLosses(t *testing.T, all []Member, sites int) {
	var voters, up, upVoters uint
	var site [4]uint // in the order of places
	for i, m := range all {
		if m.Voter {
			voters |= 1 << i
		}
		if m.Up {
			up |= 1 << i
		}
		site[slices.Index(places, m.Site)] |= 1 << i
	}
	upVoters = voters & up
	goesOn := func(lost uint) bool {
		left, at := upVoters&^lost, 0
		for _, there := range site {
			if left&there != 0 {
				at++
			}
		}
		return 2*bits.OnesCount(left) > bits.OnesCount(voters) && at >= sites
	}
	var want Losses
	fewest := bits.OnesCount(upVoters) + 1                 // lost voters that stop the network
	for lost := upVoters; ; lost = (lost - 1) & upVoters { // every set of voters that are up
		if !goesOn(lost) {
			fewest = min(fewest, bits.OnesCount(lost))
		}
		if lost == 0 {
			break
		}
	}
	want.Voters = fewest - 1
	for i, a := range places {
		switch goes := goesOn(site[i]); {
		case goes && site[i]&up != 0:
			want.Sites = append(want.Sites, a)
		case !goes && site[i]&voters != 0:
			want.Critical = append(want.Critical, a)
		}
		for j := i + 1; j < len(places); j++ {
			if site[i]&up != 0 && site[j]&up != 0 && goesOn(site[i]|site[j]) {
				want.Pairs = append(want.Pairs, [2]string{a, places[j]})
			}
		}
	}
	got := Bearable(all, sites)
	got.Voters = max(got.Voters, -1) // only the sign of a negative count matters
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("%+v:\n%+v, all losses say\n%+v", all, got, want)
	}
	if voters == upVoters {
		return
	}
	step := Next(all, sites)
	if step.Do != Start {
		t.Fatalf("%+v: a voter is down, and the advice is %+v", all, step)
	}
	if step.Instead != "" {
		after := slices.DeleteFunc(slices.Clone(all), func(m Member) bool { return m.Name == step.Names[0] })
		after = follow(after, Step{Do: Vote, Names: []string{step.Instead}})
		if worse := NewlyCritical(all, after, sites); len(worse) > 0 || Bearable(after, 1).Voters <= Bearable(all, 1).Voters {
			t.Fatalf("%+v: after %+v %v is critical", all, step, worse)
		}
	}
}

// TestNext follows the advice from every layout whose voters are up: no step makes anything
// worse, and the last one leaves no critical site.
func TestNext(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for sites := 1; sites <= 2; sites++ {
		layouts(false, func(all []Member) {
			began := all
			voting := slices.DeleteFunc(slices.Clone(all), func(m Member) bool { return !m.Voter })
			if len(siteNames(voting)) < sites {
				return // the ledger refuses to ask for more sites than vote
			}
			for steps := 0; ; steps++ {
				step := Next(all, sites)
				if step.Do == Nothing {
					break
				}
				after := follow(all, step)
				if worse := NewlyCritical(all, after, sites); len(worse) > 0 || Bearable(after, sites).Voters < Bearable(all, sites).Voters {
					t.Fatalf("%+v: after %+v %v is critical", all, step, worse)
				}
				if all = after; steps > 40 {
					t.Fatalf("%+v: the advice has no end: %+v", began, step)
				}
			}
			if critical := Bearable(all, sites).Critical; len(critical) > 0 {
				t.Fatalf("%+v: nothing more to do, and %v is critical", all, critical)
			}
		})
	}
}

func follow(all []Member, s Step) []Member {
	all = slices.Clone(all)
	if s.Do == Add {
		m := Member{Name: fmt.Sprint("new", len(all)), Site: s.Site, Up: true, Behind: true}
		if m.Site == "" {
			m.Site = fmt.Sprint("new", len(all))
		}
		return append(all, m)
	}
	for i := range all {
		if m := &all[i]; slices.Contains(s.Names, m.Name) {
			m.Up, m.Behind, m.Voter = m.Up || s.Do == Start, m.Behind && s.Do != Await, m.Voter || s.Do == Vote
		}
	}
	return all
}

func TestNextSteps(t *testing.T) {
	for _, test := range []struct {
		votes string // a letter is a voter at its site; small: down
		only  string // validators without a vote
		want  string
	}{
		{"AABBC", "", "{0 []  }"},
		{"AABbC", "", "{1 [b3]  }"},
		{"AABbC", "B", "{1 [b3] B0 }"},
		{"AabbC", "B", "{1 [a1]  }"},
		{"AABBC", "d", "{1 [d0]  }"},
		{"AABC", "", "{4 []  B}"},
		{"AABC", "B", "{3 [B0]  }"},
		{"AAABB", "", "{4 []  }"},
		{"AABB", "C", "{3 [C0]  }"},
		{"A", "", "{4 []  }"},
		{"A", "B", "{4 []  }"},
		{"A", "BC", "{3 [B0 C1]  }"},
	} {
		var all []Member
		for i, s := range test.votes {
			all = append(all, Member{Name: fmt.Sprintf("%c%d", s, i), Site: string(s &^ 32), Voter: true, Up: s < 'a'})
		}
		for i, s := range test.only {
			all = append(all, Member{Name: fmt.Sprintf("%c%d", s, i), Site: string(s &^ 32), Up: s < 'a'})
		}
		if got := fmt.Sprint(Next(all, 1)); got != test.want {
			t.Errorf("%s and %s: %s, want %s", test.votes, test.only, got, test.want)
		}
	}
}
