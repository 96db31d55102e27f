//go:build unix

package signer

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"carbonledger/internal/signer/signertest"
)

func TestOutagesDifferFromMistakes(t *testing.T) {
	for script, outage := range map[string]bool{
		"echo error down": true, "exit 1": true, "kill -9 $$": true,
		`echo "error no module [configuration]"`: false, "echo fatal PIN": false, "exit 2": false, "/no/program": false, "echo hello": false,
	} {
		p, err := New(Config{Command: "sh -c '" + script + "'"})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Keys(); err == nil || errors.Is(err, ErrUnavailable) != outage {
			t.Errorf("%s: %v; want an outage: %v", script, err, outage)
		}
		p.Close()
	}
}

// TestSlowLoginOutlivesItsRequest: a program that postpones SIGTERM can still record that its PIN was accepted.
func TestSlowLoginOutlivesItsRequest(t *testing.T) {
	file := filepath.Join(t.TempDir(), "login")
	p, err := New(Config{
		Command: `sh -c 'trap "" TERM; read r; echo ok a $KEY; until [ -e "$FILE" ]; do sleep 0.05; done; rm "$FILE"'`,
		Env:     []string{"FILE=" + file, "KEY=" + signertest.Key("a").Public().String()},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	key, err := p.Named("a")
	if err != nil {
		t.Fatal(err)
	}
	p.config.Timeout = time.Millisecond
	if _, err := key.Sign([]byte("x")); !errors.Is(err, ErrUnavailable) {
		t.Fatalf("got %v, want a timeout", err)
	}
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	await(t, "the program finishes", func() bool {
		_, err := os.Stat(file)
		return err != nil
	})
}
