package terminal

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/schollz/progressbar/v3"
)

func TestTimeLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var screen bytes.Buffer
		p := &Progress{bar: progressbar.NewOptions(1, progressbar.OptionSetWriter(&screen), progressbar.OptionClearOnFinish())}
		hash, audit := p.Step("hash"), p.Step("audit")
		for _, c := range []struct {
			set  func(done, all uint64)
			done uint64
			want string
		}{
			{hash, 0, "hash "},
			{hash, 50, "hash, about 3 min left"},
			{hash, 1000, ""},
			{audit, 900, "audit "}, // it is resumed, and follows a full bar
			{audit, 925, "audit, about 31 s left"},
		} {
			screen.Reset()
			c.set(c.done, 1000)
			if !strings.Contains(screen.String(), c.want) {
				t.Errorf("at %d the bar is %q, want %q", c.done, screen.String(), c.want)
			}
			time.Sleep(10 * time.Second)
		}
	})
}
