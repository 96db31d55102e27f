package accounts

import (
	"context"
	"sync"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/node/api"
	"carbonledger/node/api/movements"
	"carbonledger/tx"
)

// signerCache has the persons who signed the own party's transactions, by transaction ID.
type signerCache struct{ sync.Map }

// signersOf returns what readSigners has found. The ledger lists signers only for entries that touch holdings or money.
func signersOf(v *core.Visit, e *api.Event) (signers []tx.Signatory, read bool) {
	cached, _ := core.Kept[signerCache](v).Load(string(e.Id))
	signers, read = cached.([]tx.Signatory)
	return signers, read
}

// readSigners fills the cache for consecutive events from the statement's annexes, and reports whether it succeeded.
func readSigners(v *core.Visit, events []*api.Event) bool {
	ctx, cancel := context.WithTimeout(v.Ctx, v.Config.Timeout/5)
	defer cancel()
	for i, e := range events {
		if _, read := signersOf(v, e); read || e.GetReceipt().GetParty() != v.Self.Id {
			continue
		}
		last := events[len(events)-1]
		out, err := movements.NewMovementsClient(v.Client.Conn()).GetStatementAnnex(ctx, &movements.GetStatementAnnexRequest{
			Party: v.Self.Id, After: e.Number - 1, Until: last.Number, MinHeight: last.Height})
		var signed tx.SignedExtract
		var extract tx.Extract
		if err != nil || signed.Unmarshal(out.Annex) != nil || extract.Unmarshal(signed.Extract) != nil {
			return false
		}
		entries := extract.Annex.GetEntries()
		for j := range min(len(entries), len(events)-i) {
			core.Kept[signerCache](v).Store(string(events[i+j].Id), entries[j].Signers)
		}
	}
	return true
}
