package api

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/internal/longtest"
	"carbonledger/internal/testdata/virtualtime"
	"carbonledger/tx"
)

// reads are the lines of today, without key and height.
func (f *full) reads(t *testing.T) (all []string) {
	t.Helper()
	day := tx.Instant(f.clock().UnixMilli()).Day()
	_, err := f.solo.Reads(day, day, "", func(r Read) bool {
		all = append(all, fmt.Sprintf("%s %s %s %v", r.Reader, r.Method, r.Subject, r.Allowed))
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestEveryConfidentialReadHasALine, and what everybody may see has none.
func TestEveryConfidentialReadHasALine(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	f := newFull(t)
	var now time.Time
	tick := func() { // so that each read has a line of its own
		now = now.Add(time.Minute)
		f.now.Store(&now)
	}
	now = time.UnixMilli(int64(today.Start()))
	questions := f.questions(t)
	for _, a := range f.askers {
		for method, ask := range questions {
			switch method {
			case "Status", "CheckConservation", "Submit", "SubmitStream":
				continue // nobody's data, or transactions of who has them
			case "ListParties", "ListTrades":
				continue // name nobody, and so always show the asker's own
			}
			tick()
			before := len(f.reads(t))
			shortened, err := ask(a.Client, "e01")
			more := f.reads(t)[before:]
			want := 1
			if a.name == "" || shortened && rights[method][byAnybody] == part || rights[method] == forAll {
				want = 0
			}
			if len(more) != want {
				t.Errorf("%s of e01 by %q has the lines %q (%v)", method, a.name, more, err)
				continue
			}
			if want == 1 {
				refused := status.Code(err) == codes.PermissionDenied
				if !strings.HasPrefix(more[0], a.name+" "+method+" ") || strings.HasSuffix(more[0], "false") != refused {
					t.Errorf("%s of e01 by %q has the line %q (%v)", method, a.name, more[0], err)
				}
			}
		}
	}
}

// TestNoLineNoAnswer: what cannot be written down is not shown, and what everybody may see
// is.
func TestNoLineNoAnswer(t *testing.T) {
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		s := market(t)
		address := start(t, s, Config{}).Address()
		s.set(func() { s.unwritten = errors.New("the disk is full") })
		c := as(t, s, "auditor", address)
		ctx := brief(t)
		if out, err := c.ListMoney(ctx, &ListMoneyRequest{}); status.Code(err) != codes.Unavailable || out != nil || !strings.Contains(err.Error(), "cannot write its access log") {
			t.Errorf("%v, %v", out, err)
		}
		if err := c.EachBlock(brief(t), 1, 1, false, func(*tx.BlockRecord) error { t.Error("a block was sent"); return nil }); err == nil {
			t.Error("blocks were read")
		}
		if _, err := c.GetBulletin(t.Context(), &GetBulletinRequest{Day: today}); err != nil {
			t.Errorf("a bulletin: %v", err)
		}
	})
}

// TestStrangersWriteNothing: with keys that the ledger does not know nobody fills a disk.
func TestStrangersWriteNothing(t *testing.T) {
	f := newFull(t)
	key := keyOf("stranger")
	c := newClient(t, ClientConfig{Addresses: f.askers[0].cfg.Addresses, Party: "ministry", Key: &key, Domain: f.domain()})
	for method, ask := range f.questions(t) {
		if _, err := ask(c, "e01"); rights[method][byAnybody] == none && status.Code(err) != codes.PermissionDenied {
			t.Errorf("%s: %v", method, err)
		}
	}
	if got := f.reads(t); len(got) > 0 {
		t.Errorf("%q", got)
	}
}

// TestListReads: who read one's data, alone or in a list of many, is for oneself and those
// who watch; an entity that moves is of the region that it was of.
func TestListReads(t *testing.T) {
	f := newFull(t)
	then := time.UnixMilli(int64(today.Start())).Add(time.Hour)
	f.now.Store(&then)
	by := func(name string) *Client {
		return f.askers[slices.IndexFunc(f.askers, func(a asker) bool { return a.name == name })].Client
	}
	for _, read := range []func() error{
		func() error {
			_, err := by("hubei").ListHoldings(t.Context(), &ListHoldingsRequest{Party: "e01"})
			return err
		},
		func() error { _, err := by("hubei").ListHoldings(t.Context(), &ListHoldingsRequest{}); return err },
		func() error { _, err := by("hunan").ListHoldings(t.Context(), &ListHoldingsRequest{}); return err },
		func() error { _, err := by("bank").ListMoney(t.Context(), &ListMoneyRequest{}); return err },
		func() error { _, err := by("e01").ListMoney(t.Context(), &ListMoneyRequest{}); return err },
		func() error {
			id := f.ids["exchange"]
			_, err := by("registry").GetTransaction(t.Context(), &GetTransactionRequest{Id: id[:]})
			return err
		},
	} {
		if err := read(); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := by("hunan").ListHoldings(t.Context(), &ListHoldingsRequest{Party: "e01"}); status.Code(err) != codes.PermissionDenied {
		t.Fatal(err)
	}
	next := then.Add(24 * time.Hour)
	f.now.Store(&next)
	all := func(c *Client, in ListReadsRequest) (got []string, err error) {
		in.From, in.To = today, today
		for {
			out, err := c.ListReads(t.Context(), &in)
			if err != nil {
				return nil, err
			}
			for _, r := range out.Reads {
				got = append(got, fmt.Sprintf("%s %s %s %v", r.Reader, r.Method, r.Subject, r.Allowed))
			}
			if in.Cursor = out.Cursor; in.Cursor == "" {
				return got, nil
			}
		}
	}
	mine := []string{
		"hubei ListHoldings e01 true", "hubei ListHoldings hubei/* true", "bank ListMoney * true", "e01 ListMoney e01 true",
		"registry GetTransaction * true", "hunan ListHoldings e01 false",
	}
	for _, c := range []struct {
		by   string
		in   ListReadsRequest
		want []string
	}{
		{"e01", ListReadsRequest{}, mine},
		{"e01", ListReadsRequest{Limit: 1}, mine},
		{"auditor", ListReadsRequest{Party: "e01"}, mine},
		{"registry", ListReadsRequest{Party: "e01", Reader: "hubei"}, mine[:2]},
		{"f01", ListReadsRequest{}, []string{"hunan ListHoldings hunan/* true", "bank ListMoney * true", "registry GetTransaction * true"}},
		{"ministry", ListReadsRequest{Reader: "hunan"}, []string{"hunan ListHoldings hunan/* true", "hunan ListHoldings e01 false"}},
	} {
		if got, err := all(by(c.by), c.in); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s asks %v: %q, want %q (%v)", c.by, c.in, got, c.want, err)
		}
	}
}
