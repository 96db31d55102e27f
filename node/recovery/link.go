package recovery

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"carbonledger/genesis"
	"carbonledger/internal/voterchain"
	"carbonledger/node/datadir"
	"carbonledger/node/internal/chainkeeper"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/durable"
)

// linking collects the proof with which clients follow a recovery from the genesis document. See ADR 078.
type linking struct {
	// links end with the new one, which has no transaction yet.
	links  voterchain.Links
	origin string
	kept   uint64
	// self is the cosigning key of the validator that continues, if it voted at the kept height.
	self *voterchain.Key
}

// newLinking takes what a data directory and the checkpoints of copies have for a recovery that keeps all of a ledger.
func newLinking(ledger *state.Ledger, f *tx.Founding, dir string, notes [][]byte) (l linking, err error) {
	view, err := ledger.View()
	if err != nil {
		return l, err
	}
	defer view.Close()
	var found Found
	if found.refoundings, err = view.Refoundings(); err != nil {
		return l, err
	}
	periods, errPeriods := found.periods(view, f)
	earlier, errEarlier := view.EndedChains()
	parties, errParties := view.RecoveryParties()
	signers, errSigners := view.RecoverySigners(parties)
	if err := errors.Join(errPeriods, errEarlier, errParties, errSigners); err != nil {
		return l, err
	}
	l.origin, _ = found.log(f)
	l.kept = view.LogSize()
	link := voterchain.Link{Chain: voterchain.NewRoster(l.origin, periods).Chain, Attested: voterchain.Attested{Signers: signers}}

	stored, _ := chainkeeper.Read(dir) // a damaged file must not stop a recovery
	offered, _ := voterchain.DecodeLinks(stored.Links)
	earlier.Complete(offered, l.origin, found.refoundings)
	if stored.Roster != nil {
		l.take(&link, stored.Roster.Chain, nil)
	}
	l.take(&link, nil, stored.Attested)
	own, _ := os.ReadFile(filepath.Join(dir, "checkpoint"))
	for _, note := range append([][]byte{own}, notes...) {
		offered, _ := voterchain.LinksOf(note)
		earlier.Complete(offered, l.origin, found.refoundings)
		_, text := voterchain.Cut(note)
		chain, _ := voterchain.DecodeText(text)
		l.take(&link, chain, voterchain.SignersOf(note))
	}
	l.links = append(earlier, link)
	self, err := datadir.ReadLine(dir)
	for _, v := range link.Chain.Last().Voters {
		if v.Name == self.Name && bytes.Equal(v.Key[:], self.CosignKey) {
			l.self = &v.Key
		}
	}
	return l, err
}

// take adds the valid signatures of one source. Attestations of the kept size come first.
func (l *linking) take(link *voterchain.Link, chain voterchain.Chain, history voterchain.SignerHistory) {
	if chain = chain.Until(l.kept); len(chain) == len(link.Chain) && chain.Agrees(link.Chain) && l.signed(chain) {
		link.Chain = chain
	}
	for _, t := range history {
		if !bytes.Equal(t.Signers, link.Signers) {
			continue
		}
		for _, a := range t.Valid(l.origin, link.Chain.Last()) {
			if a.Covers(l.kept) {
				link.By = slices.Insert(link.By, 0, a)
			} else {
				link.By = append(link.By, a)
			}
		}
	}
}

func (l *linking) signed(chain voterchain.Chain) bool {
	_, to, err := chain.Follow(l.origin, func(i int) bool { return i == 0 })
	return err == nil && to == len(chain)
}

// majority returns just enough attestations of different voters, beginning with own, if there is one.
func (l *linking) majority(own ...voterchain.Attestation) (by []voterchain.Attestation) {
	link := l.links[len(l.links)-1]
	for _, a := range append(own, link.By...) {
		repeated := slices.ContainsFunc(by, func(b voterchain.Attestation) bool { return b.Key == a.Key })
		if len(by) < link.Chain.Last().Majority() && !repeated {
			by = append(by, a)
		}
	}
	return by
}

// obstacle returns why clients will not follow the recovery from the genesis document. It is empty if they will.
func (l *linking) obstacle() string {
	var own []voterchain.Attestation
	if l.self != nil {
		own = append(own, voterchain.Attestation{Key: *l.self, Since: l.kept, Until: l.kept})
	}
	links := slices.Clone(l.links)
	link := &links[len(links)-1]
	link.By = l.majority(own...)
	const transactionBytes = 3000 // room for the signed transaction
	switch unproven := slices.IndexFunc(links, func(e voterchain.Link) bool { return len(e.Transaction) == 0 }); {
	case l.origin == "":
		return "the network has no log"
	case unproven < len(links)-1:
		return fmt.Sprintf("no source has the proof of refounding %d", unproven+1)
	case !l.signed(link.Chain):
		return "no source has the signatures of every change of validators"
	case len(link.By) < link.Chain.Last().Majority():
		return "no source shows that a majority of the voters attested the signers' keys"
	case !link.By[0].Covers(l.kept):
		return "no voter attested the signers' keys for the kept height"
	case len(links.Encode())+transactionBytes > voterchain.MaxLinkBytes:
		return "the proof is too long for a checkpoint"
	}
	return ""
}

// write completes the link of a refounding that the ledger has accepted, and stores all links in a directory.
func (l *linking) write(dir string, r *genesis.Refounding, keys datadir.Keys) (err error) {
	var own []voterchain.Attestation
	link := &l.links[len(l.links)-1]
	if l.self != nil {
		a := voterchain.Attestation{Key: *l.self, Since: l.kept, Until: l.kept}
		signature, err := keys.Cosign.Sign(a.Message(l.origin, link.Signers))
		if err != nil {
			return err
		}
		copy(a.Signature[:], signature)
		own = append(own, a)
	}
	link.By, link.Transaction = l.majority(own...), r.Raw
	if link.Applied, err = r.SignAppliedWith(keys.Node); err != nil {
		return err
	}
	return durable.Create(filepath.Join(dir, chainkeeper.LinksFile), l.links.Encode(), 0o600)
}
