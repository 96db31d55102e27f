package inbox

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"

	"carbonledger/tx"
)

// Form is what an applicant signs. It is encoded as the dry run of an OpenAccount and a ChangeAccount with the
// contact, so that every signer program can display and sign it, and nobody can book it.
type Form struct {
	// Account has the applicant's key first, and a proof of possession for each key.
	Account *tx.OpenAccount
	// Contact says how the registry reaches the applicant.
	Contact string
}

// Opening is the operation that opens the account.
func (f Form) Opening() tx.Operation {
	return tx.Operation{Operation: &tx.Operation_OpenAccount{OpenAccount: f.Account}}
}

// OpenedBy reports whether o, which may be nil, opens the account as the form asks. The proof is the opener's to add.
func (f Form) OpenedBy(o *tx.OpenAccount) bool {
	if o == nil {
		return false
	}
	details := *o
	details.Document, details.Files = "", nil
	return details.Equal(f.Account)
}

func (f Form) operations() []tx.Operation {
	return []tx.Operation{
		f.Opening(),
		{Operation: &tx.Operation_ChangeAccount{ChangeAccount: &tx.ChangeAccount{Party: f.Account.Id, Contact: f.Contact}}},
	}
}

// Key is the applicant's key.
func (f Form) Key() tx.PublicKey { return f.Account.Keys[0].Key }

// Sign signs the form with the applicant's key.
func (f Form) Sign(d tx.Domain, chainID string, key tx.PrivateKey) (SignedForm, error) {
	signed, err := tx.NewDryRun(d, &tx.Body{ChainId: chainID, Party: f.Account.Id, Reference: rand.Text(), Operations: f.operations()}, key)
	return SignedForm{signed}, err
}

// Read verifies the applicant's signature and the proofs of all keys, and returns the application's ID.
func (s SignedForm) Read(d tx.Domain) (f Form, id tx.ID, err error) {
	v, err := tx.NewVerifier(d).EnterDry(s.Signed)
	if err != nil && tx.HasUnknownParts(new(tx.Transaction), s.Signed) {
		return f, id, fmt.Errorf("this program cannot read the application; %w", tx.ErrLaterRelease)
	}
	if err != nil { // not wrapped: it is no rejection by the ledger
		return f, id, fmt.Errorf("the application is invalid: %v: each key must be proven for this account and network", err)
	}
	all := v.Body().Operations
	f = FormOf(all)
	if f.Account == nil || len(f.Account.Keys) == 0 || !v.Signers()[0].Equal(new(f.Key())) ||
		!slices.EqualFunc(all, f.operations(), func(a, b tx.Operation) bool { return a.Equal(&b) }) {
		return f, id, errors.New("an application has one account and its contact, and is signed by the account's first key")
	}
	if f.Account.Document != "" || len(f.Account.Files) > 0 {
		return f, id, errors.New("an application names no document and no files: the institution that opens the account adds them")
	}
	return f, v.ID(), nil
}

// FormOf returns the form in the operations of an application, without checking them.
func FormOf(all []tx.Operation) (f Form) {
	f.Account = all[0].GetOpenAccount()
	if change := all[len(all)-1].GetChangeAccount(); change != nil {
		f.Contact = change.Contact
	}
	return f
}

// asApplicant authenticates with a key alone: the service ignores the token's party.
func (c Client) asApplicant(key tx.PrivateKey) Client {
	c.Service = c.Service.As(c.Domain, "applicant", key)
	return c
}

// Apply signs and sends an application. It replaces the key's open application, unless that has the same form.
func (c Client) Apply(ctx context.Context, chainID string, f Form, key tx.PrivateKey) (*Application, error) {
	signed, err := f.Sign(c.Domain, chainID, key)
	if err != nil {
		return nil, err
	}
	a, err := c.asApplicant(key).application(ctx, ApplicantPath, signed)
	if err == nil && !a.Form.Equal(f) {
		return nil, ErrAltered
	}
	return a, err
}

// Equal reports whether two forms ask for the same. It ignores the proofs, because SM2 signatures are random.
func (f Form) Equal(other Form) bool {
	withoutProofs := func(o tx.OpenAccount) *tx.OpenAccount {
		o.Keys = slices.Clone(o.Keys)
		for i := range o.Keys {
			o.Keys[i].Proof = nil
		}
		return &o
	}
	return f.Contact == other.Contact && withoutProofs(*f.Account).Equal(withoutProofs(*other.Account))
}

// OwnApplication returns the newest application that a key has signed.
func (c Client) OwnApplication(ctx context.Context, key tx.PrivateKey) (*Application, error) {
	a, err := c.asApplicant(key).application(ctx, ApplicantPath, nil)
	if err == nil && !a.Form.Account.Keys[0].Key.Equal(new(key.Public())) {
		return nil, ErrAltered
	}
	return a, err
}

// Applications returns the open applications for the roles that the caller opens, oldest first.
func (c Client) Applications(ctx context.Context) ([]*Application, error) {
	all, err := fetchAll(ctx, c, ApplicationsPath, c.Application)
	all = slices.DeleteFunc(all, func(a *Application) bool { return a.State != Open })
	slices.SortStableFunc(all, func(a, b *Application) int { return cmp.Compare(a.Created, b.Created) })
	return all, err
}

// Application returns an application for a role that the caller opens.
func (c Client) Application(ctx context.Context, id tx.ID) (*Application, error) {
	a, err := c.application(ctx, ApplicationsPath+"/"+id.String(), nil)
	if err == nil && a.ID != id.String() {
		return nil, ErrAltered
	}
	return a, err
}

// ReturnApplication closes an application. The applicant reads the reason.
func (c Client) ReturnApplication(ctx context.Context, id tx.ID, reason string) (*Application, error) {
	return c.application(ctx, ApplicationsPath+"/"+id.String()+"/return", Closing{reason})
}

func (c Client) application(ctx context.Context, path string, in any) (*Application, error) {
	a := &Application{}
	if err := c.call(ctx, path, in, a); err != nil {
		return nil, err
	}
	form, id, err := a.Read(c.Domain)
	if errors.Is(err, tx.ErrLaterRelease) {
		return nil, err
	}
	if a.Form = form; err != nil || !a.describes(id) {
		return nil, ErrAltered
	}
	return a, nil
}
