package service

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

func TestOutputWritesBeforeItReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got bytes.Buffer
		o := NewOutput(&got, func(int) { t.Error("a loss is reported") })
		for _, want := range []string{"a", "aa"} {
			if _, _ = o.Write([]byte("a")); got.String() != want {
				t.Errorf("written: %q, want %q", &got, want)
			}
		}
	})
}

func TestOutputWithStalledReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		resume, lost := make(chan struct{}), make(chan int)
		var got bytes.Buffer
		o := NewOutput(writerFunc(func(b []byte) (int, error) { <-resume; return got.Write(b) }), func(n int) { lost <- n })
		line, began := []byte(strings.Repeat("x", 1023)+"\n"), time.Now()
		for range queueBytes/len(line) + 7 {
			_, _ = o.Write(line)
		}
		if waited := time.Since(began); waited != writeWait {
			t.Errorf("the writers waited %s of simulated time, want %s once", waited, writeWait)
		}
		if o.Flush(time.Second) {
			t.Error("Flush succeeds while the reader stalls")
		}
		close(resume)
		if n := <-lost; n != 7 || !o.Flush(time.Second) || got.Len() != queueBytes {
			t.Errorf("%d lines lost and %d bytes written, want 7 and %d", n, got.Len(), queueBytes)
		}
	})
}

func TestOutputWithFailingWriter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		failure, lost := errors.New("disk full"), make(chan int)
		o := NewOutput(writerFunc(func(b []byte) (int, error) { return len(b), failure }), func(n int) { lost <- n })
		for range 3 {
			if n, err := o.Write([]byte("line")); n != 4 || err != nil {
				t.Errorf("Write: %d, %v", n, err)
			}
		}
		failure = nil
		_, _ = o.Write([]byte("line"))
		if n := <-lost; n != 3 {
			t.Errorf("%d lines lost, want 3", n)
		}
	})
}
