package admission

import (
	"context"
	"time"
)

// Prices are estimates of CPU time. Go does not measure it by request, and a validator does some of the work.
const (
	priceRequest = 300 * time.Microsecond
	// PriceQuery is a small query of the ledger.
	PriceQuery = 500 * time.Microsecond
	// PriceRead and PriceWrite are calls of a store.
	PriceRead, PriceWrite = 50 * time.Microsecond, time.Millisecond
	// PriceEntry is a line of a listing or of the catalog.
	PriceEntry = 10 * time.Microsecond
	// PriceByte is one pass over a byte of a file, and PriceJSONByte the decoding and encoding of a byte of a message.
	PriceByte, PriceJSONByte = 2 * time.Nanosecond, 20 * time.Nanosecond
)

type meterKey struct{}

// meter records what one request holds. Background work has none, and is not limited.
type meter struct {
	controller *Controller
	// account is the caller, or the allowance that it shares.
	caller, account Caller
	memory, spool   int
}

func (m *meter) release() {
	m.controller.memory.Give(m.account, m.memory)
	m.controller.spool.Give(m.account, m.spool)
}

// Spend charges CPU time, and waits until the caller's allowance covers it. A cancelled request waits too, so that a
// caller's places bound its debt. Do not call it under a lock that other callers need.
func Spend(ctx context.Context, cost time.Duration) {
	m, metered := ctx.Value(meterKey{}).(*meter)
	if !metered {
		return
	}
	if m.caller != m.account {
		m.controller.spend(m.caller, addressesPerAllowance*cost)
	}
	m.controller.spend(m.account, cost)
}

func (c *Controller) spend(who Caller, cost time.Duration) {
	c.cpu.Charge(who, int64(cost), c.cpuLimit)
	if wait := c.cpu.Wait(who, 0, c.cpuLimit); wait > time.Millisecond { // a shorter sleep costs more than it saves
		time.Sleep(wait)
	}
}

// SpendSince charges for a step that has no price, by its duration. A stall costs at most a second.
func SpendSince(ctx context.Context, began time.Time) {
	Spend(ctx, min(time.Since(began), time.Second))
}

// Postpone runs work that takes a shared lock at full speed, and charges for it afterwards.
func Postpone(ctx context.Context, work func(context.Context)) {
	defer SpendSince(ctx, time.Now())
	work(Unmetered(ctx))
}

// Unmetered returns a context that charges nothing.
func Unmetered(ctx context.Context) context.Context { return context.WithValue(ctx, meterKey{}, nil) }

// Hold raises the request's memory to a number of bytes, at most MaxHold.
// Only the request's own goroutine may call it.
func Hold(ctx context.Context, bytes int64) error {
	m, metered := ctx.Value(meterKey{}).(*meter)
	if !metered {
		return nil
	}
	more := int(min(bytes, MaxHold)) - m.memory
	if more < 64<<10 { // a place includes this much
		return nil
	}
	// A raise does not queue behind a request that is waiting for this one to end.
	raised := m.memory > 0 && m.controller.memory.TryWithin(m.account, more, memoryShare)
	if !raised && !m.controller.memory.Take(ctx, m.account, more, queueTime) {
		return busy("memory")
	}
	m.memory += more
	return nil
}

// Shrink lowers the request's memory, before it sends an answer that the client may read slowly.
func Shrink(ctx context.Context, bytes int) {
	if m, metered := ctx.Value(meterKey{}).(*meter); metered && bytes < m.memory {
		m.controller.memory.Give(m.account, m.memory-bytes)
		m.memory = bytes
	}
}

// HoldSpool admits an upload if it is the caller's only one, or if all of them have at most limit bytes.
func HoldSpool(ctx context.Context, bytes, limit int64) error {
	m := ctx.Value(meterKey{}).(*meter)
	if !m.controller.spool.TryWithin(m.account, int(bytes), int(max(bytes, limit))) {
		return busy("disk for uploads in progress")
	}
	m.spool += int(bytes)
	return nil
}
