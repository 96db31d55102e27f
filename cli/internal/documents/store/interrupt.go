package store

import (
	"context"
	"io"
	"sync"
	"time"

	"carbonledger/cli/internal/documents/admission"
)

// interruptible is a Backend whose calls in progress can be cancelled. A transfer has no deadline of its own, so it
// would otherwise wait for a hung store while the other one has the file. It also charges each call to its request.
type interruptible struct {
	Backend
	// calls has a *context.CancelFunc as the key for each call.
	calls sync.Map
}

func (b *interruptible) begin(parent context.Context) (_ context.Context, end func()) {
	admission.Spend(parent, admission.PriceRead)
	ctx, cancel := context.WithCancel(parent)
	b.calls.Store(&cancel, nil)
	return ctx, func() { b.calls.Delete(&cancel); cancel() }
}

func (b *interruptible) interrupt() {
	for cancel := range b.calls.Range {
		(*cancel.(*context.CancelFunc))()
	}
}

func (b *interruptible) Stat(ctx context.Context, key string) (Object, error) {
	ctx, end := b.begin(ctx)
	defer end()
	return b.Backend.Stat(ctx, key)
}

func (b *interruptible) List(ctx context.Context, dir string, recursive bool) ([]Object, error) {
	ctx, end := b.begin(ctx)
	defer end()
	objects, err := b.Backend.List(ctx, dir, recursive)
	admission.Spend(ctx, time.Duration(len(objects))*admission.PriceEntry)
	return objects, err
}

func (b *interruptible) Delete(ctx context.Context, key string) error {
	ctx, end := b.begin(ctx)
	defer end()
	return b.Backend.Delete(ctx, key)
}

func (b *interruptible) Open(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	ctx, end := b.begin(ctx)
	body, err := b.Backend.Open(ctx, key, offset)
	if err != nil {
		end()
		return nil, err
	}
	return openCall{body, ctx, end}, nil
}

type openCall struct {
	io.ReadCloser
	ctx context.Context
	end func()
}

// Read ends with its request, which a file of a directory would not notice.
func (c openCall) Read(b []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := c.ReadCloser.Read(b)
	admission.Spend(c.ctx, time.Duration(n)*admission.PriceByte)
	return n, err
}

func (c openCall) Close() error {
	defer c.end()
	return c.ReadCloser.Close()
}
