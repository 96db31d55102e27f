package service

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// maxAttempts bounds the kept applications of one key, all of which a call with that key reads.
const maxAttempts = 20

// applicant returns the key that signed the caller's token. The key needs no account.
func (s *Service) applicant(r *http.Request) (tx.PublicKey, error) {
	token, err := tx.OpenToken(s.Domain, documents.Bearer(r))
	if err != nil || !token.Opens(documents.TokenMethod) || token.Until < s.now() || token.Until > after(s.now(), tx.LongestToken) {
		return token.Key, documents.Errorf(http.StatusUnauthorized, "BAD_TOKEN",
			"this needs a current token of the applicant's key: check the genesis document and this computer's clock")
	}
	return token.Key, nil
}

// queues are the indexes in which an application waits.
func queues(f inbox.Form) (all []string) {
	for _, role := range party.Openers(f.Account.Role) {
		all = append(all, index(indexWaiting, role.String()))
	}
	return all
}

// loadApplication returns nil if there is none. It takes one that has ended out of its queues.
func (s *Service) loadApplication(ctx context.Context, id string) (*inbox.Application, error) {
	h, err := s.load(ctx, dirApplications, id)
	if h == nil {
		return nil, err
	}
	a := &inbox.Application{Status: h.Status, SignedForm: inbox.SignedForm{Signed: h.creation.Application}}
	decoded, err := tx.Decode(a.Signed) // it was verified when it arrived
	if err != nil {
		return nil, err
	}
	a.Form = inbox.FormOf(decoded.Body.Operations)
	if a.State != inbox.Replaced {
		switch account, err := s.account(ctx, a.Form.Account.Id); {
		case err != nil:
			return nil, err
		case account == nil:
		case slices.ContainsFunc(account.Keys, func(k tx.KeyRecord) bool { return k.Key.Equal(new(a.Form.Key())) }):
			a.State = inbox.Booked
		case a.State == inbox.Open:
			a.State = inbox.Taken
		}
	}
	if a.State != inbox.Open {
		for _, dir := range queues(a.Form) {
			s.leave(ctx, id, dir)
		}
	}
	return a, nil
}

// applicationsOf returns a key's applications, newest first.
func (s *Service) applicationsOf(ctx context.Context, key tx.PublicKey) (all []*inbox.Application, err error) {
	entries, err := s.Stores.List(ctx, index(indexApplicant, key.String()))
	if err != nil {
		return nil, err
	}
	for _, o := range entries {
		if a, err := s.loadApplication(ctx, ItemOf(o.Key)); err != nil {
			return nil, err
		} else if a != nil {
			all = append(all, a)
		}
	}
	slices.SortStableFunc(all, func(a, b *inbox.Application) int { return cmp.Compare(b.Created, a.Created) })
	return all, nil
}

func (s *Service) ownApplication(r *http.Request, key tx.PublicKey) (*inbox.Application, error) {
	all, err := s.applicationsOf(r.Context(), key)
	if len(all) == 0 {
		return nil, cmp.Or(err, notFound("application signed by this key"))
	}
	return all[0], nil
}

func (s *Service) apply(r *http.Request, key tx.PublicKey) (*inbox.Application, error) {
	var in inbox.SignedForm
	if err := s.readJSON(r, maxMessageBytes, &in); err != nil {
		return nil, err
	}
	began := time.Now()
	form, id, err := in.Read(s.Domain)
	admission.SpendSince(r.Context(), began)
	if err != nil {
		return nil, documents.Invalid("%v", err)
	}
	if !key.Equal(new(form.Key())) {
		return nil, documents.Denied("the application and the token must be signed by the same key")
	}
	s.applying.Lock()
	defer admission.SpendSince(r.Context(), time.Now()) // after the unlock
	defer s.applying.Unlock()
	r = r.WithContext(admission.Unmetered(r.Context()))
	ctx := r.Context()
	all, err := s.applicationsOf(ctx, key)
	if err != nil {
		return nil, err
	}
	same := slices.IndexFunc(all, func(a *inbox.Application) bool {
		return a.ID == id.String() || (a.State == inbox.Open || a.State == inbox.Booked) && a.Form.Equal(form)
	})
	current := id.String()
	if same >= 0 {
		current = all[same].ID
	} else if err := s.addApplication(r, current, form, in.Signed, all); err != nil {
		return nil, err
	}
	for _, older := range all[same+1:] {
		if older.State != inbox.Open {
			continue
		}
		if _, err := s.put(ctx, dirApplications, older.ID, event{Time: s.now(), Closes: inbox.Replaced}); err != nil {
			return nil, err
		}
	}
	return s.loadApplication(ctx, current)
}

