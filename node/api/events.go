package api

import (
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"strconv"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"carbonledger/internal/readwork"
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
	return s.followGRPC(stream, fullName("Events"), eventsFor(who, in))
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

// eventsFor is the public events, or with a party the entries of its statement.
func eventsFor(who *reader, in *EventsRequest) *subscription {
	return &subscription{
		method: "Events", rightsOf: "ListStatement", who: who, party: in.Party, after: in.After, once: in.Once,
		newest: func(v View) (uint64, error) {
			if in.Party == "" {
				return v.SizeAt(v.Head().Height)
			}
			size, _, err := v.StatementAt(v.Head().Height, in.Party, math.MaxUint64, 0)
			return size, err
		},
		read: func(a *access, after uint64, m *readwork.Meter) ([]FeedEvent, uint64, error) {
			height := a.view.Head().Height
			if in.Party == "" {
				events, reached, err := publicEvents(a.view, height, after, m)
				return asFeedEvents(events), reached, err
			}
			events, err := a.ownEvents(height, in.Party, after, m)
			return asFeedEvents(events), after + uint64(len(events)), err
		},
	}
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
		if err := a.addOrders(all[len(all)-1].Receipt); err != nil {
			return nil, broken(err)
		}
		if size > chunkBytes {
			break
		}
	}
	return all, nil
}

// addOrders completes a receipt from the log with its orders, if the reader may read all of its sender's receipts.
func (a *access) addOrders(r *tx.Receipt) error {
	if r == nil || r.Reason != tx.Accepted {
		return nil
	}
	if sender, err := a.whole(r.Party); !sender {
		return err
	}
	answered, _, err := a.view.Receipt(tx.ID(r.Id))
	r.Orders = answered.Orders
	return err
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
	to.end(s.followSSE(ctx, to, eventsFor(who, in)))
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
	return e.flush()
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
	return e.flush()
}

// flush also clears the write deadline, at which HTTP/2 would reset a quiet stream.
func (e *eventWriter) flush() error {
	if err := e.control.Flush(); err != nil {
		return err
	}
	return e.control.SetWriteDeadline(time.Time{})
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
