package form

import (
	"errors"
	"net/url"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/cli/internal/desk/vault"
	"carbonledger/internal/longtest"
)

func newStore(t *testing.T) Store {
	v, err := vault.Open(t.TempDir(), []byte("secret"), "test")
	if err != nil {
		t.Fatal(err)
	}
	s := Store{Vault: v, Cache: &Cache{}}
	t.Cleanup(s.Cache.Clear)
	return s
}

func emptyInput(t *testing.T) *Input {
	in := &Input{Values: url.Values{}, Files: map[string][]Upload{}, Spool: &Spool{}}
	t.Cleanup(in.Spool.Discard)
	return in
}

func TestStoreDropsOnlyUnlistedForms(t *testing.T) {
	longtest.Slow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		save := func(title string, want error) string {
			t.Helper()
			saved := s.Of("")
			saved.Title = title
			if err := s.Save(&saved, emptyInput(t)); !errors.Is(err, want) {
				t.Fatalf("got %v, want %v", err, want)
			}
			return saved.ID
		}
		listed, old := save("first", nil), save("", nil)
		time.Sleep(unlistedLifetime + time.Second)
		recent := save("", nil)
		if s.Get(old).ID != "" {
			t.Error("an unlisted form outlives its time")
		}
		for range maxSavedForms - 1 {
			save("more", nil)
		}
		save("too many", ErrTooManyForms)
		if s.Get(listed).Title != "first" || s.Get(recent).ID != "" {
			t.Error("the wrong form has made room")
		}
	})
}

func TestFilesThatWereNotSavedAreReported(t *testing.T) {
	s, in := newStore(t), emptyInput(t)
	err := errors.Join(in.Attach("f", "small", []byte("a")), in.Attach("f", "large", []byte("b")),
		in.Attach("f", "key", []byte("c")))
	in.Files["f"][1].Length, in.Files["f"][2].secret = maxSavedBytes, true
	saved := s.Of("")
	if err := errors.Join(err, s.Save(&saved, in)); err != nil {
		t.Fatal(err)
	}
	for _, want := range [][]string{nil, {"large"}} {
		restored := emptyInput(t)
		lost := s.Restore(new(s.Get(saved.ID)), restored)
		if !slices.Equal(lost, want) || len(restored.Files["f"]) != 2-len(want) {
			t.Errorf("restored %v and lost %v, want to lose %v", restored.Files, lost, want)
		}
		s.Cache.Clear() // as the lock does
	}
}

// The fixture is in the first stored format, which every later release must open.
func TestAStoredDraftOpens(t *testing.T) {
	v, err := vault.Open("testdata/drafts", []byte("secret"), "test")
	if err != nil {
		t.Fatal(err)
	}
	s, in := Store{Vault: v, Cache: &Cache{}}, emptyInput(t)
	all, err := s.All()
	if err != nil || len(all) != 1 {
		t.Fatalf("found %v: %v", all, err)
	}
	lost := s.Restore(&all[0], in)
	if lost != nil || all[0].Title != "月度数据" || in.Values.Get("tonnes") != "7" || len(in.Files["f"]) != 1 {
		t.Errorf("restored %+v from %+v, and lost %v", in, all[0], lost)
	}
}
