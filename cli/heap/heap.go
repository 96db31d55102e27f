// Package heap says when the program collects garbage.
package heap

import (
	"context"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

// settled is done once the start is over, or a command has chosen its own pace.
var settled sync.Once

// The first collection waits for 32 MB, where Go waits for 4: most commands end before that, and
// would spend a third of their time collecting. It is too late for this in main, because the
// libraries fill their tables before. This package imports none of them, so it comes early.
func init() {
	if os.Getenv("GOGC") != "" {
		return
	}
	usual := debug.SetGCPercent(800)
	runtime.AddCleanup(new([32]byte), func(percent int) {
		settled.Do(func() { debug.SetGCPercent(percent) })
	}, usual)
}

// CollectRarely is for commands that execute blocks, which are short-lived garbage. It saves time
// and costs memory. GOGC, where an operator sets it, rules alone.
func CollectRarely() { setPace(400) }

// CollectNormally is for services with a memory budget. The pace of the start can last until the second collection,
// which lets the heap grow ninefold. GOGC takes precedence.
func CollectNormally() { setPace(100) }

func setPace(percent int) {
	if os.Getenv("GOGC") != "" {
		return
	}
	settled.Do(func() {})
	debug.SetGCPercent(percent)
}

const (
	// garbage is what may lie about before it is collected, however much less is in use:
	// somebody who sends large requests makes a lot of it.
	garbage = 224 << 20
	// replayGarbage is the same for a replay of the log, which runs on an auditor's own computer.
	replayGarbage = 160 << 20
	// garbageEvery is how often it is looked how much is in use.
	garbageEvery = time.Second
)

// Bound keeps the process below a bound that grows with what it uses. One that did
// not grow would leave a large ledger no time for anything but collecting. GOMEMLIMIT, where
// an operator sets it, rules alone.
func Bound(ctx context.Context) { bound(ctx, garbage) }

// Replay is CollectRarely and a tighter Bound, until stop is called. It is for commands that re-execute the log.
func Replay() (stop func()) {
	CollectRarely()
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	watching.Go(func() { bound(ctx, replayGarbage) })
	return func() {
		cancel()
		watching.Wait()
		if os.Getenv("GOMEMLIMIT") == "" {
			debug.SetMemoryLimit(math.MaxInt64)
		}
	}
}

func bound(ctx context.Context, garbage int64) {
	if os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	tick := time.NewTicker(garbageEvery)
	defer tick.Stop()
	for {
		metrics.Read(live)
		used := int64(live[0].Value.Uint64())
		debug.SetMemoryLimit(used + max(garbage, used))
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// conserving is held while Conserve has changed the pace.
var conserving sync.Mutex

// Conserve collects more often from when much memory is in use until the context ends. It is for commands that read a
// table on an office computer, and for the document service: Go would let the process double. GOGC takes precedence.
func Conserve(ctx context.Context) {
	const large, percent = 48 << 20, 20
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	for metrics.Read(live); live[0].Value.Uint64() < large; metrics.Read(live) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(50 * time.Millisecond):
		}
	}
	if os.Getenv("GOGC") != "" || !conserving.TryLock() {
		return
	}
	defer conserving.Unlock()
	settled.Do(func() { debug.SetGCPercent(100) })
	defer debug.SetGCPercent(debug.SetGCPercent(percent))
	<-ctx.Done()
}
