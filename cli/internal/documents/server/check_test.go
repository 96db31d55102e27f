package server

import (
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"testing"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/node/api"
	"carbonledger/node/api/filedata"
	"carbonledger/tx"
)

// BenchmarkCheck checks files of 1 kB in two directories, 500 for each firm.
func BenchmarkCheck(b *testing.B) {
	for _, files := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint(files), func(b *testing.B) {
			s := filledServer(b, files)
			check := func() {
				r := newReport(func(documents.CheckEvent) {}, error.Error)
				if s.check(b.Context(), scope{}, r); r.summary.Results[documents.Intact] != files || len(r.summary.Errors) > 0 {
					b.Fatal(r.summary)
				}
			}
			check() // this one also enters the uploads in the catalog
			for b.Loop() {
				check()
			}
		})
	}
}

// filledServer has no validator: its catalog is filled directly.
func filledServer(b *testing.B, files int) *Server {
	must := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	stores := []store.Backend{store.Directory(b.TempDir()), store.Directory(b.TempDir())}
	s, err := New(b.Context(), Config{
		Data: b.TempDir(), Stores: stores, Ledger: api.ClientConfig{Addresses: []string{silent.Addr().String()}}, Logger: slog.New(slog.DiscardHandler),
	})
	must(err)
	b.Cleanup(func() { must(s.Close()); must(silent.Close()) })
	s.sweeping.Lock()
	defer s.sweeping.Unlock()
	for i := range files {
		firm, content := fmt.Sprint("firm-", i/500), fmt.Appendf(nil, "%1000d", i)
		sum := sha256.Sum256(content)
		for _, backend := range stores {
			dir := filepath.Join(backend.Name(), keyOf(firm))
			must(os.MkdirAll(dir, 0o700))
			must(os.WriteFile(filepath.Join(dir, fmt.Sprintf("%x", sum)), content, 0o600))
		}
		plan := &tx.Operation_FilePlan{FilePlan: &tx.FilePlan{Year: 2025, File: tx.FileDigest{Name: "plan.pdf", Sha256: sum[:], Length: 1000}}}
		operations := []filedata.FileOperation{{Sender: firm, Operation: tx.Operation{Operation: plan}}}
		must(s.catalog.Append(&filedata.ScanFilesResponse{Next: uint64(i + 1), Operations: operations}))
	}
	return s
}
