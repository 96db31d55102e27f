package emissionyear

import (
	"testing"

	"carbonledger/tx"
)

func TestCurrent(t *testing.T) {
	years := []tx.Year{2025, 2024, 2023}
	parameters := []tx.ParameterValue{
		{Name: "obligation.deadline.2023", From: 20240101, Value: "2024-12-31"},
		{Name: "obligation.deadline.2024", From: 20250101, Value: "2025-12-31"},
		{Name: "obligation.deadline.2024", From: 20260801, Value: "2026-09-30"},
	}
	for _, c := range []struct {
		name  string
		today tx.Day
		want  tx.Year
	}{
		{"before every deadline", 20240301, 2023},
		{"a deadline has just passed", 20250214, 2023},
		{"the next deadline is nearer", 20250904, 2024},
		{"no deadline is set, and an extension is not yet in force", 20260731, 2025},
		{"an extension is in force", 20260801, 2024},
		{"after every deadline", 20300101, 2025},
	} {
		if got := Current(years, c.today, parameters); got != c.want {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
	if got := Current(nil, 20250101, parameters); got != 0 {
		t.Errorf("without years: %d", got)
	}
}
