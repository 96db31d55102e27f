package node

import (
	"errors"
	"slices"
	"sync"
	"time"

	"carbonledger/genesis"
	"carbonledger/internal/warning"
	"carbonledger/node/secure"
	"carbonledger/state"
	"carbonledger/tx"
)

// expiryWarnings returns warnings about the expiry of this node's TLS certificate. If the replica is current, it adds
// those about the keys of the governing parties, such as the ministry.
func (n *Node) expiryWarnings(name string, current bool) []warning.Warning {
	from, until := secure.Validity(n.certificate)
	all := warning.Expiry(tx.Instant(time.Now().UnixMilli()), warning.CertificateEnd(name, from, until))
	if !current {
		return all
	}
	keys, err := n.governors.warnings(n.consensus.Ledger())
	if err != nil {
		n.log.Debug("cannot read the governing parties' keys", "error", err) // the node reports a damaged store by itself
	}
	return append(all, keys...)
}

// searchGovernorsEvery is the minimum interval between scans of all accounts for parties with a governing role. From
// protocol version 4 on, a new governing party is known at once, without a scan.
const searchGovernorsEvery = 15 * time.Second

// governorWatch caches the IDs of the parties with a governing role, such as the ministry, so that a status request
// reads only their records when it looks for expiring keys.
type governorWatch struct {
	mu       sync.Mutex
	ids      []string
	searched time.Time
}

func (g *governorWatch) warnings(l *state.Ledger) (_ []warning.Warning, err error) {
	v, err := l.LogView() // a full view would flush the store's buffer
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	ids, err := g.parties(v)
	if err != nil {
		return nil, err
	}
	o, err := v.KeyOutlook(ids)
	if err != nil {
		return nil, err
	}
	return keyWarnings(v.Head().Time, o), nil
}

func (g *governorWatch) parties(v *state.View) (_ []string, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if time.Since(g.searched) >= searchGovernorsEvery {
		if g.ids, err = v.GoverningParties(); err == nil {
			g.searched = time.Now()
		}
	}
	return g.ids, err
}

// keyWarnings returns the most urgent key-expiry warning of each governing party, and a warning if governance could not
// be restored once the keys have expired. Operators may not read a party's keys, so the warnings name no person and no
// key.
func keyWarnings(now tx.Instant, o state.KeyOutlook) (all []warning.Warning) {
	var stopping, harmless []warning.Warning
	for _, k := range o.Ends {
		e := describeKeyEnd(now, k)
		switch {
		case k.StopsRole:
			e.Stops = "some or all of what the " + genesis.RoleName(k.Role) + " must sign, under present or scheduled parameters"
			stopping = append(stopping, warning.Expiry(now, e)...)
		case k.StopsParty || k.At >= now:
			harmless = append(harmless, warning.Expiry(now, e)...)
		}
	}
	for _, w := range append(stopping, harmless...) {
		if !slices.ContainsFunc(all, w.Same) {
			all = append(all, w)
		}
	}
	if !o.Renewable {
		all = append(all, warning.NoRenewal())
	}
	return all
}

func describeKeyEnd(now tx.Instant, k state.KeyEnd) warning.End {
	e := warning.End{Kind: warning.KindKeyExpiry, Subject: k.Party, At: k.At, What: "a key of " + k.Party}
	switch {
	case k.Recovery != 0:
		e.What = "a recovery of the keys of " + k.Party + " is pending, and one of its keys"
		e.Remedy = "wait until " + k.Recovery.String() + ", when the recovery takes effect; another one would restart the wait"
		if k.At >= now {
			e.Remedy = "if the keys were not lost, have " + k.Party + ` stop the recovery with "key keep"; otherwise ` + e.Remedy
		}
	case k.At < now:
		e.Remedy = "have " + k.Party + ` add keys with "key add"; if too few of its persons can sign that, use "key recover"`
	default:
		e.Remedy = "have " + k.Party + ` replace its expiring key, which "query party" shows, with "key add" and "key revoke"`
	}
	return e
}
