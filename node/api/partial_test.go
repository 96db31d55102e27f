package api

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/metadata"

	"carbonledger/tx"
)

func TestBreaksNameNoPartyInPublic(t *testing.T) {
	for column, reach := range rights["CheckConservation"] {
		out := &CheckConservationResponse{Conservation: tx.Conservation{Breaks: []string{"e01 has -5 t"}}}
		(&access{column: column, reach: reach}).hideSubBalances(out)
		if got := out.Conservation.Breaks; len(got) != 1 || strings.Contains(got[0], "e01") != (reach == all) {
			t.Errorf("column %d reads %q", column, got)
		}
	}
}

func TestCourtDoesNotSeeLaterCarryOver(t *testing.T) {
	for party, want := range map[string]tx.Tonnes{"court": 0, "e01": 7} {
		out := &ListFreezesResponse{Freezes: []tx.FreezeRecord{{Party: "e01", Court: "court", Carried: 7}}}
		a := access{reader: reader{party: party}, column: byEntity}
		if err := a.hideCarried(out); err != nil || out.Freezes[0].Carried != want {
			t.Errorf("%s reads %v, %v", party, out, err)
		}
	}
}

func TestOwnerOfFiguresIsFoundBeforeAnExplanation(t *testing.T) {
	r := &tx.Receipt{Party: "court", Have: 1, Subject: "CEA22 of e01 while trades are being booked: repeat the freeze afterwards"}
	if what, owner := thirdParty(r); what != "CEA22" || owner != "e01" {
		t.Errorf("got %q of %q", what, owner)
	}
}

func TestTokenForAnotherMethodReadsThePublicPart(t *testing.T) {
	s := newSolo(t, 1)
	c := as(t, s, "", start(t, s, Config{}).Address())
	for method, hidden := range map[string]bool{"ListMoney": true, "CheckConservation": false} {
		ctx := metadata.AppendToOutgoingContext(t.Context(), metadataToken, "Bearer "+s.tokenOf(t, "auditor", time.Hour, method))
		out, err := c.CheckConservation(ctx, &CheckConservationRequest{})
		if err != nil || (len(out.Hidden) > 0) != hidden {
			t.Errorf("with a token for %s: %v, %v", method, out, err)
		}
	}
}
