// Package progress times the steps of one stage of work, such as the writes to a disk. Steps count while they run, so a
// stage that hangs is noticed as well as one that is slow.
package progress

import (
	"slices"
	"sync"
	"time"
)

// Meter measures the durations of the steps of one stage of work, such as disk writes. Set its fields before the first
// step. It is safe for concurrent use.
type Meter struct {
	// Slow is the duration above which a step is slow, and Memory how long a finished step counts for Reading.Peak.
	Slow, Memory time.Duration

	mu            sync.Mutex
	running       []time.Time // oldest first
	ended, peaked time.Time
	streak, peak  time.Duration
}

// Reading is the state of a Meter at one moment: whether its steps are running, and how slow they have been.
type Reading struct {
	// Busy reports whether a step is running, and Running for how long the oldest one has been.
	Busy    bool
	Running time.Duration
	// Streak is the time spent on slow steps since the last quick one. It includes a running step that is already slow.
	Streak time.Duration
	// Peak is the duration of the longest step that is running or that ended recently (see Meter.Memory).
	Peak time.Duration
	// Age is the time since a step last ended.
	Age time.Duration
}

// Begin starts timing a step that processes the given number of items, and returns the function that ends the step. A
// finished step counts as slow only if its average time per item exceeds m.Slow.
func (m *Meter) Begin(items int) (end func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	began := time.Now()
	m.running = append(m.running, began)
	return func() { m.end(began, items) }
}

func (m *Meter) end(began time.Time, items int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	i, now := slices.Index(m.running, began), time.Now()
	m.running = slices.Delete(m.running, i, i+1)
	took := now.Sub(began)
	if took > m.Slow*time.Duration(items) {
		m.streak += min(took, now.Sub(m.ended)) // overlapping steps count once
	} else {
		m.streak = 0
	}
	if m.ended = now; took >= m.peak || now.Sub(m.peaked) > m.Memory {
		m.peak, m.peaked = took, now
	} else if took > m.peak/2 {
		m.peaked = now
	}
}

// Read returns the meter's current state, including the steps that are still running.
func (m *Meter) Read() Reading {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := Reading{Busy: len(m.running) > 0, Streak: m.streak, Age: time.Since(m.ended)}
	if r.Busy {
		r.Running = time.Since(m.running[0])
	}
	if r.Running > m.Slow {
		r.Streak = max(r.Running, r.Streak+min(r.Running, r.Age))
	}
	if r.Peak = r.Running; time.Since(m.peaked) <= m.Memory {
		r.Peak = max(r.Peak, m.peak)
	}
	return r
}
