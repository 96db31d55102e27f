package editionfile

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
)

func TestErrorsNameLineAndField(t *testing.T) {
	_, err := Read(fstest.MapFS{"factors.json": {Data: []byte("{\"about\": 1,\n\"factors\": [{}, {\"from\": \"2024\"}]}")}})
	if !strings.Contains(fmt.Sprint(err), `factors.json: line 2, factors[2].from: "2024" is not valid here`) {
		t.Error(err)
	}
}

func TestMistakesAreLocated(t *testing.T) {
	for _, c := range [][3]string{
		{"steps.json", `"records": {"a": {"steps": [{"wehn": "x"}]}}`, "records.a.steps[1].wehn: unknown field"},
		{"checks.json", `"rules": [{"source": "x", "hold": "x"}]`, "rules[1].hold: unknown field"},
		{"factors.json", `"factors": [{"id": "a", "value": [1]}]`, "factors[1].value: "},
		{"additions.json", `"factors": [{"id": "a", "value": "1,5"}]`, "factors[1].value: "},
	} {
		_, err := Read(fstest.MapFS{c[0]: {Data: []byte("{\"about\": 1, \"备注\": 1, \"approved_by\": 1,\n" + c[1] + "}")}})
		if !strings.Contains(fmt.Sprint(err), c[0]+": line 2, "+c[2]) {
			t.Errorf("%s: %v", c[1], err)
		}
	}
}

func TestIgnoredFieldsAreListed(t *testing.T) {
	for _, key := range []string{"condition", "id", "why"} {
		text := fmt.Sprintf("{\"note\": 1,\n\"records\": {\"a\": {\"steps\": [{%q: 1}]}}}", key)
		s, err := Read(fstest.MapFS{"steps.json": {Data: []byte(text)}})
		if len(s.Warnings) != 1 || !strings.HasPrefix(s.Warnings[0].Error(), "steps.json: line 2, records.a.steps[1]."+key) {
			t.Errorf("%s: %v, %v", key, s.Warnings, err)
		}
	}
	s, err := Read(Bundled())
	if err != nil || len(s.Warnings) > 0 {
		t.Error(err, s.Warnings)
	}
}
