// Package inbox is the client for the document service's signature requests and account applications, with the
// messages that both sides use. It verifies all signed bytes that the service returns, and asks the ledger itself who
// must still sign. docs/reference/inbox-api.md specifies the routes, and the package service implements them.
package inbox

import (
	"slices"
	"time"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/tx"
)

// Lifetime is how long a request or an application stays open.
const Lifetime = 30 * 24 * time.Hour

// MaxTextBytes bounds a note or a reason.
const MaxTextBytes = 1000

// The collections of the service.
const (
	RequestsPath     = "/v1/inbox/requests"
	ApplicationsPath = "/v1/inbox/applications"
	ApplicantPath    = "/v1/inbox/applicant"
)

// State is the stage of a request or an application. Only Open is not final, but an outcome on the ledger replaces
// any other state.
type State string

// States of both.
const (
	Open     State = "open"
	Returned State = "returned"
	Expired  State = "expired"
	Booked   State = "booked"
)

// States of requests.
const (
	Withdrawn State = "withdrawn"
	Rejected  State = "rejected"
)

// States of applications.
const (
	// Replaced means that the same key has applied again.
	Replaced State = "replaced"
	// Taken means that the account was opened with other keys.
	Taken State = "taken"
)

// Status is what the service reports of a request or an application. It is not signed.
type Status struct {
	ID      string     `json:"id"`
	State   State      `json:"state"`
	Created tx.Instant `json:"created"`
	Expires tx.Instant `json:"expires"`
	// ClosedBy is the party that returned or withdrew it, for the Reason.
	ClosedBy string `json:"closed_by,omitempty"`
	Reason   string `json:"reason,omitempty"`
}

// Envelope addresses a request.
type Envelope struct {
	// To are the other parties that are asked to sign. The sender's own persons always are.
	To   []string `json:"to,omitempty"`
	Note string   `json:"note,omitempty"`
	// Fingerprint is optional. The service refuses a new request while an open one of its sender has the same.
	Fingerprint string `json:"fingerprint,omitempty"`
	// Height is that of the ledger when the request was made; 0 if it is unknown. Only the first posting sets it.
	Height uint64 `json:"height,omitempty"`
}

// Posting creates a request, or adds signatures and addressees to the one with the same transactions.
type Posting struct {
	Envelope
	Parts []cosigning.Part `json:"transactions"`
}

// Closing returns or withdraws something.
type Closing struct {
	Reason string `json:"reason"`
}

// Listing names requests or applications.
type Listing struct {
	IDs []string `json:"ids"`
}

// Signer is a key that has signed a request.
type Signer struct {
	Key   string `json:"key"`
	Party string `json:"party"`
	// Person is set only for the reader's own party.
	Person string     `json:"person,omitempty"`
	Time   tx.Instant `json:"time"`
}

// Request is a series of transactions that collects signatures.
type Request struct {
	Status
	Posting
	// From is the party that sent it: that of the transactions, or a province that asks the registry for an allocation.
	From    string   `json:"from"`
	Signers []Signer `json:"signers"`
	// Accepted is how many of the transactions the ledger has accepted, counted from the first.
	Accepted int `json:"accepted"`
	// Applications are the IDs of those whose accounts it opens. Only the sender's party gets them.
	Applications []string `json:"applications,omitempty"`
	// IDs are those of all transactions. They are set only if Parts has just the Sampled ones.
	IDs []string `json:"ids,omitempty"`
	// Series is the verified content of Parts.
	Series Series `json:"-"`
	// Abridged is set in a list if Series has only a few leading operations, or none. It suffices for Try, but must
	// not be signed or taken for the whole content: Get returns that.
	Abridged bool `json:"-"`
	// fields estimates the decoded size of a listed request that is whole.
	fields int
}

// Involves reports whether a party is the sender or an addressee.
func (r *Request) Involves(party string) bool { return party == r.From || slices.Contains(r.To, party) }

// Parties returns the party of each key that has signed.
func (r *Request) Parties() map[string]string {
	parties := map[string]string{}
	for _, s := range r.Signers {
		parties[s.Key] = s.Party
	}
	return parties
}

// File returns the request as a file for a desk.
func (r *Request) File() ([]byte, error) { return cosigning.Encode(r.Parts, r.Parties(), r.Height) }

// FilesRoute is where the files that an open request names are, by their hashes.
func FilesRoute(id tx.ID) string { return RequestsPath + "/" + id.String() + "/files" }

// Awaited returns the addressees for which nobody has signed.
func (r *Request) Awaited() []string {
	return slices.DeleteFunc(slices.Clone(r.To), func(party string) bool {
		return slices.ContainsFunc(r.Signers, func(s Signer) bool { return s.Party == party })
	})
}

// SignedForm is an encoded Form.
type SignedForm struct {
	Signed []byte `json:"signed"`
}

// Application asks for an account.
type Application struct {
	Status
	SignedForm
	// Form is the verified content of Signed.
	Form Form `json:"-"`
}
