package correctiontext

import (
	"testing"

	"carbonledger/tx"
)

func TestChanges(t *testing.T) {
	for _, c := range []struct{ name, unit, before, after, en, zh string }{
		{"reserve", "fen", "5", "123456700", "reserve price: 0.05 yuan -> 1,234,567.00 yuan", "保留价：0.05元 → 1,234,567.00元"},
		{"amount", "fen", "-5", "-100000", "amount: -0.05 yuan -> -1,000.00 yuan", "金额：-0.05元 → -1,000.00元"},
		{"state", "", "announced", "cancelled", "status: announced -> cancelled", "状态：已公告 → 已取消"},
		{"name", "", "", "cancelled", "name: none -> cancelled", "名称：无 → cancelled"},
		{"report 2", "t", "1000", "0", "report 2: 1,000 t -> 0 t", "减排量报告 2：1,000吨 → 0吨"},
		{"newer", "kg", "1", "%d", "newer: 1 kg -> %d kg", "newer：1 kg → %d kg"},
	} {
		r := &tx.CorrectionRecord{Changes: []tx.ValueChange{{Name: c.name, Unit: c.unit, Before: c.before, After: c.after}}}
		for l, want := range map[Language]string{English: c.en, Chinese: c.zh} {
			if have := l.Changes(r)[0]; have != want {
				t.Errorf("have %q, want %q", have, want)
			}
		}
	}
}
