package status

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// forks compares the refoundings of the nodes of --api by identity. It returns an error if two differ under one
// number, or if a node has seen that. Each node is shown the other side, so that it raises its own alarm.
func forks(ctx context.Context, who api.ClientConfig, answers []nodeAnswer) error {
	var found error
	for i, one := range answers {
		for _, other := range answers[:i] {
			a, b := one.refoundings, other.refoundings
			if a == nil || b == nil || anotherNetwork(one.status, other.status) != "" {
				continue
			}
			if text := firstDifference(b.Refoundings, a.Refoundings); text != "" {
				found = fmt.Errorf("ALARM: %s and %s: %s", other.address, one.address, text)
				listRefoundings(ctx, who, one.address, &api.ListRefoundingsRequest{Known: b.Newest, Applied: b.Applied})
				listRefoundings(ctx, who, other.address, &api.ListRefoundingsRequest{Known: a.Newest, Applied: a.Applied})
			}
		}
	}
	for _, one := range answers {
		if list := one.refoundings; found == nil && list != nil && len(list.Conflict) > 0 {
			found = fmt.Errorf("ALARM: %s: %w", one.address, reportedFork(list, one.status.Head.Chain.GenesisHash))
		}
	}
	return found
}

// listRefoundings asks one node. It returns nil if the node does not answer, which the status shows already.
func listRefoundings(ctx context.Context, who api.ClientConfig, address string, in *api.ListRefoundingsRequest) *api.ListRefoundingsResponse {
	c, err := api.NewClient(api.ClientConfig{Addresses: []string{address}, Trust: who.Trust})
	if err != nil {
		return nil
	}
	defer c.Close()
	out, err := c.ListRefoundings(ctx, in)
	if err != nil {
		return nil
	}
	return out
}

func firstDifference(a, b []tx.Refounding) string {
	for i := range min(len(a), len(b)) {
		if !bytes.Equal(a[i].Id, b[i].Id) {
			return api.DescribeFork(&a[i].Refound, a[i].Id, &b[i].Refound, b[i].Id)
		}
	}
	return ""
}

// reportedFork describes the conflict that a node reports.
func reportedFork(list *api.ListRefoundingsResponse, genesisHash []byte) error {
	var domain tx.Domain
	copy(domain[:], genesisHash)
	own, err1 := genesis.DecodeRefounding(list.Newest, domain)
	other, err2 := genesis.DecodeRefounding(list.Conflict, domain)
	if err := errors.Join(err1, err2); err != nil {
		return fmt.Errorf("it reports a fork, with unreadable evidence: %w", err)
	}
	return errors.New(api.DescribeFork(own.Refound, own.ID[:], other.Refound, other.ID[:]))
}
