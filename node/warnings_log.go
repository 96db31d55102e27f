package node

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/warning"
)

const (
	warningsEvery = time.Second
	// warningClearsAfter is how long a warning must be absent before it is logged as cleared. The delay keeps a
	// measurement near its threshold from filling the log.
	warningClearsAfter = 5 * time.Second
)

// watchWarnings polls the node's health warnings until it stops, and logs each change.
func (n *Node) watchWarnings() {
	tick := time.NewTicker(warningsEvery)
	defer tick.Stop()
	log := warningLog{log: n.log}
	for {
		select {
		case <-n.stopping:
			return
		case <-n.consensus.Done():
			return
		case <-tick.C:
		case <-n.backup.found:
		}
		n.checkBugFile()
		h := n.consensus.Health(context.Background(), consensus.Local)
		log.update(slices.DeleteFunc(h.Own, loggedElsewhere), h.Serving, time.Now())
	}
}

// loggedElsewhere reports whether watchWarnings should skip w. The skipped kinds come and go during planned
// maintenance, and their causes have log lines of their own.
func loggedElsewhere(w warning.Warning) bool {
	return slices.Contains([]string{
		warning.KindNotReady, warning.KindRemoved, warning.KindUnreachable, warning.KindMembership, warning.KindNoReceipts,
	}, w.Kind)
}

// warningLog writes one line when a warning appears, changes or clears.
type warningLog struct {
	log    *slog.Logger
	active []loggedWarning
}

type loggedWarning struct {
	warning.Warning
	lastSeen time.Time
}

// update logs how the present warnings differ from the earlier ones. A node that is not ready omits some warnings, so
// none is logged as cleared unless ready is true.
func (l *warningLog) update(present []warning.Warning, ready bool, now time.Time) {
	for _, w := range present {
		// Two warnings of one kind can have the same subject, and each needs its own entry.
		i := slices.IndexFunc(l.active, func(a loggedWarning) bool { return a.Same(w) && !a.lastSeen.Equal(now) })
		if i < 0 {
			i, l.active = len(l.active), append(l.active, loggedWarning{})
		}
		if was := l.active[i]; was.Kind == "" || was.Critical != w.Critical || !w.Measured() && was.Text != w.Text {
			level := slog.LevelWarn
			if w.Critical {
				level = slog.LevelError
			}
			l.log.Log(context.Background(), level, w.String(), "kind", w.Kind)
		}
		l.active[i] = loggedWarning{w, now}
	}
	l.active = slices.DeleteFunc(l.active, func(a loggedWarning) bool {
		cleared := ready && now.Sub(a.lastSeen) >= warningClearsAfter
		if cleared {
			l.log.Info("warning cleared", "kind", a.Kind, "was", a.Text)
		}
		return cleared
	})
}
