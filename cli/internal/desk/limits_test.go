package desk_test

import (
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/internal/previewing"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/state"
	"carbonledger/tx"
)

type usedUpQuota struct{ error }

func (e usedUpQuota) Unwrap() error           { return e.error }
func (usedUpQuota) RetryAfter() time.Duration { return 150 * time.Second }

func TestQuotaIsExplained(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.Set(func() { n.Refused = usedUpQuota{api.ErrOverloaded} })
	contains(t, n.person("entity-1").sign("en/actions/MoveHolding", move...).text(), "used up its quota", "in 3 min", "Nothing was booked")
}

// costlyReads is a view on which a dry run uses up a read allowance.
type costlyReads struct {
	*state.View
	meter *readwork.Meter
}

func (v *costlyReads) CountWork(m *readwork.Meter) { v.meter = m; v.View.CountWork(m) }

func (v *costlyReads) Preview(parts []previewing.Part, since uint64, r previewing.Reader) (*previewing.Result, error) {
	v.meter.Add(1000 * readwork.PublicQuery)
	return v.View.Preview(parts, since, r)
}

func TestReadAllowanceIsNotCalledQuota(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.Set(func() { n.Lies = func(v api.View) api.View { return &costlyReads{View: v.(*state.View)} } })
	trader := n.person("entity-1")
	for range 2 { // the party's allowance, then that of its address
		trader.post("en/actions/MoveHolding", move...)
	}
	contains(t, trader.post("en/actions/MoveHolding", move...).text(), "read allowance", "Pause programs")
}

// tooManyOrders is a view on which every dry run finds too many open orders.
type tooManyOrders struct{ *state.View }

func (tooManyOrders) Preview([]previewing.Part, uint64, previewing.Reader) (*previewing.Result, error) {
	no := tx.Receipt{Party: "entity-1", Reason: tx.TooMany, Subject: "open.orders", Have: 3, Want: 4}
	return &previewing.Result{Checked: true, AsSigned: no, Rejection: &no}, nil
}

func TestOpenLimitNamesItsRemedy(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.Set(func() { n.Lies = func(v api.View) api.View { return tooManyOrders{v.(*state.View)} } })
	contains(t, n.person("entity-1").propose("en/actions/MoveHolding", move...).text(), "Withdraw an open order, or ask the ministry")
}

// cutOff is a view on which every dry run reaches the limit of work.
type cutOff struct{ *state.View }

func (cutOff) Check([]byte) (tx.Receipt, error) {
	return tx.Receipt{Party: "entity-1", Reason: tx.WorkLimit}, nil
}

func (cutOff) Preview([]previewing.Part, uint64, previewing.Reader) (*previewing.Result, error) {
	return &previewing.Result{AsSigned: tx.Receipt{Party: "entity-1", Reason: tx.WorkLimit}}, nil
}

func TestDryRunThatIsCutOffStopsOnlyVersion3(t *testing.T) {
	t.Parallel()
	for version, want := range map[uint32]string{2: "Check and sign", 3: "send fewer items"} {
		n := wrap(t, clitest.NewSoloOn(t, version))
		n.Set(func() { n.Lies = func(v api.View) api.View { return cutOff{v.(*state.View)} } })
		contains(t, n.person("entity-1").propose("en/actions/MoveHolding", move...).text(), want)
	}
}
