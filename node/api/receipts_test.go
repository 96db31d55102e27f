package api

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/internal/readwork"
	"carbonledger/state"
)

func TestReceiptsInBatches(t *testing.T) {
	s := newSolo(t, 1)
	accepted := s.must(t, "bank", "accepted", deposit("e00", 1))
	rejected, err := s.Submit(t.Context(), [][]byte{s.sign(t, "bank", "rejected", deposit("nobody", 1))})
	if err != nil {
		t.Fatal(err)
	}
	unknown := make([]byte, 32)
	more := [][]byte{rejected[0].Id, unknown, accepted.Id}
	want := []uint64{rejected[0].Height, 0, accepted.Height}
	address := start(t, s, Config{}).Address()
	for _, id := range [][]byte{accepted.Id, unknown} {
		c := as(t, s, "", address)
		out, err := c.GetReceipt(t.Context(), &GetReceiptRequest{Id: id, MoreIds: more})
		if err != nil || !slices.Equal(out.MoreBlocks, want) || out.Receipt != nil {
			t.Errorf("beside %x: %v, %v; want the heights %v", id, out, err, want)
		}
		if c.MinHeight() != rejected[0].Height {
			t.Errorf("later reads need height %d, want %d", c.MinHeight(), rejected[0].Height)
		}
	}
	for want, more := range map[string][][]byte{
		"more_ids[1]: has 31 bytes": {unknown, unknown[1:]},
		"more_ids: has 1001 ids":    slices.Repeat([][]byte{unknown}, maxItems+1),
	} {
		_, err := as(t, s, "", address).GetReceipt(t.Context(), &GetReceiptRequest{Id: unknown, MoreIds: more})
		if status.Code(err) != codes.InvalidArgument || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestBatchOfReceiptsEndsWithThePage(t *testing.T) {
	s := newSolo(t, 1)
	repeated := slices.Repeat([][]byte{s.must(t, "bank", "r", deposit("e00", 1)).Id}, maxItems)
	var distinct [][]byte
	for i := range maxItems {
		distinct = append(distinct, fmt.Appendf(nil, "%032d", i))
	}
	answered := func(ids [][]byte) int {
		v, err := s.View(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		defer closeQuietly(v)
		m := &readwork.Meter{Page: readwork.Small}
		v.(*state.View).CountWork(m)
		heights, err := blocksOf(v, ids, m)
		if err != nil {
			t.Fatal(err)
		}
		return len(heights)
	}
	if n := answered(repeated); n != maxItems {
		t.Errorf("the page ends after %d repetitions, which tells the size of the transaction", n)
	}
	var ends []int
	for range 20 {
		ends = append(ends, answered(distinct))
	}
	if slices.Min(ends) == slices.Max(ends) || slices.Min(ends) == 0 || slices.Max(ends) == maxItems {
		t.Errorf("pages end after %v ids, want early ends that vary", ends)
	}
}
