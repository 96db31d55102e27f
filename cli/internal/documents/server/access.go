package server

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/node/api/filedata"
	"carbonledger/tx"
)

func unauthenticated(cause string) error {
	return documents.Errorf(http.StatusUnauthorized, "BAD_TOKEN",
		`%s: send "Authorization: Bearer TOKEN" with a token from "carbonledger token --methods %s"`, cause, documents.TokenMethod)
}

// authenticate returns the party whose current key signed the request's token.
func (s *Server) authenticate(r *http.Request) (documents.Caller, error) {
	return s.authorize(r, &filedata.AuthorizeFilesRequest{})
}

// accessTo is the question whether a caller may read a folder.
func accessTo(folder fileref.Folder) *filedata.AuthorizeFilesRequest {
	party, year := folder.Firm()
	return &filedata.AuthorizeFilesRequest{Party: party, Year: year, Opening: folder.Opening()}
}

// authorize lets a validator decide, and log, whether the caller may read a party's files; its own if none is named.
func (s *Server) authorize(r *http.Request, question *filedata.AuthorizeFilesRequest) (documents.Caller, error) {
	text := documents.Bearer(r)
	if text == "" {
		return documents.Caller{}, unauthenticated("this request needs a token")
	}
	token, err := tx.OpenToken(s.config.Ledger.Domain, text)
	if err != nil {
		return documents.Caller{}, unauthenticated("the token is malformed, or belongs to another network")
	}
	admission.Spend(r.Context(), 2*admission.PriceQuery) // with the verifications of the token
	ctx, cancel := context.WithTimeout(filedata.WithToken(r.Context(), text), documents.LedgerTimeout)
	defer cancel()
	question.Party = cmp.Or(question.Party, token.Party)
	answer, err := filedata.NewFilesClient(s.relay.Conn()).AuthorizeFiles(ctx, question)
	if err == nil {
		s.confirmed.Store(signerOf(token), time.Now())
		writes := answer.Rights&^tx.RightView != 0 && slices.Contains(token.Methods, documents.TokenMethod)
		return documents.Caller{Party: answer.Reader, Role: answer.Role, Writes: writes}, nil
	}
	_, cause, _ := strings.Cut(err.Error(), "desc = ") // without the validator's address
	switch {
	case api.NotSigned(err):
		err = unauthenticated(cause)
	case api.IsDenied(err):
		err = documents.Denied("%s", cause)
	case api.IsBadRequest(err) || api.IsNotFound(err):
		err = documents.Invalid("%s", cause)
	default:
		s.log.Warn("no validator decided a request", "error", err)
		err = documents.ErrLedger
	}
	return documents.Caller{}, err
}

// inFolder calls f if the request may read a folder. The reader of a public folder is empty.
func (s *Server) inFolder(r *http.Request, folder fileref.Folder, f func(reader string) error) error {
	if err := folder.Check(); err != nil {
		return documents.Invalid("%v", err)
	}
	if folder.Public() {
		return f("")
	}
	caller, err := s.authorize(r, accessTo(folder))
	if err != nil {
		return err
	}
	return f(caller.Party)
}

// uploader authenticates a caller who may write the uploads of the party in the request's path.
func (s *Server) uploader(r *http.Request) (documents.Caller, error) {
	caller, err := s.authenticate(r)
	if err != nil {
		return caller, err
	}
	return caller, s.mayUploadFor(r.Context(), caller, r.PathValue("party"))
}

// mayUploadFor admits a party itself. For a closed account it admits the successors and the registry.
func (s *Server) mayUploadFor(ctx context.Context, caller documents.Caller, party string) error {
	if err := caller.CheckWrite(); err != nil {
		return err
	}
	for holder := party; holder != caller.Party; {
		admission.Spend(ctx, admission.PriceQuery)
		answer, err := s.relay.GetParty(ctx, &api.GetPartyRequest{Id: holder})
		if api.IsNotFound(err) || api.IsBadRequest(err) {
			return documents.Invalid("there is no account %.40q", party)
		} else if err != nil {
			return documents.ErrLedger
		}
		if caller.Role == tx.Registry && answer.Party.ClosedHeight != 0 {
			return nil
		}
		if holder = answer.Party.Successor; holder == "" {
			return documents.Denied("%s may not upload for %s: only that party can, or after its closure its successor or the registry",
				caller.Party, party)
		}
	}
	return nil
}

// sync brings the catalog up to date for a request.
func (s *Server) sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, documents.LedgerTimeout)
	defer cancel()
	if s.follower.Sync(ctx) != nil { // the follower logs the cause
		return documents.ErrLedger
	}
	return nil
}
