package worstcase

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"carbonledger/internal/driver"
	"carbonledger/state"
	"carbonledger/tx"
)

// Builder builds the states of cases. It keeps each stage until Close.
type Builder struct {
	// Dir holds the ledgers.
	Dir     string
	Options state.Options
	// Network is optional. With it, a Builder builds only one case.
	Network Network
	stages  map[*Stage]*World
	ledgers int
}

// Trial is a case's state and input. Close it after use.
type Trial struct {
	*World
	Input
	// all are the instances that fit one transaction by their size.
	all []tx.Operation
}

// Build builds a case.
func (b *Builder) Build(c *Case) (t *Trial, err error) {
	defer catch(&err)
	w := b.stage(c.On).fork()
	defer func() {
		if t == nil {
			_ = w.Close() // the failure says more
		}
	}()
	return w.trial(c), nil
}

func (w *World) trial(c *Case) *Trial {
	t := &Trial{World: w, Input: c.Build(w)}
	for bytes := 0; len(t.all) < min(t.Count, tx.MaxOperations-1) && bytes < tx.MaxTransactionBytes; {
		o := driver.Operation(t.Nth(len(t.all)))
		t.all, bytes = append(t.all, o), bytes+o.Size()
	}
	t.all = w.fitting(t.By, t.all, tx.MaxTransactionBytes)
	if t.Alone {
		t.all = t.all[:1]
	}
	return t
}

// genesisOnly stands for a nil stage.
var genesisOnly = new(Stage)

func (b *Builder) stage(s *Stage) *World {
	if s == nil {
		s = genesisOnly
	}
	if w := b.stages[s]; w != nil {
		return w
	}
	var w *World
	if s.On != nil {
		w = b.stage(s.On).fork()
	} else {
		f := Founding()
		if s.Found != nil {
			s.Found(&f)
		}
		w = b.found(f)
	}
	if s.Build != nil {
		s.Build(w)
	}
	if b.stages == nil {
		b.stages = map[*Stage]*World{}
	}
	b.stages[s] = w
	return w
}

func (b *Builder) found(f tx.Founding) *World {
	if b.Network != nil {
		var err error
		f, err = b.Network.Found(f)
		check(err)
	}
	w := &World{Signer: driver.NewSigner(f, firstKeys, check), builder: b, dir: b.newDir()}
	w.open()
	return w
}

func (b *Builder) newDir() string {
	b.ledgers++
	return filepath.Join(b.Dir, name("ledger", b.ledgers))
}

// Close closes the stages.
func (b *Builder) Close() (err error) {
	for _, w := range b.stages {
		err = errors.Join(err, w.Close())
	}
	b.stages = nil
	return err
}

func (w *World) open() {
	var err error
	w.Ledger, err = state.Open(w.dir, w.Founding, tx.NewVerifier(w.Founding.Hash), w.builder.Options)
	check(err)
}

// fork opens a copy of the ledger, whose caches are empty.
func (w *World) fork() *World {
	c := *w
	c.dir, c.Keyring = w.builder.newDir(), maps.Clone(w.Keyring)
	check(w.Ledger.Checkpoint(c.dir))
	c.open()
	return &c
}

// Close closes the ledger and removes it.
func (w *World) Close() error {
	remove := os.RemoveAll
	if fs := w.builder.Options.FS; fs != nil {
		remove = fs.RemoveAll
	}
	if err := errors.Join(w.Ledger.Close(), remove(w.dir)); err != nil {
		return fmt.Errorf("close the ledger in %s: %w", w.dir, err)
	}
	return nil
}

// refused is an operation that every party may send, and that the ledger refuses at little cost.
var refused = driver.Operation(&tx.WithdrawPrepared{Prepared: make([]byte, len(tx.ID{}))})

// send executes a transaction of the case's signers.
func (t *Trial) send(w *World, ops ...tx.Operation) tx.Receipt {
	return w.apply(w.sign(t.By, ops), t.Refounding)
}

// fill executes the largest transaction of instances that the ledger accepts, and returns how many it has.
func (t *Trial) fill(w *World) (int, tx.Receipt) {
	for ops := t.all; ; {
		r := t.send(w, ops...)
		if r.Reason != tx.WorkLimit || len(ops) == 1 {
			check(refusal(&r, ops))
			return len(ops), r
		}
		ops = ops[:fewer(&r, len(ops))]
	}
}
