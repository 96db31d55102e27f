// Package pages renders the reference pages. It does not import cli, so its tests do not link the whole program.
package pages

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// Write writes all pages into dir. Its last two arguments are cli.Commands and cli.SplitFlags.
func Write(dir string, image io.Reader, commands func() *cobra.Command, split splitFlags) error {
	files, err := readProtos(image)
	if err != nil {
		return err
	}
	metrics, err := findMetrics(os.DirFS("."))
	if err != nil {
		return err
	}
	alerts, err := alertsPage(os.DirFS("."))
	if err != nil {
		return err
	}
	for name, p := range map[string]*page{
		"alerts.md":        alerts,
		"api.md":           apiPage(files),
		"cli.md":           commandsPage(commands(), split),
		"configuration.md": configurationPage(commands(), split),
		"metrics.md":       metricsPage(metrics),
		"reasons.md":       reasonsPage(),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(p.String()), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// page builds Markdown.
type page struct{ strings.Builder }

func newPage(title, source string) *page {
	p := &page{}
	fmt.Fprintf(p, "# %s\n\nGenerated from %s by `tools/generate-docs`. Do not edit this page.\n", title, source)
	return p
}

// paragraph adds a heading or a paragraph, unless it is empty.
func (p *page) paragraph(markdown string) {
	if markdown != "" {
		fmt.Fprintf(p, "\n%s\n", markdown)
	}
}

func (p *page) code(text string) {
	if text = strings.TrimRight(text, "\n"); text != "" {
		p.paragraph("```text\n" + text + "\n```")
	}
}

// table adds a table, unless it has no rows. Its cells are Markdown.
func (p *page) table(header []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(p, "\n| %s |\n|%s\n", strings.Join(header, " | "), strings.Repeat("---|", len(header)))
	for _, row := range rows {
		for _, cell := range row {
			fmt.Fprintf(p, "| %s ", strings.ReplaceAll(strings.Join(strings.Fields(cell), " "), "|", `\|`))
		}
		p.WriteString("|\n")
	}
}

// escape makes plain text safe to use as Markdown.
var escape = strings.NewReplacer(`\`, `\\`, "<", `\<`, "*", `\*`, "[", `\[`, "~", `\~`).Replace

// literal is text in a code span.
func literal(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

func reasonsPage() *page {
	p := newPage("Rejection reasons", "`tx/reason.go`")
	p.paragraph("A receipt carries the number of its reason. Numbers and names never change. " +
		"[Exit codes and rejections](exit-codes.md) says what to do about each group, " +
		"and [the rules](../rules.md) list the reasons of each operation in the order in which they are checked.")
	p.paragraph("Certificates quote these messages, so they keep their released wording. In them, `entity` and `firm` mean a company, " +
		"`region` a province, `chain` the network, `asking party` the sender, and the `file` of a CCER project a submission.")
	var rows [][]string
	for _, r := range tx.Reasons() {
		rows = append(rows, []string{fmt.Sprint(uint32(r)), literal(r.String()), literal(r.Text()), literal(r.TextChinese())})
	}
	p.table([]string{"Number", "Name", "Message", "中文提示"}, rows)
	return p
}
