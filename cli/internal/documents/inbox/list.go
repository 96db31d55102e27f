package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/tx"
)

// A list abridges a request that exceeds one of these limits. Anybody can address a request to a party, and two bytes
// of it can become a structure of hundreds, so the limit on bytes alone would not bound the work.
const (
	listedBytes      = 512 << 10
	listedFields     = 16_000
	listedSignatures = 1000
	// listedHashing bounds the bytes times the signers, because each signature's check hashes the body.
	listedHashing = 8 * listedBytes
	// heldFields bounds the fields of all requests that List keeps whole.
	heldFields = 16 * listedFields
)

// An abridged request keeps at most sampleOperations leading operations, each of at most sampleBytes.
const sampleOperations, sampleBytes = 5, 1000

// TooLargeToList applies those limits of a list that need no decoding. size is that of the bodies.
func TooLargeToList(size, transactions, signers int) bool {
	return size > listedBytes || transactions*signers > listedSignatures || size*signers > listedHashing
}

// Sampled returns the indexes of the transactions that an abridged request has: the first, and the next to be booked.
func Sampled(transactions, accepted int) []int {
	if accepted > 0 && accepted < transactions {
		return []int{0, accepted}
	}
	return []int{0}
}

// Each calls f for the open requests and the caller's own that failed, oldest first. With all it does so for every one
// kept. It decodes one request at a time, and abridges the large ones.
func (c Client) Each(ctx context.Context, all bool, f func(*Request) error) error {
	requests, err := fetchAll(ctx, c, fmt.Sprint(RequestsPath, "?all=", all), c.fetchBrief)
	if err != nil {
		return err
	}
	slices.SortStableFunc(requests, func(a, b *Request) int { return cmp.Compare(a.Created, b.Created) })
	for i, r := range requests {
		requests[i] = nil
		if err := r.verify(c.Domain); err != nil {
			return err
		}
		if !all && r.State == Booked {
			continue
		}
		if err := f(r); err != nil {
			return err
		}
	}
	return nil
}

// List returns the requests of Each. It holds them all at once, so it also abridges those that exceed heldFields.
func (c Client) List(ctx context.Context, all bool) (requests []*Request, err error) {
	held := 0
	err = c.Each(ctx, all, func(r *Request) error {
		if held+r.fields <= heldFields {
			held += r.fields
		} else if r.Series.keepSample() {
			r.Abridged = true
			r.Parts = nil
		}
		requests = append(requests, r)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return requests, nil
}

// fetchBrief returns a request that is not verified yet. If it is large, it has only the sampled transactions: the
// service leaves out the others, unless it is of an earlier release or the request only has too many fields.
func (c Client) fetchBrief(ctx context.Context, id tx.ID) (*Request, error) {
	r := &Request{}
	if err := c.call(ctx, RequestsPath+"/"+id.String()+"?brief=true", nil, r); err != nil {
		return nil, err
	}
	if !r.describes(id) || len(r.Parts) == 0 {
		return nil, ErrAltered
	}
	if len(r.IDs) > 0 {
		return r, nil
	}
	var ids []string
	size := 0
	for _, p := range r.Parts {
		var d tx.Decoded
		if err := d.Transaction.Unmarshal(p.Signed); err != nil {
			return nil, ErrAltered
		}
		ids = append(ids, d.ID(c.Domain).String())
		size += len(d.Transaction.Body)
		if r.fields <= listedFields && d.Body.Unmarshal(d.Transaction.Body) == nil { // verify reports a fault
			r.fields += countFields(reflect.ValueOf(&d.Body))
		}
	}
	if r.fields > listedFields || TooLargeToList(size, len(ids), len(r.Signers)) {
		var sample []cosigning.Part
		for _, i := range Sampled(len(ids), r.Accepted) {
			sample = append(sample, r.Parts[i])
		}
		r.Parts = sample
		r.IDs = ids
		r.fields = 0
	}
	return r, nil
}

// countFields counts the values of a decoded message that are set, with nested ones and each element of a list.
func countFields(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return countFields(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			n += countFields(v.Field(i))
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return min(1, v.Len())
		}
		for i := range v.Len() {
			n += max(1, countFields(v.Index(i)))
		}
	default:
		if v.IsValid() && !v.IsZero() {
			return 1
		}
	}
	return n
}

// abridge puts the verified sample in its places among transactions that have only an ID and a party.
func (r *Request) abridge() error {
	places := Sampled(len(r.IDs), r.Accepted)
	if len(r.Series) != len(places) || len(r.IDs) > cosigning.MaxParts {
		return ErrAltered
	}
	series := make(Series, len(r.IDs))
	absent := &tx.Body{Party: r.Series.Sender()}
	var failure error
	for i, text := range r.IDs {
		id, err := tx.ParseID(text)
		failure = errors.Join(failure, err)
		series[i] = Transaction{ID: id, Body: absent}
	}
	// The sampled transactions bring their recomputed IDs, so the request's ID fails to verify if one is misplaced.
	for i, place := range places {
		series[place] = r.Series[i]
	}
	series.keepSample()
	r.Series = series
	r.Parts = nil
	r.Abridged = true
	return failure
}

// keepSample drops all but the leading operations of the first transaction, and reports whether there were others.
func (s Series) keepSample() (dropped bool) {
	var sample []tx.Operation
	for _, op := range s[0].Body.Operations {
		if len(sample) == sampleOperations || op.Size() > sampleBytes {
			break
		}
		sample = append(sample, op)
	}
	if len(s) == 1 && len(sample) == len(s[0].Body.Operations) {
		return false
	}
	if s.CheckKnown() != nil {
		sample = append(sample, tx.Operation{}) // so that CheckKnown still fails
	}
	for _, t := range s {
		t.Body.Operations = nil
	}
	s[0].Body.Operations = sample
	return true
}
