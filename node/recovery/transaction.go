package recovery

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"carbonledger/internal/cut"
	"carbonledger/internal/voterchain"
	"carbonledger/state"
	"carbonledger/tx"
)

// DefaultValidity is how long a plan can be applied, unless Planning says otherwise.
const DefaultValidity = 72 * time.Hour

// newReference returns an idempotency key that nobody can have used before, by mistake or on purpose.
func newReference(prefix string) string {
	reference := prefix + "-" + rand.Text()
	return reference[:min(len(reference), tx.MaxReferenceBytes)]
}

// check finds what would make the ledger refuse the refounding, or keep a validator from starting after it,
// before anybody signs. It fills in who can sign and until when.
func (p *Plan) check(by *Planning, ledger *state.Ledger) error {
	for _, v := range p.Refound.Validators {
		if slices.ContainsFunc(by.Founding.Validators, func(g tx.Validator) bool {
			return g.Name == v.Name && !bytes.Equal(g.IncarnationSha256, v.IncarnationSha256)
		}) {
			return fmt.Errorf("recovery: the genesis document gives the name %s to another data directory, so this one could not start: create it again under a new name (\"carbonledger init node\")", v.Name)
		}
	}
	validity := by.ValidFor
	if validity == 0 {
		validity = DefaultValidity
	}
	now := tx.Instant(time.Now().UnixMilli())
	p.Expiry = max(now, p.Chosen.Head.Time) + tx.Instant(validity.Milliseconds())
	if by.Founding.ScriptClock { // ledger time does not follow the clock
		now = p.Chosen.Head.Time
	}
	v, err := ledger.View()
	if err != nil {
		return err
	}
	defer v.Close()
	periods, err := p.Chosen.periods(v, &by.Founding)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(periods, func(old voterchain.Period) bool { return bytes.Equal(old.LogKey[:], by.LogKey) }) {
		return errors.New("recovery: --log-key is the current log key, which every lost validator holds, or an earlier one: create a new one with \"carbonledger keys new\"")
	}
	if p.Signers, err = v.PlanRefounding(p.Refound, now); err != nil {
		return fmt.Errorf("recovery: the ledger would refuse this refounding: %w", err)
	}
	return nil
}

// Transaction encodes the refounding without signatures, in the name of the first ministry that can sign it.
func (p *Plan) Transaction(f *tx.Founding) ([]byte, error) {
	prefix := fmt.Sprintf("refounding-%d", p.Refound.Number)
	if d := p.Dropped; d != nil {
		prefix = cut.Extent{Blocks: d.Blocks, Transactions: uint64(len(d.Transactions))}.Prefix()
	}
	body := tx.Body{
		ChainId: f.ChainID, Party: p.Signers[0].Party, Reference: newReference(prefix),
		Expiry: p.Expiry, Salt: make([]byte, tx.SaltBytes),
		Operations: []tx.Operation{{Operation: &tx.Operation_Refound{Refound: p.Refound}}},
	}
	if _, err := rand.Read(body.Salt); err != nil {
		return nil, fmt.Errorf("recovery: make a salt: %w", err)
	}
	raw, err := body.Marshal()
	if err != nil {
		return nil, fmt.Errorf("recovery: encode the refounding: %w", err)
	}
	if raw, err = tx.SignBody(f.Hash, raw, nil); err != nil {
		return nil, err
	}
	if _, err := tx.DecodeUnsigned(raw); err != nil {
		return nil, fmt.Errorf("recovery: the refounding is not a valid transaction: check --document, --off and --validators: %w", err)
	}
	return raw, nil
}
