package marketdata

import (
	"sync"

	"carbonledger/tx"
)

// Anybody may ask for candles and session results, and computing them reads a day's trades or a session's bids.
// Neither changes once it is recorded, so a server reads each once and keeps the sums.

const (
	minute tx.Instant = 60_000
	// maxCandles and maxResults bound the caches: about 16 MB and 2 MB.
	maxCandles = 250_000
	maxResults = 10_000
)

// candleCache holds one-minute candles. Its lock also limits the reading of trades to one request at a time.
type candleCache struct {
	mu      sync.Mutex
	days    map[tx.Day]*dayCandles
	candles int
}

// dayCandles covers a day's trades up to the number last, which were all of them at a height.
type dayCandles struct {
	height       uint64
	last         int64
	candles      int
	byInstrument map[string][]tx.Candle
}

// get returns a day's candles as of the view's height or a later one, and that height.
func (c *candleCache) get(v View, height uint64, day tx.Day, instrument string, every tx.Instant) ([]tx.Candle, uint64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.days[day]
	if d == nil {
		d = &dayCandles{byInstrument: map[string][]tx.Candle{}}
	}
	before := d.candles
	err := d.catchUp(v, height, day)
	c.keep(day, d, d.candles-before)
	var all []tx.Candle
	for _, one := range d.byInstrument[instrument] {
		all = addCandle(all, one, day, every)
	}
	return all, d.height, err
}

// keep stores a day that has trades, and drops other days while the cache is too large.
func (c *candleCache) keep(day tx.Day, d *dayCandles, added int) {
	if d.last == 0 {
		return
	}
	if c.days == nil {
		c.days = map[tx.Day]*dayCandles{}
	}
	c.days[day], c.candles = d, c.candles+added
	for other, dropped := range c.days {
		if c.candles <= maxCandles {
			break
		}
		if other != day {
			delete(c.days, other)
			c.candles -= dropped.candles
		}
	}
}

// catchUp adds the trades that a view has beyond those already counted.
func (d *dayCandles) catchUp(v View, height uint64, day tx.Day) error {
	for more := height > d.height; more; {
		trades, rest, err := v.Tape(day, "", d.last, 1000)
		if err != nil {
			return err
		}
		for _, t := range trades {
			if d.last = t.Number; t.Method != tx.Listed {
				continue
			}
			all := d.byInstrument[t.Instrument]
			d.byInstrument[t.Instrument] = addCandle(all, tx.Candle{
				Start: t.Time, Open: t.Price, High: t.Price, Low: t.Price, Close: t.Price,
				Tonnes: t.Tonnes, Amount: tx.Fen(t.Tonnes) * t.Price, Trades: 1,
			}, day, minute)
			d.candles += len(d.byInstrument[t.Instrument]) - len(all)
		}
		more = rest
	}
	d.height = max(d.height, height)
	return nil
}

// addCandle adds a shorter, later candle to candles of a length.
func addCandle(all []tx.Candle, next tx.Candle, day tx.Day, every tx.Instant) []tx.Candle {
	next.Start -= (next.Start - day.Start()) % every
	if len(all) == 0 || all[len(all)-1].Start != next.Start {
		return append(all, next)
	}
	c := &all[len(all)-1]
	c.High, c.Low, c.Close = max(c.High, next.High), min(c.Low, next.Low), next.Close
	c.Tonnes, c.Amount, c.Trades = c.Tonnes+next.Tonnes, c.Amount+next.Amount, c.Trades+next.Trades
	return all
}

// resultCache holds the results of ended sessions by name.
type resultCache struct {
	mu      sync.Mutex
	results map[string]SessionResult
}

// get returns the results of those sessions that sold something.
func (c *resultCache) get(v summaryView, sessions []tx.BiddingSession) (all []SessionResult, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range sessions {
		if sessions[i].Sold == 0 {
			continue
		}
		r, known := c.results[sessions[i].Session]
		if !known {
			r.Session = sessions[i].Session
			if r.LowestPrice, r.HighestPrice, r.Amount, err = v.SessionPrices(r.Session); err != nil {
				return nil, err
			}
			if c.results == nil || len(c.results) == maxResults {
				c.results = map[string]SessionResult{}
			}
			c.results[r.Session] = r
		}
		all = append(all, r)
	}
	return all, nil
}
