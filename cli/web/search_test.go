package web

import (
	"testing"

	"carbonledger/tx"
)

func TestSearchIgnoresSpelling(t *testing.T) {
	firm := &tx.Party{Id: "plant", Name: "青岚（示例）热电", USCC: "91420000MA4KXRK357", Region: "hb"}
	regions := map[string]string{"hb": "湖北省生态环境厅", "hn": "湖南省生态环境厅"}
	for query, want := range map[string]bool{
		"青岚(示例)": true, "湖北": true, "Hubei": true, "HB": true, "ＰＬＡＮＴ": true, "91420000 ma4kxrk357": true,
		"91420000-MA4KXRK35-7": true, "": true, "湖南": false, "白鹭": false,
	} {
		if got := companyMatcher(query, regions)(firm); got != want {
			t.Errorf("%q: %v, want %v", query, got, want)
		}
	}
}
