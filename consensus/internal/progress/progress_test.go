package progress

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestMeter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &Meter{Slow: time.Second, Memory: time.Minute}
		want := func(when string, streak, peak float64) {
			t.Helper()
			if r := m.Read(); r.Streak.Seconds() != streak || r.Peak.Seconds() != peak {
				t.Errorf("%s: %+v", when, r)
			}
		}
		first, second := m.Begin(1), m.Begin(1)
		time.Sleep(2 * time.Second)
		want("two steps run", 2, 2)
		first()
		second()
		want("they overlapped", 2, 2)
		batch := m.Begin(10)
		time.Sleep(3 * time.Second)
		want("a batch runs", 5, 3)
		batch()
		want("its items were quick", 0, 3)
		time.Sleep(2 * time.Minute)
		want("idle", 0, 0)
		m.Begin(1)
		time.Sleep(4 * time.Second)
		m.Begin(1)()
		want("a quick step passes one that hangs", 4, 4)
	})
}
