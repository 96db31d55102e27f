package consensus

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"carbonledger/tx"
)

// Where the ledger asks for it (the parameter sites.acknowledged), nobody is told what only
// one site has: neither a receipt, nor an answer, nor a checkpoint is lost with the leader's.
//
// What was executed anywhere was committed, so a majority has it. All of these can be at one
// site only where that site has a majority of the votes by itself. There a voter of another
// site must have executed the same; everywhere else there is nothing to wait for.

// ErrOneSite: no voter of a second site is heard; nothing is acknowledged, nor shown that is new.
var ErrOneSite = errors.New("no voter of a second site answers")

// majoritySite is the site that has a majority of the votes by itself; empty for none. Raft's
// configuration counts, by which blocks are committed: the ledger's list may be ahead of it.
func (vs *validatorSet) majoritySite() string {
	voters := vs.raft.voters()
	if vs.raft.running() == nil {
		voters = servers(vs.voters())
	}
	at := map[string]int{}
	for _, s := range voters {
		v, _ := vs.lookUp(string(s.Address))
		at[v.Site]++
	}
	for site, count := range at {
		if count > len(voters)/2 {
			return site
		}
	}
	return ""
}

// otherSites is that site, and the voters of all others, one of which must have executed what
// anybody is told; no site where nobody has to wait for another.
func (vs *validatorSet) otherSites() (site string, others []tx.Validator) {
	if vs.requiredSites.Load() < 2 {
		return "", nil
	}
	if site = vs.majoritySite(); site != "" {
		others = slices.DeleteFunc(vs.voters(), func(v tx.Validator) bool { return v.Site == site })
	}
	return site, others
}

// sitesHeightLocked is the greatest height that surely is at as many sites as the ledger asks for.
// Callers hold the agreement's lock.
func (a *agreement) sitesHeightLocked() (height uint64) {
	site, others := a.validators.otherSites()
	if site == "" {
		return math.MaxUint64
	}
	for _, v := range others {
		if v.Name == a.cfg.Name {
			return a.own.Height
		}
		height = max(height, a.peer(v.Name).agreed)
	}
	return height
}

// checkSitesLocked says that no second site answers, and what to do; nil where one does, or none
// is asked for. Callers hold the agreement's lock.
func (a *agreement) checkSitesLocked() error {
	site, others := a.validators.otherSites()
	if site == "" {
		return nil
	}
	var unreachable []string
	for _, v := range others {
		if v.Name == a.cfg.Name || a.reachable(a.peer(v.Name)) {
			return nil
		}
		unreachable = append(unreachable, v.Site)
	}
	slices.Sort(unreachable)
	return fmt.Errorf("%w, without which nothing is acknowledged (sites.acknowledged): start the validators in %s, or repair the network link from %s",
		ErrOneSite, strings.Join(slices.Compact(unreachable), " or "), site)
}

// checkSites is secondSite for callers without the lock.
func (a *agreement) checkSites() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.checkSitesLocked()
}

// waitSites implements Node.WaitSites.
func (a *agreement) waitSites(ctx context.Context, height uint64) error {
	for {
		a.mu.Lock()
		atSites, siteErr, changed := a.sitesHeightLocked(), a.checkSitesLocked(), a.changed
		a.mu.Unlock()
		if atSites >= height {
			return nil
		}
		if siteErr != nil {
			return siteErr
		}
		a.verifyUpTo(height)
		select {
		case <-ctx.Done():
			return fmt.Errorf("consensus: height %d is not yet at a second site, which is at %d: ask again", height, atSites)
		case <-a.life.done:
			return ErrStopping
		case <-changed:
		case <-time.After(a.cfg.Timing.Lease / 2): // who falls silent changes nothing
		}
	}
}
