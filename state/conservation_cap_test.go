package state_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/cockroachdb/pebble/v2"

	"carbonledger/state"
	"carbonledger/state/rule"
)

func TestConservationFindsAWrongCounterOfACap(t *testing.T) {
	s := newScript(t)
	s.f.ProtocolVersion = state.ProtocolVersion
	s.run(&datadriven.TestData{Cmd: "block", Input: "registry a with=hubei: issue to=e0 of=CEA22 t=900 doc=a"})
	s.must(s.ledger.Flush())
	closeLedger(t, s.ledger)

	db := simMust(pebble.Open(s.dir, &pebble.Options{FS: s.fs, FormatMajorVersion: pebble.FormatNewest, Logger: mute{}}))
	key := rule.YearKey(nil, 0xe0, 2022)
	stored, release, err := db.Get(key)
	s.must(err)
	damaged := bytes.Replace(stored, rule.AppendNumbers(nil, 900), rule.AppendNumbers(nil, 899), 1)
	s.must(release.Close())
	s.must(db.Set(key, damaged, pebble.Sync))
	s.must(db.Close())

	l := openAt(t, s.fs, s.f, s.dir)
	defer closeLedger(t, l)
	v := simMust(l.View())
	defer v.Close()
	want := []string{"CEA22: 1 allocations come to 900 t and the auctions to 0 t, the cap counts 1 with 899 t and 0 t"}
	if got := simMust(v.Conservation()).Breaks; !slices.Equal(got, want) {
		t.Errorf("the breaks are %q, want %q", got, want)
	}
}
