package accounts

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/durable"
)

const (
	// The home page searches the statement's unseen entries, but at least and at most so many of its last ones.
	// Until a key has seen some, it searches the least.
	leastSearched, mostSearched = 300, 5000
	// newsPerKind limits trades and other entries separately, so that a busy market hides no authority's decision.
	newsPerKind = 3
)

// addNews lists the latest entries that others made. They count as seen once a page has shown all unseen ones.
func addNews(v *core.Visit, a *core.Agenda) {
	size, marker := domain.StatementSize(v, v.Head.Height), markerOf(v)
	seen := marker.load(size)
	searched := min(max(size-seen, leastSearched), mostSearched, size)
	expanded := v.In.Values.Has("entries")
	if seen == 0 && !expanded {
		searched = min(leastSearched, size)
	}
	var events []*api.Event
	in := &api.EventsRequest{Party: v.Self.Id, After: size - searched, Once: true}
	v.Fail(v.Client.EachEvent(v.Ctx, in, func(e *api.Event) error {
		events, size = append(events, e), e.Number
		return nil
	}))
	a.Incomplete = !readSigners(v, events) || a.Incomplete
	skipped := in.After > seen
	shown, hidden := selectNews(v, events, seen, expanded)
	links := page.Buttons{{Text: v.T("查看对账单", "See the statement"), Href: v.Link(statementPath)}}
	more := page.Link{Text: v.T("标为已读", "Mark as seen"), Href: v.Link("", "entries", "all")}
	if hidden > 0 {
		more.Text = v.Count(hidden, "查看其余%v条新动态", "Show 1 more new entry", "Show %v more new entries")
	}
	a.Side = append(a.Side, &page.Tasks{Title: v.T("账户动态", "Latest entries by others"), Items: newsItems(v, shown, seen),
		Empty: v.T("最近的流水中没有他人办理的业务。", "Others made none of the latest entries.")})
	if skipped {
		a.Side = append(a.Side, page.Paragraph(v.T("这里只涵盖最近%v条流水，更早的未读动态请查看对账单。",
			"This covers only the last %v entries. Look for earlier unseen ones in the statement.", searched)))
	}
	if hidden > 0 || skipped && !expanded {
		links = slices.Insert(links, 0, more)
	} else if size != seen && v.Err == nil && !a.Incomplete && core.ByPerson(v.Request) {
		marker.store(size)
	}
	a.Side = append(a.Side, links)
}

// selectNews returns the entries to show, newest first, and counts the unseen ones that it leaves out.
func selectNews(v *core.Visit, events []*api.Event, seen uint64, expanded bool) (shown []*api.Event, hidden int) {
	bookedHere, counts := map[string]bool{}, map[bool]int{}
	for _, d := range v.Drafts.InState(draft.Answered) {
		for _, part := range d.Parts {
			bookedHere[string(part.ID[:])] = true
		}
	}
	for _, e := range slices.Backward(events) {
		if !e.Accepted || bookedHere[string(e.Id)] || e.GetReceipt().GetParty() == v.Self.Id && !signedByColleague(v, e) {
			continue
		}
		trade := len(e.Operations) == 0 || slices.ContainsFunc(e.Operations, isMarketRoutine)
		counts[trade]++
		if counts[trade] <= newsPerKind || expanded && e.Number > seen {
			shown = append(shown, e)
		} else if e.Number > seen {
			hidden++
		}
	}
	return shown, hidden
}

func signedByColleague(v *core.Visit, e *api.Event) bool {
	signers, _ := signersOf(v, e)
	me := v.KeyRecord(v.OwnKey()).GetPerson()
	return slices.ContainsFunc(signers, func(s tx.Signatory) bool { return s.Person != me })
}

func isMarketRoutine(op tx.Operation) bool {
	return op.OrderReference() != nil ||
		slices.Contains([]string{"SetClock", "CloseDay", "RegisterOrder", "RecordTrade", "RecordCCERTrade"}, op.Name())
}

// newsItems describes entries as the statement does. They are not links, which would look like tasks.
func newsItems(v *core.Visit, events []*api.Event, seen uint64) (items []page.Task) {
	if len(events) == 0 {
		return nil
	}
	period := domain.Period{From: events[len(events)-1].Time.Day(), To: events[0].Time.Day()}
	moved, known := movementsByEntry(readStatement(v, v.Self.Id, period)), &core.Lookup{Visit: v}
	for _, e := range events {
		c := eventCell(v, known, e, moved[e.Index])
		item := v.Task(core.JoinNames(v.Show(e.Time.Day()), c.Text), "", c.Note, 0)
		if change := tonnesMoved(v, moved[e.Index]); change != page.None { // a transfer reads the same to both sides
			item.Text += v.Aside(change)
		}
		if e.Number > seen {
			item.Status = v.T("新", "New")
		}
		items = append(items, item)
	}
	return items
}

// seenMarker is the path of a file with the number of the last entry that one key has seen, on one network.
type seenMarker string

func markerOf(v *core.Visit) seenMarker {
	name := sha256.Sum256(fmt.Appendf(nil, "%x %s %s", v.Config.Founding.Hash[:], v.Self.Id, new(v.OwnKey()).String()))
	return seenMarker(filepath.Join(v.Config.PendingDir, "seen", fmt.Sprintf("%x", name[:16])))
}

// load returns 0 if the file is missing or damaged, or lies beyond the statement's size, as after a forced recovery.
func (m seenMarker) load(size uint64) uint64 {
	content, _ := os.ReadFile(string(m))
	if number, err := strconv.ParseUint(string(content), 10, 64); err == nil && number <= size {
		return number
	}
	return 0
}

// store ignores a failure, after which the entries merely stay marked as new.
func (m seenMarker) store(number uint64) {
	_ = os.MkdirAll(filepath.Dir(string(m)), 0o700)
	_ = durable.Replace(string(m), strconv.AppendUint(nil, number, 10), 0o600)
}
