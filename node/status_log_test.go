package node

import (
	"bytes"
	"log/slog"
	"regexp"
	"testing"
	"time"

	"carbonledger/consensus"
)

// TestTold checks that a lasting change is logged once, and a brief one not at all.
func TestTold(t *testing.T) {
	var out bytes.Buffer
	now := time.Unix(1_800_000_000, 0)
	changes := newStatusLog(slog.New(slog.NewTextHandler(&out, nil)), now)
	status := consensus.Status{Problem: "no leader is known", CriticalSites: []string{"Beijing", "Shanghai"}, Peers: []consensus.PeerStatus{
		{Name: "wuhan-1", Site: "Wuhan", Reachable: true}, {Name: "beijing-1", Site: "Beijing", Reachable: true},
	}}
	// pass advances time, and updates the status log five times a second as a node does.
	pass := func(d time.Duration) {
		for end := now.Add(d); now.Before(end); now = now.Add(servingEvery) {
			changes.update(&status, 7, now)
		}
	}
	for _, step := range []struct {
		what   string
		change func()
		pass   time.Duration
		want   string
	}{
		{"a start that takes long", func() {}, 5 * time.Second, `INFO msg="not ready" because="no leader is known"`},
		{"progress", func() { status.Problem = "catching up: at height 5 of 9" }, 12 * time.Second, `INFO msg="not ready" because="catching up: at height 5 of 9"`},
		{"it serves", func() { status.Serving, status.Problem, status.Leader = true, "", "wuhan-1" }, time.Minute, `INFO msg=ready height=7 leader=wuhan-1`},
		{"an election", func() { status.Serving, status.Problem, status.Leader = false, "no leader is known", "" }, time.Second / 2, ``},
		{"its end", func() { status.Serving, status.Problem, status.Leader = true, "", "beijing-1" }, time.Second, `INFO msg="leader changed" leader=beijing-1 height=7`},
		{"a peer that is slow once", func() { status.Peers[0].Reachable = false }, time.Second / 2, ``},
		{"and heard again", func() { status.Peers[0].Reachable = true }, time.Second, ``},
		{"a dead peer, a day long", func() { status.Peers[0].Reachable = false }, 24 * time.Hour,
			`WARN msg="peer unreachable" validator=wuhan-1 site=Wuhan would_stop_the_register="the loss of Beijing or Shanghai"`},
		{"it comes back", func() { status.Peers[0].Reachable = true }, time.Minute, `INFO msg="peer reachable again" validator=wuhan-1 site=Wuhan`},
		{"a problem beside", func() { status.Problem = "the clock is off" }, time.Minute, `WARN msg="ready, with a problem" problem="the clock is off"`},
		{"its end", func() { status.Problem = "" }, time.Minute, `INFO msg="problem cleared" was="the clock is off"`},
		{"no quorum", func() { status.Serving, status.Problem = false, "no quorum" }, time.Minute, `WARN msg="no longer ready" height=7 because="no quorum"`},
	} {
		out.Reset()
		step.change()
		pass(step.pass)
		got := regexp.MustCompile(`(?m)^time=\S+ level=`).ReplaceAllString(out.String(), "")
		if step.want != "" {
			step.want += "\n"
		}
		if got != step.want {
			t.Errorf("%s:\n got %s\nwant %s", step.what, got, step.want)
		}
	}
}
