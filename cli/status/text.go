package status

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/internal/warning"
	"carbonledger/node/api"
)

// What status shows fits a terminal of 80 columns: what is longer is cut in its middle in
// a table, where --json has it whole, and goes on in the next line elsewhere. In a pipe
// lines stay whole, for grep.
const (
	nodeWidth    = 16
	siteWidth    = 12
	addressWidth = 21
)

func printStatus(to io.Writer, answers []nodeAnswer, asJSON, details, atTerminal bool) error {
	if asJSON {
		return printStatusJSON(to, answers)
	}
	var b strings.Builder
	if err := writeStatus(&b, answers, details); err != nil {
		return err
	}
	for line := range strings.Lines(b.String()) {
		if atTerminal {
			line = folded(line)
		}
		if _, err := io.WriteString(to, line); err != nil {
			return err
		}
	}
	return nil
}

func writeStatus(to *strings.Builder, answers []nodeAnswer, details bool) error {
	newest, n := newestAnswer(answers), assess(answers)
	if newest != nil {
		network := networkRecord(newest, n)
		if !details {
			network = withoutSeldom(network)
		}
		for i, v := range network.Values {
			if hash, ok := v.([]byte); ok {
				network.Values[i] = fmt.Sprintf("%.8x…", hash)
			}
		}
		if err := network.Print(to, false); err != nil {
			return err
		}
		fmt.Fprintln(to)
		if newest.Node != "" {
			if err := printPeers(to, newest); err != nil {
				return err
			}
			fmt.Fprintln(to)
		}
	}
	w := output.NewAligner(to)
	everybody := newest != nil && newest.Node == ""
	if everybody {
		fmt.Fprintln(w, "ASKED\tHEIGHT\tSERVING")
	} else {
		fmt.Fprintln(w, "ASKED\tNODE\tROLE\tSERVING\tHEIGHT\tPOOL")
	}
	for _, a := range answers {
		asked := cut(a.address, addressWidth)
		switch s := a.status; {
		case a.err != nil && everybody:
			fmt.Fprintf(w, "%s\t-\tno\n", asked)
		case everybody:
			fmt.Fprintf(w, "%s\t%d\t%s\n", asked, s.Head.Height, output.YesNo(s.Serving))
		case a.err != nil:
			fmt.Fprintf(w, "%s\t-\t-\tno\t-\t-\n", asked)
		case a.short():
			fmt.Fprintf(w, "%s\t-\t-\t%s\t%d\t-\n", asked, output.YesNo(s.Serving), s.Head.Height)
		default:
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d\t%d\n", asked, cut(s.Node, nodeWidth), s.Role, output.YesNo(s.Serving), s.Head.Height, s.Pool)
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if details {
		if err := printDetails(to, answers); err != nil {
			return err
		}
	}
	for _, a := range answers {
		printRemarks(to, a, newest)
	}
	for _, w := range n.Warnings {
		switch {
		case w.Kind == warning.KindNotReady, w.Kind == warning.KindRemoved: // they explain the table
			fmt.Fprintln(to, w.Text)
		case w.Advisory:
			fmt.Fprintf(to, "%s: %s (advisory)\n", w.Severity(), w)
		case warning.Concerns(w.Kind) == warning.ConcernsBusiness:
			fmt.Fprintf(to, "%s: %s (business: fails only --strict)\n", w.Severity(), w)
		default:
			fmt.Fprintf(to, "%s: %s\n", w.Severity(), w)
		}
	}
	if n.Detailed {
		fmt.Fprintln(to, safety(n))
	}
	if everybody {
		fmt.Fprintln(to, "This is public information only. Validators see more with --data DIR, the ministry and auditors with --party, --key and --genesis.")
	}
	return nil
}

// withoutSeldom leaves out what --details has, so that five validators fit a terminal of 24
// lines. That a network's clock is a script's is always said.
func withoutSeldom(all output.Record) (r output.Record) {
	r.Title = all.Title
	for i, name := range all.Names {
		switch {
		case slices.Contains([]string{"genesis_hash", "protocol_version", "term", "hash", "open_day", "transactions", "seen_by"}, name):
		case name == "clock" && all.Values[i] == "wall":
		case name == "drills":
			if text := drillsInShort(all.Values[i].([]output.Record)); text != "" {
				r.Add(name, text)
			}
		default:
			r.Add(name, all.Values[i])
		}
	}
	return r
}

// printDetails is what is seldom looked for.
func printDetails(to io.Writer, answers []nodeAnswer) error {
	w := output.NewAligner(to)
	fmt.Fprintln(w, "\nNODE\tLEADER\tTERM\tLOG\tCOSIGNED\tREPAIRED")
	for _, a := range answers {
		if a.err == nil && !a.short() {
			s := a.status
			fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%d\n", cut(s.Node, nodeWidth), output.OrDash(cut(s.Leader, nodeWidth)), s.Term, s.Log.Size_, s.Log.Cosigned, s.Log.Repaired)
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	for _, a := range answers {
		if a.err == nil && a.status.Version != "" {
			fmt.Fprintf(to, "%s: runs version %s\n", a.status.Node, a.status.Version)
		}
	}
	return nil
}

// printRemarks says why a node did not answer, or what is unusual about it.
func printRemarks(to io.Writer, a nodeAnswer, newest *api.StatusResponse) {
	if a.err != nil {
		fmt.Fprintf(to, "%s: %s\n", a.address, strings.TrimPrefix(exit.FirstLine(a.err), "api: node "+a.address+": "))
		return
	}
	name := a.status.Node
	if a.short() {
		name = a.address
	}
	if other := anotherNetwork(a.status, newest); other != "" {
		fmt.Fprintf(to, "%s: %s\n", name, other)
	}
	if l := &a.status.Log; l.Archive != "" {
		fmt.Fprintf(to, "%s: entries from %d, older ones at %s\n", name, l.EntriesFrom, l.Archive)
	}
}

func printPeers(to io.Writer, s *api.StatusResponse) error {
	w := output.NewAligner(to)
	fmt.Fprintln(w, "VALIDATOR\tSITE\tVOTER\tREACHABLE\tHEIGHT\tLAG\tAGREES")
	fmt.Fprintf(w, "%s\t%s\t%s\titself\t%d\t0\t-\n", cut(s.Node, nodeWidth), cut(s.Site, siteWidth), output.YesNo(s.Voter), s.Head.Height)
	for i := range s.Peers {
		p := &s.Peers[i]
		if p.Name == s.Node {
			continue
		}
		lag, agrees := strconv.FormatUint(p.Lag, 10), output.YesNo(p.Agrees)
		if !p.Reachable {
			// What it said last tells nothing of how it stands now, but that it
			// differed does.
			lag = "?"
			if p.Agrees {
				agrees = "?"
			}
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d\t%s\t%s\n", cut(p.Name, nodeWidth), cut(p.Site, siteWidth), output.YesNo(p.Voter), output.YesNo(p.Reachable), p.Height, lag, agrees)
	}
	return w.Flush()
}

// cut leaves out the middle of what is too long: names often differ at their ends.
func cut(text string, width int) string {
	all := []rune(text)
	if len(all) <= width {
		return text
	}
	end := width / 2
	return string(all[:width-end-1]) + "…" + string(all[len(all)-end:])
}

// folded breaks a line between words. What follows stands below the value where the line
// is a name and a value. A word longer than a line, such as a URL, stays whole.
func folded(line string) string {
	if utf8.RuneCountInString(strings.TrimSuffix(line, "\n")) <= terminal.Width {
		return line
	}
	begin, indent := "", 2
	if name, value, ok := strings.Cut(line, "  "); ok && name != "" {
		begin = line[:len(line)-len(strings.TrimLeft(value, " "))]
		indent = utf8.RuneCountInString(begin)
	}
	var b strings.Builder
	b.WriteString(begin)
	column := utf8.RuneCountInString(begin)
	for i, word := range strings.Fields(line[len(begin):]) {
		width := utf8.RuneCountInString(word)
		switch {
		case i == 0:
		case column+1+width > terminal.Width:
			b.WriteString("\n" + strings.Repeat(" ", indent))
			column = indent
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += width
	}
	b.WriteByte('\n')
	return b.String()
}
