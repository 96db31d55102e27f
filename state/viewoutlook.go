package state

import "carbonledger/state/market"

// MarketOutlook is what decides whether the market opens on the right days. A LogView suffices.
func (v *View) MarketOutlook() (o market.Outlook, err error) {
	err = v.marketData(v.public(), func(d market.Data) { o = d.Outlook() })
	return o, err
}
