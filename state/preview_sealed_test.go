package state_test

import (
	"strings"
	"testing"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

func TestPreviewShowsNoBoundAsPrice(t *testing.T) {
	s := newScript(t)
	s.open()
	defer s.close()
	key := string(rule.KeyOf2(nil, rule.RangeOf[tx.OrderRecord](), "e1", "b"))
	for _, sealed := range []bool{false, true} {
		bid := &tx.OrderRecord{Party: "e1", Reference: "b", State: tx.OrderOpen, LimitPrice: 88_00, Quantity: 10, Sealed: sealed}
		figures := s.differences(map[string][]byte{}, map[string][]byte{key: rule.Encode(nil, bid)})
		if len(figures) != 1 {
			t.Fatalf("the figures are %v", figures)
		}
		for label, bound := range map[string]string{figures[0].Label: "upper bound", figures[0].LabelChinese: "上限"} {
			if strings.Contains(label, "88.00") == sealed || strings.Contains(label, bound) != sealed {
				t.Errorf("sealed %t: %s", sealed, label)
			}
		}
	}
}
