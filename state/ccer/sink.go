package ccer

import (
	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// sinkField is the field of forests and other carbon sinks, which can lose what they were credited for.
const sinkField = "14"

// carryLoss lets a sink's report begin with the loss that its project has yet to make up.
func carryLoss(x *rule.Tx, terms *tx.PublishMethodology, p *tx.Project, v *tx.FileValues) {
	if x.Version >= 3 && terms.Field == sinkField {
		v.CarriesLoss, v.LossBefore = true, p.Loss
	}
}

// offsetLosses subtracts earlier losses from each year's tonnes.
func offsetLosses(v *tx.FileValues, years []tx.ComputedYear) {
	if !v.CarriesLoss {
		return
	}
	loss := v.LossBefore
	for i := range years {
		y := &years[i]
		y.LossOffset = min(loss, y.Tonnes)
		y.Tonnes -= y.LossOffset
		loss = book.Capped(loss-y.LossOffset, y.Loss)
		y.LossLeft = loss
	}
}
