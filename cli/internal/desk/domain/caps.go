package domain

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// Caps shows the vintages that have a cap today. It is empty if none has.
func Caps(v *core.Visit) []page.Block {
	capped := CappedVintages(v)
	if len(capped) == 0 {
		return nil
	}
	return CapsOf(v, capped)
}

// CappedVintages lists the vintages that have a cap today.
func CappedVintages(v *core.Visit) (capped []tx.Listing) {
	for _, l := range Instruments(v) {
		if l.Cap.GetCapped() {
			capped = append(capped, l)
		}
	}
	return capped
}

// CapsOf shows what is used and left of vintages, and warns of each cap that is below what is used.
func CapsOf(v *core.Visit, vintages []tx.Listing) (blocks []page.Block) {
	t := v.Table(text("配额总量", "Caps"), text("品种|总量（吨）|已用（吨）|剩余（吨）|净分配量（吨）|拍卖已售或已公告（吨）",
		"Vintage|Cap (t)|Used (t)|Left (t)|Allocated, net (t)|Auctioned or announced (t)"))
	for _, l := range vintages {
		switch c := l.Cap; {
		case c == nil:
			t.Row(l.Instrument, nil, page.Decimal(v.T("未统计", "Not counted")), nil, nil, nil)
		case !c.Capped:
			t.Row(l.Instrument, page.Decimal(v.T("未设总量", "No cap")), c.Used, nil, c.AllocatedNet, c.Auctioned)
		default:
			t.Row(l.Instrument, c.Cap, c.Used, c.Left, c.AllocatedNet, c.Auctioned)
			if c.Used > c.Cap {
				blocks = append(blocks, &page.Message{Tone: page.Waiting, Title: v.T(
					"%v的总量比已用量低%v。已发配额不收回，但不能再增加分配或拍卖。",
					"The cap of %v is %v below what is used. Nothing is taken back, but no more can be allocated or announced.",
					l.Instrument, c.Used-c.Cap)})
			}
		}
	}
	return append(blocks, t)
}
