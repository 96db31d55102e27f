package state

import "carbonledger/state/market"

// MarketOutlook returns the facts that determine whether the market will open on the right days. It works on a LogView
// too.
func (v *View) MarketOutlook() (o market.Outlook, err error) {
	err = v.marketData(v.public(), func(d market.Data) { o = d.Outlook() })
	return o, err
}
