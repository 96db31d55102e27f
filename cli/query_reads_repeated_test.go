package cli_test

import (
	"encoding/json"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/internal/testdata/virtualtime"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// readsStart is the start of 2024-03-01 in UTC+8.
var readsStart = time.Date(2024, 2, 29, 16, 0, 0, 0, time.UTC)

// noteEachMinute logs the reads in each minute from first to last, counted from readsStart.
func noteEachMinute(s *clitest.Solo, first, last int, reads ...api.Read) {
	s.T.Helper()
	for minute := first; minute <= last; minute++ {
		at := readsStart.Add(time.Duration(minute) * time.Minute)
		s.Now.Store(&at)
		for _, r := range reads {
			r.Height = uint64(minute)
			must(s.T, s.Note(r))
		}
	}
}

func allowedRead(reader, key, method, subject string) api.Read {
	return api.Read{Reader: reader, Key: key, Method: method, Subject: subject, Allowed: true}
}

func TestReadsSummarizeRepetitions(t *testing.T) {
	t.Parallel()
	s := clitest.NewSolo(t)
	backup, scan := allowedRead("auditor", "backup", "entries", "*"), allowedRead("auditor", "files", "ScanFiles", "*")
	refused := backup
	refused.Allowed = false
	noteEachMinute(s, 0, 1439, backup, scan)
	// Each of these differs from the backup's read in one field.
	noteEachMinute(s, 1440, 1440, refused,
		allowedRead("ministry", "backup", "entries", "*"), allowedRead("auditor", "other", "entries", "*"),
		allowedRead("auditor", "backup", "ListMoney", "*"), allowedRead("auditor", "backup", "entries", "entity-1"))
	inbox := allowedRead("auditor", "files", "GetParty", "entity-1")
	noteEachMinute(s, 1441, 1445, inbox, allowedRead("ministry", "clerk", "ListHoldings", "entity-1"))
	noteEachMinute(s, 1446, 1446, inbox, backup)
	noteEachMinute(s, 2880, 2880) // the queries below are logged after the period

	query := s.As("entity-1", "reads", "--from", "2024-03-01", "--to", "2024-03-02")
	var got []string
	for line := range strings.Lines(clitest.MustRun(t, query...)) {
		got = append(got, strings.ReplaceAll(strings.Join(strings.Fields(line), " "), ":00.000+08:00", ""))
	}
	want := []string{
		"TIME READER NAME PERSON METHOD DATA_OF ALLOWED VALIDATOR HEIGHT KEY",
		"2024-03-02T00:00 auditor Auditor - entries a list of all no wuhan-1 1440 backup",
		"2024-03-02T00:00 ministry Ministry - entries a list of all yes wuhan-1 1440 backup",
		"2024-03-02T00:00 auditor Auditor - entries a list of all yes wuhan-1 1440 other",
		"2024-03-02T00:00 auditor Auditor - ListMoney a list of all yes wuhan-1 1440 backup",
		"2024-03-02T00:00 auditor Auditor - entries entity-1 yes wuhan-1 1440 backup",
		"2024-03-02T00:01 ministry Ministry - ListHoldings entity-1 yes wuhan-1 1441 clerk",
		"2024-03-02T00:02 ministry Ministry - ListHoldings entity-1 yes wuhan-1 1442 clerk",
		"2024-03-02T00:03 ministry Ministry - ListHoldings entity-1 yes wuhan-1 1443 clerk",
		"2024-03-02T00:04 ministry Ministry - ListHoldings entity-1 yes wuhan-1 1444 clerk",
		"2024-03-02T00:05 ministry Ministry - ListHoldings entity-1 yes wuhan-1 1445 clerk",
		"",
		"Repeated reads (--all lists each one):",
		"FIRST LAST READS READER NAME PERSON METHOD DATA_OF ALLOWED KEY",
		"2024-03-01T00:00 2024-03-02T00:06 1,441 auditor Auditor - entries a list of all yes backup",
		"2024-03-01T00:00 2024-03-01T23:59 1,440 auditor Auditor - ScanFiles a list of all yes files",
		"2024-03-02T00:01 2024-03-02T00:06 6 auditor Auditor - GetParty entity-1 yes files",
		"2,897 reads from 2024-03-01 to 2024-03-02",
	}
	if !slices.Equal(got, want) {
		t.Fatalf("%d lines, which start with:\n%s", len(got), strings.Join(got[:min(len(got), len(want))], "\n"))
	}

	if rows := strings.Count(clitest.MustRun(t, append(query, "--all")...), "wuhan-1"); rows != 2897 {
		t.Errorf("--all lists %d reads", rows)
	}
	var answer struct{ Reads []struct{ Allowed bool } }
	must(t, json.Unmarshal([]byte(clitest.MustRun(t, append(query, "--json")...)), &answer))
	if len(answer.Reads) != 2897 {
		t.Errorf("--json lists %d reads", len(answer.Reads))
	}
}

// stallingView calls stall where a page of reads looks up a company's province.
type stallingView struct {
	api.View
	stall func()
}

func (v stallingView) PartyAt(height uint64, id string) (tx.Party, bool, error) {
	v.stall()
	return v.View.PartyAt(height, id)
}

// The first attempt at each of three pages gets no answer. Together, the pages take longer than --timeout.
func TestReadsTimeOutByPage(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		s := clitest.NewSolo(t)
		for first := 0; first < 3000; first += 1000 {
			noteEachMinute(s, first, first, allowedRead("region", "clerk", "ListHoldings", "region/*"))
			noteEachMinute(s, first+1, first+999, allowedRead("auditor", "backup", "entries", "*"))
		}
		var attempts atomic.Int64
		stall := func() {
			if attempts.Add(1)%2 == 1 {
				<-t.Context().Done()
			}
		}
		s.Set(func() {
			s.Lies = func(v api.View) api.View { return stallingView{v, stall} }
		})
		query := s.As("entity-1", "reads", "--from", "2024-03-01", "--to", "2024-03-03", "--timeout", "8s")
		contains(t, clitest.MustRun(t, query...), "2024-03-02T09:20", " 2,997 ")
	})
}
