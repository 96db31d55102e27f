package inbox

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"

	"golang.org/x/sync/errgroup"
)

// Client uses the inbox as the party of the service's token. Every call is safe to repeat.
type Client struct {
	Service *documents.Client
	Domain  tx.Domain
}

// ErrAltered reports an answer that is not what was signed or asked for.
var ErrAltered = errors.New("the document service returned altered content: sign nothing, and notify its operator")

// Post creates a request, or adds the signatures and addressees to the request with the same transactions.
func (c Client) Post(ctx context.Context, s Series, e Envelope) (*Request, error) {
	parts, err := s.Parts()
	if err = cmp.Or(err, CheckRemark(e.Note)); err != nil {
		return nil, err
	}
	return c.request(ctx, s.ID(), RequestsPath, Posting{e, parts})
}

// Get returns a request of which the caller is the sender or an addressee.
func (c Client) Get(ctx context.Context, id tx.ID) (*Request, error) {
	return c.request(ctx, id, RequestsPath+"/"+id.String(), nil)
}

// Return closes a request that the caller will not sign.
func (c Client) Return(ctx context.Context, id tx.ID, reason string) (*Request, error) {
	return c.end(ctx, id, "/return", reason)
}

// Withdraw closes the caller's request, and takes it off the caller's list. Its signatures stay valid.
func (c Client) Withdraw(ctx context.Context, id tx.ID, reason string) (*Request, error) {
	return c.end(ctx, id, "/withdraw", reason)
}

func (c Client) end(ctx context.Context, id tx.ID, action, reason string) (*Request, error) {
	if err := CheckRemark(reason); err != nil {
		return nil, err
	}
	return c.request(ctx, id, RequestsPath+"/"+id.String()+action, Closing{reason})
}

var bidCode = regexp.MustCompile(`\d\.\d\d ?- ?[[:xdigit:]]{32}`)

// CheckRemark refuses a note or a reason that contains the code of a sealed bid, which the service must not learn.
func CheckRemark(text string) error {
	if bidCode.MatchString(parse.Fold(text)) {
		return errors.New("nothing was sent: the text reveals a sealed bid's code: give that to the signers directly")
	}
	return nil
}

var prefixSyntax = regexp.MustCompile(`^[[:xdigit:]]{8,64}$`)

// IsPrefix reports whether a text is an ID, or enough of one for Resolve.
func IsPrefix(text string) bool { return prefixSyntax.MatchString(text) }

// Resolve completes the start of an ID among the caller's items in RequestsPath or ApplicationsPath.
func (c Client) Resolve(ctx context.Context, collection, prefix string) (tx.ID, error) {
	if id, err := tx.ParseID(prefix); err == nil {
		return id, nil
	}
	var listing Listing
	if err := c.call(ctx, collection+"?all=true", nil, &listing); err != nil {
		return tx.ID{}, err
	}
	ids := slices.DeleteFunc(listing.IDs, func(id string) bool { return !strings.HasPrefix(id, strings.ToLower(prefix)) })
	if len(ids) != 1 {
		return tx.ID{}, fmt.Errorf("%d IDs in your inbox start with %s: give the whole ID", len(ids), prefix)
	}
	return tx.ParseID(ids[0])
}

// HasFile reports whether the service holds a file that an open request names.
func (c Client) HasFile(ctx context.Context, id tx.ID, sum string) (bool, error) {
	response, err := c.Service.Do(ctx, documents.Request{Method: http.MethodHead, Path: FilesRoute(id) + "/" + sum})
	if status := documents.StatusOf(err); status == http.StatusNotFound || status == http.StatusGone {
		return false, nil
	} else if err != nil {
		return false, err
	}
	return true, response.Body.Close()
}

// parallelFetches is how many items of a list are fetched at a time.
const parallelFetches = 4

func fetchAll[T any](ctx context.Context, c Client, path string, get func(context.Context, tx.ID) (*T, error)) ([]*T, error) {
	var listing Listing
	if err := c.call(ctx, path, nil, &listing); err != nil {
		return nil, err
	}
	all := make([]*T, len(listing.IDs))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelFetches)
	for i, text := range listing.IDs {
		group.Go(func() error {
			id, err := tx.ParseID(text)
			if err != nil {
				return ErrAltered
			}
			if item, err := get(ctx, id); err == nil {
				all[i] = item
			} else if documents.StatusOf(err) != http.StatusNotFound { // else it was deleted meanwhile
				return err
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(item *T) bool { return item == nil }), nil
}

func (c Client) request(ctx context.Context, id tx.ID, path string, in any) (*Request, error) {
	r := &Request{}
	if err := c.call(ctx, path, in, r); err != nil {
		return nil, err
	}
	if !r.describes(id) || len(r.IDs) > 0 || r.verify(c.Domain) != nil { // only a list accepts an abridged request
		return nil, ErrAltered
	}
	return r, nil
}

// verify decodes the transactions into Series, and checks them against the request's ID.
func (r *Request) verify(d tx.Domain) (err error) {
	r.Series, err = ReadSeries(d, r.Parts)
	if errors.Is(err, tx.ErrLaterRelease) {
		err = nil
	}
	if err == nil && len(r.IDs) > 0 {
		err = r.abridge()
	}
	if err != nil || r.Series.ID().String() != r.ID || !r.consistent() {
		return ErrAltered
	}
	r.From = cmp.Or(r.From, r.Series.Sender()) // an earlier service leaves it out
	return nil
}

func (r *Request) consistent() bool {
	same := func(a Signer, b tx.Signature) bool { return a.Key == b.Key.String() && plain(a.Party, a.Person) }
	return plain(r.Note, r.From) && plain(r.To...) && slices.EqualFunc(r.Signers, r.Series[0].Signed.Signatures, same) &&
		r.Accepted >= 0 && r.Accepted <= len(r.Series) && (r.Accepted == len(r.Series)) == (r.State == Booked)
}

func (s *Status) describes(id tx.ID) bool {
	return s.ID == id.String() && plain(string(s.State), s.ClosedBy, s.Reason)
}

// plain reports whether unsigned texts are single lines, which cannot imitate the description of a transaction.
func plain(texts ...string) bool {
	return !strings.ContainsFunc(strings.Join(texts, ""), func(r rune) bool { return !tx.Shows(r) })
}

// call is a GET if in is nil, and otherwise a POST.
func (c Client) call(ctx context.Context, path string, in, out any) error {
	r := documents.Request{Method: http.MethodGet, Path: path}
	if in != nil {
		body, err := json.Marshal(in)
		if err != nil {
			return err
		}
		r.Method, r.Body = http.MethodPost, io.NewSectionReader(bytes.NewReader(body), 0, int64(len(body)))
		r.Header = http.Header{"Content-Type": {"application/json"}}
	}
	return c.Service.JSON(ctx, r, out)
}
