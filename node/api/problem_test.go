package api

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"carbonledger/tx"
)

// hearing is a client of an auditor that notes what nodes say of themselves.
func hearing(t *testing.T, s *solo, addresses ...string) (c *Client, heard func() []string) {
	t.Helper()
	var all []string
	key := keyOf("auditor")
	c = newClient(t, ClientConfig{
		Addresses: addresses, Party: "auditor", Key: &key, Domain: s.domain(), AllowStale: true,
		OnProblem: func(address, problem string) { all = append(all, address+": "+problem) },
	})
	return c, func() []string {
		defer func() { all = nil }()
		return all
	}
}

// TestOldAnswersSaySo: every answer to a read of a node that does not serve says why,
// also a refusal, which is from the same old state.
func TestOldAnswersSaySo(t *testing.T) {
	s := newSolo(t, 1)
	s.grow(t, 1, 3)
	server := start(t, s, Config{Name: "n1"})
	c, heard := hearing(t, s, server.Address())
	bare := NewLedgerClient(dial(t, server.Address(), ourCodec()))
	block := func(*tx.BlockRecord) error { return nil }
	for _, problem := range []string{"starting", "no quorum: 1 of 3 voters are heard", ""} {
		var want []string
		server.SetProblem(problem)
		if problem != "" {
			want = []string{server.Address() + ": n1 does not serve: " + problem}
		}
		stranger := "" // hears no more than that
		if problem != "" {
			stranger = "n1 does not serve"
		}
		var header metadata.MD
		if _, err := bare.GetBulletin(c.consistency(t.Context()), &GetBulletinRequest{Day: today}, grpc.Header(&header)); strings.Join(header.Get(metadataProblem), "") != stranger {
			t.Errorf("a stranger hears %q (%v)", header, err)
		}
		for name, read := range map[string]func() error{
			"party":     func() error { _, err := c.GetParty(t.Context(), &GetPartyRequest{Id: "e00"}); return err },
			"holdings":  func() error { _, err := c.ListHoldings(t.Context(), &ListHoldingsRequest{Party: "e00"}); return err },
			"blocks":    func() error { return c.EachBlock(t.Context(), 1, 0, false, block) },
			"no blocks": func() error { return c.EachBlock(t.Context(), 4, 0, false, block) },
			"refusal": func() error {
				_, err := c.GetParty(t.Context(), &GetPartyRequest{Id: "nobody"})
				if status.Code(err) == codes.NotFound {
					return nil
				}
				return err
			},
		} {
			if err := read(); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if got := heard(); !slices.Equal(got, want) {
				t.Errorf("%s with problem %q: heard %q, want %q", name, problem, got, want)
			}
		}
	}
}

// TestOtherAnswersSayNothing: a status says it itself, and a header of a submission
// would make a refusal without effect an unknown outcome.
func TestOtherAnswersSayNothing(t *testing.T) {
	s := newSolo(t, 1)
	server := start(t, s, Config{})
	server.SetProblem("no quorum")
	l := NewLedgerClient(dial(t, server.Address(), ourCodec()))
	var ofStatus, ofSubmit metadata.MD
	if _, err := l.Status(t.Context(), &StatusRequest{}, grpc.Header(&ofStatus)); err != nil {
		t.Error(err)
	}
	s.set(func() { s.refuse = ErrWithoutEffect })
	if _, err := l.Submit(t.Context(), &SubmitRequest{Transactions: [][]byte{s.sign(t, "bank", "r", deposit("e00", 1))}}, grpc.Header(&ofSubmit)); err == nil {
		t.Error("the submission was to be refused")
	}
	if len(ofStatus.Get(metadataProblem)) > 0 || len(ofSubmit) > 0 {
		t.Errorf("status with %v, submission with %v", ofStatus, ofSubmit)
	}
}

// TestTheAnswerThatCounts: the caller hears of the node whose answer it gets, and not of
// one that was asked before in vain.
func TestTheAnswerThatCounts(t *testing.T) {
	s := newSolo(t, 1)
	lying := start(t, &liar{s, s.must(t, "bank", "other", deposit("e00", 1))}, Config{})
	lying.SetProblem("no quorum")
	good := start(t, s, Config{})
	c, heard := hearing(t, s, lying.Address(), good.Address())
	own := s.must(t, "bank", "own", deposit("e00", 1))
	if out, err := c.GetReceipt(t.Context(), &GetReceiptRequest{Id: own.Id}); err != nil || !out.Found || c.healthy.Load() != 1 {
		t.Errorf("%v, %v", out, err)
	}
	if got := heard(); len(got) > 0 {
		t.Errorf("heard %q", got)
	}
}

// TestAProblemIsOneLine whatever a node sends.
func TestAProblemIsOneLine(t *testing.T) {
	s := newSolo(t, 1)
	server := start(t, s, Config{Name: "n1"})
	server.SetProblem("x\r\ncarbonledger: accepted\xff" + strings.Repeat("é", 100_000))
	c, heard := hearing(t, s, server.Address())
	if _, err := c.GetParty(t.Context(), &GetPartyRequest{Id: "e00"}); err != nil {
		t.Fatal(err)
	}
	if got := heard(); len(got) != 1 || !strings.HasPrefix(got[0], server.Address()+": n1 does not serve: x carbonledger: acceptedéé") || len(got[0]) > 2*mostSaid {
		t.Errorf("heard %.200q", got)
	}
}
