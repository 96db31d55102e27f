package api

import (
	"cmp"
	"context"
	"crypto/subtle"
	"errors"
	"net/http"
	"net/url"
	"path"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"carbonledger/node/secure"
)

const (
	// metadataCopy marks the answers of an audited copy, and says where it ends. It is also an HTTP header.
	metadataCopy = "carbonledger-copy"
	// metadataAuthority is the host that a request names: HTTP's Host header.
	metadataAuthority = ":authority"
)

// Copy is a ledger that an audit has re-executed, and that no longer changes.
type Copy struct {
	// Token is a random secret. Its holder reads as an auditor, and nobody else gets an answer.
	Token string
	// View opens the ledger.
	View func() (View, error)
	// Checkpoint is the signed checkpoint with which the ledger's log ends. Proofs lead to it.
	Checkpoint []byte
}

// NewCopyServer returns a read-only server of a copy on a free loopback port. Over HTTP, serve it with HTTPServer,
// which also guards the routes that are not the API's.
func NewCopyServer(c Copy) (*Server, error) {
	if c.Token == "" {
		return nil, errors.New("api: a copy needs a token")
	}
	b, err := newCopyBackend(c)
	if err != nil {
		return nil, err
	}
	s, err := NewServer(Config{Name: "audited copy", Listen: "127.0.0.1:0"}, b)
	if err != nil {
		return nil, err
	}
	s.copy = b
	s.SetProblem("")
	return s, nil
}

var errReadOnly = notOnCopy("an audited copy is read-only: send transactions to a validator")

// copyRefuses has the methods that only a validator can answer.
var copyRefuses = map[string]error{
	"Submit":           errReadOnly,
	"SubmitStream":     errReadOnly,
	"ListReads":        notOnCopy("an audited copy has no read log: ask the validators"),
	"ListAttestations": notOnCopy("an audited copy has no attestations, only its checkpoint: ask a validator"),
}

// notOnCopy has a code after which a client neither retries nor takes the outcome of a submission for unknown.
func notOnCopy(text string) error {
	return failure{code: codes.Unimplemented, reason: reasonAuditedCopy, text: text}.err()
}

// admit refuses a request without the token, and one that names another host, as a web page does after DNS rebinding.
func (b *copyBackend) admit(host, authorization string) error {
	if !secure.IsLoopback((&url.URL{Host: host}).Hostname()) {
		text := describe("an audited copy does not answer for the host %q: use 127.0.0.1", host)
		return failure{code: codes.PermissionDenied, reason: reasonNoRight, text: text}.err()
	}
	scheme, token, _ := strings.Cut(authorization, " ")
	if subtle.ConstantTimeCompare([]byte(token), []byte(b.token)) != 1 || !strings.EqualFold(scheme, "Bearer") {
		_, err := refuse(reasonBadToken, `an audited copy needs its token: use the configuration that "audit --serve" wrote, `+
			`or send "Authorization: Bearer TOKEN"`)
		return err
	}
	return nil
}

// admitCall guards every gRPC call, also health checks and reflection.
func (b *copyBackend) admitCall(ctx context.Context) error {
	md, _ := metadata.FromIncomingContext(ctx)
	method, _ := grpc.Method(ctx)
	refusal := b.admit(onlyValue(md, metadataAuthority), onlyValue(md, metadataToken))
	if err := cmp.Or(refusal, copyRefuses[path.Base(method)]); err != nil {
		return err
	}
	_ = grpc.SetHeader(ctx, metadata.Pairs(metadataCopy, b.end)) // fails only if the caller is gone
	return nil
}

// guard is admitCall for HTTP.
func (b *copyBackend) guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := b.admit(r.Host, r.Header.Get(metadataToken)); err != nil {
			failJSON(w, err)
			return
		}
		w.Header().Set(metadataCopy, b.end)
		next.ServeHTTP(w, r)
	})
}

// copyToken adds ClientConfig.CopyToken to every call of a connection.
type copyToken string

func (t copyToken) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	if t == "" {
		return nil, nil
	}
	return map[string]string{metadataToken: "Bearer " + string(t)}, nil
}

func (copyToken) RequireTransportSecurity() bool { return false }
