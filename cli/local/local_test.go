//go:build unix

package local

import (
	"path/filepath"
	"strings"
	"testing"
)

// TestTail: a crash is shown from its cause on, and is not blamed on the next start.
func TestTail(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	for _, test := range []struct{ script, want string }{
		{`echo "panic: the cause"; seq -f "goroutine %g [select]:" 1000`, "panic: the cause"},
		{`echo "the port is in use"`, "the port is in use"},
	} {
		p, err := Start("child", "sh", []string{"-c", test.script}, nil, log)
		if err != nil {
			t.Fatal(err)
		}
		if err := p.Err(); err != nil || !strings.Contains(p.Tail(), test.want) {
			t.Errorf("want %q (%v):\n%s", test.want, err, p.Tail())
		}
	}
}
