package methodfile

import (
	"fmt"
	"strings"
	"testing"
)

func TestErrorsNameLineAndField(t *testing.T) {
	const file = `{"methodologies": [{"code": "M",
		"notice": {"in_force": "2024-01-01"},
		"crediting": {"years_at_most": 10},
		"conditions": [{"field": "size", "at_least": 3}]}]}`
	for _, c := range [][3]string{
		{"10", "10.0", "line 3, methodologies[1].crediting.years_at_most: 10.0 is not valid here: write a whole number"},
		{"at_least", "atleast", `line 4, methodologies[1].conditions[1].atleast: unknown field "atleast"`},
		{"3}", `"3,5"}`, `line 4, methodologies[1].conditions[1].at_least: "3,5" is not valid here: write a number`},
		{"3}", `3, "AT_LEAST": 4}`, "line 4, methodologies[1].conditions[1].AT_LEAST: the field is repeated"},
		{"2024-01-01", "soon", "line 2, methodologies[1].notice.in_force: "},
		{`"in_force": "2024-01-01"`, "", "line 2, methodologies[1].notice.in_force: "},
		{`, "at_least": 3`, "", "line 4, methodologies[1].conditions[1]: "},
		{`"size"`, "“size”", `line 4, methodologies[1].conditions[1].field: unexpected '“'`},
		{"10}", "10,}", "line 3, methodologies[1].crediting: unexpected '}'"},
		{`"M"`, "{\n}", "line 1, methodologies[1].code: { is not valid here: write text"},
		{"]}]}", "]}]}\n}", "line 5: unexpected '}'"},
		{"]}]}", "]", "line 4, methodologies[1]: the file ends too early"},
		{file, "", "line 1: the file ends too early"},
		{file, "[]", "line 1: [] is not valid here: write an object"},
	} {
		_, err := Parse([]byte(strings.Replace(file, c[0], c[1], 1)))
		if !strings.Contains(fmt.Sprint(err), c[2]) {
			t.Errorf("%q: %v", c, err)
		}
	}
}
