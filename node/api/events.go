package api

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"carbonledger/internal/readwork"
	"carbonledger/node/api/asjson"
	"carbonledger/node/internal/extract"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

func (s service) Events(in *EventsRequest, stream Ledger_EventsServer) error {
	ctx := stream.Context()
	who, err := s.follower(ctx, in)
	if err != nil {
		return err
	}
	s.mark(ctx, fullName("Events"))
	return s.follow(ctx, who, in, func() error { return stream.SendHeader(nil) }, stream.Send)
}

// follower is who signed for a stream of events; nil: nobody, for those that are for everybody. A token
// for them is one for the party's statement.
func (s *Server) follower(ctx context.Context, in *EventsRequest) (*reader, error) {
	method := fullName("Events")
	switch {
	case !signs(ctx) && in.Party != "":
		_, err := refuse(reasonNotSigned, "a party's events are confidential: sign the request, or send a token for ListStatement")
		return nil, err
	case !signs(ctx):
		return nil, nil
	case len(metadata.ValueFromIncomingContext(ctx, metadataSignature)) == 0:
		method = fullName("ListStatement")
	}
	who, err := s.authenticate(ctx, method, in)
	if err != nil {
		return nil, err
	}
	callOf(ctx).signed(ctx, who)
	return &who, nil
}

// follow hands over events until the client leaves, its token expires, the server stops or, with once,
// all are sent. It calls begin once the request is known to be allowed.
func (s *Server) follow(asked context.Context, who *reader, in *EventsRequest, begin func() error, send func(*Event) error) (err error) {
	c := callOf(asked)
	if err := mayName("party", in.Party, maxPartyBytes); err != nil {
		return err
	}
	if !s.streams.try(c.who, 1) {
		return crowded("streams of events")
	}
	defer s.streams.give(c.who, 1)
	ctx, cancel := s.untilStop(asked)
	defer cancel()
	ctx, release := who.untilExpiry(ctx)
	defer release()
	defer func() { err = who.expiredOr(err) }()
	replay := newReplay(ctx)
	defer replay.settle()
	var noted tx.Day
	for next, height, begun := in.After, uint64(0), false; ; begun = true {
		counted, err := replay.nextChunk(ctx)
		if err != nil {
			return s.endedOr(asked, err)
		}
		events, reached, newest, err := s.eventsBehind(counted, who, in.Party, next)
		if today := tx.Instant(time.Now().UnixMilli()).Day(); in.Party != "" && who != nil && today != noted {
			if unsaid := s.note(&access{reader: *who, method: "Events", subject: in.Party}, newest, err); unsaid != nil {
				return unsaid
			}
			noted = today
		}
		if err == nil && !begun {
			err = begin()
		}
		if err != nil {
			return s.endedOr(asked, err)
		}
		height = max(height, newest)
		for i := range events {
			replay.sent(events[i].Size())
			if err := send(&events[i]); err != nil {
				return err
			}
		}
		if reached > next {
			next = reached
			continue
		}
		if in.Once {
			return nil
		}
		if err := s.backend.WaitHeight(ctx, height+1); err != nil {
			return s.endedOr(asked, viewFailure(ctx, err, newest, height+1))
		}
	}
}

// eventsBehind reads some events after a number, in one view. The next read begins behind reached, which
// equals after if there are no more at the view's height.
func (s *Server) eventsBehind(ctx context.Context, who *reader, party string, after uint64,
) (all []Event, reached, newest uint64, err error) {
	v, err := s.view(ctx, 0)
	if err != nil {
		return nil, 0, 0, err
	}
	defer func() {
		if closed := v.Close(); err == nil && closed != nil {
			err = broken(closed)
		}
	}()
	newest = v.Head().Height
	if party == "" {
		all, reached, err = publicEvents(v, newest, after, readwork.FromContext(ctx))
		return all, reached, newest, err
	}
	a, err := who.access(v, "ListStatement")
	if err == nil {
		err = a.may(party)
	}
	if err != nil {
		return nil, 0, newest, err
	}
	all, err = a.ownEvents(newest, party, after, readwork.FromContext(ctx))
	return all, after + uint64(len(all)), newest, err
}

// eventsAtOnce are read in one view.
const eventsAtOnce = 256

// priceEventByte is decoding one byte of a log entry into operations.
const priceEventByte readwork.Work = 50

// publicEvents reads a chunk of the log. Not every entry has an event.
func publicEvents(v View, height, after uint64, m *readwork.Meter) (all []Event, reached uint64, err error) {
	size, err := v.SizeAt(height)
	if err != nil {
		return nil, 0, broken(err)
	}
	// Most of a page's work is left for sending.
	for reached = after; reached < size && reached-after < eventsAtOnce && m.Used() < readwork.PublicPage/4; reached++ {
		err := v.Entries(reached, reached+1, func(index uint64, b []byte) error {
			m.Add(priceEventByte * readwork.Work(len(b)))
			e, record, err := eventOf(index, b)
			if err != nil || record.Receipt == nil && record.Work == nil {
				return err
			}
			shown := e.Operations[:0]
			for _, o := range e.Operations {
				if extract.Public(&o) && e.Accepted {
					if err := hidePoint(v, &o); err != nil {
						return err
					}
					shown = append(shown, o)
				}
			}
			e.Number, e.Operations = index+1, shown
			all = append(all, e)
			return nil
		})
		if err != nil {
			return nil, 0, broken(err)
		}
	}
	return all, reached, nil
}

