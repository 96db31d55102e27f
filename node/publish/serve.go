package publish

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"carbonledger/internal/checkpointhttp"
	"carbonledger/internal/doublesign"
	"carbonledger/internal/voterchain"
	"carbonledger/node/remote"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/limited"
	"carbonledger/tx/proof"
)

// Handler serves the log as c2sp.org/tlog-tiles says: the newest checkpoint and
// the hash tiles to everybody, the entries, which are confidential, to whom open lets read
// them by an Authorization header. What no published checkpoint covers does not exist.
func (p *Publisher) Handler(open func(ctx context.Context, authorization string) (refused string, err error)) http.Handler {
	mux := http.NewServeMux()
	named := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(remote.ValidatorHeader, p.c.Name)
		mux.ServeHTTP(w, r)
	})
	mux.HandleFunc("GET /"+proof.CheckpointPath, func(w http.ResponseWriter, r *http.Request) {
		c, signed := p.Newest()
		if signed == nil {
			http.Error(w, "no checkpoint is published yet", http.StatusNotFound)
			return
		}
		w.Header().Add("Vary", voterchain.Header)
		if k, ok := p.c.Keeper.(recoveryKeeper); ok && r.Header.Get(voterchain.Header) == voterchain.ReadsAll {
			signed = k.Attested(c.Size).Attach(signed) // so that a copy alone can prove a recovery
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		w.Header().Set("Cache-Control", "no-cache")
		checkpointhttp.Write(w, r, signed)
	})
	mux.HandleFunc("GET /checkpoints/{day}", p.serveKept)
	mux.HandleFunc("GET /"+doublesign.Path, p.serveDoubleSigning)
	mux.HandleFunc("GET /tile/", func(w http.ResponseWriter, r *http.Request) {
		t, ok := proof.ParseTile(strings.TrimPrefix(r.URL.Path, "/"))
		c := p.latest()
		if !ok || !within(t, c.Size) {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		if t.Entries {
			refused, err := open(r.Context(), r.Header.Get("Authorization"))
			if err != nil {
				p.c.Logger.Error("publish: cannot serve entries", "error", err)
				w.Header().Set("Cache-Control", "no-store")
				http.Error(w, "this node can show no entries now: ask another one", http.StatusServiceUnavailable)
				return
			}
			if refused != "" {
				w.Header().Set("WWW-Authenticate", `Bearer realm="entries of the log"`)
				w.Header().Set("Cache-Control", "no-store")
				http.Error(w, refused, http.StatusUnauthorized)
				return
			}
			w.Header().Set("Cache-Control", "private, max-age=31536000, immutable")
		}
		b, err := p.tile(t)
		var elsewhere *state.ErrArchived
		if errors.As(err, &elsewhere) && strings.HasPrefix(elsewhere.URL, "http") {
			// Whoever may read it here asks there with the own right.
			w.Header().Set("Cache-Control", "no-store")
			http.Redirect(w, r, strings.TrimRight(elsewhere.URL, "/")+"/"+t.Path(), http.StatusTemporaryRedirect)
			return
		}
		if elsewhere != nil { // in a bucket, to which the node alone has keys
			b, err = p.handOn(r.Context(), elsewhere.URL, t)
		}
		if t.Width < proof.TileWidth && errors.Is(err, fs.ErrNotExist) { // the full one is there
			w.Header().Set("Cache-Control", "no-store")
			http.NotFound(w, r)
			return
		}
		if err != nil {
			p.c.Logger.Error("publish: request failed", "path", t.Path(), "error", err)
			w.Header().Set("Cache-Control", "no-store")
			http.Error(w, "this node cannot read it: ask another one", http.StatusInternalServerError)
			return
		}
		w.Header().Set("Content-Type", "application/octet-stream")
		w.Header().Set("Content-Length", strconv.Itoa(len(b)))
		_, _ = w.Write(b)
	})
	return named
}

// serveDoubleSigning lists the readable proofs of double signing in the evidence directory.
func (p *Publisher) serveDoubleSigning(w http.ResponseWriter, _ *http.Request) {
	names, _ := fs.Glob(os.DirFS(p.c.Evidence), doublesign.FilePattern) // it fails only for a malformed pattern
	all := []doublesign.Proof{}
	for _, name := range names[:min(len(names), doublesign.MaxProofs)] {
		if text, err := limited.ReadFile(filepath.Join(p.c.Evidence, name), doublesign.MaxBytes); err == nil {
			proofs, _ := doublesign.Parse(text)
			all = append(all, proofs...)
		}
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-cache")
	_ = json.NewEncoder(w).Encode(all[:min(len(all), doublesign.MaxProofs)])
}

// serveKept shows the checkpoint that was kept for a business day.
func (p *Publisher) serveKept(w http.ResponseWriter, r *http.Request) {
	day, err := tx.ParseDay(r.PathValue("day"))
	if err != nil {
		http.NotFound(w, r)
		return
	}
	v, err := p.c.Ledger().LogView()
	if err != nil {
		http.Error(w, "this node cannot read it now: ask another one", http.StatusInternalServerError)
		return
	}
	signed, err := v.KeptCheckpoint(day)
	if err := errors.Join(err, v.Close()); err != nil {
		p.c.Logger.Error("publish: request failed", "path", r.URL.Path, "error", err)
		http.Error(w, "this node cannot read it: ask another one", http.StatusInternalServerError)
		return
	}
	if signed == nil {
		http.Error(w, "this node kept no checkpoint of that day: another one may have", http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	chained := p.withChain(signed)
	if len(chained) > len(signed) { // the chain can still gain signatures
		w.Header().Set("Cache-Control", "no-cache")
	}
	checkpointhttp.Write(w, r, chained)
}

// within says whether a log of this size has the tile.
func within(t proof.Tile, size uint64) bool {
	n := size >> (t.Level * proof.TileHeight)
	return t.Level < 8 && t.Index <= n/proof.TileWidth && t.Index*proof.TileWidth+uint64(t.Width) <= n
}

// handOn reads a bundle from an archive, and gives none that differs from the log here.
func (p *Publisher) handOn(ctx context.Context, archive string, t proof.Tile) ([]byte, error) {
	b, err := p.c.ReadArchive(ctx, archive, t.Path())
	if err != nil {
		return nil, err
	}
	if err := sameBundle(p.c.Ledger(), t, b); err != nil {
		return nil, fmt.Errorf("%s/%s: %w", archive, t.Path(), err)
	}
	return b, nil
}

func (p *Publisher) tile(t proof.Tile) ([]byte, error) {
	v, err := p.c.Ledger().LogView()
	if err != nil {
		return nil, err
	}
	b, err := v.Tile(t)
	return b, errors.Join(err, v.Close())
}
