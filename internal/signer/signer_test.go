package signer

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/internal/signer/signertest"
	"carbonledger/tx"
)

func TestMain(m *testing.M) {
	signertest.Main()
	os.Exit(m.Run())
}

func open(t *testing.T, c Config, name string) (*Program, tx.PrivateKey) {
	t.Helper()
	p, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	key, err := p.Named(name)
	if err != nil {
		t.Fatal(err)
	}
	return p, key
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !done(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("still waiting until %s", what)
		}
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if !errors.Is(err, tx.ErrSigner) || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want a signer's error with %q", err, text)
	}
}

func TestOneProcessServesConcurrentCallers(t *testing.T) {
	fake := signertest.New(t, "a", "sm2")
	p, _ := open(t, Config{Command: fake.Command}, "a")
	var all sync.WaitGroup
	for i, name := range slices.Repeat([]string{"a", "sm2"}, 8) {
		all.Go(func() {
			key, err := p.Named(name)
			if err != nil {
				t.Error(err)
				return
			}
			message := bytes.Repeat([]byte{byte(i)}, 1+i*20_000)
			if signature, err := key.Sign(message); err != nil || !signertest.Key(name).Public().Verify(message, signature) {
				t.Errorf("%s: signature %x, error %v", name, signature, err)
			}
		})
	}
	if all.Wait(); len(fake.Starts()) != 1 {
		t.Errorf("the program ran as %v", fake.Starts())
	}
}

func TestFaultsAreReportedAndTheNextRequestStartsAgain(t *testing.T) {
	for fault, want := range map[string]string{
		signertest.Hang:    "did not answer within 50ms",
		signertest.Exit:    "exited unexpectedly (exit status 7)",
		signertest.Wrong:   "not valid for its key",
		signertest.Refuse:  "refused: the token was  [31mremoved",
		signertest.Chatter: `answered "Loading the driver..."`,
		signertest.Flood:   "a line of more than 1048576 bytes",
	} {
		for _, name := range []string{"a", "sm2"} {
			t.Run(fault+"/"+name, func(t *testing.T) {
				fake := signertest.New(t, name)
				p, key := open(t, Config{Command: fake.Command}, "")
				if fake.Set(t, fault); fault == signertest.Hang {
					p.config.Timeout = 50 * time.Millisecond
				}
				_, err := key.Sign([]byte("first"))
				wantError(t, err, want)
				fake.Set(t, signertest.Healthy)
				p.config.Timeout = defaultTimeout
				if _, err := key.Sign([]byte("second")); err != nil || len(fake.Starts()) != 2 {
					t.Errorf("error %v after the starts %v", err, fake.Starts())
				}
			})
		}
	}
}

func TestChoosingAKey(t *testing.T) {
	p, _ := open(t, Config{Command: signertest.New(t, "a", "b").Command}, "b")
	_, err := p.Named("")
	wantError(t, err, "has several keys (a, b)")
	_, err = p.Named("c")
	wantError(t, err, `has no key named "c": it has a, b`)
	_, err = p.Key(signertest.Key("c").Public())
	wantError(t, err, "does not have the key ed25519:")

	for command, want := range map[string]string{
		"/no/such/program":                   "could not be started",
		signertest.New(t).Command:            "has no Ed25519 or SM2 key",
		signertest.New(t, "a", "a").Command:  "used twice",
		signertest.New(t, "'a b'").Command:   "listed its keys incorrectly",
		signertest.New(t, "'a b c'").Command: "listed an invalid key as a",
	} {
		p, err := New(Config{Command: command})
		if err != nil {
			t.Fatal(err)
		}
		_, err = p.Named("")
		p.Close()
		wantError(t, err, want)
	}
}

func TestInterrupt(t *testing.T) {
	fake := signertest.New(t, "a")
	ctx, cancel := context.WithCancel(t.Context())
	_, key := open(t, Config{Command: fake.Command, Context: ctx, Timeout: time.Hour}, "")
	fake.Set(t, signertest.Hang)
	time.AfterFunc(20*time.Millisecond, cancel)
	_, err := key.Sign([]byte("x"))
	wantError(t, err, "interrupted")
}

func service(t *testing.T, fake *signertest.Signer, failures *atomic.Int32) (*Program, tx.PrivateKey) {
	return open(t, Config{Command: fake.Command, Service: &Service{
		Logger: slog.New(slog.DiscardHandler), Signed: func(time.Duration) {}, Failed: func() { failures.Add(1) },
	}}, "")
}

func TestServiceStaysDownUntilItSignsCorrectly(t *testing.T) {
	var failures atomic.Int32
	fake := signertest.New(t, "a")
	p, key := service(t, fake, &failures)
	fake.Set(t, signertest.Wrong)
	_, err := key.Sign([]byte("x"))
	wantError(t, err, "not valid")
	await(t, "two restarts", func() bool { return len(fake.Starts()) >= 3 })
	if _, err := key.Sign([]byte("x")); p.Up() || err == nil || failures.Load() != 1 {
		t.Fatalf("up %v, error %v, %d outages", p.Up(), err, failures.Load())
	}
	fake.Set(t, signertest.Healthy)
	await(t, "the signer is up", p.Up)
	if _, err := key.Sign([]byte("x")); err != nil {
		t.Fatal(err)
	}
}

func TestServiceRestartsAnIdleProgramButNotAfterAWrongPIN(t *testing.T) {
	var failures atomic.Int32
	fake := signertest.New(t, "a")
	p, key := service(t, fake, &failures)
	kill := func() {
		pid, _ := strconv.Atoi(fake.Starts()[len(fake.Starts())-1])
		if child, err := os.FindProcess(pid); err != nil || child.Kill() != nil {
			t.Fatalf("cannot kill %d: %v", pid, err)
		}
	}
	kill()
	await(t, "the restart", func() bool { return failures.Load() == 1 && p.Up() })

	fake.Set(t, signertest.WrongPIN)
	kill()
	await(t, "the outage", func() bool { return failures.Load() == 2 })
	p.work.Wait() // until no restart is pending
	if _, err := key.Sign([]byte("x")); err == nil || p.Up() || len(fake.Starts()) != 3 {
		t.Errorf("error %v, up %v, starts %v", err, p.Up(), fake.Starts())
	}
}

func TestCommandTriesAWrongPINOnce(t *testing.T) {
	fake := signertest.New(t, "a")
	fake.Set(t, signertest.WrongPIN)
	p, _ := New(Config{Command: fake.Command})
	defer p.Close()
	for range 3 {
		_, err := p.Keys()
		wantError(t, err, "gave up: the PIN is wrong")
	}
	if len(fake.Starts()) != 1 {
		t.Errorf("starts: %v", fake.Starts())
	}
}

func TestSplit(t *testing.T) {
	for command, want := range map[string][]string{
		`a  b`:                               {"a", "b"},
		`"C:\Program Files\s.exe" --t='a b'`: {`C:\Program Files\s.exe`, "--t=a b"},
		`a "" $HOME ;`:                       {"a", "", "$HOME", ";"},
		`a "b`:                               nil,
		` `:                                  nil,
	} {
		if got, err := split(command); !slices.Equal(got, want) || (err == nil) != (want != nil) {
			t.Errorf("%s: got %q, %v", command, got, err)
		}
	}
}
