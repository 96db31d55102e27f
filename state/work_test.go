package state_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

// issues is a transaction that issues to so many firms.
func issues(reference string, count int) string {
	var all []string
	for i := range count {
		all = append(all, fmt.Sprintf("issue to=f%d of=CEA22 t=1 doc=%s", i, reference))
	}
	return "registry " + reference + " with=hubei: " + strings.Join(all, " ; ")
}

const tooManyIssues = 950

func TestTransactionIsCutOffFromVersion3(t *testing.T) {
	longtest.Sequential(t)
	newLargeScript(t, 2, tooManyIssues).accept("%s", issues("a", tooManyIssues))
	needed := 5 * newLargeScript(t, 3, tooManyIssues/5).accept("%s", issues("a", tooManyIssues/5))
	s := newLargeScript(t, 3, tooManyIssues)
	r := s.send(issues("a", tooManyIssues))[0]
	if r.Reason != tx.WorkLimit || r.Index == 0 || r.Have != state.MaxTransactionWork || r.Work < r.Have || r.Stored != 0 {
		t.Fatalf("a transaction of %d units: %v", needed, &r)
	}
	if r.Want < needed*9/10 || r.Want > needed*11/10 || !strings.Contains(r.Subject, fmt.Sprint("first ", r.Operation, " of")) {
		t.Errorf("it needs %d units: %v", needed, r.Rejection())
	}
	if again := s.send(issues("a", tooManyIssues))[0]; again.String() != r.String() {
		t.Errorf("sent again: %v", &again)
	}
	// The advice holds, and nothing of the refused transaction remains: its document is unused.
	s.accept("%s", strings.Replace(issues("a", int(r.Operation)), "registry a", "registry b", 1))
}

func TestFullBlockLeavesNoTraceOfTheRest(t *testing.T) {
	const each = 400
	s, audit := newLargeScript(t, 3, each), newLargeScript(t, 3, each)
	lines := []string{issues("a", each), issues("b", each), issues("c", each), issues("d", 1)}
	receipts, recorded := s.send(lines...), 0
	for receipts[recorded].Reason == tx.Accepted {
		recorded++
	}
	// An auditor has only the recorded transactions.
	if audit.send(lines[:recorded]...); recorded == 0 || !bytes.Equal(audit.ledger.Head().Hash, s.ledger.Head().Hash) {
		t.Errorf("the %d recorded transactions alone give another hash", recorded)
	}
	for i := recorded; i < len(lines); i++ {
		if r := &receipts[i]; r.Reason != tx.BlockFull || r.Index != 0 {
			t.Errorf("transaction %d: %v", i, r)
		}
		s.accept("%s", lines[i])
	}
}
