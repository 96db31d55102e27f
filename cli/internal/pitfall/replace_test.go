package pitfall

import (
	"strings"
	"testing"

	"carbonledger/internal/release"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

func TestEachActivationNamesTheReleaseToReplace(t *testing.T) {
	set := func(version uint32, from tx.Day) []tx.Operation {
		o := &tx.SetProtocolVersion{Version: version, From: from}
		return []tx.Operation{{Operation: &tx.Operation_SetProtocolVersion{SetProtocolVersion: o}}}
	}
	releases := map[uint32]string{
		2: release.Version1, 3: release.Version2, 4: release.Version3, 5: release.Version4, 6: release.Version5,
	}
	for version := uint32(2); version <= rule.ProtocolVersion; version++ {
		alone := set(version, 2027_03_01)
		prepared := []tx.Operation{{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: alone}}}}
		for _, operations := range [][]tx.Operation{alone, prepared} {
			all := Replacements(operations)
			if len(all) != 1 || releases[version] == "" {
				t.Fatalf("version %d has the warnings %v, and the release %q", version, all, releases[version])
			}
			for _, text := range []string{all[0].Remedy.EN, all[0].Remedy.ZH} {
				if !strings.Contains(text, releases[version]) || !strings.Contains(text, "2027-03-01") {
					t.Errorf("version %d: %s", version, text)
				}
			}
		}
	}
	if all := Replacements(set(rule.ProtocolVersion+1, 2027_03_01)); len(all) != 1 {
		t.Errorf("a version that this release lacks has the warnings %v", all)
	}
	for _, operations := range [][]tx.Operation{set(3, 0), {{}}} {
		if all := Replacements(operations); all != nil {
			t.Errorf("%v has the warnings %v", operations, all)
		}
	}
}
