package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/tx"
)

// watch lets the screen follow the network until everything has ended.
func (d *demo) watch(ctx context.Context) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	days := 0
	for _, year := range d.years {
		days += len(year.Days)
	}
	wait := d.screen.watch(ctx, d.lights, tx.Day(d.years[0].File.Calendar.Year*10000), days)
	// It shows how they stop, too.
	d.closers = slices.Insert(d.closers, 0, func() error {
		cancel()
		wait()
		return nil
	})
}

// end tells a person how the years went, and then lets them cut the power.
func (d *demo) end(ctx context.Context, r *demoResult) error {
	var written []string
	where := ""
	for i := range r.years {
		y := &r.years[i]
		name := fmt.Sprintf("demo-%d.html", y.plan.File.Calendar.Year)
		if err := os.WriteFile(name, y.page(d, r), 0o644); err != nil {
			where = " Cannot write the figures: " + exit.FirstLine(err)
			continue
		}
		written = append(written, name)
	}
	if where == "" {
		where = " All figures: " + strings.Join(written, ", ")
	}
	d.screen.left = append(d.screen.left, written...)
	if d.data != "" {
		d.screen.left = append(d.screen.left, d.data)
	}
	d.screen.print(append(r.story(d), "", fmt.Sprintf("%-50sDetails: --verbose", where), "")...)
	if err := r.verdict(); err != nil {
		return err
	}
	d.lobby.open()
	return d.offer(ctx)
}

// story is what the years come to, a line each, for a screen of 80 columns.
func (r *demoResult) story(d *demo) []string {
	all := []string{fmt.Sprintf(" The market in %s took %.0f seconds.", d.span(), r.seconds.Seconds()), ""}
	for i := range r.years {
		all = append(all, r.years[i].line())
	}
	all = append(all, "")
	for _, what := range r.told(d) {
		all = append(all, "   "+what)
	}
	return all
}

// line is a year at a glance: its figures, what was traded, and the last close.
func (r *yearResult) line() string {
	compared, different := r.compared()
	line := fmt.Sprintf("   %d  %d of %d published figures match", r.plan.File.Calendar.Year, compared-different, compared)
	for _, h := range r.plan.File.Headlines(r.answers)[:2] {
		line += "   " + h.Ledger
	}
	return line
}

// told is what happened on the way, and what became of it.
func (r *demoResult) told(d *demo) []string {
	lost := fmt.Sprintf("%d of %s lost", r.lost, amount.Grouped(int64(len(d.played))))
	var all []string
	if day, err := time.Parse(time.DateOnly, d.loss.day.String()); err == nil && d.loss.site != "" {
		all = append(all, fmt.Sprintf("%s lost power on %s: writes paused for %.1f s",
			d.loss.site, day.Format("2 January 2006"), d.loss.outage.Seconds()))
	}
	return append(all, "Acknowledged transactions: "+lost, "Audit by replaying the whole log: "+r.auditWord())
}

// offer cuts the power of a city, or gives it back, at a key, until Ctrl-C.
func (d *demo) offer(ctx context.Context) error {
	var keys []string
	for _, site := range d.net.Sites() {
		keys = append(keys, siteKey(site))
	}
	last := len(keys) - 1
	d.screen.ask(fmt.Sprintf(" Switch a site off or on: press %s or %s.        Quit: Ctrl-C", strings.Join(keys[:last], ", "), keys[last]))
	select {
	case <-d.screen.keys: // typed before anybody asked
	default:
	}
	var after sync.WaitGroup
	stop := func() {}
	defer func() { stop(); after.Wait() }()
	for {
		select {
		case <-ctx.Done():
			d.tell("Stopping the validators.")
			return nil
		case key := <-d.screen.keys:
			i := slices.Index(keys, strings.ToLower(string(key)))
			if i < 0 {
				continue
			}
			// What was still looked at is of no interest any more.
			stop()
			after.Wait()
			began, site := time.Now(), d.net.Sites()[i]
			cut, err := d.turn(site)
			if err != nil {
				return err
			}
			var looking context.Context
			looking, stop = context.WithCancel(ctx)
			after.Go(func() {
				defer stop()
				d.follow(looking, site, cut, began)
			})
		}
	}
}

func siteKey(site string) string { return strings.ToLower(site[:1]) }

// turn cuts the power of a city, or gives it back.
func (d *demo) turn(site string) (cut bool, err error) {
	d.power.Lock()
	defer d.power.Unlock()
	return d.switchPower(site)
}

// switchPower is turn for who holds the switch.
func (d *demo) switchPower(site string) (cut bool, err error) {
	if d.net.At(site)[0].Running() {
		killAll(d.net.At(site))
		d.tell("%s is off.", site)
		return true, nil
	}
	for _, n := range d.net.At(site) {
		if n.Running() {
			continue
		}
		if err := d.net.Start(n); err != nil {
			return false, err
		}
	}
	d.tell("%s is on again and is catching up.", site)
	return false, nil
}

// follow tells what became of a cut, or of a city that is back.
func (d *demo) follow(ctx context.Context, site string, cut bool, began time.Time) {
	alive, dark := 0, []string(nil)
	for _, n := range d.net.Validators {
		if n.Running() {
			alive++
		}
	}
	for _, s := range d.net.Sites() {
		if !d.net.At(s)[0].Running() {
			dark = append(dark, siteKey(s))
		}
	}
	if 2*alive <= len(d.net.Validators) {
		d.tell("No quorum with %d of %d validators: writes wait, nothing is lost. Press %s.", alive, len(d.net.Validators), strings.Join(dark, " or "))
	}
	err := d.deposit(ctx)
	if err == nil && cut {
		d.tell("%s is off: writes resumed after %.1f s. Press %s to switch it on.", site, time.Since(began).Seconds(), siteKey(site))
		return
	}
	missing := 0
	for _, n := range d.net.At(site) {
		if err == nil {
			err = d.awaitReturn(ctx, n)
		}
		if err == nil {
			var m int
			m, err = d.missingAt(ctx, n)
			missing += m
		}
	}
	switch {
	case ctx.Err() != nil:
	case err != nil:
		d.tell("%s", exit.FirstLine(err))
	default:
		d.tell("%s is back: %d of %s transactions are missing there.", site, missing, amount.Grouped(int64(len(d.played))))
	}
}

// awaitReturn waits for a restarted validator for as long as it runs. On a slow machine, it can need more than the
// deadline of a start to catch up.
func (d *demo) awaitReturn(ctx context.Context, n *localnet.Node) error {
	for {
		err := d.net.WaitServing(ctx, n)
		if err == nil || ctx.Err() != nil || !n.Running() {
			return err
		}
		d.tell("Still waiting: %s", exit.FirstLine(err))
	}
}

// deposit commits the next transaction, however long no majority is there for it.
func (d *demo) deposit(ctx context.Context) error {
	step, err := d.plan.Deposit(d.net.Document.ChainID, d.net.Document.Hash(), d.deposits)
	if err != nil {
		return err
	}
	for {
		err := d.submit(ctx, step)
		var rejected *tx.Rejection
		if err == nil {
			d.deposits++ // else the same bytes go again, and have one effect
			return nil
		}
		if ctx.Err() != nil || errors.As(err, &rejected) {
			return err
		}
	}
}
