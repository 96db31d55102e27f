package emissions

import "testing"

func TestTrialPlace(t *testing.T) {
	chinese := func(text, _ string, _ ...any) string { return text }
	for want, at := range map[string][3]string{
		"unit-1 全年":      {"unit-1", "year", "unit-1"},
		"unit-1 3月 heat": {"unit-1", "3", "heat"},
		"质量控制方案":         {"", "plan", ""},
	} {
		if got := trialPlace(chinese, at[0], at[1], at[2]); got != want {
			t.Errorf("%v is shown as %q, want %q", at, got, want)
		}
	}
}
