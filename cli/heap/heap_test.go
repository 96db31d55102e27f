package heap

import (
	"context"
	"os"
	"os/exec"
	"runtime"
	"runtime/metrics"
	"testing"
	"time"
)

func read(name string) uint64 {
	s := []metrics.Sample{{Name: name}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}

// awaitCollection collects and lets the cleanups run. The test's timeout bounds it.
func awaitCollection() {
	runtime.GC()
	runtime.GC() // by now the first one has queued all its cleanups
	for read("/gc/cleanups/executed:cleanups") < read("/gc/cleanups/queued:cleanups") {
		time.Sleep(time.Millisecond)
	}
}

// TestPace: the pace of the start ends with the first collection, and overrules neither a command
// nor an operator. Each case needs a process that has just started.
func TestPace(t *testing.T) {
	for name, c := range map[string]struct {
		gogc          string
		rarely        bool
		before, after uint64
	}{
		"usual":    {"", false, 800, 100},
		"rarely":   {"", true, 400, 400},
		"operator": {"50", false, 50, 50},
		"both":     {"50", true, 50, 50},
	} {
		t.Run(name, func(t *testing.T) {
			if os.Getenv("HEAP_TEST_CHILD") == "" {
				child := exec.CommandContext(t.Context(), os.Args[0], "-test.timeout=1m", "-test.run="+t.Name())
				child.Env = append(os.Environ(), "HEAP_TEST_CHILD=1", "GOGC="+c.gogc)
				if out, err := child.CombinedOutput(); err != nil {
					t.Errorf("%v\n%s", err, out)
				}
				return
			}
			if c.rarely {
				CollectRarely()
			}
			before := read("/gc/gogc:percent")
			awaitCollection()
			if after := read("/gc/gogc:percent"); before != c.before || after != c.after {
				t.Errorf("%d percent, then %d; want %d, then %d", before, after, c.before, c.after)
			}
		})
	}
}

// awaitPace is bounded by the test's timeout.
func awaitPace(percent uint64) {
	for read("/gc/gogc:percent") != percent {
		time.Sleep(time.Millisecond)
	}
}

func TestConserve(t *testing.T) {
	t.Setenv("GOGC", "")
	CollectNormally() // the test may have been started with another pace
	table := make([]byte, 64<<20)
	awaitCollection()
	usual, done := read("/gc/gogc:percent"), make(chan struct{})
	ctx, cancel := context.WithCancel(t.Context())
	go func() { Conserve(ctx); close(done) }()
	awaitPace(20)
	runtime.KeepAlive(table)
	cancel()
	if <-done; read("/gc/gogc:percent") != usual {
		t.Error("the pace was not restored")
	}
}
