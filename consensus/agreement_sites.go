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

// If the ledger parameter sites.acknowledged requires two sites, no receipt, query result or checkpoint is returned for
// a block that only one site has. None of them can then be lost with the leader's site.
//
// An executed block is committed, so a majority of voters stores it. That majority can be within one site only if the
// site has a majority of the votes by itself. In that case a voter at another site must also have executed the block.
// In every other layout there is nothing to wait for.

// ErrOneSite reports that the ledger requires blocks to reach a second site, and no voter there is reachable. Until one
// is, no transaction is acknowledged and no new state is shown.
var ErrOneSite = errors.New("no voter of a second site answers")

// majoritySite returns the site that has a majority of the votes by itself, or "" if there is none. Once Raft runs, it
// counts the voters in Raft's configuration, because those commit blocks. The ledger's list may be ahead of it.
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

// otherSites returns the site that has a majority of the votes by itself, and the voters at all other sites. One of
// those voters must execute a block before it is acknowledged. site is "" if no site has a majority, or if the ledger
// does not require a second site.
func (vs *validatorSet) otherSites() (site string, others []tx.Validator) {
	if vs.requiredSites.Load() < 2 {
		return "", nil
	}
	if site = vs.majoritySite(); site != "" {
		others = slices.DeleteFunc(vs.voters(), func(v tx.Validator) bool { return v.Site == site })
	}
	return site, others
}

// sitesHeightLocked returns the greatest height that is known to have reached as many sites as the ledger requires. It
// returns math.MaxUint64 if there is no second site to wait for. The caller must hold a.mu.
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

// checkSitesLocked returns ErrOneSite, with a remedy, if blocks must wait for a second site and no voter at such a site
// is reachable. The caller must hold a.mu.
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
	return fmt.Errorf("%w, without which nothing is acknowledged (sites.acknowledged): "+
		"start the validators in %s, or repair the network link from %s",
		ErrOneSite, strings.Join(slices.Compact(unreachable), " or "), site)
}

// checkSites returns ErrOneSite, with a remedy, if blocks must wait for a second site and no voter at such a site is
// reachable.
func (a *agreement) checkSites() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.checkSitesLocked()
}

// waitSites blocks until a height that this replica has executed has reached as many sites as the ledger requires. It
// returns ErrOneSite if no voter at a second site is reachable, and another error if ctx ends or the node stops.
func (a *agreement) waitSites(ctx context.Context, height uint64) error {
	for {
		a.mu.Lock()
		atSites := a.sitesHeightLocked()
		siteErr := a.checkSitesLocked()
		changed := a.changed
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
		case <-time.After(a.cfg.Timing.Lease / 2): // no event signals that a peer has become unreachable
		}
	}
}
