package web

import (
	"bytes"
	"context"
	"time"

	"carbonledger/node/api"
)

// checkEvery is how often the site checks that some node is current.
const checkEvery = 2 * time.Second

// watchNodes keeps Site.behind up to date until ctx ends, or the client learns of a forced recovery. A cached page needs
// no node, so without this check it would pass for current during an outage.
func (s *Site) watchNodes(ctx context.Context) {
	for known := s.Client.Refounding(); known == s.Client.Refounding(); {
		select {
		case <-ctx.Done():
			return
		case <-time.After(checkEvery):
		}
		check, cancel := context.WithTimeout(ctx, patience)
		_, err := s.Client.GetCalendar(check, &api.GetCalendarRequest{Year: 2024}) // any cheap query
		cancel()
		s.behind.Store(err != nil)
	}
}

// forget drops all that the site has cached, because a forced recovery may have made it void.
func (s *Site) forget() {
	s.height.Store(0)
	s.kept.mu.Lock()
	s.kept.all = nil
	s.kept.mu.Unlock()
	s.known.Lock()
	s.known.all = nil
	s.known.Unlock()
	s.names.mu.Lock()
	s.names.body = nil
	s.names.mu.Unlock()
}

// staleSlot is the place for the warning in pages/layout.html.
const staleSlot = `<div id="stale" role="status" data-live>`

// withStaleWarning marks a rendered page as possibly out of date.
func withStaleWarning(page []byte, l language) []byte {
	warning := l.T("<strong>数据可能已过时。</strong>目前没有节点能确认账本的最新状态；恢复后本页会自动更新。",
		"<strong>This page may be out of date.</strong> No validator can confirm the ledger's current state right now. "+
			"The page updates when one can.")
	return bytes.Replace(page, []byte(staleSlot), []byte(staleSlot+`<p class="banner stale">`+warning+`</p>`), 1)
}
