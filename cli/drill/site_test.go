package drill

import (
	"testing"
	"time"
)

// TestSteady: a drill ends once receipts have come without a pause for steadyAfter, however late the last pause was.
func TestSteady(t *testing.T) {
	gone := time.Unix(1_000_000, 0)
	at := func(millis int) time.Time { return gone.Add(time.Duration(millis) * time.Millisecond) }
	for name, c := range map[string]struct {
		pauseFrom, pauseUntil, now int
		want                       bool
	}{
		"no pause":                  {0, 0, 3100, true},
		"the site has just gone":    {0, 0, 2000, false},
		"during a pause":            {2000, 9000, 4000, false},
		"just after a pause":        {2000, 4000, 4500, false},
		"after a slow election":     {0, 4000, 7500, true},
		"after a later, long pause": {2000, 4000, 7500, true},
	} {
		var p probes
		for millis := -5000; millis <= c.now; millis += 50 {
			if millis <= c.pauseFrom || millis >= c.pauseUntil {
				p.acked = append(p.acked, probe{at: at(millis)})
			}
		}
		if got := p.steady(gone, at(c.now)); got != c.want {
			t.Errorf("%s: steady is %v", name, got)
		}
	}
}
