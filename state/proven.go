package state

import (
	"slices"
	"strconv"
	"sync"

	"carbonledger/tx/proof"

	"golang.org/x/sync/singleflight"
)

const (
	// maxCachedTrees is the number of state trees cached for proofs. A tree of 20,000 records takes about 3 MB.
	maxCachedTrees = 4
	// maxTreeBuilds is the most state trees that are built concurrently. Each build reads the whole state of its epoch,
	// and competes with block execution.
	maxTreeBuilds = 2
)

// ErrBusy means that too many state trees are being built for proofs of other epochs. The caller should retry shortly.
var ErrBusy error = busy{}

type busy struct{}

func (busy) Error() string {
	return "state: too many proofs of different days are made at once: try again"
}

// Busy marks the error as retryable, for callers that do not import this package.
func (busy) Busy() {}

// treeCache is an LRU cache of state trees by epoch, because a client that requests one proof usually requests more for
// the same day. Concurrent requests for one tree share a single build.
type treeCache struct {
	building singleflight.Group
	mu       sync.Mutex
	builds   int
	trees    []cachedTree // least recently used first
}

type cachedTree struct {
	epoch Epoch
	tree  *proof.StateTree
}

// of returns the state tree of e, and calls build if it is not cached. A failed build is not cached.
func (p *treeCache) of(e Epoch, build func() (*proof.StateTree, error)) (*proof.StateTree, error) {
	if tree := p.kept(e); tree != nil {
		return tree, nil
	}
	tree, err, _ := p.building.Do(strconv.FormatUint(e.Height, 10), func() (any, error) {
		if tree := p.kept(e); tree != nil {
			return tree, nil // another caller has built it in the meantime
		}
		if !p.begin() {
			return nil, ErrBusy
		}
		defer p.end()
		tree, err := build()
		if err != nil {
			return nil, err
		}
		p.keep(e, tree)
		return tree, nil
	})
	if err != nil {
		return nil, err
	}
	return tree.(*proof.StateTree), nil
}

// kept returns the cached tree of e and marks it as recently used. It returns nil if the tree is not cached.
func (p *treeCache) kept(e Epoch) *proof.StateTree {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.trees, func(t cachedTree) bool { return t.epoch == e })
	if i < 0 {
		return nil
	}
	t := p.trees[i]
	p.trees = append(slices.Delete(p.trees, i, i+1), t)
	return t.tree
}

func (p *treeCache) keep(e Epoch, tree *proof.StateTree) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.trees) == maxCachedTrees {
		p.trees = slices.Delete(p.trees, 0, 1)
	}
	p.trees = append(p.trees, cachedTree{e, tree})
}

// begin reserves one of the maxTreeBuilds slots for building a tree. It returns false if all are in use.
func (p *treeCache) begin() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.builds == maxTreeBuilds {
		return false
	}
	p.builds++
	return true
}

func (p *treeCache) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.builds--
}
