package service

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/state/party"
	"carbonledger/tx"
)

func cancelsOpening(s inbox.State) bool { return s == inbox.Returned || s == inbox.Replaced }

// applicationsFor returns the applications whose accounts a new request opens. Of those with an account's ID and first
// key, it takes the newest with the same details, or else the newest.
func (s *Service) applicationsFor(ctx context.Context, sender tx.Role, series inbox.Series) (ids []string, err error) {
	for _, o := range series.Openings() {
		if len(o.Keys) == 0 || !slices.Contains(party.Openers(o.Role), sender) {
			continue
		}
		all, err := s.applicationsOf(ctx, o.Keys[0].Key)
		if err != nil {
			return nil, err
		}
		all = slices.DeleteFunc(all, func(a *inbox.Application) bool {
			return a.Form.Account.Id != o.Id || !slices.Contains(party.Openers(a.Form.Account.Role), sender)
		})
		if len(all) == 0 {
			continue
		}
		a := all[max(0, slices.IndexFunc(all, func(a *inbox.Application) bool { return a.Form.OpenedBy(o) }))]
		if cancelsOpening(a.State) {
			return nil, documents.Errorf(http.StatusConflict, "CLOSED",
				"the application %s for %s was %s: open the account from a new application", a.ID, o.Id, a.State)
		}
		if a.State == inbox.Open {
			ids = append(ids, a.ID)
		}
	}
	return ids, nil
}

// followApplications closes an open request once one of its applications is returned or replaced.
func (s *Service) followApplications(ctx context.Context, q *request) error {
	for _, id := range q.Applications {
		if q.State != inbox.Open {
			break
		}
		a, err := s.load(ctx, dirApplications, id)
		if err != nil {
			return err
		}
		if a != nil && cancelsOpening(a.State) {
			q.State, q.ClosedBy, q.Reason = inbox.Returned, a.ClosedBy, fmt.Sprintf("the application %s was %s", id, a.State)
		}
	}
	return nil
}
