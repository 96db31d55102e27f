package desk_test

import (
	"testing"
	"time"

	"carbonledger/cli/clitest"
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

// cutOff is a view on which every dry run reaches the limit of work.
type cutOff struct{ *state.View }

func (cutOff) Check([]byte) (tx.Receipt, error) {
	return tx.Receipt{Party: "entity-1", Reason: tx.WorkLimit}, nil
}

func TestDryRunThatIsCutOffStopsOnlyVersion3(t *testing.T) {
	t.Parallel()
	for version, want := range map[uint32]string{2: "Check and sign", 3: "send fewer items"} {
		n := wrap(t, clitest.NewSoloOn(t, version))
		n.Set(func() { n.Lies = func(v api.View) api.View { return cutOff{v.(*state.View)} } })
		contains(t, n.person("entity-1").propose("en/actions/MoveHolding", move...).text(), want)
	}
}
