package export

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"carbonledger/tx"
)

func init() {
	titles["alerts"] = "交易监测预警"
	maps.Copy(headings, map[string]string{
		"alerts.counterparty": "卖方账户", "trade": "成交的当日序号", "base_tonnes": "比较基数（吨）", "base_price_yuan": "前一成交价（元/吨）",
	})
}

// alert is a pattern that market surveillance should look at. For a trade, Party is the buyer.
type alert struct {
	Day          *int32     `parquet:"day,optional,date"`
	Kind         string     `parquet:"kind,dict"`
	Instrument   string     `parquet:"instrument,dict"`
	Party        string     `parquet:"party,dict"`
	Counterparty string     `parquet:"counterparty,dict"`
	Trade        *ordinal   `parquet:"trade,optional"`
	Tonnes       *tx.Tonnes `parquet:"tonnes,optional"`
	BaseTonnes   *tx.Tonnes `parquet:"base_tonnes,optional"`
	Price        *tx.Fen    `parquet:"price_yuan,decimal(2:18)"`
	BasePrice    *tx.Fen    `parquet:"base_price_yuan,decimal(2:18)"`
}

// lookAtAlerts notes a day's alerts. The ledger computes two kinds from today's groups and holdings. So those about
// groups come from looking.groups instead, and those about holdings count only for the ledger's last day.
func (e *export) lookAtAlerts(day tx.Day) error {
	all, err := e.v.Alerts(day)
	all = slices.DeleteFunc(all, func(a tx.Alert) bool {
		return a.Kind == tx.AlertGroup || a.Kind == tx.AlertHolder && day != e.v.Head().Day
	})
	for i := range all {
		e.noteAlert(&all[i])
	}
	return err
}

// groups notes a listed trade within one corporate group.
func (l *looking) groups(t *tx.TradeRecord, r *trade) {
	if t.Kind == tx.Listed && r.SellerGroup != "" && r.SellerGroup == r.BuyerGroup && l.e.watchesGroups(t.Instrument, l.day) {
		l.e.noteAlert(&tx.Alert{
			Kind: tx.AlertGroup, Day: l.day, Instrument: t.Instrument, Parties: []string{r.Buyer, r.Seller}, Trade: t.Number,
			Value: int64(t.Tonnes),
		})
	}
}

// watchesGroups reports whether a market wants alerts about groups. Before protocol version 4, CCER had no parameter.
func (e *export) watchesGroups(instrument string, day tx.Day) bool {
	value := e.parameter("alert.group", day)
	if !e.v.HasInstrument(instrument) {
		value = cmp.Or(e.parameter("alert.ccer.group", day), value)
	}
	return value != "off"
}

// outsideTrade is a trade that an outside CCER exchange recorded in the block of a height.
type outsideTrade struct {
	*tx.RecordCCERTrade
	height uint64
}

// lookAtOutsideTrades notes their alerts about groups, and all alerts of the days on which only they took place.
func (e *export) lookAtOutsideTrades(opened []tx.Bulletin) error {
	for _, day := range slices.Sorted(maps.Keys(e.history.outside)) {
		for _, t := range e.history.outside[day] {
			group := e.partyAt(t.Buyer, t.height).Group
			if t.Method == tx.Listed && group != "" && group == e.partyAt(t.Seller, t.height).Group && e.watchesGroups(t.Batch, day) {
				e.noteAlert(&tx.Alert{
					Kind: tx.AlertGroup, Day: day, Instrument: t.Batch, Parties: []string{t.Buyer, t.Seller}, Value: int64(t.Tonnes),
				})
			}
		}
		if slices.ContainsFunc(opened, func(b tx.Bulletin) bool { return b.Day == day }) {
			continue
		}
		if err := e.lookAtAlerts(day); err != nil {
			return err
		}
	}
	return nil
}

func (e *export) noteAlert(a *tx.Alert) {
	row := alert{Day: dateOf(a.Day), Kind: enumWord(a.Kind, "ALERT_KIND_"), Instrument: a.Instrument, Party: a.Parties[0]}
	what := row.Kind + ": " + strings.Join(a.Parties, " and ")
	if len(a.Parties) > 1 {
		row.Counterparty = a.Parties[1]
	}
	if a.Trade != 0 { // an outside trade has no number
		row.Trade = new(ordinal(a.Trade))
		what += " in trade " + tx.Grouped(a.Trade)
	}
	if a.Kind == tx.AlertAway {
		row.Price, row.BasePrice = new(tx.Fen(a.Value)), new(tx.Fen(a.Base))
	} else {
		row.Tonnes, row.BaseTonnes = new(tx.Tonnes(a.Value)), new(tx.Tonnes(a.Base))
	}
	e.alerted = append(e.alerted, row)
	e.except(alerted, a.Day, row.Party, "%s", what)
}

func (e *export) alerts() error { return writeTable(e, "alerts", uncounted, sliceRows(e.alerted)) }
