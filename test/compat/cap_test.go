//go:build unix

package compat

import (
	"fmt"
	"strings"
)

const registryCosigns = " --cosign net/keys/registry.key --cosign net/keys/registry-2.key"

// announcing is the command for an auction that the tests do not hold.
func announcing(session string, year int, tonnes int64) string {
	return fmt.Sprintf("@@ministry auction announce %s --instrument CEA%d --tonnes %d --reserve 61.00 --day 2026-03-27 "+
		"--from 13:00 --until 14:00 --document MEE-%[1]s", session, year%100, tonnes) + registryCosigns
}

// checkCaps gives each vintage of the stored network a cap that leaves room for exactly one auction. That the ledger
// accepts it, and refuses one tonne more, shows that its counter equals the lists.
func (n *network) checkCaps() {
	const room = 100_000
	ask := asking(n.T, n)
	tonnes := func(value any) (t int64) {
		_, err := fmt.Sscan(fmt.Sprint(value), &t)
		must(n.T, err)
		return t
	}
	used := map[int]int64{}
	for _, year := range []int{2023, 2025} { // 2024 has no allocations
		used[year] = tonnes(ask(fmt.Sprint("query year ", year))["allocated_net"])
	}
	used[2024] += tonnes(ask("query session A-2")["sold"])
	used[2025] += tonnes(ask("query session A-3")["tonnes"])
	for year := 2023; year <= 2025; year++ {
		if used[year] == 0 {
			n.T.Fatalf("nothing is used of %d", year)
		}
		ask(fmt.Sprintf("@@ministry parameter set allocation.cap.%d %d --from 2026-03-05 --yes", year, used[year]+room))
	}
	ask("@timekeeper clock set 2026-03-05T08:00:00+08:00 --yes")
	for year := 2023; year <= 2025; year++ {
		answer, stderr := n.answer(strings.Fields(announcing(fmt.Sprint("X-", year), year, room+1) + " --yes"))
		if text := fmt.Sprint(answer, stderr); !strings.Contains(text, "OVER_VINTAGE_CAP") {
			n.T.Errorf("one tonne above the cap of %d: %s", year, text)
		}
		ask(announcing(fmt.Sprint("Y-", year), year, room) + " --yes")
	}
}
