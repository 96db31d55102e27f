package form

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/vault"
	"carbonledger/tx"
)

// Limits of a Store. A form's files beyond them last only as long as the Cache has them.
const (
	maxSavedForms = 200
	maxSavedFiles = 1000
	maxSavedBytes = 256 << 20
	// unlistedLifetime is how long a returned request can still be edited and sent again.
	unlistedLifetime = 14 * 24 * time.Hour
)

// Saved is the unsigned input of a form. The screens call it a draft.
type Saved struct {
	// Revision changes with each save, and Page identifies the page that made it.
	ID, Revision, Page string
	// Address is the form's path and query below the language.
	Address string
	// Title is empty if nothing was typed. Signed forms are kept under the ID of their Request, which may be returned.
	Title, Request string
	Signed         bool
	// Defaults are the values with which the form was opened, as a query.
	Defaults string
	Time     time.Time
	// Day is the ledger's day at that time, or 0 if it is not known.
	Day     tx.Day `json:",omitempty"`
	Values  url.Values
	Files   map[string][]Upload
	Damaged bool `json:"-"`
}

// Listed reports whether a form is offered as a draft. Any other is restored only by a link with its ID.
func (s *Saved) Listed() bool { return s.Title != "" && !s.Signed || s.Damaged }

// Token returns what a page that shows this revision sends with its saves. A new page has no name yet.
func (s *Saved) Token(pageName string) string {
	return cmp.Or(pageName, rand.Text()) + "." + s.ID + "." + s.Revision
}

// Store keeps one person's forms in a vault, each in a folder with its files. It is not safe for concurrent use.
type Store struct {
	Vault *vault.Vault
	Cache *Cache
}

// formEntry names the encoded form in its folder. The files are named by their SHA-256.
const formEntry = "form"

// Get returns a form. Its ID is empty if there is none.
func (s Store) Get(id string) (saved Saved) {
	var encoded bytes.Buffer
	err := s.Vault.Read(id, formEntry, &encoded)
	if errors.Is(err, fs.ErrNotExist) {
		return Saved{}
	}
	if err != nil || json.Unmarshal(encoded.Bytes(), &saved) != nil {
		return Saved{ID: id, Damaged: true}
	}
	return saved
}

// All returns the forms, the newest first.
func (s Store) All() (all []Saved, _ error) {
	ids, err := s.Vault.Folders()
	for _, id := range ids {
		saved := s.Get(id)
		saved.ID = id // so that prune removes what an interrupted first save has left
		all = append(all, saved)
	}
	slices.SortFunc(all, func(a, b Saved) int { return b.Time.Compare(a.Time) })
	return all, err
}

// Of returns the form that the page with a token saves to. If another page has changed that form meanwhile, this one
// gets a new form, so that two tabs never overwrite each other.
func (s Store) Of(token string) Saved {
	own, shown, _ := strings.Cut(cmp.Or(token, rand.Text()), ".")
	id, revision, _ := strings.Cut(shown, ".")
	saved := s.Get(id)
	if saved.Page != own && (revision == "" || saved.Revision != revision) {
		saved = Saved{ID: rand.Text()}
	}
	saved.Page = own
	return saved
}

// Changed reports whether a form has a later revision than a token's.
func (s Store) Changed(token string) bool {
	_, shown, _ := strings.Cut(token, ".")
	id, revision, _ := strings.Cut(shown, ".")
	return cmp.Or(s.Get(id).Revision, revision) != revision
}

