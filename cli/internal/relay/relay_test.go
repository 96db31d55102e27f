package relay

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestReadersShareUpstream(t *testing.T) {
	const size = 3*chunkEvents - 5
	withRelay(t, size, func(f *fixture) {
		var readers sync.WaitGroup
		for i := range uint64(24) {
			readers.Go(func() { f.get(fmt.Sprint("feed?after=", i*128)).wantEvents(i*128+1, size+10) })
		}
		time.Sleep(time.Minute)
		f.grow(size + 10)
		readers.Wait()
		if s := f.now(); s.streams != 1 || s.replays != 2 {
			f.Errorf("%d streams and %d replays, want 1 and 2", s.streams, s.replays)
		}
	})
}

func TestCursors(t *testing.T) {
	withRelay(t, 0, func(f *fixture) {
		f.get("feed?once").wantEnd()
		f.grow(9)
		f.get("feed?once&allow_stale=true").wantEvents(1, 9).wantEnd()
		f.get("feed?once=1&after=2", "Last-Event-ID", "7").wantEvents(8, 9).wantEnd()
		for query, reason := range map[string]string{
			"after=10": "out_of_range", "after=18446744073709551615&once": "BAD_CURSOR", "after=-1": "BAD_CURSOR", "once=x": "BAD_REQUEST",
			"afer=1": "BAD_REQUEST", "after=1&after=2": "BAD_REQUEST", "after=1;once": "BAD_REQUEST", "allow_stale=x": "BAD_REQUEST",
		} {
			f.get("feed?"+query).want(400, reason)
		}

		f.update(func(s *feedState) { s.size, s.stalled = 20, true })
		aheadOfRelay, replay := f.get("feed?after=18"), f.get("feed?once")
		f.update(func(s *feedState) { s.stalled = false })
		aheadOfRelay.wantEvents(19, 20)
		replay.wantEvents(1, 20).wantEnd()

		time.AfterFunc(lagGrace/2, func() { f.grow(22) })
		f.get("feed?after=21").wantEvents(22, 22)
	})
}

func TestSlowReaders(t *testing.T) {
	const size = (liveChunks + 2) * chunkEvents
	withRelay(t, 0, func(f *fixture) {
		fast, slow, stuck := f.get("feed"), f.get("feed"), f.get("feed")
		f.grow(10)
		fast.wantEvents(1, 10)
		f.grow(size)
		fast.wantEvents(11, size)
		slow.wantEvents(1, size)
		if replays := f.now().replays; replays != 2 {
			f.Errorf("%d chunks were evicted and fetched again, want 2", replays)
		}
		time.Sleep(writeTimeout + time.Second)
		if _, err := stuck.rest(); !errors.Is(err, io.ErrUnexpectedEOF) {
			f.Errorf("a reader that read nothing was not disconnected: %v", err)
		}
	})
}

func TestHistoryIsBounded(t *testing.T) {
	b := newBuffer(1000 * chunkEvents)
	for i := range uint64(1000) {
		b.addHistory(i/2, &chunk{})
	}
	if len(b.chunks) != historyChunks {
		t.Errorf("%d chunks in memory, want %d", len(b.chunks), historyChunks)
	}
}

func TestQuietStreamOutlivesServerTimeouts(t *testing.T) {
	for _, major := range []int{1, 2} {
		withRelay(t, 0, func(f *fixture) {
			protocols := new(http.Protocols)
			protocols.SetHTTP1(major == 1)
			protocols.SetUnencryptedHTTP2(major == 2)
			f.client.Transport.(*http.Transport).Protocols = protocols
			r := f.get("feed")
			for range 2 * time.Minute / heartbeatInterval {
				if r.ProtoMajor != major || !r.lines.Scan() || r.lines.Text() != ":" || !r.lines.Scan() {
					f.Fatalf("%s: got %q, %v, want a heartbeat", r.Proto, r.lines.Text(), r.lines.Err())
				}
			}
			f.grow(1)
			r.wantEvents(1, 1)
			f.relay.Close()
			r.wantEnd()
			f.get("feed").want(503, "unavailable")
		})
	}
}

