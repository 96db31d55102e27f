package api

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/node/readlog"
	"carbonledger/state"
	"carbonledger/tx"
)

// PracticeNetwork is a server with a ledger in memory, for the examples.
type PracticeNetwork struct {
	Addresses []string
	Genesis   tx.Founding
	Stop      func()
}

// Keys returns the keys of a party's persons.
func (PracticeNetwork) Keys(party string) []tx.PrivateKey { return keysOf(party) }

// StartPracticeNetwork serves a ledger with the institutions and the entities e00 to e02.
func StartPracticeNetwork() PracticeNetwork {
	check := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	f := founding(3)
	dir, err := os.MkdirTemp("", "carbonledger-example-")
	check(err)
	s := &solo{grown: make(chan struct{}), status: StatusResponse{Node: "n1", Serving: true}}
	s.ledger, err = state.Open("ledger", f, tx.NewVerifier(f.Hash), state.Options{FS: vfs.NewMem()})
	check(err)
	s.reads, err = readlog.Open(readlog.Config{Dir: dir, Now: s.clock, Logger: slog.New(slog.DiscardHandler)})
	check(err)
	server, err := NewServer(Config{Listen: "127.0.0.1:0"}, s)
	check(err)
	server.SetProblem("")
	served := make(chan error, 1)
	go func() { served <- server.Serve() }()
	return PracticeNetwork{Addresses: []string{server.Address()}, Genesis: f, Stop: func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		check(errors.Join(server.Shutdown(ctx), <-served, s.reads.Close(), s.ledger.Close(), os.RemoveAll(dir)))
	}}
}
