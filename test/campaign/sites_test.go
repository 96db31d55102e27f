//go:build linux

package campaign

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// TestPrimaryBurns: three voters are in Beijing, a majority, and two in Shanghai. The line
// between them is cut, and a second later Beijing burns. With sites.acknowledged = 2 nothing
// that anybody was told is lost; with 1 it is, or the test would prove nothing.
func TestPrimaryBurns(t *testing.T) {
	t.Parallel()
	table := []string{fmt.Sprintf("%-20s %5s  %s  %s", "sites.acknowledged", "runs", "lost of told: "+strings.Join(kinds, ", "), "median, p99 of a receipt in Beijing")}
	for _, sites := range []string{"1", "2"} {
		all, took := map[string]count{}, []time.Duration(nil)
		for run := range *runs {
			t.Run(fmt.Sprintf("%s/%d", sites, run+1), func(t *testing.T) {
				counts, times := primaryBurns(t, sites)
				took = append(took, times...)
				for _, kind := range kinds {
					c := counts[kind]
					all[kind] = count{all[kind].told + c.told, all[kind].lost + c.lost}
					if c.told == 0 {
						t.Errorf("nobody was told any %s", kind)
					}
					if sites == "2" && c.lost > 0 {
						t.Errorf("%d of %d %s are lost", c.lost, c.told, kind)
					}
				}
				if sites == "1" && counts[receipts].lost == 0 {
					t.Error("no receipt is lost with one site: the fire came too early")
				}
			})
		}
		row := fmt.Sprintf("%-20s %5d ", sites, *runs)
		for _, kind := range kinds {
			row += fmt.Sprintf(" %d of %d", all[kind].lost, all[kind].told)
		}
		table = append(table, row+fmt.Sprintf("  %v, %v", part(took, 50), part(took, 99)))
	}
	t.Logf("\n%s", strings.Join(table, "\n"))
}

// part is the time within which so many of a hundred were done.
func part(took []time.Duration, of int) time.Duration {
	if len(took) == 0 {
		return 0
	}
	slices.Sort(took)
	return took[max(0, (len(took)*of+99)/100-1)].Round(100 * time.Microsecond)
}

// primaryBurns plays it once. The times are those of receipts in Beijing before the line was cut.
func primaryBurns(t *testing.T, sites string) (map[string]count, []time.Duration) {
	n := start(t, process.Options{Sites: []string{"Beijing", "Beijing", "Beijing", "Shanghai", "Shanghai"}, PrimarySite: "Beijing"})
	primary, other := n.At("Beijing"), n.At("Shanghai")
	set := tx.SetParameter{Name: "sites.acknowledged", Value: sites, From: n.AwaitSame().Time.Day()}
	n.Commit(n.Sign("ministry", tx.Operation{Operation: &tx.Operation_SetParameter{SetParameter: &set}}))
	l := n.begin(n.Validators...)
	l.awaitReceipts(50, primary...)
	l.awaitReplicated("Shanghai")
	took := l.times("Beijing")
	n.links.Cut("Beijing")
	process.HoldFault(time.Second)
	if sites == "1" {
		l.awaitReceipts(1, primary...)
	}
	n.Kill(primary...)
	l.stop()
	n.Kill(other...)
	return l.compare(n.left(other...)), took
}
