// Package signer signs with keys that another program holds. The program runs once and answers requests on its standard
// input and output; docs/reference/signers.md specifies the protocol.
//
// The program is not trusted to work. Every request has a deadline and every signature is verified. After any failure
// the process is stopped, so that a late answer is never taken for the answer to the next request.
package signer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/tx"
)

// Config says how to run a signer.
type Config struct {
	// Command is the program and its arguments, separated by spaces. Quotes keep spaces; no shell is involved.
	Command string
	// Env has variables, as NAME=VALUE, that the program gets in addition to those of this process.
	Env []string
	// Timeout bounds one signature. The default is a minute, since a person may have to touch a token.
	Timeout time.Duration
	// Context, if not nil, interrupts requests when it ends.
	Context context.Context
	// Stderr receives the program's standard error, unless Service is set.
	Stderr io.Writer
	// Service is nil for a command, which starts a failed program again at its next request.
	Service *Service
}

// Service configures a signer for callers that must not wait. After a failure, requests fail at once, while the program
// is restarted in the background until it signs correctly with every key in use.
type Service struct {
	// Logger receives failures, recoveries and the program's standard error.
	Logger *slog.Logger
	// Signed and Failed count signatures and outages.
	Signed func(took time.Duration)
	Failed func()
}

// Key is a key that the program offers.
type Key struct {
	Name   string
	Public tx.PublicKey
}

// Program is a signer. Its methods are safe for concurrent use, and its errors match tx.ErrSigner.
type Program struct {
	config Config
	args   []string
	ctx    context.Context
	cancel context.CancelFunc
	work   sync.WaitGroup

	// outage is the cause while a service is being restarted.
	outage atomic.Pointer[error]

	// mu is held for a whole request.
	mu      sync.Mutex
	process *process
	inUse   []tx.PublicKey
	// fatal is the program's request not to be started again, for example because another wrong PIN would lock the token.
	fatal error
}

const (
	defaultTimeout = time.Minute
	// A service waits between restarts, twice as long each time.
	firstPause, longestPause = 100 * time.Millisecond, 5 * time.Second
	// serviceStartTimeout is the least time that a service's program gets to connect to its device and log in.
	serviceStartTimeout = 30 * time.Second
)

// probe is signed to test a key. No verifier accepts a message with this tag.
var probe = []byte("carbonledger/probe/v1\x00")

// New checks the configuration. The program starts at the first request.
func New(c Config) (*Program, error) {
	args, err := split(c.Command)
	if err != nil {
		return nil, fmt.Errorf("--signer: %w", err)
	}
	if c.Timeout < 0 {
		return nil, fmt.Errorf("--signer-timeout %s: give a positive duration, such as 5s", c.Timeout)
	}
	c.Timeout = cmp.Or(c.Timeout, defaultTimeout)
	p := &Program{config: c, args: args}
	p.ctx, p.cancel = context.WithCancel(cmp.Or(c.Context, context.Background()))
	return p, nil
}

// Close stops the program.
func (p *Program) Close() {
	p.cancel()
	p.mu.Lock()
	if p.process != nil {
		p.process.hangUp()
		p.stop(nil)
	}
	p.mu.Unlock()
	p.work.Wait()
}

// Up is false while a service is being restarted.
func (p *Program) Up() bool { return p.outage.Load() == nil }

// Keys lists the program's keys.
func (p *Program) Keys() ([]Key, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.start(); err != nil {
		return nil, p.describe(err)
	}
	return slices.Clone(p.process.keys), nil
}

// Named returns the key with this name. An empty name stands for the program's only key.
func (p *Program) Named(name string) (tx.PrivateKey, error) {
	keys, err := p.Keys()
	if err != nil {
		return tx.PrivateKey{}, err
	}
	var names []string
	for _, k := range keys {
		if k.Name == name || name == "" && len(keys) == 1 {
			return p.Key(k.Public)
		}
		names = append(names, k.Name)
	}
	switch {
	case len(keys) == 0:
		err = errors.New("has no Ed25519 or SM2 key")
	case name == "":
		err = fmt.Errorf("has several keys (%s): choose one with --key signer:NAME", strings.Join(names, ", "))
	default:
		err = fmt.Errorf("has no key named %q: it has %s", name, strings.Join(names, ", "))
	}
	return tx.PrivateKey{}, p.describe(err)
}

// Key returns the key with this public half. A service tests it with a signature.
func (p *Program) Key(public tx.PublicKey) (tx.PrivateKey, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	err := p.start()
	if err == nil {
		_, err = p.process.nameOf(public)
	}
	if err == nil && p.config.Service != nil {
		_, err = p.process.sign(p.ctx, public, probe, p.startTimeout())
	}
	if err != nil {
		p.stop(err)
		return tx.PrivateKey{}, p.describe(err)
	}
	p.inUse = append(p.inUse, public)
	return tx.NewExternalKey(public, func(message []byte) ([]byte, error) { return p.sign(public, message) })
}

