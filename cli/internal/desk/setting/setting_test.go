package setting

import (
	"testing"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

func TestEveryParameterIsExplainedAndCanBeTypedAsShown(t *testing.T) {
	all := All(rule.ProtocolVersion, nil)
	if len(all) != len(state.Parameters()) {
		t.Fatalf("%d of %d parameters are listed", len(all), len(state.Parameters()))
	}
	for _, s := range all {
		for _, l := range []page.Language{page.Chinese, page.English} {
			if s.Meaning.In(l) == "" || (s.Expected(l) == "") == (s.Choices() == nil) {
				t.Errorf("%s needs a meaning, and a format or choices for %q", s.Name, s.Rule.Takes())
			}
			value, _ := s.Rule.Defaults(rule.ProtocolVersion)
			if value == "" || s.Choices() != nil {
				continue
			}
			r := signed.Reader{Language: l}
			shown := r.ParameterValue(s.Name, value)
			read := s.Read(shown)
			_, err := state.CheckParameter(&tx.Founding{ProtocolVersion: rule.ProtocolVersion}, s.Name, read)
			if err != nil || r.ParameterValue(s.Name, read) != shown {
				t.Errorf("%s: %q is shown as %q and read as %q: %v", s.Name, value, shown, read, err)
			}
		}
	}
}

func TestRead(t *testing.T) {
	for _, c := range [][3]string{
		{"fee.ccer.buy", "０。１５％", "3/2000"}, {"fee.ccer.buy", "3‰", "3/1000"}, {"fee.ccer.buy", "0.1", "0.1"},
		{"offset.share", "1/3", "1/3"}, {"offset.share", "1.2.5%", "1.2.5%"}, {"holding.over", "不限", "any"},
		{"holding.over", "1,000,000", "1000000"}, {"obligation.deadline.2025", "2026年12月31日", "2026-12-31"},
		{"price.reference.CEA23", "1,079.4", "1079.40"}, {"ccer.grid.hubei", "华北、东北", "north northeast"},
		{"hours.block", "13：00-15：00", "13:00-15:00"}, {"composite.weights", "CEA22:3  CEA23:2", "CEA22:3 CEA23:2"},
	} {
		if got := Find(c[0], rule.ProtocolVersion, nil).Read(c[1]); got != c[2] {
			t.Errorf("%s: %q is read as %q, want %q", c[0], c[1], got, c[2])
		}
	}
}
