package worstcase

import "carbonledger/tx"

// Corrections of obligations and allocations.
func init() {
	// A lower result of a closed year looks at every later year and every instrument.
	add("CorrectEmissions", overdueYears, func(w *World) Input {
		w.Each("registry", agedYears, closeNthYear)
		return many("hubei+verifier", agedFirmCount, func(i int) any {
			return &tx.CorrectEmissions{Entity: name("old", i), Year: 2019, ReportSha256: digest("report"), Document: "d", Reason: "r"}
		})
	})
	add("ReverseSurrender", waitingSurrenders, func(w *World) Input {
		const count = 400
		w.Each("hubei", count, func(i int) any {
			a := tx.Application{
				Applicant: "e0", Application: name("a", i), Kind: tx.OnBehalfApplication, Beneficiary: name("f", i),
				Instrument: "CEA22", Tonnes: 1, Year: 2023,
			}
			return a.Decision(true)
		})
		return many("hubei+e0", count, func(i int) any {
			return &tx.ReverseSurrender{Applicant: "e0", Application: name("a", i), Document: "d", Reason: "r"}
		})
	})
	add("CutAllocation", agedRegister, func(w *World) Input {
		w.Each("hubei", agedFirmCount, func(i int) any {
			return &tx.RecordEnforcement{Entity: name("old", i), Year: 2021, Offence: tx.FalseData, Fine: 1, Due: firstDay, Document: "f"}
		})
		return many("hubei", plenty, func(i int) any {
			percent := uint32(i/agedFirmCount%2*50 + 50)
			return &tx.CutAllocation{Entity: name("old", i%agedFirmCount), Year: 2022, Percent: percent, Decision: "f", Document: "d", Reason: "r"}
		})
	})
}
