package service

import (
	"context"
	"encoding/hex"
	"errors"
	"io/fs"
	"net/http"
	"slices"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/internal/fileref"
	"carbonledger/tx"
)

// textCopies of a JSON text are in memory while it is decoded and answered.
const textCopies = 6

// memoryFor estimates the memory for a message or for stored objects of a size: some copies of the text, and one
// decoded transaction. Two bytes of that can become a structure of hundreds, so the service never holds a second one.
func memoryFor(size int64) int64 { return textCopies*size + 150*min(size, tx.MaxTransactionBytes) }

// eachBody decodes verified bodies one at a time, and passes each to f as a series of its own.
func eachBody(ctx context.Context, bodies [][]byte, f func(inbox.Series) error) error {
	for _, raw := range bodies {
		began, body := time.Now(), new(tx.Body)
		if err := body.Unmarshal(raw); err != nil {
			return err
		}
		admission.SpendSince(ctx, began)
		if err := f(inbox.Series{{Body: body}}); err != nil {
			return err
		}
	}
	return nil
}

func bodiesOf(series inbox.Series) (bodies [][]byte) {
	for _, t := range series {
		bodies = append(bodies, t.Signed.Body)
	}
	return bodies
}

// loadBodies holds the memory for a whole request, and returns its encoded bodies. It charges the caller perByte.
func (s *Service) loadBodies(ctx context.Context, q *request, perByte time.Duration) (bodies [][]byte, err error) {
	objects, err := s.Stores.List(ctx, dirBodies+"/"+q.ID)
	if err != nil {
		return nil, err
	}
	if err := admission.Hold(ctx, memoryFor(sizeOf(objects)+sizeOf(q.signed))); err != nil {
		return nil, err
	}
	err = s.getAtPrice(ctx, q.Bodies, &bodies, perByte)
	switch {
	case !errors.Is(err, fs.ErrNotExist):
		return bodies, err
	case s.now() < after(q.Created, retention-day):
		return nil, documents.Errorf(http.StatusNotFound, "NOT_FOUND", "the inbox has lost the transactions of the request %s, "+
			"which is %s: ask the service's operator to restore them, or the sender to withdraw it and send a new one", q.ID, q.State)
	}
	return nil, notFound("transactions of this request any more")
}

func (s *Service) eachFile(ctx context.Context, q *request, f func(fileref.Ref, *tx.Body)) error {
	bodies, err := s.loadBodies(ctx, q, admission.PriceJSONByte)
	if err != nil {
		return err
	}
	return eachBody(ctx, bodies, func(one inbox.Series) error {
		for _, file := range one.Files() {
			f(file.Ref, one[0].Body)
		}
		return nil
	})
}

// File returns the mention of a hash by an open request that involves the reader. It prefers a public one.
// vouches is set for a verification body that the file's sender asks to cosign a correction with this report.
func (s *Service) File(ctx context.Context, id string, reader documents.Caller, sum string) (found *fileref.Ref, vouches bool, err error) {
	q, err := s.findRequest(ctx, id, reader.Party)
	if err != nil {
		return nil, false, err
	}
	if q.State != inbox.Open {
		return nil, false, documents.Errorf(http.StatusConflict, "CLOSED",
			"the request is %s: fetch the files of booked records by company and year, or by project", q.State)
	}
	corrects := func(op tx.Operation) bool {
		return hex.EncodeToString(op.GetCorrectEmissions().GetReportSha256()) == sum
	}
	err = s.eachFile(ctx, q, func(ref fileref.Ref, body *tx.Body) {
		if ref.SHA256 == sum && (found == nil || ref.Folder.Public()) {
			found = &ref
			vouches = reader.Role == tx.VerificationBody && ref.Sender == q.sender && slices.ContainsFunc(body.Operations, corrects)
		}
	})
	if err == nil && found == nil {
		err = documents.Errorf(http.StatusNotFound, "NOT_NAMED", "the request does not name this file: check the hash")
	}
	return found, vouches, err
}

// EachRequestedFile calls f for each hash that one of a party's open requests names.
func (s *Service) EachRequestedFile(ctx context.Context, party string, f func(sum, request string)) error {
	open, err := s.openFrom(ctx, party)
	for i := 0; err == nil && i < len(open); i++ {
		err = s.eachFile(ctx, open[i], func(ref fileref.Ref, _ *tx.Body) { f(ref.SHA256, open[i].ID) })
	}
	return err
}
