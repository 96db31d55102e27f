package web

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/xml"
	"fmt"
	"net/http"
	"strings"
	"time"

	"carbonledger/cli/choice"
	"carbonledger/tx"
)

// atomFeed is a feed of RFC 4287. Its links are relative to its own address, like all links of the site.
type atomFeed struct {
	XMLName xml.Name    `xml:"http://www.w3.org/2005/Atom feed"`
	ID      string      `xml:"id"`
	Title   string      `xml:"title"`
	Updated string      `xml:"updated"`
	Links   []atomLink  `xml:"link"`
	Entries []atomEntry `xml:"entry"`
}

type atomLink struct {
	Rel  string `xml:"rel,attr"`
	Href string `xml:"href,attr"`
}

// atomEntry has no type attributes, so its title and content are plain text.
type atomEntry struct {
	ID       string       `xml:"id"`
	Title    string       `xml:"title"`
	Updated  string       `xml:"updated"`
	Author   string       `xml:"author>name"`
	Link     atomLink     `xml:"link"`
	Category atomCategory `xml:"category"`
	Content  string       `xml:"content"`
}

type atomCategory struct {
	Term  string `xml:"term,attr"`
	Label string `xml:"label,attr"`
}

// feed sends the newest notices as an Atom feed.
func (s *Site) feed(w http.ResponseWriter, r *http.Request, l language) {
	ctx, cancel := context.WithTimeout(r.Context(), patience)
	defer cancel()
	body, err := s.feedBody(ctx, l)
	if err != nil {
		s.refuse(w, r, l, err)
		return
	}
	w.Header().Set("Content-Type", "application/atom+xml; charset=utf-8")
	w.Header().Set("Cache-Control", "no-cache")
	w.Header().Set("ETag", fmt.Sprintf(`"%.8x"`, sha256.Sum256(body)))
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}

func (s *Site) feedBody(ctx context.Context, l language) ([]byte, error) {
	select {
	case s.making <- struct{}{}:
		defer func() { <-s.making }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	head, err := s.Client.Head(ctx)
	if err != nil {
		return nil, err
	}
	all, err := s.everyNotice(ctx)
	if err != nil {
		return nil, err
	}
	f := atomFeed{
		ID: nameUUID("notices of %s", head.Chain.ChainId), Title: l.T("全国碳市场公告", "Notices of the national carbon market"), Updated: atomTime(0),
		Links: []atomLink{{"self", "notices.atom"}, {"alternate", "notices"}},
	}
	if len(all) > 0 {
		f.Updated = atomTime(all[0].Published)
	}
	for _, n := range all[:min(len(all), noticesPerPage)] {
		v := l.noticeView(n)
		f.Entries = append(f.Entries, atomEntry{
			ID: nameUUID("notice %d of %x", n.Number, n.Transaction), Title: n.Content.Title, Updated: atomTime(n.Published), Author: v.By,
			Link: atomLink{"alternate", fmt.Sprintf("notices/%d", n.Number)}, Category: atomCategory{choice.Word(n.Content.Kind), v.Kind},
			Content: strings.Join(n.Content.Paragraphs, "\n\n"),
		})
	}
	body, err := xml.MarshalIndent(f, "", " ")
	return append([]byte(xml.Header), body...), err
}

func atomTime(at tx.Instant) string { return time.UnixMilli(int64(at)).UTC().Format(time.RFC3339) }

// nameUUID derives an identifier that is the same on every mirror of the site: a name-based UUID of version 8 (RFC 9562).
func nameUUID(format string, a ...any) string {
	b := sha256.Sum256(fmt.Appendf(nil, format, a...))
	b[6], b[8] = b[6]&0x0f|0x80, b[8]&0x3f|0x80
	return fmt.Sprintf("urn:uuid:%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:16])
}
