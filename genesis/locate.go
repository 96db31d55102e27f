package genesis

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"github.com/pelletier/go-toml/v2/unstable"
)

// lines maps the path of a field, such as "chain_id", "parties[2]" or "parties[2].keys", to its line number in a
// document.
type lines map[string]int

// locate returns the line number of each field in a TOML document. The document must have been decoded successfully
// before, so locate reports no errors.
func locate(content []byte) lines {
	at := lines{}
	counts := map[string]int{}
	table := ""
	var p unstable.Parser
	p.Reset(content)
	newest, seen := 1, 0 // the line and the byte offset of the last expression
	for p.NextExpression() {
		e := p.Expression()
		names := keyOf(e)
		line := 0
		if k := e.Key(); k.Next() {
			// Count lines incrementally, because the parser would count from the first line each time.
			offset := int(k.Node().Raw.Offset)
			newest, seen = newest+bytes.Count(content[seen:offset], []byte("\n")), offset
			line = newest
		}
		switch e.Kind {
		case unstable.ArrayTable:
			name := strings.Join(names, ".")
			table = fmt.Sprintf("%s[%d].", name, counts[name])
			counts[name]++
			at[strings.TrimSuffix(table, ".")] = line
		case unstable.Table:
			table = strings.Join(names, ".") + "."
			at[strings.TrimSuffix(table, ".")] = line
		case unstable.KeyValue:
			at[table+strings.Join(names, ".")] = line
		}
	}
	return at
}

func keyOf(e *unstable.Node) []string {
	var names []string
	for k := e.Key(); k.Next(); {
		names = append(names, string(k.Node().Data))
	}
	return names
}

func fieldName(k toml.Key) string { return strings.Join(k, ".") }

// of returns the line number of a field. If the field is absent, it returns that of the nearest enclosing table, or 1.
func (l lines) of(field string) int {
	for field != "" {
		if n, ok := l[field]; ok {
			return n
		}
		cut := strings.LastIndexAny(field, ".[")
		if cut < 0 {
			break
		}
		field = field[:cut]
	}
	return 1
}
