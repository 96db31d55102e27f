package web

import (
	"context"
	"slices"
	"strconv"
	"sync"

	"carbonledger/cli/choice"
	"carbonledger/cli/internal/paging"
	"carbonledger/node/api/notices"
	"carbonledger/tx"
)

func init() {
	addSection(menuEntry{45, "notices", "/notices", "公告", "Notices"},
		page{"/notices", "notices", "notices", []string{"kind", "before"}, (*Site).notices},
		page{"/notices/{number}", "notice", "notices", nil, (*Site).notice},
		page{"/search", "search", "notices", []string{"q"}, (*Site).search})
}

// noticeCache holds all notices, newest first. They change only when one is added, so their number tells whether
// the cache is current.
type noticeCache struct {
	mu  sync.Mutex
	all []tx.Notice
}

// everyNotice returns all notices, newest first. The caller must not change them.
func (s *Site) everyNotice(ctx context.Context) ([]tx.Notice, error) {
	client := notices.NewNoticesClient(s.Client.Conn())
	newest, err := client.ListNotices(ctx, &notices.ListNoticesRequest{Limit: 1})
	if err != nil || len(newest.Notices) == 0 {
		return nil, err
	}
	s.published.mu.Lock()
	defer s.published.mu.Unlock()
	// A recovery can drop notices, whose numbers are then used again.
	if all := s.published.all; len(all) > 0 && all[0].Equal(&newest.Notices[0]) {
		return all, nil
	}
	all, err := paging.List(ctx, client.ListNotices, &notices.ListNoticesRequest{MinHeight: newest.Page.Height},
		(*notices.ListNoticesResponse).GetNotices)
	if err != nil {
		return nil, err
	}
	s.published.all = all
	return all, nil
}

// noticeView is a notice with its publisher and kind in the page's language.
type noticeView struct {
	tx.Notice
	By, Kind string
}

func (l language) noticeView(n tx.Notice) noticeView {
	return noticeView{n, l.label(n.Role), l.label(n.Content.Kind)}
}

const noticesPerPage = 50

type noticesPage struct {
	// Kind is the word of the filter, or "".
	Kind  string
	Kinds []struct{ Word, Name string }
	Rows  []noticeView
	// Before continues the list; 0 at its end.
	Before uint32
}

func (s *Site) notices(ctx context.Context, a *asked) (any, error) {
	p := &noticesPage{Kind: a.get("kind")}
	for _, kind := range []tx.NoticeKind{tx.GeneralNotice, tx.RuleNotice, tx.TradingNotice, tx.IncidentNotice} {
		p.Kinds = append(p.Kinds, struct{ Word, Name string }{choice.Word(kind), a.label(kind)})
	}
	before, err := strconv.ParseUint(a.get("before"), 10, 32)
	known := slices.ContainsFunc(p.Kinds, func(k struct{ Word, Name string }) bool { return k.Word == p.Kind })
	if err != nil && a.get("before") != "" || !known && p.Kind != "" {
		return nil, errNoPage
	}
	all, err := s.everyNotice(ctx)
	for _, n := range all {
		if before != 0 && uint64(n.Number) >= before || known && choice.Word(n.Content.Kind) != p.Kind {
			continue
		}
		if len(p.Rows) == noticesPerPage {
			p.Before = p.Rows[noticesPerPage-1].Number
			break
		}
		p.Rows = append(p.Rows, a.noticeView(n))
	}
	return p, err
}

func (s *Site) notice(ctx context.Context, a *asked) (any, error) {
	number, err := strconv.ParseUint(a.get("number"), 10, 32)
	if err != nil {
		return nil, errNoPage
	}
	out, err := notices.NewNoticesClient(s.Client.Conn()).GetNotice(ctx, &notices.GetNoticeRequest{Number: uint32(number)})
	if err != nil {
		return nil, err
	}
	return a.noticeView(out.Notice), nil
}
