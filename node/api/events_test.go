package api

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

type deadlineRecorder struct {
	*httptest.ResponseRecorder
	deadline, atFlush time.Time
}

func (*deadlineRecorder) SetReadDeadline(time.Time) error { return nil }
func (r *deadlineRecorder) Flush()                        { r.atFlush = r.deadline }

func (r *deadlineRecorder) SetWriteDeadline(t time.Time) error {
	r.deadline = t
	return nil
}

// HTTP/2 resets a stream at its write deadline, even if nothing is being written.
func TestQuietStreamHasNoWriteDeadline(t *testing.T) {
	w := &deadlineRecorder{ResponseRecorder: httptest.NewRecorder(), deadline: time.Now().Add(time.Minute)}
	to := &eventWriter{w: w, control: http.NewResponseController(w)}
	for i, step := range []func() error{to.begin, func() error { return to.write(":\n\n") }} {
		if err := step(); err != nil || w.atFlush.IsZero() || !w.deadline.IsZero() {
			t.Errorf("step %d: error %v, deadline %v while writing and %v afterwards", i, err, w.atFlush, w.deadline)
		}
	}
}
