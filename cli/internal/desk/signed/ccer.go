package signed

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/tx"
)

// monitored names a value of a project. An input that this program does not know keeps its identifier.
func (r *Reader) monitored(s scope, v tx.MonitoredValue) field {
	f := field{label: r.input(v.Name), value: ccervalues.FactWord(r.Language, v.Value)}
	for _, in := range slices.Concat(s.methodology.GetInputs(), s.methodology.GetLimits().GetSizes()) {
		if in.Name == v.Name && in.List == s.list {
			f.value = r.withUnit(f.value, cmp.Or(in.Unit, ccerview.Range(s.methodology, &in).Unit))
			break
		}
	}
	return f
}

func (r *Reader) input(name string) string { return ccervalues.InputLabel(r.Language, name) }

// accepted words the findings that a review accepts, which are names of a methodology's checks.
func (r *Reader) accepted(s scope, names string) string {
	lines := strings.Split(names, ",")
	for i, name := range lines {
		lines[i] = cmp.Or(ledgerFindings[strings.TrimSpace(name)].In(r.Language), name)
		for _, c := range s.methodology.GetLimits().GetChecks() {
			if c.Name == strings.TrimSpace(name) {
				lines[i] = cmp.Or(r.T(identifier.ReplaceAllStringFunc(c.ChineseText, r.input), c.Text), name)
			}
		}
	}
	return strings.Join(lines, "\n")
}

var identifier = regexp.MustCompile(`\w+`)

var grids = map[string]string{
	"north": "华北", "northeast": "东北", "east": "华东", "central": "华中",
	"northwest": "西北", "south": "南方", "southwest": "西南",
}

func (r *Reader) withUnit(value, unit string) string {
	if value == "" || unit == "" || unit == "1" {
		return value
	}
	return emissionname.Grouped(value) + " " + ccervalues.InputUnit(r.Language, unit)
}