// ownEvents returns entries of a party's statement, each reduced to what the reader may read.
func (a *access) ownEvents(height uint64, party string, after uint64, m *readwork.Meter) (all []Event, err error) {
	v := a.view
	_, entries, err := v.StatementAt(height, party, after, eventsAtOnce)
	if err != nil {
		return nil, broken(err)
	}
	size := 0
	for i, entry := range entries {
		err := v.Entries(entry.Index, entry.Index+1, func(index uint64, b []byte) error {
			e, record, err := eventOf(index, b)
			if err != nil {
				return err
			}
			e.Number, e.Receipt = after+uint64(i)+1, record.Receipt
			own, err := a.extractOf(index, b)
			if err != nil {
				return err
			}
			if own != nil {
				e.Receipt, e.Operations, e.Extract = own.Receipt, nil, true
				for i := range own.Operations {
					e.Operations = append(e.Operations, own.Operations[i].Operation)
				}
			}
			puts, err := proof.DecodePuts(entry.Puts)
			for _, p := range puts {
				if h, err := proof.DecodeHolding(p.Key, p.Value); err == nil {
					e.Holdings = append(e.Holdings, h)
				}
			}
			m.Add(priceEventByte * readwork.Work(len(b)))
			all, size = append(all, e), size+len(b)
			return err
		})
		if err != nil {
			return nil, broken(err)
		}
		if size > chunkBytes {
			break
		}
	}
	return all, nil
}

// eventOf reads an entry of the log.
func eventOf(index uint64, b []byte) (e Event, record *tx.OutcomeRecord, err error) {
	if record, err = tx.DecodeRecord(b); err != nil {
		return e, record, err
	}
	if record.Work != nil { // time-driven work, such as a settlement: it has no id and no operations
		return Event{Index: index, Height: record.Height, Time: record.Work.Time, Accepted: true}, record, nil
	}
	if record.Receipt == nil {
		return e, record, nil
	}
	d, err := tx.Decode(record.Transaction)
	if err != nil {
		return e, record, fmt.Errorf("api: the log's entry %d has no transaction: %w", index, err)
	}
	r := record.Receipt
	e = Event{Index: index, Height: r.Height, Time: r.Time, Id: r.Id, Accepted: r.Reason == tx.Accepted}
	done, err := record.Done(&d.Body)
	for _, one := range done {
		e.Operations = append(e.Operations, *one.Operation)
	}
	return e, record, err
}

// events is the same stream for browsers and scripts: server-sent events, whose id is the number.
func (s *Server) events(w http.ResponseWriter, r *http.Request) {
	h := &heard{method: "Events"}
	ctx := inGRPC(r, h)
	c, err := s.ledger.enter(ctx)
	if err != nil {
		failJSON(w, err)
		return
	}
	defer c.leave()
	ctx = context.WithValue(ctx, callKey{}, c)
	q := r.URL.Query()
	in := &EventsRequest{Party: q.Get("party"), Once: q.Has("once") && q.Get("once") != "false" && q.Get("once") != "0"}
	after := q.Get("after")
	if last := r.Header.Get("Last-Event-ID"); last != "" {
		after = last
	}
	if after != "" {
		if in.After, err = strconv.ParseUint(after, 10, 64); err != nil {
			failJSON(w, failure{code: codes.InvalidArgument, reason: reasonBadCursor, text: fmt.Sprintf("after %.64q is not a valid event number", after)}.err())
			return
		}
	}
	who, err := s.follower(ctx, in)
	if err != nil {
		failJSON(w, err)
		return
	}
	to := &eventWriter{w: w, control: http.NewResponseController(w), once: in.Once}
	ended := make(chan struct{})
	var beat sync.WaitGroup
	beat.Go(func() { to.beat(ended) })
	err = s.follow(ctx, who, in, to.begin, func(e *Event) error {
		b, err := e.Marshal()
		if err != nil {
			return err
		}
		if b, err = asjson.Message("carbonledger.api.v1.Event", b); err != nil {
			return err
		}
		return to.write(fmt.Sprintf("id: %d\ndata: %s\n\n", e.Number, b))
	})
	close(ended)
	beat.Wait()
	to.end(err)
}

// eventWriter writes a stream that lasts: only a reader that takes nothing is left.
type eventWriter struct {
	mu      sync.Mutex
	w       http.ResponseWriter
	control *http.ResponseController
	begun   bool
	once    bool // the reader takes the end of the response for the newest event
}

func (e *eventWriter) begin() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.begun = true
	if err := e.control.SetReadDeadline(time.Time{}); err != nil { // the request is here; its end would end the stream
		return err
	}
	e.w.Header().Set("Content-Type", "text/event-stream")
	e.w.Header().Set("Cache-Control", "no-store")
	e.w.Header().Set("X-Accel-Buffering", "no") // nginx would otherwise hold events back until its buffer is full
	e.w.WriteHeader(http.StatusOK)
	return e.control.Flush()
}

func (e *eventWriter) write(text string) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.begun {
		return nil // a beat before the beginning
	}
	if err := e.control.SetWriteDeadline(time.Now().Add(receiveTime)); err != nil {
		return err
	}
	if _, err := io.WriteString(e.w, text); err != nil {
		return err
	}
	return e.control.Flush()
}

// end finishes the response with the stream's result, once nothing else writes to it.
func (e *eventWriter) end(err error) {
	switch {
	case err == nil:
	case !e.begun:
		failJSON(e.w, err)
	case e.once:
		// The status is sent, so only a broken response shows that events are missing. A past deadline aborts it
		// without the panic of http.ErrAbortHandler, which would reach programs that call Handler directly.
		_ = e.control.SetWriteDeadline(time.Unix(1, 0))
	}
}

// beatEvery keeps what is between from taking a quiet stream for a dead one.
const beatEvery = 15 * time.Second

func (e *eventWriter) beat(ended <-chan struct{}) {
	ticker := time.NewTicker(beatEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ended:
			return
		case <-ticker.C:
			_ = e.write(":\n\n") // who has gone is seen with the next event
		}
	}
}
