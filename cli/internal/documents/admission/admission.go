// Package admission divides the document service's places, memory, CPU time and spool among its callers.
// ADR 086 explains the design.
package admission

import (
	"context"
	"math"
	"net/http"
	"runtime"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/internal/allowance"
)

// Class is a group of callers with places of its own.
type Class int

const (
	// Party is an account, or the registry backup. Each has its own memory and CPU time.
	Party Class = iota
	// Public readers share one allowance.
	Public
	// Unconfirmed keys, which no validator has accepted yet, share another one.
	Unconfirmed
	// Monitor asks for the service's health, and is never refused.
	Monitor
)

// Caller is the one who pays for a request.
type Caller struct {
	Class Class
	// Name is the party's ID, and in the other classes the network address.
	Name string
}

// Kind separates a caller's places, so that its slow transfers do not block its own inbox.
type Kind int

// The kinds of request.
const (
	Message Kind = iota
	Transfer
	Check
	// Posting is a message that may take minutes to arrive.
	Posting
	// Confirmation asks a validator about a key.
	Confirmation
)

const (
	totalMemory = 160 << 20
	memoryShare = totalMemory / 4
	// MaxHold is the most memory for one request. It fits beside a party's largest postings in transit.
	MaxHold = memoryShare - 4*(4<<20)
	// queueTime is how long a message waits for a place or for memory.
	queueTime = 3 * time.Second
	// burst is the CPU time that an idle caller can spend without a delay.
	burst = 200 * time.Millisecond
	// addressesPerAllowance are needed to use up the CPU time of a shared allowance.
	addressesPerAllowance = 6
)

// arrivals limits a caller's requests, including refused ones.
var arrivals = allowance.Limit{Amount: 75, Period: time.Second / 4}

type placeHolder struct {
	name string
	kind Kind
}

// Controller is safe for concurrent use.
type Controller struct {
	places        map[Class]*allowance.Budget[placeHolder]
	memory, spool *allowance.Budget[Caller]
	arrived, cpu  allowance.Buckets[Caller]
	cpuLimit      allowance.Limit
}

// New returns a controller with a number of places for parties. Each allowance gets a quarter of the cores.
func New(places int) *Controller {
	c := &Controller{
		places:   map[Class]*allowance.Budget[placeHolder]{},
		memory:   allowance.NewBudget[Caller](totalMemory),
		spool:    allowance.NewBudget[Caller](math.MaxInt),
		cpuLimit: allowance.Limit{Amount: int64(burst), Period: 4 * burst / time.Duration(runtime.GOMAXPROCS(0))},
	}
	c.memory.Share = func(_ Caller, free int) int { return min(free, memoryShare) }
	most := map[Kind]int{Message: 4, Transfer: max(1, places/8), Check: 1, Posting: 4, Confirmation: 4}
	for class, total := range map[Class]int{Party: places, Public: places / 2, Unconfirmed: places / 4} {
		c.places[class] = allowance.NewBudget[placeHolder](total)
		c.places[class].Share = func(who placeHolder, free int) int { return min(free, most[who.kind]) }
	}
	return c
}

func busy(resource string) error {
	return documents.Errorf(http.StatusTooManyRequests, "BUSY",
		"your share of the document service's %s is in use: send fewer requests at once, or try again later", resource)
}

// Run calls f if the caller has a place. Spend, Hold and HoldSpool charge the caller through f's context.
func (c *Controller) Run(ctx context.Context, who Caller, kind Kind, f func(context.Context) error) error {
	c.arrived.Charge(who, 1, arrivals)
	select {
	case <-time.After(c.arrived.Wait(who, 0, arrivals)):
	case <-ctx.Done():
		c.arrived.Charge(who, -1, arrivals)
		return busy("places")
	}
	if who.Class == Monitor {
		return f(ctx)
	}
	places, holder := c.places[who.Class], placeHolder{who.Name, kind}
	patience := time.Duration(0)
	if kind != Transfer && kind != Check {
		patience = queueTime
	}
	if !places.Take(ctx, holder, 1, patience) {
		return busy("places")
	}
	defer places.Give(holder, 1)
	if conn, limited := ctx.Value(connectionKey{}).(*connection); limited {
		conn.all.remove(conn.Conn)
		defer conn.all.add(conn)
	}

	m := &meter{controller: c, caller: who, account: who}
	if who.Class != Party {
		m.account.Name = ""
	}
	ctx = context.WithValue(ctx, meterKey{}, m)
	defer m.release()
	Spend(ctx, priceRequest)
	return f(ctx)
}
