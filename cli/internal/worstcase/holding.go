package worstcase

import "carbonledger/tx"

// firmCount is enough firms for a transaction to reach the limit with a different one in each operation.
const firmCount = 2000

// funded has the firms f0, f1 and so on. They and e0 have money and allowances of CEA22.
var funded = &Stage{Build: func(w *World) {
	w.Firms("f", firmCount)
	w.Each("bank", firmCount, func(i int) any { return &tx.Deposit{Party: name("f", i), Amount: 1e10} })
	w.Each("registry+hubei", firmCount, func(i int) any { return issue(name("f", i), "CEA22", 1e6, "d") })
	w.Do("bank", &tx.Deposit{Party: "e0", Amount: 1e10})
	w.Do("registry+hubei", issue("e0", "CEA22", 1e6, "d"))
}}

func init() {
	add("Deposit", funded, func(*World) Input {
		return many("bank", firmCount, func(i int) any { return &tx.Deposit{Party: name("f", i), Amount: 1} })
	})
	add("Transfer", funded, func(*World) Input {
		return many("e0", firmCount, func(i int) any { return &tx.Transfer{To: name("f", i), Instrument: "CEA22", Tonnes: 1} })
	})
	add("Withdraw", funded, func(*World) Input {
		return many("bank", firmCount, func(i int) any { return &tx.Withdraw{Party: name("f", i), Amount: 1} })
	})
	move := &tx.MoveHolding{Instrument: "CEA22", Tonnes: 1, To: tx.TradingAvailable}
	add("MoveHolding", funded, func(*World) Input { return repeated("e0", plenty, move) })
	add("MoveHolding/signers", largeParties, func(w *World) Input {
		w.Do("registry+hubei", issue("e0", "CEA22", 1e6, "d"))
		return repeated("e0", 1000, move)
	})
	add("TransferByLaw", frozenFirms, func(*World) Input {
		return many("registry+court", firmCount/2, func(i int) any {
			return &tx.TransferByLaw{
				Kind: tx.Judicial, From: name("f", 2*i), To: name("f", 2*i+1), Instrument: "CEA22", Tonnes: frozenTonnes,
				Document: "d", Freeze: name("z", 2*i),
			}
		})
	})
	add("Freeze", funded, func(*World) Input { return many("court", firmCount, freezeOfFirm) })
	add("Unfreeze", frozenFirms, func(*World) Input {
		return many("court", firmCount, func(i int) any { return &tx.Unfreeze{Freeze: name("z", i), Tonnes: frozenTonnes} })
	})
	add("Unfreeze/lifts", frozenFirms, func(w *World) Input {
		lift := &tx.Unfreeze{Freeze: "z0", Tonnes: 1}
		for range 365 { // the record keeps one entry a day
			w.Do("court", lift)
			w.At(w.Today().Next().Start())
		}
		return repeated("court", plenty, lift)
	})
	add("Pledge", funded, func(*World) Input { return many("e0", openPledgeCount, pledgeToFirm) })
	add("Pledge/duty", agedRegister, func(*World) Input { return many("old0", openPledgeCount, pledgeToBank) })
	add("ReleasePledge", funded, func(w *World) Input {
		for i := range firmCount {
			w.Do(name("f", i), pledgeToBank(i))
		}
		return many("bank", firmCount, func(i int) any { return &tx.ReleasePledge{Registration: name("p", i)} })
	})
}

const frozenTonnes = 10_000

func freezeOfFirm(i int) any {
	return &tx.Freeze{Party: name("f", i), Instrument: "CEA22", Tonnes: frozenTonnes, Document: name("z", i)}
}

var frozenFirms = &Stage{On: funded, Build: func(w *World) { w.Each("court", firmCount, freezeOfFirm) }}

// openPledgeCount is the default of open.pledges.
const openPledgeCount = 1000

func pledgeToFirm(i int) any {
	return &tx.Pledge{Pledgee: name("f", i), Instrument: "CEA22", Tonnes: 1, Registration: name("p", i)}
}

func pledgeToBank(i int) any {
	return &tx.Pledge{Pledgee: "bank", Instrument: "CEA22", Tonnes: 1, Registration: name("p", i)}
}