func TestOutage(t *testing.T) {
	withRelay(t, 5, func(f *fixture) {
		r := f.get("feed").wantEvents(1, 5)
		f.update(func(s *feedState) { s.down = true })
		time.Sleep(10 * time.Second)
		f.update(func(s *feedState) { s.down, s.size = false, 6 })
		r.wantEvents(6, 6)

		f.update(func(s *feedState) { s.down = true })
		r.wantEnd()
		f.get("feed?after=6").want(503, "NOT_CURRENT")
		f.get("books").want(503, "NOT_CURRENT")

		// A forced recovery has replaced the end of the feed.
		f.update(func(s *feedState) { s.down, s.size, s.instrument = false, 4, "recovered" })
		f.get("feed?after=6").want(400, "BAD_CURSOR")
		f.get("feed?after=3&once").want(200, "recovered")
	})
}

// A validator that was cut off from the site may continue at once, and reach the same event number.
func TestRecoveryWithoutOutage(t *testing.T) {
	withRelay(t, 5, func(f *fixture) {
		r := f.get("feed").wantEvents(1, 5)
		f.update(func(s *feedState) { s.refounding, s.instrument = 1, "recovered" })
		r.wantEnd()
		f.get("feed?after=4&once").want(200, "recovered")
	})
}

func TestStalledUpstreamAbortsReplay(t *testing.T) {
	withRelay(t, 5, func(f *fixture) {
		f.get("feed?once").wantEvents(1, 5).wantEnd()
		f.update(func(s *feedState) { s.size, s.stalled = 8, true })
		if _, err := f.get("feed?once").wantEvents(1, 5).rest(); !errors.Is(err, io.ErrUnexpectedEOF) {
			f.Errorf("an incomplete replay ends with %v", err)
		}
		f.update(func(s *feedState) { s.stalled = false })
		f.get("feed?after=5").wantEvents(6, 8)
	})
}

func TestFailedHistoryLeavesNoGap(t *testing.T) {
	withRelay(t, 2*chunkEvents+1, func(f *fixture) {
		r := f.get("feed")
		f.update(func(s *feedState) { s.down = true })
		r.wantEvents(1, chunkEvents).wantEnd()
		resume := fmt.Sprint("feed?after=", chunkEvents)
		f.get(resume).want(503, "NOT_CURRENT")
		f.update(func(s *feedState) { s.down = false })
		f.get(resume).wantEvents(chunkEvents+1, 2*chunkEvents+1)
	})
}

func TestReaderLimits(t *testing.T) {
	withRelay(t, 1, func(f *fixture) {
		var last *reader
		for i := range f.relay.capacity {
			if i == maxPerAddress {
				f.get("feed", from(0)...).want(429, "your address")
			}
			last = f.get("feed", from(i/maxPerAddress)...).wantEvents(1, 1)
		}
		f.get("feed", from(99)...).want(429, "limit of 200")
		_ = last.Body.Close()
		time.Sleep(time.Second) // from Go 1.27 on, the client first tries to read the rest of the body
		synctest.Wait()
		f.get("feed", from(99)...).wantEvents(1, 1)
	})
}

func TestSnapshotsAreSharedAndFresh(t *testing.T) {
	withRelay(t, 7, func(f *fixture) {
		const path = "book/CEA23?limit=5&cursor=c"
		var readers sync.WaitGroup
		readers.Go(func() { f.get(path).want(200, `"7"`) })
		synctest.Wait() // its query is running, and too old for the next readers
		f.grow(8)
		for i := range 150 {
			readers.Go(func() { f.get(path, from(i)...).want(200, `"8"`) })
			time.Sleep(5 * time.Millisecond) // all arrive before the first query ends
		}
		if readers.Wait(); f.now().books != 2 {
			f.Errorf("%d queries, want 2", f.now().books)
		}
		f.get(path, "If-None-Match", "W/"+f.get(path).Header.Get("ETag")).want(304, "")
		f.get("book/X").want(404, "there is no instrument X")
		f.get("books?limit=x").want(400, "BAD_REQUEST")
	})
}

func TestDifferentQueriesArePaced(t *testing.T) {
	withRelay(t, 0, func(f *fixture) {
		var readers sync.WaitGroup
		var refused atomic.Int32
		for i := range maxCalls + 3 {
			readers.Go(func() {
				if r := f.get(fmt.Sprint("book/CEA23?cursor=", i), from(i)...); r.StatusCode == 429 && r.Header.Get("Retry-After") != "" {
					refused.Add(1)
				}
			})
		}
		time.Sleep(10*snapshotInterval - 1)
		if f.now().books != 10 || refused.Load() != 3 {
			f.Errorf("%d queries and %d refusals, want 10 and 3", f.now().books, refused.Load())
		}
		readers.Wait()
	})
}
