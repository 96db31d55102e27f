package warning

import (
	"math"
	"strings"
	"testing"
	"time"

	"carbonledger/tx"
)

func TestExpiry(t *testing.T) {
	const minute, day tx.Instant = 60_000, 86_400_000
	now := tx.Day(2026_11_02).Start()
	for _, c := range []struct {
		kind, stops string
		at          tx.Instant
		want        string
	}{
		{KindKeyExpiry, "work", 0, ""},
		{KindKeyExpiry, "work", math.MaxInt64, ""},
		{KindKeyExpiry, "work", now + 60*day + 1, ""},
		{KindKeyExpiry, "work", now + 60*day, "advisory: it expires"},
		{KindKeyExpiry, "work", now + 14*day + 1, "advisory: it expires"},
		{KindKeyExpiry, "work", now + 14*day, "critical: it expires"},
		{KindKeyExpiry, "work", now, "critical: it expires"},
		{KindKeyExpiry, "work", now - 1, "critical: it expired"},
		{KindKeyExpiry, "", now + day, "advisory: it expires"},
		{KindKeyExpiry, "", now - day, "advisory: it expired"},
	} {
		got := ""
		for _, w := range Expiry(now, End{Kind: c.kind, At: c.at, What: "it", Stops: c.stops}) {
			got = map[[2]bool]string{{true, false}: "critical: ", {false, true}: "advisory: "}[[2]bool{w.Critical, w.Advisory}] + w.Text
		}
		if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestCertificateThatIsNotValidYet(t *testing.T) {
	now := time.Now()
	end := CertificateEnd("a", now.Add(time.Hour), now.AddDate(1, 0, 0))
	if got := Expiry(tx.Instant(now.UnixMilli()), end); len(got) != 1 || !got[0].Critical || got[0].Advisory {
		t.Errorf("before its beginning: %+v", got)
	}
	if got := Expiry(end.From, end); got != nil {
		t.Errorf("at its beginning: %+v", got)
	}
}
