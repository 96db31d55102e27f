package core

import (
	"crypto/rand"
	"sync"
	"time"

	"carbonledger/tx"
)

// gate knows which desk is unlocked, and for which browsers. It is safe for concurrent use.
type gate struct {
	// idle is how long a desk stays unlocked without use; 0 means no limit.
	idle time.Duration

	mu sync.Mutex
	// desk is nil while the gate is locked.
	desk *Desk
	// pass is the cookie of the browsers that may use the desk. Each unlocking has a new one.
	pass string
	// tickets can each be exchanged for the pass once. The map is nil unless the key has been open since the start.
	tickets map[string]bool
	// busy counts the person's requests in progress, and used is when the last one ended.
	busy  int
	used  time.Time
	timer *time.Timer
}

// open locks whatever desk is unlocked, gives d its key, and returns the new pass.
func (g *gate) open(d *Desk, key tx.PrivateKey, atStart bool) string {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.shut()
	d.secretKey.Store(&key)
	g.desk, g.pass = d, rand.Text()
	if atStart {
		g.tickets = map[string]bool{}
	}
	g.touch()
	return g.pass
}

func (g *gate) lock() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.shut()
}

func (g *gate) shut() {
	if g.desk != nil {
		g.desk.secretKey.Store(nil)
		g.desk.entered.Clear()
	}
	g.desk, g.pass, g.tickets = nil, "", nil
}

// touch restarts the idle time.
func (g *gate) touch() {
	g.used = time.Now().Round(0) // the monotonic clock may stop while the computer sleeps
	if g.timer != nil {
		g.timer.Stop()
	}
	if g.expires() {
		g.timer = time.AfterFunc(g.idle+time.Second, func() {
			g.mu.Lock()
			defer g.mu.Unlock()
			g.shutIfIdle()
		})
	}
}

func (g *gate) expires() bool { return g.idle > 0 && g.desk != nil && g.desk.lockable() }

func (g *gate) shutIfIdle() {
	if g.expires() && g.busy == 0 && time.Since(g.used).Abs() >= g.idle {
		g.shut()
	}
}

func (g *gate) newTicket() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	ticket := rand.Text()
	if g.tickets != nil {
		g.tickets[ticket] = true
	}
	return ticket
}

// redeem uses up a ticket.
func (g *gate) redeem(ticket string) (pass string, ok bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	ok = g.tickets[ticket]
	delete(g.tickets, ticket)
	return g.pass, ok
}

// enter returns the unlocked desk if the browser has its pass, or else nil. A request byPerson keeps the desk unlocked
// until the caller leaves; those that pages make by themselves do not.
func (g *gate) enter(has func(pass string) bool, byPerson bool) *Desk {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.shutIfIdle()
	if g.desk == nil || !has(g.pass) {
		return nil
	}
	if byPerson {
		g.busy++
	}
	return g.desk
}

func (g *gate) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.busy--
	g.touch()
}

// replace hands the key of an unlocked desk to its successor.
func (g *gate) replace(old, d *Desk) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.desk == old && d != old {
		d.secretKey.Store(old.secretKey.Swap(nil))
		g.desk = d
	}
}
