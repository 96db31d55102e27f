package worstcase

import (
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// The operations of package state itself.
func init() {
	// The root is computed once at the end of the block, and is not counted. BenchmarkStateRoot measures it.
	add("TakeStateRoot", nil, func(*World) Input { return repeated("registry", plenty, &tx.TakeStateRoot{}) })
	add("Refound", mostValidators, func(w *World) Input {
		o := &tx.Refound{
			Number: 1, Document: "d", Off: "off", LogOrigin: proof.RefoundedOrigin(w.Founding.LogOrigin, 1), LogKey: digest("log"),
		}
		w.View(func(v *state.View) error {
			root, err := proof.Root(v.LogSize(), v.Nodes)
			o.Kept = tx.Kept{Height: v.Head().Height, Hash: v.Head().Hash, LogSize: v.LogSize(), Root: root[:]}
			return err
		})
		for i := 0; o.Size() < tx.MaxTransactionBytes-1500; i++ {
			o.Validators = append(o.Validators, validator(name("v", i), i == 0))
		}
		in := one("ministry+registry+auditor", o)
		in.Alone, in.Refounding = true, true
		return in
	})
}
