package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// atOnce is how many tiles are fetched at the same time.
const atOnce = 8

// tree reads the tiles and bundles of a log. It returns nothing that does not hash to the root of its checkpoint.
type tree struct {
	head
	// from has the files. It need not be the log that gave the checkpoint.
	from Log
	// proven maps a proof.Tile to its hashes, for partial tiles and those above the leaves.
	proven sync.Map
	// edge has the partial tiles.
	edge []proof.Tile
	// progress, if not nil, is called with the number of entries that walk has read.
	progress func(entry, size uint64)
}

// openTree reads the partial tiles, from which the root is computed.
func openTree(ctx context.Context, h head, from Log) (*tree, error) {
	t := &tree{head: h, from: from}
	for level, size := uint(0), h.Size; size > 0; level, size = level+1, size/proof.TileWidth {
		if size%proof.TileWidth == 0 {
			continue
		}
		at := t.tileAt(level, size/proof.TileWidth)
		hashes, err := t.read(ctx, at)
		if err != nil {
			return nil, err
		}
		t.proven.Store(at, hashes)
		t.edge = append(t.edge, at)
	}
	root, err := t.rootAt(ctx, h.Size)
	if err != nil || root == h.Root {
		return t, err
	}
	why := fmt.Errorf("the tiles lead to root %x at size %d, the checkpoint of %s has %x", root, h.Size, h.log.Name(), h.Root)
	for _, at := range t.edge {
		if t.contradicted(ctx, at) {
			return nil, damagedTile(from, at, why)
		}
	}
	return nil, &DamageError{Log: from.Name(), Path: "tile/", why: why}
}

// contradicted reports whether the files below a partial tile give other hashes than it has.
func (t *tree) contradicted(ctx context.Context, at proof.Tile) bool {
	hashes, _ := t.tile(ctx, at) // openTree has stored it
	if at.Level == 0 {
		_, err := t.bundle(ctx, at.Index, discard)
		return errors.As(err, new(*DamageError))
	}
	for i, hash := range hashes {
		below, err := t.read(ctx, t.tileAt(at.Level-1, at.Index*proof.TileWidth+uint64(i)))
		if err == nil && proof.Fold(below) != hash {
			return true
		}
	}
	return false
}

func (t *tree) tileAt(level uint, index uint64) proof.Tile {
	width := min(proof.TileWidth, t.Size>>(level*proof.TileHeight)-index*proof.TileWidth)
	return proof.Tile{Level: level, Index: index, Width: int(width)}
}

// read returns the hashes of a tile without comparing them with the root.
func (t *tree) read(ctx context.Context, at proof.Tile) ([]proof.Hash, error) {
	b, err := tileOf(ctx, t.from, at)
	if err != nil {
		return nil, err
	}
	hashes, err := proof.SplitTile(b, at.Width)
	if err != nil {
		return nil, damagedTile(t.from, at, err)
	}
	return hashes, nil
}

// tile returns the hashes of a tile, after comparing them with the tile above.
func (t *tree) tile(ctx context.Context, at proof.Tile) ([]proof.Hash, error) {
	if hashes, ok := t.proven.Load(at); ok {
		return hashes.([]proof.Hash), nil
	}
	above, err := t.tile(ctx, t.tileAt(at.Level+1, at.Index/proof.TileWidth))
	if err != nil {
		return nil, err
	}
	hashes, err := t.read(ctx, at)
	if err != nil {
		return nil, err
	}
	if proof.Fold(hashes) != above[at.Index%proof.TileWidth] {
		return nil, damagedTile(t.from, at, errors.New("its hashes do not lead to the root of the checkpoint"))
	}
	if at.Level > 0 {
		t.proven.Store(at, hashes)
	}
	return hashes, nil
}

// rootAt returns the root that the log had at a size up to that of the checkpoint.
func (t *tree) rootAt(ctx context.Context, size uint64) (proof.Hash, error) {
	return proof.Root(size, t.nodes(ctx))
}

func (t *tree) nodes(ctx context.Context) proof.Nodes {
	return func(level uint, first uint64, count int) ([]proof.Hash, error) {
		hashes, err := t.tile(ctx, t.tileAt(level/proof.TileHeight, first/proof.TileWidth))
		if err != nil {
			return nil, err
		}
		return hashes[first%proof.TileWidth:][:count], nil
	}
}

// contents is what callers need to know about a range of entries.
type contents struct {
	// height is that of the last entry's block.
	height uint64
	// days were closed in the range.
	days []tx.Day
}

// bundle reads a bundle and its tile of leaves, compares both with the root, and passes them to visit.
func (t *tree) bundle(ctx context.Context, index uint64, visit visitor) (c contents, err error) {
	leafTile := t.tileAt(0, index)
	leaves, err := t.tile(ctx, leafTile)
	if err != nil {
		return c, err
	}
	at := proof.Tile{Entries: true, Index: index, Width: leafTile.Width}
	b, err := tileOf(ctx, t.from, at)
	if err != nil {
		return c, err
	}
	entries, err := proof.SplitBundle(b, at.Width)
	if err != nil {
		return c, damagedTile(t.from, at, err)
	}
	for i, entry := range entries {
		if proof.LeafHash(entry) != leaves[i] {
			number := index*proof.TileWidth + uint64(i)
			why := fmt.Errorf("the entry %d is not the one in the tree", number)
			return c, &DamageError{Log: t.from.Name(), Path: at.Path(), entry: number, why: why}
		}
		r, err := tx.ReadRecord(entry)
		if err != nil {
			continue // the copy is faithful; only execution judges what the validators signed
		}
		c.height = r.Height
		if day := r.StateRoot.GetDay(); day != 0 {
			c.days = append(c.days, day)
		}
	}
	if err := visit(leafTile, joinHashes(leaves)); err != nil {
		return c, err
	}
	return c, visit(at, b)
}

// A visitor receives files that were found right. It is called concurrently.
type visitor func(at proof.Tile, content []byte) error

func discard(proof.Tile, []byte) error { return nil }

// walk passes to visit every tile and bundle that a copy of the first entries, up to from, lacks.
func (t *tree) walk(ctx context.Context, from uint64, visit visitor) (all contents, err error) {
	tiles := proof.TilesOf(from, t.Size)
	bundles := slices.DeleteFunc(slices.Clone(tiles), func(at proof.Tile) bool { return !at.Entries })
	for some := range slices.Chunk(bundles, atOnce) {
		var got [atOnce]contents
		var errs [atOnce]error
		var reading sync.WaitGroup
		for i, at := range some {
			reading.Go(func() { got[i], errs[i] = t.bundle(ctx, at.Index, visit) })
		}
		reading.Wait()
		if err := cmp.Or(ctx.Err(), cmp.Or(errs[:]...)); err != nil {
			return all, err
		}
		for i, at := range some {
			all.height, all.days = got[i].height, append(all.days, got[i].days...)
			if t.progress != nil {
				t.progress(at.Index*proof.TileWidth+uint64(at.Width), t.Size)
			}
		}
	}
	return all, t.walkUpper(ctx, tiles, visit)
}

// walkUpper passes to visit those of the tiles that are above the leaves.
func (t *tree) walkUpper(ctx context.Context, tiles []proof.Tile, visit visitor) error {
	for _, at := range tiles {
		if at.Level == 0 {
			continue // visited with its entries
		}
		hashes, err := t.tile(ctx, at)
		if err == nil {
			err = visit(at, joinHashes(hashes))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func joinHashes(all []proof.Hash) (b []byte) {
	for _, h := range all {
		b = append(b, h[:]...)
	}
	return b
}
