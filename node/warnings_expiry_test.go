package node

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/state"
	"carbonledger/tx"
)

func TestKeyWarnings(t *testing.T) {
	now := tx.Day(2026_11_02).Start()
	end := func(days tx.Instant, party, role bool) state.KeyEnd {
		return state.KeyEnd{Party: "office", Role: tx.Auditor, At: now + days*86_400_000, StopsParty: party, StopsRole: role}
	}
	for name, c := range map[string]struct {
		ends []state.KeyEnd
		want string
	}{
		"none":                    {nil, ""},
		"far ahead":               {[]state.KeyEnd{end(61, true, true)}, ""},
		"a spare key":             {[]state.KeyEnd{end(1, false, false)}, "advisory a key of office expires at 2026-11-03"},
		"a spare key that ended":  {[]state.KeyEnd{end(-1, false, false)}, ""},
		"one of two offices":      {[]state.KeyEnd{end(-1, true, false)}, "advisory a key of office expired"},
		"a stop in a month":       {[]state.KeyEnd{end(30, true, true)}, "advisory a key of office expires at 2026-12-02"},
		"a stop behind a spare":   {[]state.KeyEnd{end(1, false, false), end(3, true, true)}, "critical a key of office expires at 2026-11-05"},
		"a spare before far stop": {[]state.KeyEnd{end(1, false, false), end(90, true, true)}, "advisory a key of office expires at 2026-11-03"},
		"a stop that has begun":   {[]state.KeyEnd{end(-90, true, true), end(30, true, true)}, "critical a key of office expired"},
	} {
		all, got := keyWarnings(now, state.KeyOutlook{Ends: c.ends, Renewable: true}), ""
		for _, w := range all {
			got = fmt.Sprint(map[bool]string{true: "advisory ", false: "critical "}[w.Advisory], w.Text)
		}
		if len(all) > 1 || !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %v", name, all)
		}
	}
	if all := keyWarnings(now, state.KeyOutlook{}); len(all) != 1 || all[0].Kind != "no_key_renewal" || !all[0].Advisory {
		t.Errorf("without renewal: %v", all)
	}
}

func TestKeyWarningsGiveTheRightRemedy(t *testing.T) {
	const day = 86_400_000
	now := tx.Day(2026_11_02).Start()
	for name, c := range map[string]struct {
		end       state.KeyEnd
		want, not []string
	}{
		"a key that will end": {state.KeyEnd{At: now + day}, []string{`"key add"`}, []string{"recover", "keep"}},
		"too few persons": {state.KeyEnd{At: now - day, StopsParty: true, StopsRole: true},
			[]string{`"key add"`, `"key recover"`}, []string{"every", "pending"}},
		"a recovery of expired keys": {state.KeyEnd{At: now - day, StopsParty: true, StopsRole: true, Recovery: now + day},
			[]string{"pending", "wait until 2026-11-03"}, []string{`"key recover"`, `"key keep"`}},
		"a recovery of valid keys": {state.KeyEnd{At: now + day - 1, Recovery: now + day},
			[]string{"pending", "2026-11-03", `"key keep"`}, []string{`"key add"`}},
	} {
		c.end.Party, c.end.Role = "ministry", tx.Ministry
		w := keyWarnings(now, state.KeyOutlook{Ends: []state.KeyEnd{c.end}, Renewable: true})[0]
		got := w.Text + "; " + w.Remedy
		for i, words := range append(c.want, c.not...) {
			if strings.Contains(got, words) != (i < len(c.want)) {
				t.Errorf("%s: wrong about %s: %s", name, words, got)
			}
		}
	}
}
