package state

import (
	"errors"
	"sync"
	"testing"

	"carbonledger/tx/proof"
)

// TestProvenTrees checks that requests for a few days cause no rebuilds, that one more day evicts the least recently
// used tree, and that a failed build is not cached.
func TestProvenTrees(t *testing.T) {
	var p treeCache
	builds := map[uint64]int{}
	ask := func(height uint64) {
		t.Helper()
		tree, err := p.of(Epoch{Height: height}, func() (*proof.StateTree, error) {
			builds[height]++
			return new(proof.StateTree), nil
		})
		if tree == nil || err != nil {
			t.Fatal(tree, err)
		}
	}
	for range 3 {
		for height := uint64(1); height <= maxCachedTrees; height++ {
			ask(height)
		}
	}
	ask(1)
	ask(maxCachedTrees + 1) // displaces 2
	ask(1)
	if len(builds) != maxCachedTrees+1 || len(p.trees) != maxCachedTrees {
		t.Fatalf("%d trees, built %v", len(p.trees), builds)
	}
	for height, n := range builds {
		if n != 1 {
			t.Errorf("the tree of %d was built %d times", height, n)
		}
	}
	if ask(2); builds[2] != 2 {
		t.Errorf("the tree that was displaced was built %d times", builds[2])
	}
	damaged := errors.New("damaged")
	for range 2 * maxTreeBuilds {
		if _, err := p.of(Epoch{Height: 99}, func() (*proof.StateTree, error) { return nil, damaged }); !errors.Is(err, damaged) {
			t.Fatal(err)
		}
	}
	// The same height with another root is another tree.
	if _, err := p.of(Epoch{Height: 2, Records: 1}, func() (*proof.StateTree, error) { return nil, damaged }); !errors.Is(err, damaged) {
		t.Error(err)
	}
}

// TestProvenBuilds checks that concurrent requests for one day share a build, and that a request beyond the limit of
// concurrent builds gets ErrBusy and succeeds when retried.
func TestProvenBuilds(t *testing.T) {
	var p treeCache
	begun, release := make(chan struct{}), make(chan struct{})
	var mu sync.Mutex
	builds := 0
	slow := func() (*proof.StateTree, error) {
		mu.Lock()
		builds++
		mu.Unlock()
		begun <- struct{}{}
		<-release
		return new(proof.StateTree), nil
	}
	var askers sync.WaitGroup
	ask := func(height uint64) {
		askers.Go(func() {
			if tree, err := p.of(Epoch{Height: height}, slow); tree == nil || err != nil {
				t.Error(tree, err)
			}
		})
	}
	for height := range uint64(maxTreeBuilds) {
		ask(height)
		<-begun
	}
	for range 10 {
		ask(0)
	}
	if _, err := p.of(Epoch{Height: 50}, slow); !errors.Is(err, ErrBusy) {
		t.Errorf("one build more: %v", err)
	}
	close(release)
	askers.Wait()
	if builds != maxTreeBuilds {
		t.Errorf("%d builds for %d days", builds, maxTreeBuilds)
	}
	if _, err := p.of(Epoch{Height: 50}, func() (*proof.StateTree, error) { return new(proof.StateTree), nil }); err != nil {
		t.Errorf("when there is room: %v", err)
	}
}
