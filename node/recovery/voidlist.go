package recovery

import (
	"errors"

	"carbonledger/genesis"
	"carbonledger/node/internal/voidlist"
	"carbonledger/tx"
)

// saveDropped keeps the transactions of the directory's dropped blocks, so that the validator can list them.
func (a *Application) saveDropped(s *survivor, b *boundary, r *genesis.Refounding) error {
	v, err := s.Ledger().View()
	if err != nil {
		return err
	}
	defer v.Close()
	return voidlist.Write(a.Data, r.ID[:], "apply", func(take func(*tx.OutcomeRecord) error) error {
		var tail Dropped
		err := errors.Join(eachRecord(v, a.Archives, r.Kept.LogSize, v.LogSize(), take), tail.addTail(v, b.tail, s.config.Verifier))
		for i := 0; err == nil && i < len(tail.Transactions); i++ {
			t := &tail.Transactions[i]
			unknown := &tx.Receipt{Id: t.ID[:], Height: t.Height, Time: t.Time, Party: t.Body.Party, Reference: t.Body.Reference}
			err = take(&tx.OutcomeRecord{Transaction: t.Raw, Receipt: unknown})
		}
		return err
	})
}

// saveVoided is saveDropped for the copies of the log. One that cannot be read does not prevent the recovery.
func (a *Application) saveVoided(copies []history, r *genesis.Refounding) {
	for _, c := range copies {
		_ = voidlist.Write(a.Data, r.ID[:], "copy", func(take func(*tx.OutcomeRecord) error) error {
			return c.eachRecord(r.Kept.LogSize, take)
		})
	}
}
