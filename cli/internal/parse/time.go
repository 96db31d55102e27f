package parse

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

var (
	clockTime  = regexp.MustCompile(`^(\d{1,2})(?::(\d\d)(?::(\d\d))?|[时点](?:(\d{1,2})(?:分(?:(\d{1,2})秒)?)?)?)$`)
	dayAndTime = regexp.MustCompile(`^(.+?(?:[日号]|\d[ T])) *(\d{1,2}[:时点].*)$`)
	beijing    = regexp.MustCompile(` *\((?:北京时间|Beijing(?: time)?)\)$`)
)

// clock reads a time of the 24-hour clock, up to 24:00.
func clock(s string) (since time.Duration, ok bool) {
	parts := clockTime.FindStringSubmatch(s)
	if parts == nil {
		return 0, false
	}
	for _, digits := range []string{parts[1], parts[2] + parts[4], parts[3] + parts[5]} {
		n, _ := strconv.Atoi(digits) // an absent part is 0
		if n > 59 {
			return 0, false
		}
		since = since*60 + time.Duration(n)*time.Second
	}
	return since, since <= 24*time.Hour
}

// Minute reads a time of day such as 09:30, 9:30:00 or 9点30分.
func Minute(s string) (tx.Minute, error) {
	since, ok := clock(beijing.ReplaceAllString(Fold(s), ""))
	if !ok || since%time.Minute != 0 {
		return 0, bilingual.Errorf("%s不是有效时刻，请按09:30的格式填写", "%s is not a time of day in the form 09:30", Quote(s))
	}
	return tx.Minute(since / time.Minute), nil
}

// Instant reads a Day, which a time may follow. It is Beijing time, unless it has a zone as in RFC 3339.
func Instant(s string) (tx.Instant, error) {
	text := Fold(s)
	if t, err := time.Parse(time.RFC3339, strings.Replace(text, " ", "T", 1)); err == nil && t.UnixMilli() > 0 {
		return tx.Instant(t.UnixMilli()), nil
	}
	text, at := beijing.ReplaceAllString(text, ""), "0:00"
	if parts := dayAndTime.FindStringSubmatch(text); parts != nil {
		text, at = strings.TrimSuffix(parts[1], "T"), parts[2]
	}
	day, err := Day(text)
	since, ok := clock(at)
	if err != nil || !ok {
		return 0, bilingual.Errorf("%s不是有效时间，请按2024-01-02 09:30的格式填写",
			"%s is not a valid time: use a form such as 2024-01-02 09:30", Quote(s))
	}
	return day.Start() + tx.Instant(since.Milliseconds()), nil
}
