package ccer

import "testing"

func TestFoldFacility(t *testing.T) {
	for want, names := range map[string][]string{
		"windfarm1":     {"Wind Farm 1", "wind farm 1", "Wind Farm １", "Wind  Farm 1", "ＷＩＮＤ\u3000Farm\u00a01\u200b\ufe0f"},
		"苏发改(2019)114号": {"苏发改〔2019〕114号", "苏发改[2019] 114号", "苏发改【２０１９】114号", "苏发改（2019）114号", "苏发改﹝2019﹞114号"},
		"js-1-14":       {"JS—1–14", "ＪＳ－1−14"},
		"js-11-4":       {"JS-11-4"},
		"ii期":           {"Ⅱ期", "ⅱ期", "II 期"},
		"lǚshùnāž×σσжё": {"LǙSHÙNĀŽ×ΣςЖЁ"},
		"":              {"\u3000\u3164"},
	} {
		for _, name := range append(names, want) {
			if got := foldFacility(name); got != want {
				t.Errorf("foldFacility(%q) = %q, want %q", name, got, want)
			}
		}
	}
}
