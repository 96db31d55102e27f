package admission

import (
	"context"
	"fmt"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/errgroup"
)

var plant, bank = Caller{Party, "plant"}, Caller{Party, "bank"}

func nothing(context.Context) error { return nil }

// hoard starts requests that take something and never end, until one is refused. It returns their number.
func hoard(t *testing.T, c *Controller, who Caller, kind Kind, take func(context.Context) error) (n int) {
	for ; n < 1000; n++ {
		admitted := make(chan bool, 2)
		go func() {
			_ = c.Run(t.Context(), who, kind, func(ctx context.Context) error {
				if take(ctx) == nil {
					admitted <- true
					<-ctx.Done()
				}
				return nil
			})
			admitted <- false
		}()
		if !<-admitted {
			break
		}
	}
	return n
}

func TestShares(t *testing.T) {
	memory := func(ctx context.Context) error { return Hold(ctx, 15<<20) }
	for name, c := range map[string]struct {
		kind Kind
		take func(context.Context) error
		want int
	}{
		"transfers":        {Transfer, nothing, 32},
		"messages":         {Message, nothing, 4},
		"checks":           {Check, nothing, 1},
		"memory":           {Transfer, memory, 2},
		"oversized memory": {Transfer, func(ctx context.Context) error { return Hold(ctx, 1<<30) }, 1},
		"spool":            {Transfer, func(ctx context.Context) error { return HoldSpool(ctx, 30, 100) }, 3},
		"oversized upload": {Transfer, func(ctx context.Context) error { return HoldSpool(ctx, 200, 100) }, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			controller := New(256)
			for i := range 200 {
				hoard(t, controller, Caller{Public, fmt.Sprint(i)}, c.kind, c.take)
				hoard(t, controller, Caller{Unconfirmed, fmt.Sprint(i)}, c.kind, c.take)
				if err := controller.Run(t.Context(), plant, c.kind, c.take); err != nil {
					t.Fatalf("%s: a request has kept something: %v", name, err)
				}
			}
			for _, who := range []Caller{plant, bank} {
				if got := hoard(t, controller, who, c.kind, c.take); got != c.want {
					t.Errorf("%s: %s got %d, want %d", name, who.Name, got, c.want)
				}
			}
			if got := hoard(t, controller, Caller{Monitor, "0"}, Message, nothing); got != 1000 {
				t.Errorf("%s: health check %d was refused", name, got)
			}
		})
	}
}

// The times in this test are those of a simulated clock.
func TestCPUTime(t *testing.T) {
	for _, c := range []struct {
		class            Class
		callers, minutes int
	}{{Party, 1, 4}, {Party, 12, 4}, {Public, 1, 24}, {Public, 4, 24}, {Public, 12, 48}} {
		synctest.Test(t, func(t *testing.T) {
			controller, began := New(256), time.Now()
			aMinuteOfAllCores := func(ctx context.Context) error {
				for range 6000 * runtime.GOMAXPROCS(0) {
					Spend(ctx, 10*time.Millisecond)
				}
				return nil
			}
			var all errgroup.Group
			for i := range c.callers {
				all.Go(func() error {
					return controller.Run(t.Context(), Caller{c.class, fmt.Sprint(i)}, Transfer, aMinuteOfAllCores)
				})
			}
			err := all.Wait()
			if minutes := int(time.Since(began).Round(time.Minute).Minutes()); err != nil || minutes != c.minutes {
				t.Errorf("%+v: %d minutes, %v", c, minutes, err)
			}
		})
	}
}
