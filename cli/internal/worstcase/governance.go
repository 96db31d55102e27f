package worstcase

import (
	"slices"
	"strings"

	"carbonledger/state/governance"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// addedValidators fill the list beside n1.
const addedValidators = 99

func setLargeValidator(i int) any {
	v := validator(longestID(i%addedValidators), true)
	v.Site, v.Address = v.Name, v.Address+strings.Repeat("0", governance.MaxAddress-len(v.Address))
	return &tx.SetValidator{Validator: v}
}

// mostValidators has an auditor, and the most voters, each at a site of its own.
var mostValidators = &Stage{Build: func(w *World) {
	w.Do("ministry", w.Account("auditor", tx.Auditor))
	w.Each("ministry", addedValidators, setLargeValidator)
}}

// fillParameter gives a parameter's record the most values: 16 that have begun, and 32 for later days.
func (w *World) fillParameter(name, value string) *tx.SetParameter {
	const begun, scheduled = 16, 32
	o := &tx.SetParameter{Name: name, From: w.Today(), Value: value}
	for i := range begun + scheduled {
		o.From = o.From.Next()
		if w.Do("ministry", o); i < begun {
			w.At(o.From.Start())
		}
	}
	return o
}

func init() {
	add("SetParameter/long", nil, func(w *World) Input {
		return repeated("ministry", plenty, w.fillParameter("obligation.vintages", longestTable("1000:1000", "2019:2019")))
	})
	add("SetParameter/short", nil, func(w *World) Input {
		return repeated("ministry", plenty, w.fillParameter("drill.days", "1"))
	})
	add("SetValidator", mostValidators, func(*World) Input { return many("ministry", plenty, setLargeValidator) })
	add("RemoveValidator", mostValidators, func(*World) Input {
		return many("ministry", addedValidators, func(i int) any { return &tx.RemoveValidator{Name: longestID(i)} })
	})
	add("SetLogKey", nil, func(*World) Input {
		return repeated("ministry", plenty, &tx.SetLogKey{LogKey: Key("log", 0).Public().Key, Document: "d"})
	})
	add("SetProtocolVersion", mostValidators, func(w *World) Input {
		o := &tx.SetProtocolVersion{Version: w.Founding.ProtocolVersion + 1, From: 9999_01_01, Without: []string{"n1"}}
		for i := range addedValidators {
			known, err := tx.NewKnownVersion(w.Founding.Hash, longestID(i), o.Version, Key("node "+longestID(i), 0))
			check(err)
			o.Known = append(o.Known, known)
		}
		slices.Reverse(o.Known)
		return repeated("ministry", plenty, o)
	})
	add("RecordDrill", mostValidators, func(*World) Input {
		return many("registry+auditor", plenty, func(i int) any {
			return &tx.RecordDrill{Kind: tx.SiteDrill, Site: "Wuhan", Began: 1, Ended: 2, Checkpoint: 1, Document: name("d", i)}
		})
	})
	add("CreateInstrument", nil, func(w *World) Input {
		return many("registry+ministry", rule.MaxInstruments-len(w.Founding.Instruments), func(i int) any {
			return &tx.CreateInstrument{Instrument: longestID(i), Vintage: 2100 + tx.Year(i), From: w.Today().Next()}
		})
	})
	// Each calendar copies the table of all years.
	add("SetCalendar/years", nil, func(*World) Input {
		return many("ministry", plenty, func(i int) any { return &tx.SetCalendar{Year: 2100 + tx.Year(i)} })
	})
	add("SetCalendar/days", nil, func(*World) Input {
		o := &tx.SetCalendar{Year: 2100}
		for day := tx.Day(2100_01_01); day.Year() == o.Year; day = day.Next() {
			if rule.Weekend(day) {
				o.Working = append(o.Working, day)
			} else {
				o.Closed = append(o.Closed, day)
			}
		}
		return repeated("ministry", plenty, o)
	})
}
