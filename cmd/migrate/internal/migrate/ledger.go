// Package migrate carries a ledger of release f66bc66 into a new network.
//
// Only the old rules can execute the old history, so Export builds that release from git history, with two added
// files that print the audited state. Convert turns the state into a founding and an opening position, and
// Rehearse books them on a scratch ledger.
package migrate

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"carbonledger/internal/release"
	"carbonledger/tx"
)

// Ledger is the state of an old ledger. The messages of package tx that it uses have only gained fields since.
type Ledger struct {
	ChainID, GenesisHash       string
	ScriptClock, FreeTransfers bool
	ClosedDays                 []tx.Day
	Instruments                []Instrument
	Parameters                 []tx.ParameterValue

	Height       uint64
	Hash         string
	Time         tx.Instant
	OpenDay      tx.Day
	PagesMissing uint32
	Prepared     int // transactions that were never approved

	Parties                     []tx.Party
	Holdings                    []tx.Holding
	Receivables, YearEnds, CCER []Amount
	Money                       []tx.Money
	Pledges                     []tx.PledgeRecord
	Freezes                     []tx.FreezeRecord
	Batches                     []tx.Reduction
	Cancellations               []tx.Cancellation

	Verifications           []tx.Verification
	Allocations             []tx.Allocation
	Lots                    []tx.Lot
	Obligations             []tx.Obligation
	Years                   []Year
	Deductions, CarriedOver []Amount

	Sales            []tx.OpeningSales
	Bulletins        []tx.Bulletin
	MarketYears      []tx.YearTotals
	CumulativeTonnes tx.Tonnes
	CumulativeAmount tx.Fen
}

// Instrument is a vintage with its last close and all that was issued of it.
type Instrument struct {
	tx.Instrument
	Close  tx.Fen
	Issued tx.Tonnes
}

// Amount is tonnes of a party. For CCER, Instrument is the batch.
type Amount struct {
	Party, Instrument string
	Year              tx.Year
	Tonnes            tx.Tonnes
}

// Year is an obligation year. Closed is its deadline once it is closed.
type Year struct {
	Year       tx.Year
	Closed     tx.Day
	OwnVintage tx.Tonnes
}

var (
	//go:embed dump_state.go.txt
	dumpState []byte
	//go:embed dump_main.go.txt
	dumpMain []byte
)

// Export audits a copy of an old log under the old rules and returns the ledger at its end.
func Export(ctx context.Context, genesis, policy, log string) (_ *Ledger, err error) {
	dir, err := os.MkdirTemp("", "carbonledger-migrate-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := release.Checkout(ctx, release.Format3, dir); err != nil {
		return nil, err
	}
	program := filepath.Join(dir, "dump.exe")
	if err := errors.Join(
		os.WriteFile(filepath.Join(dir, "state", "dump.go"), dumpState, 0o600),
		os.Mkdir(filepath.Join(dir, "dump"), 0o700),
		os.WriteFile(filepath.Join(dir, "dump", "main.go"), dumpMain, 0o600),
	); err != nil {
		return nil, err
	}
	if err := release.Compile(ctx, dir, "./dump", program); err != nil {
		return nil, err
	}
	var stderr bytes.Buffer
	dump := exec.CommandContext(ctx, program, genesis, policy, log)
	// An interrupted audit removes its scratch ledger.
	dump.Stderr, dump.Cancel, dump.WaitDelay = &stderr, func() error { return dump.Process.Signal(os.Interrupt) }, time.Minute
	out, err := dump.Output()
	if err != nil {
		return nil, fmt.Errorf("release %s could not audit %s (%w): %s", release.Format3, log, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return Parse(out)
}

// Parse reads a ledger from JSON.
func Parse(content []byte) (*Ledger, error) {
	var l Ledger
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&l); err != nil {
		return nil, fmt.Errorf("not an exported ledger: %w", err)
	}
	if l.ChainID == "" || len(l.Parties) == 0 {
		return nil, errors.New("not an exported ledger: it has no chain id or no parties")
	}
	return &l, nil
}

// OpenBusiness lists what must be finished on the old network before its ledger can be migrated.
func (l *Ledger) OpenBusiness() (all []string) {
	if l.OpenDay != 0 {
		all = append(all, fmt.Sprintf("the trading day %s is open: close it", l.OpenDay))
	}
	if l.PagesMissing > 0 {
		all = append(all, fmt.Sprintf("%d pages of the opening position are missing: book them", l.PagesMissing))
	}
	for _, h := range l.Holdings {
		if waiting := h.Locked + h.Pending; waiting > 0 {
			all = append(all, fmt.Sprintf("%s t of %s of %s are in orders or applications: decide or withdraw them", waiting, h.Instrument, h.Party))
		}
	}
	for _, m := range l.Money {
		if m.Locked > 0 || m.Proceeds > 0 {
			all = append(all, fmt.Sprintf("money of %s is in orders or unsettled trades: close the day", m.Party))
		}
	}
	return all
}

// Unbooked lists CCER that were cancelled for the national offset but count for no obligation. The new rules
// have no way to book them.
func (l *Ledger) Unbooked() (all []string) {
	for _, c := range l.Cancellations {
		if c.Kind == tx.NationalOffset && c.Booked == 0 {
			all = append(all, fmt.Sprintf("cancellation %s of %s: %s t of CCER are cancelled but not booked as an offset", c.Cancellation, c.Owner, c.Tonnes))
		}
	}
	return all
}
