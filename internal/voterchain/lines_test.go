package voterchain

import (
	"bytes"
	"slices"
	"testing"
)

func TestReadable(t *testing.T) {
	bare := []byte("origin\n1\nroot\n\n— origin signature\n")
	withChain := attachLine(bare, name, []byte("chain"))
	whole := attachLine(attachLine(withChain, linksName, []byte("links")), signersName, []byte("signers"))
	for _, c := range []struct {
		reader, header string
		limit          int
		want           []byte
	}{
		{"any reader of a short checkpoint", "", len(whole), whole},
		{"this release", ReadsAll, len(bare), whole},
		{"a reader of the chain", "1", len(whole) - 1, withChain},
		{"a reader of a long chain", "1", len(bare), withChain},
		{"the oldest reader, if the chain fits", "", len(withChain), withChain},
		{"the oldest reader", "", len(withChain) - 1, bare},
	} {
		if got := Readable(whole, c.header, c.limit); !bytes.Equal(got, c.want) {
			t.Errorf("%s gets\n%s", c.reader, got)
		}
	}
	if got := Bare(whole); !bytes.Equal(got, bare) {
		t.Errorf("Bare leaves\n%s", got)
	}
}

func TestOfferedKeepsTheNewestLinks(t *testing.T) {
	const fill = MaxLinkBytes - 10 // the transaction of a single link that just fits
	for _, c := range []struct{ have, want []int }{
		{nil, nil},
		{[]int{5, 6}, []int{5, 6}},
		{[]int{fill}, []int{fill}},
		{[]int{fill + 1}, nil},
		{[]int{5, 9000, 9000, 9000}, []int{0, 0, 9000, 9000}},
		{[]int{5, 60_000, 7}, []int{0, 0, 7}},
		{[]int{5, 0, 7}, []int{0, 0, 7}},
		{[]int{5, 0}, nil},
	} {
		var links Links
		for _, size := range c.have {
			links = append(links, Link{Transaction: make([]byte, size)})
		}
		offered, err := LinksOf(links.Attach([]byte("note\n")))
		var got []int
		for _, l := range offered {
			got = append(got, len(l.Transaction))
		}
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("of transactions with %v bytes, %v are offered: %v", c.have, got, err)
		}
	}
}

func TestHistoryKeepsTheNewestSigners(t *testing.T) {
	var h SignerHistory
	for _, size := range []int{9000, 9001, 9002, 1} {
		h = append(h, Attested{Signers: make(Signers, size), By: []Attestation{{Since: 1, Until: uint64(size)}}})
	}
	got := SignersOf(h.Attach([]byte("note\n")))
	if len(got) != 2 || got[0].By[0] != h[0].By[0] || !bytes.Equal(got[1].Signers, h[1].Signers) {
		t.Errorf("%d of the signers are left", len(got))
	}
	if encoded := h.Encode(); DecodeSignerHistory(encoded[:len(encoded)-1]) != nil {
		t.Error("a history that is cut short was read")
	}
}