func (p *Program) sign(public tx.PublicKey, message []byte) ([]byte, error) {
	if err := p.outage.Load(); err != nil {
		return nil, *err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.outage.Load(); err != nil { // the request before this one failed
		return nil, *err
	}
	if err := p.start(); err != nil {
		return nil, p.describe(err)
	}
	began := time.Now()
	signature, err := p.process.sign(p.ctx, public, message, p.config.Timeout)
	if err != nil {
		p.fail(err)
		return nil, p.describe(err)
	}
	if s := p.config.Service; s != nil {
		s.Signed(time.Since(began))
	}
	return signature, nil
}

func (p *Program) describe(err error) error {
	return fmt.Errorf("%w: %s %w", tx.ErrSigner, filepath.Base(p.args[0]), err)
}

// startTimeout leaves a person time to type a PIN, however short signatures must be.
func (p *Program) startTimeout() time.Duration {
	if p.config.Service != nil {
		return max(p.config.Timeout, serviceStartTimeout)
	}
	return p.config.Timeout
}

// start makes sure that the program runs. The caller holds mu.
func (p *Program) start() (err error) {
	if p.process != nil && (p.config.Service != nil || !p.process.exited()) {
		return nil
	}
	p.stop(nil)
	if p.fatal != nil {
		return p.fatal
	}
	started, err := p.launch()
	if err != nil {
		p.stop(err)
		return err
	}
	p.adopt(started)
	return nil
}

// launch starts a process and reads its keys.
func (p *Program) launch() (*process, error) {
	if p.ctx.Err() != nil {
		return nil, errInterrupted
	}
	stderr := p.config.Stderr
	if s := p.config.Service; s != nil {
		stderr = logWriter{s.Logger}
	} else if _, isFile := stderr.(*os.File); !isFile && stderr != nil {
		// Hide any ReadFrom method, which would occupy the writer for as long as the program runs.
		stderr = struct{ io.Writer }{stderr}
	}
	started, err := startProcess(p.args, p.config.Env, stderr, p.config.Service != nil)
	if err != nil {
		return nil, err
	}
	if err := started.listKeys(p.ctx, p.startTimeout()); err != nil {
		p.discard(started)
		return nil, err
	}
	return started, nil
}

// adopt makes a process the current one. A service notices its exit without waiting for a request. The caller holds mu.
func (p *Program) adopt(started *process) {
	p.process = started
	if p.config.Service == nil {
		return
	}
	p.work.Go(func() {
		<-started.done
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.process == started {
			p.fail(started.exitError())
		}
	})
}

// stop ends the current process, if there is one. The caller holds mu.
func (p *Program) stop(cause error) {
	if p.process != nil {
		p.discard(p.process)
		p.process = nil
	}
	if errors.Is(cause, ErrFatal) {
		p.fatal = cause
	}
}

// discard ends a process. It waits only briefly, for devices that admit one process at a time.
func (p *Program) discard(old *process) {
	p.work.Go(func() { old.end(p.ctx) })
	old.awaitExit(exitTime / 4)
}

// fail stops the process and begins a service's outage. The caller holds mu.
func (p *Program) fail(cause error) {
	s := p.config.Service
	if s == nil || p.ctx.Err() != nil {
		p.stop(cause)
		return
	}
	err := p.describe(cause)
	p.outage.Store(&err)
	s.Failed()
	s.Logger.Error("signer failed: this node cannot sign until it works again", "error", err)
	p.stop(cause)
	keys := slices.Clone(p.inUse)
	p.work.Go(func() { p.restart(keys, cause) })
}

// restart ends an outage once a new process has signed with every key.
func (p *Program) restart(keys []tx.PublicKey, last error) {
	log := p.config.Service.Logger
	for pause := firstPause; !errors.Is(last, ErrFatal); pause = min(2*pause, longestPause) {
		select {
		case <-p.ctx.Done():
			return
		case <-time.After(pause):
		}
		err := p.relaunch(keys)
		if err == nil {
			log.Info("signer works again")
			return
		}
		if err.Error() != last.Error() && p.ctx.Err() == nil {
			log.Error("signer still fails", "error", p.describe(err))
		}
		last = err
	}
	log.Error("signer is not restarted: correct the cause, then restart this node")
}

func (p *Program) relaunch(keys []tx.PublicKey) error {
	started, err := p.launch()
	if err != nil {
		return err
	}
	for _, key := range keys {
		if _, err := started.sign(p.ctx, key, probe, p.config.Timeout); err != nil {
			p.discard(started)
			return err
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() != nil {
		p.discard(started)
		return errInterrupted
	}
	p.adopt(started)
	p.outage.Store(nil)
	return nil
}

// logWriter logs what a service's program writes to standard error.
type logWriter struct{ log *slog.Logger }

func (w logWriter) Write(b []byte) (int, error) {
	w.log.Warn("signer output", "text", printable(strings.TrimSpace(string(b))))
	return len(b), nil
}
