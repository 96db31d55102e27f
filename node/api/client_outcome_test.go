package api

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/tx"
)

// submitting is a backend with a Submit of the test's own.
type submitting struct {
	*solo
	submit func(context.Context, [][]byte) ([]tx.Receipt, error)
}

func (s submitting) Submit(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	return s.submit(ctx, raws)
}

// merge sends one deposit for each context in one merged call, and returns the callers' errors.
func merge(t *testing.T, contexts []context.Context, nodes ...submitting) (outcomes []chan error) {
	var addresses []string
	for _, n := range nodes {
		addresses = append(addresses, start(t, n, Config{}).Address())
	}
	c := congest(newClient(t, ClientConfig{Addresses: addresses}))
	for i, ctx := range contexts {
		raw, outcome := nodes[0].sign(t, "bank", fmt.Sprint("d", i), deposit("e00", 1)), make(chan error, 1)
		go func() {
			_, err := c.Submit(ctx, [][]byte{raw})
			outcome <- err
		}()
		outcomes = append(outcomes, outcome)
		awaitQueued(t, c, i+1)
	}
	flush(c)
	return outcomes
}

func TestMergedCallIsNotRepeatedForACallerThatLeft(t *testing.T) {
	s := newSolo(t, 1)
	leaving, leave := context.WithCancel(t.Context())
	leaderless := submitting{s, func(context.Context, [][]byte) ([]tx.Receipt, error) {
		leave()
		return nil, ErrWithoutEffect
	}}
	outcomes := merge(t, []context.Context{leaving, t.Context()}, leaderless, submitting{s, s.Submit})
	if left, stayed := <-outcomes[0], <-outcomes[1]; left == nil || stayed != nil {
		t.Errorf("the caller that left: %v; the other: %v", left, stayed)
	}
	s.must(t, "bank", "d0", deposit("e00", 2)) // the reference is free
}

func TestMergedCallEndsWithItsCallers(t *testing.T) {
	first, leaveFirst := context.WithTimeout(t.Context(), time.Minute)
	second, leaveSecond := context.WithTimeout(t.Context(), time.Hour)
	defer leaveSecond()
	ctx, cancel := mergedContext([]*queued{{ctx: second}, {ctx: first}})
	defer cancel()
	want, _ := first.Deadline()
	if got, _ := ctx.Deadline(); !got.Equal(want) {
		t.Errorf("the deadline is %v, want the earliest, %v", got, want)
	}
	if leaveFirst(); ctx.Err() != nil {
		t.Error("the call ended although a caller waits")
	}
	leaveSecond()
	if <-ctx.Done(); ctx.Err() != context.Canceled {
		t.Errorf("after all have left: %v", ctx.Err())
	}
}

// quotaError is consensus's error of a used-up quota.
type quotaError struct {
	error
	executed int
}

func (e quotaError) Unwrap() error           { return e.error }
func (e quotaError) Executed() int           { return e.executed }
func (quotaError) RetryAfter() time.Duration { return time.Hour }

func TestMergedCallersBehindAUsedUpQuotaKnowTheirOutcome(t *testing.T) {
	s := newSolo(t, 1)
	var first atomic.Value
	node := submitting{s, func(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
		if first.CompareAndSwap(nil, string(raws[0])) {
			return nil, quotaError{ErrUnknownOutcome, 1}
		} else if first.Load() != string(raws[0]) {
			return nil, quotaError{ErrOverloaded, 0}
		}
		return s.Submit(ctx, raws)
	}}
	outcomes := merge(t, []context.Context{t.Context(), t.Context()}, node)
	if ran, behind := <-outcomes[0], <-outcomes[1]; ran != nil || !errors.Is(behind, ErrWithoutEffect) {
		t.Errorf("the caller whose transaction ran: %v; the one behind it: %v", ran, behind)
	}
}

func TestGatheredRequestsUseTheRestOfAQuota(t *testing.T) {
	s, room := newSolo(t, 1), 3
	node := submitting{s, func(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
		if len(raws) > room {
			return nil, quotaError{ErrOverloaded, 0}
		}
		room -= len(raws)
		return s.Submit(ctx, raws)
	}}
	var all []*SubmitRequest
	for i := range 8 {
		all = append(all, &SubmitRequest{Transactions: [][]byte{s.sign(t, "bank", fmt.Sprint(i), deposit("e00", 1))}})
	}
	answered := 0
	err := service{start(t, node, Config{})}.submitEach(t.Context(), all, func(*SubmitRequest, *SubmitResponse) error {
		answered++
		return nil
	})
	if answered != 3 || RetryAfter(err) != time.Hour {
		t.Errorf("%d requests were answered, then: %v", answered, err)
	}
}

func TestWithdrawalIsNotMerged(t *testing.T) {
	g, c := congested(t) // its queue is never sent
	close(g.gate)
	withdraw := tx.Operation{Operation: &tx.Operation_WithdrawOrder{WithdrawOrder: &tx.WithdrawOrder{Reference: "o"}}}
	if _, err := c.Submit(t.Context(), [][]byte{g.sign(t, "e00", "w", withdraw)}); err != nil {
		t.Error(err)
	}
}

func TestUnknownOutcomeExplainsTheLastAttempt(t *testing.T) {
	for last, want := range map[error]string{ErrUnknownOutcome: "the outcome is unknown", ErrWithoutEffect: "an earlier attempt"} {
		err := unknownOutcome{fmt.Errorf("api: node n1: %w", submitFailure(last))}
		if !errors.Is(err, ErrUnknownOutcome) || errors.Is(err, ErrWithoutEffect) || strings.Count(err.Error(), want) != 1 {
			t.Errorf("want %q once: %v", want, err)
		}
	}
}
