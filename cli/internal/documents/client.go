package documents

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Client calls a document service. It is safe for concurrent use.
type Client struct {
	// URLs are instances of one service. They are tried in order until one is available.
	URLs []string
	// HTTP defaults to http.DefaultClient.
	HTTP *http.Client
	// Token authenticates requests that are not anonymous; nil for none.
	Token func(context.Context) (string, error)
	// Patience is how long a request may make no progress: 30 seconds by default.
	Patience time.Duration
	// flag gave the URLs.
	flag string
	// onCopy is set for an audited copy, which answers no anonymous request.
	onCopy bool
}

func (c *Client) flagName() string { return cmp.Or(c.flag, "--documents") }

// Request is one call of the service. It must be safe to repeat.
type Request struct {
	Method, Path string
	Header       http.Header
	// Body may be nil.
	Body      *io.SectionReader
	Anonymous bool
	// Download allows for the time in which the service verifies a file, or deletes many, before it answers.
	Download bool
	// AwaitLedger keeps trying while the service reads the ledger or cannot reach it.
	AwaitLedger bool
}

// Do returns a successful response, whose body the caller closes. If no instance answers, the error is Unavailable.
func (c *Client) Do(ctx context.Context, r Request) (response *http.Response, err error) {
	for deadline := time.Now().Add(c.patience()); ; {
		busy := false
		for i, base := range c.URLs {
			response, failure := c.try(ctx, base, r)
			if !Unavailable(failure) {
				return response, failure
			}
			if i == 0 || StatusOf(failure) != http.StatusBadGateway { // an answer explains more than silence
				err = failure
			}
			refusal, _ := errors.AsType[*Error](failure)
			busy = busy || refusal.Reason == "BUSY" || r.AwaitLedger && refusal.Reason == "LEDGER_UNAVAILABLE"
		}
		if !busy || time.Now().After(deadline) {
			return nil, err
		}
		if r.Anonymous && c.Token != nil && StatusOf(err) == http.StatusTooManyRequests {
			// A party can leave the public's allowance for its own.
			if _, noKey := c.Token(ctx); noKey == nil {
				r.Anonymous = false
				continue
			}
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(time.Second):
		}
	}
}

// maxAnswer bounds a JSON answer.
const maxAnswer = 32 << 20

// JSON is Do for a request whose answer is decoded into out.
func (c *Client) JSON(ctx context.Context, r Request, out any) error {
	response, err := c.Do(ctx, r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if err := json.NewDecoder(io.LimitReader(response.Body, maxAnswer)).Decode(out); err != nil {
		return c.unreachable(response.Request.URL.Host, fmt.Errorf("invalid answer: %w", err))
	}
	return nil
}

func (c *Client) patience() time.Duration { return cmp.Or(c.Patience, 30*time.Second) }

func (c *Client) unreachable(base string, cause error) error {
	if e, ok := errors.AsType[*url.Error](cause); ok {
		cause = e.Err
	}
	return Errorf(http.StatusBadGateway, "UNREACHABLE",
		"the document service at %s is unavailable: %v: check %s, or try again later", base, cause, c.flagName())
}

func (c *Client) try(parent context.Context, base string, r Request) (*http.Response, error) {
	request, err := http.NewRequestWithContext(parent, r.Method, strings.TrimRight(base, "/")+r.Path, nil)
	if err != nil {
		return nil, err
	}
	if r.Header != nil {
		request.Header = r.Header.Clone()
	}
	if (!r.Anonymous || c.onCopy) && c.Token != nil {
		token, err := c.Token(parent)
		if err != nil {
			return nil, err
		}
		request.Header.Set("Authorization", "Bearer "+token)
	}
	ctx, cancel := context.WithCancelCause(parent)
	stall := time.AfterFunc(c.patience(), func() { cancel(fmt.Errorf("no progress for %s", c.patience())) })
	release := func() { stall.Stop(); cancel(nil) }
	if r.Body != nil && r.Body.Size() > 0 {
		request.ContentLength = r.Body.Size()
		request.Header.Set("Expect", "100-continue")
		request.GetBody = func() (io.ReadCloser, error) {
			// After the last byte the service writes its stores, at a megabyte a second or more.
			wait := c.patience() + time.Duration(r.Body.Size())*time.Microsecond
			return &watched{io.NopCloser(io.NewSectionReader(r.Body, 0, r.Body.Size())), stall, wait, func() {}}, nil
		}
		request.Body, _ = request.GetBody()
	}
	waiting, answered := context.WithTimeout(ctx, maxVerification)
	if r.Download {
		go c.whileAlive(waiting, base, func() { stall.Reset(c.patience()) })
	}
	response, err := cmp.Or(c.HTTP, http.DefaultClient).Do(request.WithContext(ctx))
	answered()
	if err != nil {
		release()
		if errors.Is(parent.Err(), context.Canceled) {
			return nil, parent.Err()
		}
		return nil, c.unreachable(base, err)
	}
	response.Body = &watched{response.Body, stall, c.patience(), release}
	if response.StatusCode < http.StatusMultipleChoices {
		return response, nil
	}
	defer response.Body.Close()
	refusal := &Error{Status: response.StatusCode}
	answer := struct {
		*Error
		Code string `json:"code"` // only the ledger's HTTP API has it
	}{Error: refusal}
	if r.Method == http.MethodHead || response.StatusCode == http.StatusRequestedRangeNotSatisfiable {
		refusal.Message = response.Status
	} else if json.NewDecoder(io.LimitReader(response.Body, 1<<16)).Decode(&answer) != nil || refusal.Reason == "" {
		return nil, c.unreachable(base, fmt.Errorf("another server or a proxy answered %q", response.Status))
	} else if answer.Code != "" {
		return nil, Errorf(http.StatusBadGateway, "UNREACHABLE", "%s is the ledger's API, not a document service: check %s", base, c.flagName())
	}
	return nil, refusal
}

// maxVerification covers a large file on a distant mirror.
const maxVerification = 10 * time.Minute

// whileAlive calls f whenever an instance shows that it has not hung, until ctx ends.
func (c *Client) whileAlive(ctx context.Context, base string, f func()) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(c.patience() / 3):
		}
		if response, err := c.try(ctx, base, Request{Method: http.MethodHead, Path: "/healthz", Anonymous: true}); err == nil {
			_ = response.Body.Close()
			f()
		}
	}
}

// watched is a body whose reads postpone a timer.
type watched struct {
	io.ReadCloser
	stall   *time.Timer
	wait    time.Duration
	release func()
}

func (w *watched) Read(b []byte) (int, error) {
	w.stall.Reset(w.wait)
	return w.ReadCloser.Read(b)
}

func (w *watched) Close() error {
	defer w.release()
	return w.ReadCloser.Close()
}
