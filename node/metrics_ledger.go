package node

import (
	"strconv"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/prometheus/client_golang/prometheus"
)

// ledgerCollector is a Prometheus collector that reads market and compliance figures from the ledger on each scrape.
// The metrics page has no access control, so it shows only figures that the API gives to anonymous clients.
type ledgerCollector struct{ n *Node }

var (
	descLedgerTime = prometheus.NewDesc("carbonledger_ledger_time_seconds", "Ledger time of the newest block, in seconds since 1970.", nil, nil)
	descProtocol   = prometheus.NewDesc("carbonledger_protocol_version", "Protocol version in force.", nil, nil)
	descDayOpen    = prometheus.NewDesc("carbonledger_market_open", "1 while a trading day is open.", nil, nil)
	descPrice      = prometheus.NewDesc("carbonledger_market_price_yuan",
		"Closing price per tonne of the latest trading day, or the previous close until it has one. COMCEA is the composite.",
		[]string{"instrument"}, nil)
	descDayTrades = prometheus.NewDesc("carbonledger_market_day_trades", "Trades of the latest trading day.", nil, nil)
	descDayTonnes = prometheus.NewDesc("carbonledger_market_day_tonnes",
		"Tonnes traded on the latest trading day, by method: listed, block or bidding.", []string{"method"}, nil)
	descDayYuan = prometheus.NewDesc("carbonledger_market_day_yuan",
		"Turnover of the latest trading day, by method.", []string{"method"}, nil)
	descYearTonnes = prometheus.NewDesc("carbonledger_market_year_tonnes",
		"Tonnes traded in the calendar year of the latest trading day.", nil, nil)
	descYearYuan = prometheus.NewDesc("carbonledger_market_year_yuan",
		"Turnover in the calendar year of the latest trading day.", nil, nil)
	descComplianceTonnes = prometheus.NewDesc("carbonledger_compliance_tonnes",
		"Tonnes due, surrendered and offset for each recent compliance year.", []string{"year", "kind"}, nil)
	descComplianceEntities = prometheus.NewDesc("carbonledger_compliance_entities",
		"Companies whose obligation for a recent compliance year is complete or incomplete.", []string{"year", "state"}, nil)
)

const (
	// bulletinDays is how many days the metrics search back for the latest trading day's bulletin. It is longer than
	// any holiday.
	bulletinDays = 31
	// complianceYears is how many years before the current one the compliance metrics cover.
	complianceYears = 3
)

func (ledgerCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		descLedgerTime, descProtocol, descDayOpen, descPrice, descDayTrades, descDayTonnes, descDayYuan,
		descYearTonnes, descYearYuan, descComplianceTonnes, descComplianceEntities,
	} {
		to <- d
	}
}

// gauges is the channel of a Prometheus scrape, with methods that send gauge values to it.
type gauges chan<- prometheus.Metric

func (to gauges) set(d *prometheus.Desc, value float64, labels ...string) {
	to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
}

// Collect implements prometheus.Collector. It omits figures that it cannot read, because the node reports a damaged
// store elsewhere.
func (c ledgerCollector) Collect(to chan<- prometheus.Metric) {
	if c.n.consensus.Status().Stalled != "" { // a view may wait for the disk, and hold up the whole scrape
		return
	}
	v, err := c.n.consensus.Ledger().View()
	if err != nil {
		return
	}
	defer v.Close()
	head, out := v.Head(), gauges(to)
	out.set(descLedgerTime, float64(head.Time)/1000)
	out.set(descProtocol, float64(head.ProtocolVersion))
	out.set(descDayOpen, one(head.OpenDay != 0))
	if b, ok := latestBulletin(v, head); ok {
		out.bulletin(&b)
	}
	for year := head.Day.Year() - complianceYears; year <= head.Day.Year(); year++ {
		if o, ok, err := v.YearObligation(year); ok && err == nil {
			out.obligation(&o)
		}
	}
}

func latestBulletin(v *state.View, head tx.Head) (tx.Bulletin, bool) {
	for back := range bulletinDays {
		if b, ok, err := v.Bulletin((head.Time - tx.Instant(back)*24*60*60*1000).Day()); ok || err != nil {
			return b, err == nil
		}
	}
	return tx.Bulletin{}, false
}

func yuan(f tx.Fen) float64 { return float64(f) / 100 }

func (to gauges) bulletin(b *tx.Bulletin) {
	for _, q := range append([]tx.Quote{b.Composite}, b.Instruments...) {
		if q.Close != 0 {
			to.set(descPrice, yuan(q.Close), q.Instrument)
		} else if q.PreviousClose != 0 {
			to.set(descPrice, yuan(q.PreviousClose), q.Instrument)
		}
	}
	all := &b.Composite
	to.set(descDayTrades, float64(all.Trades))
	to.set(descDayTonnes, float64(all.ListedTonnes), "listed")
	to.set(descDayTonnes, float64(all.BlockTonnes), "block")
	to.set(descDayTonnes, float64(all.BiddingTonnes), "bidding")
	to.set(descDayYuan, yuan(all.ListedAmount), "listed")
	to.set(descDayYuan, yuan(all.BlockAmount), "block")
	to.set(descDayYuan, yuan(all.BiddingAmount), "bidding")
	to.set(descYearTonnes, float64(b.YearTonnes))
	to.set(descYearYuan, yuan(b.YearAmount))
}

func (to gauges) obligation(o *tx.YearObligation) {
	year := strconv.Itoa(int(o.Year))
	to.set(descComplianceTonnes, float64(o.Due), year, "due")
	to.set(descComplianceTonnes, float64(o.Surrendered), year, "surrendered")
	to.set(descComplianceTonnes, float64(o.Offset), year, "offset")
	to.set(descComplianceEntities, float64(o.Complete), year, "complete")
	to.set(descComplianceEntities, float64(o.Entities-o.Complete), year, "incomplete")
}
