// Package resend submits for the demo and for practice networks, where nobody is there to follow an error's advice.
package resend

import (
	"context"
	"errors"
	"time"

	"carbonledger/node/api"
)

const (
	attempts = 5
	pause    = 100 * time.Millisecond
)

// Submit is api.Client.SubmitDetailed with up to five attempts, each of which lasts at most timeout. It sends the same bytes
// again after an unknown outcome, or if no validator took them in time. The ledger books them once.
func Submit(ctx context.Context, c *api.Client, raws [][]byte, timeout time.Duration) ([]api.Answer, error) {
	var failure error
	for range attempts {
		attempt, cancel := context.WithTimeout(ctx, timeout)
		answers, err := c.SubmitDetailed(attempt, raws)
		timedOut := attempt.Err() != nil || errors.Is(err, context.DeadlineExceeded)
		cancel()
		if err == nil {
			for i := range answers {
				answers[i].Retried = answers[i].Retried || errors.Is(failure, api.ErrUnknownOutcome)
			}
			return answers, nil
		}
		// An attempt without effect says nothing about an earlier one.
		if errors.Is(err, api.ErrUnknownOutcome) || !errors.Is(failure, api.ErrUnknownOutcome) {
			failure = err
		}
		if ctx.Err() != nil || !timedOut && !errors.Is(failure, api.ErrUnknownOutcome) {
			break
		}
		time.Sleep(pause)
	}
	return nil, failure
}
