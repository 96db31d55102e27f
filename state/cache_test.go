package state_test

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestCachesChangeNoResult replays rule scripts on a ledger that restarts and whose cache holds only a few records.
func TestCachesChangeNoResult(t *testing.T) {
	for _, c := range []struct {
		name    string
		version uint32
	}{{"trade", 1}, {"listed", 2}, {"listed", 3}, {"scheduled", 3}, {"ccer_book", 3}, {"sweep_activation", 2}} {
		t.Run(fmt.Sprint(c.name, c.version), func(t *testing.T) {
			s := newScript(t)
			s.version, s.unchecked = c.version, true
			defer s.close()
			runRules(t, "testdata/rules/"+c.name+".txt", false, func(_ *testing.T, d *datadriven.TestData) string {
				if d.Cmd == "found" && len(s.entries) > 0 {
					s.replayWithTinyCache()
				}
				return s.run(d)
			})
			s.replayWithTinyCache()
		})
	}
}

// replayWithTinyCache compares each block's hash, receipts and work with those of an ordinary ledger.
func (s *script) replayWithTinyCache() {
	fs := vfs.NewMem()
	open := func(dir string, bufferBytes int) *state.Ledger {
		l, err := state.OpenWithBuffer(dir, s.f, tx.NewVerifier(s.f.Hash), state.Options{FS: fs}, bufferBytes)
		s.must(err)
		return l
	}
	const tinyBytes = 2 << 10
	ordinary, tiny := open("ordinary", 0), open("tiny", tinyBytes)
	want, err := ordinary.Apply(s.entries)
	s.must(errors.Join(err, ordinary.Close()))
	for i := range s.entries {
		got, err := tiny.Apply(s.entries[i : i+1])
		if s.must(err); !reflect.DeepEqual(got[0], want[i]) {
			s.t.Fatalf("block %d:\nhave %+v\nwant %+v", i+1, got[0], want[i])
		}
		if i%2 == 0 && len(want[i].Receipts) > 0 {
			s.must(errors.Join(tiny.Flush(), tiny.Close()))
			tiny = open("tiny", tinyBytes)
		}
	}
	s.must(tiny.Close())
}

// TestTradingDayStaysInMemory checks that the reads from Pebble do not grow with a day's orders and trades.
func TestTradingDayStaysInMemory(t *testing.T) {
	const trades = 150
	for _, restart := range []bool{false, true} {
		t.Run(fmt.Sprint("restart=", restart), func(t *testing.T) {
			s := largeScript{newScript(t)}
			s.f.ProtocolVersion = state.ProtocolVersion
			open := func() { // the day fits, but what is not cached is soon dropped
				var err error
				s.ledger, err = state.OpenWithBuffer(s.dir, s.f, tx.NewVerifier(s.f.Hash), state.Options{FS: s.fs}, 512<<10)
				s.must(err)
			}
			open()
			defer func() { s.must(s.ledger.Close()) }()
			fewReads := func(what string, f func()) {
				before := s.ledger.PebbleReads()
				f()
				if reads := s.ledger.PebbleReads() - before; reads > trades/2 {
					t.Errorf("%s read %d records from Pebble", what, reads)
				}
			}
			s.accept("ministry p: parameter name=engine.day value=ledger from=20240102 ; parameter name=engine.listed value=ledger from=20240102")
			s.accept("registry i with=hubei: issue to=e0 of=CEA22 t=50000 doc=a")
			s.accept("e0 m: move of=CEA22 t=50000 to=trading")
			s.accept("bank d: deposit to=e1 fen=2000000000")
			fewReads("trading", func() {
				for i := range trades {
					s.accept("e0 s%d: place-order reference=s%[1]d day=20240102 of=CEA22 side=sell t=2 price=8000", i)
					s.accept("e1 b%d: take-best reference=b%[1]d day=20240102 of=CEA22 side=buy t=1 price=8000", i)
				}
			})
			if s.must(s.ledger.Flush()); restart {
				s.must(s.ledger.Close())
				if open(); !s.ledger.HasStateTree() {
					t.Error("the close would read the whole state")
				}
			}
			fewReads("settling", func() {
				s.accept("timekeeper c: clock minute=1440")
				for range 5 {
					s.send()
				}
			})
			s.view(func(v *state.View) {
				if d, _, err := v.Settlement(20240102); err != nil || d.Trades != trades {
					t.Errorf("%d trades were settled: %v", d.Trades, err)
				}
			})
		})
	}
}

func TestTrialSeesOneHeight(t *testing.T) {
	s := newLargeScript(t, state.ProtocolVersion, 0)
	s.send()
	s.must(errors.Join(s.ledger.TrialReads(func() {})...))
	for i, err := range s.ledger.TrialReads(func() { s.send() }) {
		if !errors.Is(err, state.ErrOvertaken) {
			t.Errorf("read %d after a commit: %v", i, err)
		}
	}
	done := make(chan error)
	go func() {
		var err error
		for range 500 {
			err = errors.Join(err, s.ledger.Try(0, nil))
		}
		done <- err
	}()
	for range 500 {
		s.send()
	}
	s.must(<-done)
}
