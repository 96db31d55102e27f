package consensus

import (
	"slices"
	"testing"
	"time"
)

func TestStartingValidatorWeighsNetworkTimes(t *testing.T) {
	const month = 30 * 24 * time.Hour
	now := time.Date(2027, 3, 1, 10, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		kept         []time.Duration
		ledger, want time.Duration
	}{
		"none runs":                      {nil, -time.Hour, 0},
		"one holds a jump ahead":         {[]time.Duration{-month}, -month, -month},
		"one claims a later time":        {[]time.Duration{month}, -time.Hour, 0},
		"two hold a jump back":           {[]time.Duration{month, month}, -time.Hour, month},
		"the ledger shows a later time":  {[]time.Duration{month}, month, month},
		"one of two agrees with a clock": {[]time.Duration{-month, 0}, -month, 0},
	} {
		c := &networkClock{lease: time.Second, wall: func() time.Time { return now }, uptime: func() time.Duration { return 0 }}
		r := clockReadings{voters: 3, walls: []time.Time{now, now, now}, ledger: now.Add(test.ledger)}
		for _, off := range test.kept {
			r.networkTimes = append(r.networkTimes, now.Add(off))
		}
		c.update(r, nil)
		if got := c.now().Sub(now); got != test.want {
			t.Errorf("%s: network time is %v ahead of the clocks, want %v", name, got, test.want)
		}
	}
}

func TestOnlyASmallStepMakesTwoTimesValid(t *testing.T) {
	const s = time.Second
	start := time.Date(2027, 3, 1, 10, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct{ own, peers, lasts, validUntil time.Duration }{
		"a small step": {40 * s, 40 * s, time.Hour, 6 * s},
		"a brief step": {40 * s, 40 * s, s, 2 * s},
		"a large jump": {time.Hour, time.Hour, time.Hour, 0},
		"late reports": {0, -40 * s, s, 0},
	} {
		var up time.Duration
		own, peers := start.Add(test.own), start.Add(test.peers)
		c := &networkClock{
			lease: s, state: clockEstablished, origin: start,
			wall: func() time.Time { return own.Add(up) }, uptime: func() time.Duration { return up },
		}
		for up = s; up < 10*s; up += s {
			if up > test.lasts {
				own, peers = start, start
			}
			c.update(clockReadings{voters: 3, walls: []time.Time{own, peers, peers}}, func(time.Time) bool { return false })
			var want []time.Time
			if up < test.validUntil {
				want = []time.Time{start.Add(up), start.Add(up + test.peers)}
			}
			if got := c.acrossStep(); !slices.EqualFunc(got, want, time.Time.Equal) {
				t.Errorf("%s: after %v the valid times are %v, want %v", name, up, got, want)
			}
		}
	}
}
