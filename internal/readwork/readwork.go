// Package readwork counts and bounds the work of one query. The API gives each request a Meter, and the ledger's view
// adds what it reads. Unlike the work of transactions, this count is local to a node and reaches no hash.
package readwork

import (
	"context"
	"errors"
	"math/rand/v2"
)

// Work is counted in thousandths of a unit. A unit takes about a microsecond, as for transactions.
type Work int64

// Unit is the amount in which limits are stated.
const Unit Work = 1000

// Limits of one request. docs/reference/limits.md explains them.
const (
	// Small is the work up to which a request is answered whatever its caller has used.
	Small = 2_000 * Unit
	// PublicPage and SignedPage are the work after which a list ends its page.
	PublicPage, SignedPage = 15_000 * Unit, 60_000 * Unit
	// Long is the work above which queries take turns.
	Long = 120_000 * Unit
	// PublicQuery and SignedQuery cut off a query that cannot be paged, such as a sum.
	PublicQuery, SignedQuery = 3_000_000 * Unit, 20_000_000 * Unit
)

// Prices of sending one item.
const (
	priceItem, priceItemByte         Work = 1_000, 4
	priceJSONItem, priceJSONItemByte Work = 15_000, 150
)

// ErrLimit is the error of every read beyond a meter's Limit.
var ErrLimit = errors.New("the query has reached its limit of work")

// Meter is for one goroutine. A nil Meter counts nothing and has no limits.
type Meter struct {
	// Page is the work after which a list stops and returns a cursor. Beyond Limit, reads fail. 0 means no bound.
	Page, Limit Work
	// JSON is set if the answer is converted to JSON, which costs more than reading it.
	JSON bool
	// NoTotal is set if the caller has no use for the total of a list.
	NoTotal bool
	// Cursors encrypts the positions at which lists stop. Page needs it.
	Cursors *Cursors

	used              Work
	others            []counter
	exceeded, blurred bool
}

type counter struct {
	read func() Work
	seen Work
}

// Include adds the growth of another count to this one.
func (m *Meter) Include(read func() Work) {
	if m != nil {
		m.others = append(m.others, counter{read: read})
	}
}

// Used is the work so far.
func (m *Meter) Used() Work {
	if m == nil {
		return 0
	}
	for i := range m.others {
		c := &m.others[i]
		now := c.read()
		m.used, c.seen = m.used+max(0, now-c.seen), now
	}
	return m.used
}

// Add counts work that is not cut off.
func (m *Meter) Add(w Work) {
	if m != nil {
		m.used += w
	}
}

// AddItem counts the sending of an item with so many encoded bytes.
func (m *Meter) AddItem(bytes int) {
	if m != nil && m.JSON {
		m.Add(priceJSONItem + priceJSONItemByte*Work(bytes))
	} else {
		m.Add(priceItem + priceItemByte*Work(bytes))
	}
}

// Spend is Add that returns ErrLimit beyond the limit.
func (m *Meter) Spend(w Work) error {
	if m.Add(w); m == nil || m.Limit == 0 || m.Used() <= m.Limit {
		return nil
	}
	return m.CutOff()
}

// CutOff records that the query needs more than its limit, and returns ErrLimit.
func (m *Meter) CutOff() error {
	m.exceeded = true
	return ErrLimit
}

// Exceeded reports whether the query was cut off. Its result must then be discarded.
func (m *Meter) Exceeded() bool { return m != nil && m.exceeded }

// PageFull reports whether a list must stop.
func (m *Meter) PageFull() bool { return m != nil && m.Page > 0 && m.Used() >= m.Page }

// Blur shortens the page by a random part of up to a quarter, once. A list calls it when it skips a record: with an
// exact bound, a reader could find a hidden key by trying from which cursors the page reaches the end of the list.
func (m *Meter) Blur() {
	if m != nil && !m.blurred {
		part := m.Page/16 + 1
		m.Page, m.blurred = m.Page-rand.N(part)-rand.N(part)-rand.N(part)-rand.N(part), true
	}
}

type meterKey struct{}

// NewContext returns a context whose reads are counted by m.
func NewContext(ctx context.Context, m *Meter) context.Context {
	return context.WithValue(ctx, meterKey{}, m)
}

// FromContext returns a request's meter, or nil.
func FromContext(ctx context.Context) *Meter {
	m, _ := ctx.Value(meterKey{}).(*Meter)
	return m
}

type shortPagesKey struct{}

// WithShortPages makes the Go client return a page that a node ended early, instead of filling it with more requests.
func WithShortPages(ctx context.Context) context.Context {
	return context.WithValue(ctx, shortPagesKey{}, true)
}

// WantsShortPages reports whether ctx comes from WithShortPages.
func WantsShortPages(ctx context.Context) bool { return ctx.Value(shortPagesKey{}) != nil }

type noTotalKey struct{}

// WithoutTotals makes the Go client tell nodes that they need not count lists.
func WithoutTotals(ctx context.Context) context.Context {
	return context.WithValue(ctx, noTotalKey{}, true)
}

// WantsTotals is false if ctx comes from WithoutTotals.
func WantsTotals(ctx context.Context) bool { return ctx.Value(noTotalKey{}) == nil }
