// Package position reads, checks and writes the position of a register: a directory with a table for each list of
// tx.OpeningPage, whose columns are that list's fields, and the tables instruments and register with the totals that
// the ministry signs.
package position

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"carbonledger/cli/internal/openingpages"
	"carbonledger/internal/userdir"
	"carbonledger/tx"
)

// Position of a register at the end of a day.
type Position struct {
	// Signed is what the registry and the ministry sign, without the pages' hashes.
	Signed tx.BringForward
	// Rows are those of all pages.
	Rows tx.OpeningPage
}

// list is one table of a position.
type list struct {
	name string
	rows reflect.Value // a slice that can be set
}

// tables are all that there can be, in the order in which their rows are booked.
func (p *Position) tables() []list {
	all := []list{{"instruments", reflect.ValueOf(&p.Signed.Instruments).Elem()}}
	lists := reflect.ValueOf(&p.Rows).Elem()
	for i := range lists.NumField() {
		if _, name, found := strings.Cut(lists.Type().Field(i).Tag.Get("protobuf"), "name="); found {
			name, _, _ = strings.Cut(name, ",")
			all = append(all, list{name, lists.Field(i)})
		}
	}
	return all
}

// Write writes the files into a directory that is empty or not there yet. They show what everybody
// has: only the owner may read them.
func (p *Position) Write(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("position: %w", err)
	}
	if there, err := userdir.Read(dir); err != nil || len(there) > 0 {
		return fmt.Errorf("position: %s is not empty: name a new directory", dir)
	}
	register := []tx.BringForward{p.Signed}
	for _, t := range append(p.tables(), list{"register", reflect.ValueOf(&register).Elem()}) {
		if t.rows.Len() == 0 {
			continue
		}
		var b bytes.Buffer
		if err := writeTable(&b, t.rows); err != nil {
			return fmt.Errorf("position: %s: %w", t.name, err)
		}
		if err := os.WriteFile(filepath.Join(dir, t.name+".csv"), b.Bytes(), 0o600); err != nil {
			return fmt.Errorf("position: %w", err)
		}
	}
	return nil
}

// Pages cuts the rows into pages, in their order: the same rows always make the same pages. Every protocol version
// accepts them. For a network founded with version 3 or later, the "opening" commands cut smaller ones.
func (p *Position) Pages() ([][]byte, error) { return openingpages.Cut(&p.Rows, 1) }

// Totals returns what the registry and the ministry sign: Signed, with the hashes of the pages.
func (p *Position) Totals(pages [][]byte) *tx.BringForward {
	signed := p.Signed
	signed.PageSha256 = nil
	for _, page := range pages {
		sum := sha256.Sum256(page)
		signed.PageSha256 = append(signed.PageSha256, sum[:])
	}
	return &signed
}
