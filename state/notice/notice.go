// Package notice is the rule module of the notices that the ministry, the registry and the exchange publish.
package notice

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"carbonledger/state/internal/attachment"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Subject declares this package's rules and records to the engine.
var Subject = rule.Subject{Rules: rules, Records: records}

var rules = []*rule.Rule{
	{
		Operation: "PublishNotice", Chinese: "发布公告", English: "notice",
		Roles: []tx.Role{tx.Ministry, tx.Registry, tx.Exchange}, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:   wayout.Correct("PublishNotice").Note("but the replaced text stays readable", "但原文仍可查阅"),
		Effects:  effect.Unique,
		Audience: rule.Everybody,
		Says: "publish the {Kind} notice {Document}[ in place of {Replaces}]; it can never be removed\ntitle: {\"Title\"}" +
			"[\nbegan: {Began}][\nended: {Ended}]\ntext: {Paragraphs}{Files}",
		SaysChinese: "发布{Kind}公告{Document}[，取代{Replaces}]，发布后不可删除\n标题：{\"Title\"}" +
			"[\n开始时间：{Began}][\n结束时间：{Ended}]\n正文：{Paragraphs}",
		Fields: map[string]rule.Field{"Files": {Chinese: "附件", English: "Attachment"}},
		Command: rule.Command{
			Use: "notice --document {Document|document number of the notice} --kind {Kind} --title {Title|title, at most 256 bytes} " +
				"--text {Paragraphs|plain-text file with one paragraph on each line} [--began {Began|when the incident began}] " +
				"[--ended {Ended|when the incident ended; omit it while the incident lasts}] " +
				"[--replaces {Replaces|document number of your earlier notice that this one updates}] " +
				"[--file {Files|a public attachment; repeat it for up to 10}]",
			Short: "Publish a notice or an incident report (ministry, registry, exchange)",
			Long: `Publish a notice. It appears on the public site, in its Atom feed and on every desk, and can
never be removed. To update or correct a notice, publish another with --replaces.
The text has at most 100 paragraphs and 16,000 bytes. An incident report needs --began.`,
			Example: `--document REG-2026-7 --kind general --title "Surrender deadline" --text notice.txt --cosign registry-2.key`,
			By:      "registry", Heading: "Ministry",
		},
		Source: "design: public disclosure of rules and incidents (PFMI 23)",
		Promise: "Publishes a plain text under the next notice number. It may replace one earlier notice of the same publisher, which stays readable. " +
			"From version 3 on, it may name up to 10 public attachments.",
		Reasons: []tx.Reason{tx.BadDocument, tx.BadValue, tx.FileMissing},
		Run:     rule.By((*tx.Operation).GetPublishNotice, publish),
	},
}

const (
	rangeNotice byte = 0x78 + iota
	rangeCount
	rangeDocument
)

var records = []rule.Record{
	{Range: rangeNotice, Name: "notice", Key: "number", Message: rule.A[tx.Notice]},
	{Range: rangeCount, Name: "number of notices", Numbers: "notices"},
	{Range: rangeDocument, Name: "document number of a notice", Key: "publisher document", Numbers: "notice"},
}

const (
	maxParagraphs = 100
	maxTextBytes  = 16_000
)

func noticeKey(number uint32) []byte {
	return binary.BigEndian.AppendUint64([]byte{rangeNotice}, uint64(number))
}

func documentCell(x *rule.Tx, document string) *rule.Cell {
	return x.At(rule.KeyOf2(nil, rangeDocument, x.Asker.Id, document))
}

func publish(x *rule.Tx, o *tx.PublishNotice) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if problem := contentProblem(o, x.Facts.Time); problem != "" {
		return rule.About(tx.BadValue, problem)
	}
	if n := attachment.Check("attachments", o.Files...); n != nil {
		return n
	}
	document, count := documentCell(x, o.Document), x.At([]byte{rangeCount})
	if document.Exists() {
		return rule.About(tx.BadValue, fmt.Sprintf("document: notice %d has this number; use a new one", document.Number()))
	}
	id := x.Verified.ID()
	notice := tx.Notice{
		Number: uint32(count.Number()) + 1, Content: *o, Publisher: x.Asker.Id, Role: x.Asker.Role,
		Published: x.Facts.Time, Transaction: id[:],
	}
	if o.Replaces != "" {
		notice.Replaces = uint32(documentCell(x, o.Replaces).Number())
		c, earlier := rule.Read[tx.Notice](x, noticeKey(notice.Replaces))
		switch {
		case !c.Exists():
			return rule.About(tx.BadValue, "replaces: use the document number of one of your own notices")
		case earlier.ReplacedBy != 0:
			return rule.About(tx.BadValue, fmt.Sprintf("replaces: notice %d has replaced it; replace the newest notice", earlier.ReplacedBy))
		}
		earlier.ReplacedBy = notice.Number
		x.SetMessage(c, earlier)
	}
	x.SetNumber(count, int64(notice.Number))
	x.SetNumber(document, int64(notice.Number))
	x.SetMessage(x.At(noticeKey(notice.Number)), &notice)
	return nil
}

// contentProblem names the first field that is not valid and what it takes, or returns "".
func contentProblem(o *tx.PublishNotice, now tx.Instant) string {
	blank := func(s string) bool { return strings.Trim(s, " \u3000") == "" }
	size := 0
	for _, p := range o.Paragraphs {
		size += len(p)
	}
	switch incident := o.Kind == tx.IncidentNotice; {
	case o.Kind == tx.NoticeKindUnspecified:
		return "kind: use general, rule, trading or incident"
	case blank(o.Title):
		return "title: a notice needs one"
	case len(o.Paragraphs) == 0 || slices.ContainsFunc(o.Paragraphs, blank):
		return "text: a notice needs one, without empty paragraphs"
	case len(o.Paragraphs) > maxParagraphs || size > maxTextBytes:
		return fmt.Sprintf("text: at most %d paragraphs and %d bytes; split the notice", maxParagraphs, maxTextBytes)
	case !incident && (o.Began != 0 || o.Ended != 0):
		return "began, ended: only an incident has these times"
	case incident && (o.Began <= 0 || o.Began > now):
		return "began: an incident needs the time at which it began, not in the future"
	case o.Ended != 0 && (o.Ended < o.Began || o.Ended > now):
		return "ended: use a time from its beginning until now, or none while it lasts"
	}
	return ""
}
