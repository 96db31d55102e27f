package desk_test

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

func TestFirstSignerLearnsThatTheProvinceSigns(t *testing.T) {
	t.Parallel()
	registry := newOffice(shortFirm(t)).seat("registry")
	for _, action := range []string{
		fmt.Sprintf("TransferByLaw?Kind=%d&From=region&To=entity-1&Instrument=CEA23&Tonnes=5", tx.Release),
		fmt.Sprintf("TransferByLaw?Kind=%d&From=entity-2&To=entity-1&Instrument=CEA23&Tonnes=5", tx.Division),
		"ForceSurrender?Entity=entity-1&Year=2023",
	} {
		contains(t, registry.propose("en/actions/"+action, "Document", "R-1").text(), "Other people must sign", "your colleagues; ")
	}
}

func TestRequestOnAClockAheadOfTheWall(t *testing.T) {
	t.Parallel()
	o := newOffice(newNetwork(t, "", "--start", "2090-03-01T08:00:00+08:00"))
	p := o.seat("registry")
	check := p.propose("en/actions/CreateInstrument", "Instrument", "CEA90", "Vintage", "2090", "Price", "70.00", "From", "2090-06-01")
	contains(t, check.text(), "Other people must sign", "your colleagues; Ministry.")
	if sent := p.post(check.path).text(); strings.Count(sent, "Expires 2090-03-31") != 2 {
		t.Errorf("the transaction and its request do not both expire on 2090-03-31: %s", sent)
	}
}

func TestEachSignerLearnsWhoRemains(t *testing.T) {
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	clerk, request := o.joiner("replace", "entity-1", "李伟")
	p := o.seat("registry")
	check := p.propose("en/openings/recovery", append(request, "document", "R-1")...)
	for _, step := range [][2]string{{"your colleagues; Ministry.",
		"registry-2"}, {"Ministry.", "ministry"}, {"your colleagues.", "ministry-2"}} {
		contains(t, check.text(), "in the inbox of: "+step[0])
		p.post(check.path)
		p = o.seat(step[1])
		check = p.propose(p.onlyRequest(), "do", "approve")
	}
	p.post(check.path)
	contains(t, clerk.get("en/").text(), "Your account is ready")
}

func TestFirstSignerLearnsWhatTraded(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(shortFirm(t))
	o.addKey("entity-1", "entity-1+li", "all")
	o.run("entity-1 policy set PlaceOrder --persons 2", "entity-2 order place CEA23 sell 1,000 --price 79.00")
	clerk := o.seat("entity-1")
	clerk.sign("en/market", "instrument", "CEA23", "side", "buy", "tonnes", "1,500", "price", "79.00")
	request := clerk.onlyRequest()
	o.seat("entity-1+li").approveAll()
	contains(t, clerk.get(request).text(), "1,000 t traded", "500 t did not trade")
	contains(t, clerk.get("en/review/finished").text(), "Bought 1,000 t of 1,500 t; the rest was not placed")
}