// Save stores an input as a form's new revision, without private keys. If its Files are nil, the form keeps its own.
func (s Store) Save(saved *Saved, in *Input) error {
	if saved.Revision == "" {
		if in.Files == nil {
			return errors.New("a new draft needs its files")
		}
		if err := s.prune(); err != nil {
			return err
		}
	}
	saved.Revision, saved.Time, saved.Values = rand.Text(), time.Now(), maps.Clone(in.Values)
	saved.Values.Del(page.ListButton)
	saved.Values.Del(page.RedisplayButton)
	if in.Files == nil {
		return s.Write(saved)
	}
	s.Cache.Put(in)
	saved.Files = in.cacheable()
	entries, err := s.writeFiles(saved, in.Spool)
	if err != nil {
		return err
	}
	if err := s.Write(saved); err != nil {
		return err
	}
	return s.Vault.Retain(saved.ID, append(entries, formEntry))
}

// Write stores a form as it is.
func (s Store) Write(saved *Saved) error {
	encoded, err := json.Marshal(saved)
	if err != nil {
		return err
	}
	return s.Vault.Write(saved.ID, formEntry, bytes.NewReader(encoded))
}

// writeFiles stores the contents that the vault lacks, and returns the entries that the form needs.
func (s Store) writeFiles(saved *Saved, spool *Spool) (entries []string, err error) {
	room := int64(maxSavedBytes)
	for _, field := range slices.Sorted(maps.Keys(saved.Files)) {
		for _, f := range saved.Files[field] {
			if f.Length == 0 || f.Length > room || len(entries) == maxSavedFiles || f.Content == nil && spool == nil {
				continue
			}
			sum := hex.EncodeToString(f.Sha256)
			entries, room = append(entries, sum), room-f.Length
			if s.Vault.Has(saved.ID, sum) {
				continue
			}
			content := io.Reader(bytes.NewReader(f.Content))
			if f.Content == nil {
				content = spool.Content(sum)
			}
			if err := s.Vault.Write(saved.ID, sum, content); err != nil {
				return nil, err
			}
		}
	}
	return entries, nil
}

// ErrTooManyForms means that a Store is full. It never deletes a listed form by itself.
var ErrTooManyForms = errors.New("there are too many drafts")

// prune makes room for a new form, by deleting old unlisted ones.
func (s Store) prune() error {
	all, err := s.All()
	left := len(all)
	for _, old := range slices.Backward(all) {
		if !old.Listed() && (left >= maxSavedForms || time.Since(old.Time) > unlistedLifetime) {
			err = errors.Join(err, s.Vault.Remove(old.ID))
			left--
		}
	}
	if left >= maxSavedForms {
		return ErrTooManyForms
	}
	return err
}

// Restore fills an input from a form, and returns the names of the files that must be chosen again. Only the input's
// values that differ from the form's own address take precedence.
func (s Store) Restore(saved *Saved, in *Input) (lost []string) {
	_, query, _ := strings.Cut(saved.Address, "?")
	prefilled, _ := url.ParseQuery(query) // the desk encoded it
	maps.DeleteFunc(in.Values, func(name string, values []string) bool { return slices.Equal(values, prefilled[name]) })
	for name, values := range saved.Values {
		if !in.Values.Has(name) {
			in.Values[name] = values
		}
	}
	if s.Cache.Restore(in, cacheID(saved.Files)) {
		return nil
	}
	for field, files := range saved.Files {
		for _, f := range files {
			if s.readFile(saved.ID, field, &f, in.Spool) != nil {
				lost = append(lost, f.Name)
			} else {
				in.Files[field] = append(in.Files[field], f)
			}
		}
	}
	slices.Sort(lost)
	return lost
}

// readFile puts a file's content where Read would have put it.
func (s Store) readFile(id, field string, f *Upload, spool *Spool) error {
	inMemory := strings.HasSuffix(field, ContentSuffix)
	if f.Length == 0 || !inMemory && spool == nil {
		return nil
	}
	if inMemory {
		var content bytes.Buffer
		err := s.Vault.Read(id, hex.EncodeToString(f.Sha256), &content)
		f.Content = content.Bytes()
		return err
	}
	err := s.Vault.Read(id, hex.EncodeToString(f.Sha256), spool)
	if err == nil {
		spool.endFile(f.Sha256, f.Length)
	}
	return err
}
