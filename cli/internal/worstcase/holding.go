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
}
