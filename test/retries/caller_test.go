//go:build retries && linux

package retries

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// client is one way to make a request.
type client interface {
	// try makes one attempt, which is killed when ctx ends. An error is a result that the manual does not allow for.
	try(ctx context.Context, in *intention, a *attempt) (outcome, string, error)
}

// What a caller does besides the faults of single attempts. The test counts these too.
const (
	movedBook      fault = "book moved between attempts"
	movedDirectory fault = "repeated from another directory"
	submittedAgain fault = "printed submit --again"
	repeatedBooked fault = "repeated after the receipt"
	twinReference  fault = "same terms under another reference"
	twinPayment    fault = "same terms without a reference"
)

// caller books its intentions one after another, and retries each as the manual says.
type caller struct {
	name       string
	kinds      []kind
	references bool
	// faults are those that this caller can meet. They take turns at the first attempts of its intentions.
	faults    []fault
	newClient func(*network, *caller) client

	client     client
	proxy      proxy
	intentions []*intention
	// turn counts the faults that have had their turn.
	turn int
	// happened counts the faults that took place.
	happened map[fault]int
}

// intend adds an intention. Every fourth one is a twin: it has the terms of the one before.
func (c *caller) intend(number int, instrument string) {
	random := rand.New(rand.NewPCG(*seed, uint64(number)))
	in := &intention{
		terms: terms{c.kinds[random.IntN(len(c.kinds))], int64(number)}, number: number, instrument: instrument,
		timed: random.IntN(2) == 0, random: random,
	}
	twin := twinPayment
	if c.references {
		in.reference = fmt.Sprint("R-", number)
		twin = twinReference
	}
	if count := len(c.intentions); count%4 == 3 {
		in.terms = c.intentions[count-1].terms
		in.timed = c.intentions[count-1].timed
		c.happened[twin]++
	}
	c.intentions = append(c.intentions, in)
}

func (c *caller) run(ctx context.Context, n *network, height uint64) error {
	for _, in := range c.intentions {
		in.began = height
		first := c.faults[c.turn%len(c.faults)]
		if in.number%100 == 30 {
			first = killLeader
		}
		before := c.happened[first]
		err := c.settle(ctx, n, in, append([]fault{first}, c.someFaults(in)...), false)
		if first != killLeader && c.happened[first] > before {
			c.turn++
		}
		if err == nil && c.references && in.random.IntN(3) == 0 {
			c.happened[repeatedBooked]++
			err = c.settle(ctx, n, in, c.someFaults(in), true)
		}
		if err != nil {
			return fmt.Errorf("%s: %w\n%s", c.name, err, in.history())
		}
		height = in.answers[len(in.answers)-1].height
	}
	return nil
}

func (c *caller) someFaults(in *intention) (faults []fault) {
	for range in.random.IntN(3) {
		faults = append(faults, c.faults[in.random.IntN(len(c.faults))])
	}
	return faults
}

// settle makes attempts, one with each fault and then without any, until the caller is told that it is booked.
func (c *caller) settle(ctx context.Context, n *network, in *intention, faults []fault, hasReceipt bool) error {
	if _, inbox := c.client.(*inboxClient); inbox && !hasReceipt {
		faults = slices.Concat(faults[:1], []fault{noFault}, faults) // once for the sender, and again for the signer
	}
	// The first fault is kept until it has happened, which an election can delay. Later ones may find no submission.
	insist := !hasReceipt
	for began := time.Now(); time.Since(began) < process.Patience; {
		if err := c.moveBook(ctx, n, in); err != nil {
			return err
		}
		a := &attempt{fault: noFault}
		if len(faults) > 0 {
			a.fault = faults[0]
		}
		result, err := c.attempt(ctx, n, in, a)
		result.excused = hasReceipt && a.unanswered.Load()
		in.answers = append(in.answers, result)
		if a.struck.Load() {
			c.happened[a.fault]++
			insist = false
		}
		if a.fault == killLate && strings.Contains(result.transcript, "accepted at height") {
			hasReceipt = true // the command had printed it before the kill
		}
		if err != nil || result.outcome == booked {
			return err
		}
		if !insist && len(faults) > 0 {
			faults = faults[1:]
		}
		if result.outcome == rejected && c.references {
			in.reference = fmt.Sprintf("R-%d-%d", in.number, len(in.answers))
		}
	}
	return fmt.Errorf("no receipt after %s", process.Patience)
}

func (c *caller) attempt(ctx context.Context, n *network, in *intention, a *attempt) (answer, error) {
	running, kill := context.WithTimeout(ctx, process.Patience)
	defer kill()
	a.kill = kill
	c.proxy.current.Store(a)
	result := answer{fault: a.fault}
	var err error
	result.outcome, result.transcript, err = c.client.try(running, in, a)
	if err == nil {
		result.height, err = n.height(ctx)
	}
	return result, err
}

// moveBook prepares the book for an attempt at a taking. A new request finds a part of what it wants. A repetition
// finds nothing, that part, or more than enough.
func (c *caller) moveBook(ctx context.Context, n *network, in *intention) error {
	if in.kind != take {
		return nil
	}
	tonnes := scarceTonnes
	if count := len(in.answers); count > 0 && slices.Contains([]outcome{unknown, booked}, in.answers[count-1].outcome) {
		tonnes = []tx.Tonnes{0, scarceTonnes, 5 * orderTonnes}[in.random.IntN(3)]
		c.happened[movedBook]++
	}
	return n.setBook(ctx, in.instrument, tonnes)
}

// validators returns the addresses at which the caller reaches the validators through its proxy.
func (c *caller) validators(n *network, speaks protocol) (addresses []string) {
	for _, v := range n.Validators {
		if speaks == validatorHTTP {
			addresses = append(addresses, "http://"+c.proxy.listen(n.T, v.HTTP, speaks))
		} else {
			addresses = append(addresses, c.proxy.listen(n.T, v.API, speaks))
		}
	}
	return addresses
}
