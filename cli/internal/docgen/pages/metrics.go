package pages

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"slices"
	"strconv"
	"strings"
)

type metric struct {
	name, kind, help string
	labels           []string
}

const metricPrefix = "carbonledger_"

// findMetrics reads the declarations of metrics from the sources. A running node would not do: it omits a metric until
// it has a value.
func findMetrics(sources fs.FS) ([]metric, error) {
	var all []metric
	err := fs.WalkDir(sources, ".", func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && path != "." && (d.Name()[0] == '.' || path == "test" || d.Name() == "node_modules") {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(sources, path)
		if err != nil || !strings.Contains(string(source), `"github.com/prometheus/`+`client_golang/`) {
			return err
		}
		found, err := metricsIn(path, source)
		all = append(all, found...)
		return err
	})
	slices.SortFunc(all, func(a, b metric) int { return strings.Compare(a.name, b.name) })
	return all, err
}

// metricsIn fails for a metric's name that it cannot place, so that no metric is left out unnoticed.
func metricsIn(path string, source []byte) ([]metric, error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	var all []metric
	var names []string
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			if m := declared(n); m.name != "" && m.help != "" {
				all = append(all, m)
			}
		case *ast.BasicLit:
			if name := stringOf(n); strings.HasPrefix(name, metricPrefix) {
				names = append(names, name)
			}
		}
		return true
	})
	for _, name := range names {
		if !slices.ContainsFunc(all, func(m metric) bool { return m.name == name }) {
			return nil, fmt.Errorf("%s: cannot read the metric %s: pass its name and help to Prometheus as string literals", path, name)
		}
	}
	return all, nil
}

// declared reads a call such as NewCounterVec(CounterOpts{...}, labels) or NewDesc(name, help, labels, nil).
func declared(call *ast.CallExpr) (m metric) {
	function, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || len(call.Args) == 0 {
		return m
	}
	if function.Sel.Name == "NewDesc" && len(call.Args) == 4 {
		m = metric{stringOf(call.Args[0]), "gauge", stringOf(call.Args[1]), stringsOf(call.Args[2])}
		if strings.HasSuffix(m.name, "_total") {
			m.kind = "counter"
		}
		return m
	}
	options, ok := call.Args[0].(*ast.CompositeLit)
	if !ok {
		return m
	}
	if kind, ok := options.Type.(*ast.SelectorExpr); ok {
		m.kind = strings.ToLower(strings.TrimSuffix(kind.Sel.Name, "Opts"))
	}
	for _, e := range options.Elts {
		if field, ok := e.(*ast.KeyValueExpr); ok {
			switch fmt.Sprint(field.Key) {
			case "Name":
				m.name = stringOf(field.Value)
			case "Help":
				m.help = stringOf(field.Value)
			}
		}
	}
	m.labels = stringsOf(call.Args[len(call.Args)-1])
	return m
}

// stringOf is the value of a string literal or a sum of them, and empty for any other expression.
func stringOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		s, _ := strconv.Unquote(e.Value)
		return s
	case *ast.BinaryExpr:
		return stringOf(e.X) + stringOf(e.Y)
	}
	return ""
}

func stringsOf(e ast.Expr) (all []string) {
	if list, ok := e.(*ast.CompositeLit); ok {
		for _, element := range list.Elts {
			if s := stringOf(element); s != "" {
				all = append(all, s)
			}
		}
	}
	return all
}

func metricsPage(metrics []metric) *page {
	p := newPage("Metrics reference", "the metric declarations in the source")
	p.paragraph("A validator serves Prometheus metrics at `/metrics` on its `--metrics-listen` address, together with the " +
		"standard `go_*` and `process_*` metrics. A metric with labels appears once it has a value. " +
		"A continuous backup serves its own at `--backup-metrics-listen`, the document service at `--metrics`, " +
		"a keeper at `--keeper-metrics-listen`, and the public site at `--site-metrics-listen`. " +
		"The [alerts](alerts.md) are built on them.")
	var rows [][]string
	for _, m := range metrics {
		rows = append(rows, []string{literal(m.name), m.kind, literal(strings.Join(m.labels, ", ")), escape(m.help)})
	}
	p.table([]string{"Metric", "Type", "Labels", "Description"}, rows)
	return p
}