func (s *Service) addApplication(r *http.Request, id string, f inbox.Form, signed []byte, earlier []*inbox.Application) error {
	if len(earlier) >= maxAttempts {
		return documents.OverQuota("this key has reached the limit of %d applications: contact the registry", maxAttempts)
	}
	ctx, address := r.Context(), index(indexAddress, s.Address(r))
	if err := s.checkRecent(ctx, address, s.Limits.PerAddress, "your network address"); err != nil {
		return err
	}
	if err := s.checkForm(ctx, f); err != nil {
		return err
	}
	if err := s.checkRecent(ctx, indexAddress, s.Limits.PerDay, "the inbox"); err != nil {
		return err
	}
	for _, dir := range queues(f) {
		if waiting, err := s.listing(ctx, dir); err != nil {
			return err
		} else if len(waiting.IDs) >= s.Limits.Waiting {
			return documents.OverQuota("the inbox has reached the limit of %d open applications: try again later, or contact the registry",
				s.Limits.Waiting)
		}
	}
	if err := s.enter(ctx, id, append(queues(f), address, index(indexApplicant, f.Key().String()))...); err != nil {
		return err
	}
	e := event{Time: s.now(), Application: signed}
	if len(earlier) > 0 { // another instance's clock may be ahead
		e.Time = max(e.Time, earlier[0].Created+1)
	}
	_, err := s.put(ctx, dirApplications, id, e)
	return err
}

func (s *Service) checkRecent(ctx context.Context, dir string, limit int, who string) error {
	entries, err := s.Stores.List(ctx, dir)
	if len(slices.DeleteFunc(entries, func(o store.Object) bool { return s.Now().Sub(o.Modified) > day })) >= limit {
		return documents.OverQuota("%s has reached the limit of %d applications in 24 hours: try again tomorrow, or contact the registry",
			who, limit)
	}
	return err
}

// checkForm reports the common mistakes at once, from public data alone. The ledger checks everything at the opening.
func (s *Service) checkForm(ctx context.Context, f inbox.Form) error {
	o := f.Account
	switch {
	case len(queues(f)) == 0:
		return documents.Invalid("only the genesis document can have an account of the role %s: choose another role", o.Role)
	case !rule.ValidID(o.Id):
		return documents.Invalid("%q is not a valid account ID: use 1 to 24 ASCII letters, digits and hyphens", o.Id)
	case strings.TrimSpace(o.Name) == "" || len(o.Name) > rule.MaxName:
		return documents.Invalid("the name must have 1 to %d bytes", rule.MaxName)
	case strings.TrimSpace(f.Contact) == "":
		return documents.Invalid("the contact is empty: give a person and a telephone number")
	case (o.USCC != "" || slices.Contains(rule.Traders, o.Role)) && !tx.ValidUSCC(o.USCC):
		return documents.Invalid("the unified social credit code is missing or invalid: copy it from the business licence")
	case party.CheckSectors(o.Id, o.Role, o.Sector, o.MoreSectors) != nil:
		return documents.Invalid("only a company has sectors, and names each once")
	}
	if account, err := s.account(ctx, o.Id); err != nil || account != nil {
		return cmp.Or(err, documents.Invalid("the account %s exists already: choose another ID", o.Id))
	}
	if o.Region == "" && o.Role != tx.KeyEmittingEntity && o.Role != tx.CityDepartment {
		return nil
	}
	if region, err := s.account(ctx, o.Region); region == nil || region.Role != tx.RegionDepartment || region.ClosedHeight != 0 {
		return cmp.Or(err, documents.Invalid("%q is not a province: give the ID or name of your province", o.Region))
	}
	return nil
}

func (s *Service) listApplications(r *http.Request, caller documents.Caller) (inbox.Listing, error) {
	if !slices.ContainsFunc(tx.Roles(), func(role tx.Role) bool { return slices.Contains(party.Openers(role), caller.Role) }) {
		return inbox.Listing{}, documents.Denied("%s opens no accounts, so it reads no applications", caller.Party)
	}
	return s.listing(r.Context(), index(indexWaiting, caller.Role.String()))
}

func (s *Service) getApplication(r *http.Request, caller documents.Caller) (*inbox.Application, error) {
	a, err := s.loadApplication(r.Context(), r.PathValue("id"))
	if a == nil || !slices.Contains(party.Openers(a.Form.Account.Role), caller.Role) {
		return nil, cmp.Or(err, notFound("application with this ID for "+caller.Party))
	}
	return a, nil
}

func (s *Service) returnApplication(r *http.Request, caller documents.Caller) (*inbox.Application, error) {
	e, err := s.readClosing(r, caller.Party, inbox.Returned)
	if err != nil {
		return nil, err
	}
	a, err := s.getApplication(r, caller)
	if err == nil {
		err = s.closeWith(r.Context(), dirApplications, a.Status, e)
	}
	if err != nil {
		return nil, err
	}
	return s.getApplication(r, caller)
}
