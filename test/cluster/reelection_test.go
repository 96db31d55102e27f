package cluster

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// After a re-election, Raft's sender of the earlier term can still send entries of the new one to a paused follower.
func TestLateSenderOfAnEarlierTermIsNotBanned(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.pays("n1", nil, 1)
		c.Level(1)
		c.Crash("n3")
		c.Crash("n1")
		time.Sleep(time.Second)
		term := c.Nodes["n2"].Status().Term
		sender := c.Liar("n1")
		defer sender.Leave()
		_, last := c.LogRange("n2")
		send := func(ofMessage uint64) error {
			return sender.AppendEntries("", "n2", &raft.AppendEntriesRequest{
				RPCHeader: c.Header("n1"), Term: ofMessage, PrevLogEntry: last, PrevLogTerm: term,
				Entries: []*raft.Log{{Index: last + 1, Term: term + 1, Type: raft.LogNoop}},
			}, &raft.AppendEntriesResponse{})
		}
		err := send(term)
		if _, end := c.LogRange("n2"); end != last || err == nil || !strings.Contains(err.Error(), "term") {
			t.Errorf("an entry newer than its message was not refused: the log ends at %d, was %d: %v", end, last, err)
		}
		err = send(term + 1)
		if _, end := c.LogRange("n2"); end != last+1 || err != nil {
			t.Errorf("the same entry in its own term was not stored: %v", err)
		}
	})
}
