package scenario

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/textfile"
	"carbonledger/internal/tomlfile"
	"carbonledger/tx"
	"carbonledger/tx/limited"

	"github.com/pelletier/go-toml/v2"
)

// File is a scenario file. Its figures are those that were published; nil and
// zero values were not. Only these make rows of the table.
type File struct {
	Title       string   `toml:"title"`
	Source      string   `toml:"source"`
	Instruments []string `toml:"instruments"`
	Calendar    struct {
		Year int `toml:"year"`
		// FirstDay and LastDay limit the trading days to a part of the year.
		FirstDay       Date   `toml:"first_day"`
		LastDay        Date   `toml:"last_day"`
		ClosedWeekdays []Date `toml:"closed_weekdays"`
		// WorkingWeekends are Saturdays and Sundays on which people work; nobody trades on them.
		WorkingWeekends []Date  `toml:"working_weekends"`
		TradingDays     *Figure `toml:"trading_days"`
	} `toml:"calendar"`
	Obligation Obligation `toml:"obligation"`
	Trading    Trading    `toml:"trading"`
	// SinceStart is what was traded of each instrument since the market's start, at the end of the
	// last day.
	SinceStart  map[string]*Figure `toml:"since_start_tonnes"`
	Quarters    []Quarter          `toml:"quarters"`
	Bidding     []Bidding          `toml:"bidding"`
	NewSectors  NewSectors         `toml:"new_sectors"`
	Cumulative  []Point            `toml:"cumulative"`
	YearToDate  []Point            `toml:"year_to_date"`
	Bulletins   []Bulletin         `toml:"bulletins"`
	NotCompared []NotCompared      `toml:"not_compared"`
	Invented    Invented           `toml:"invented"`
}

// Quarter is how a quarter compares with the same one of the year before.
type Quarter struct {
	Quarter        int     `toml:"quarter"`
	VolumeChange   *Figure `toml:"volume_change_percent"`
	TurnoverChange *Figure `toml:"turnover_change_percent"`
}

// Bidding is a day's sessions of one-way bidding.
type Bidding struct {
	Day      Date    `toml:"day"`
	Sessions *Figure `toml:"sessions"`
	Tonnes   *Figure `toml:"tonnes"`
	Yuan     *Figure `toml:"yuan"`
}

// NewSectors are entities that join the market during the year, and how many of them may trade.
type NewSectors struct {
	Entities        *Figure `toml:"entities"`
	TradingAccounts *Figure `toml:"trading_accounts"`
}

// newSectors are those that joined power in 2025.
var newSectors = map[string]tx.Sector{"steel": tx.Steel, "cement": tx.Cement, "aluminium": tx.Aluminium}

// NotCompared is a published figure that no ledger can answer for, and why.
type NotCompared struct {
	Name      string `toml:"name"`
	Published string `toml:"published"`
	Why       string `toml:"why"`
}

// Obligation is how the entities met the obligation of a year.
type Obligation struct {
	Year     int     `toml:"year"`
	Deadline Date    `toml:"deadline"`
	Entities *Figure `toml:"entities"`
	// Allocated is what was issued of the year's own vintage.
	Allocated          *Figure `toml:"allocated_tonnes"`
	Due                *Figure `toml:"due_tonnes"`
	Deficit            *Figure `toml:"deficit_tonnes"`
	DeficitPercent     *Figure `toml:"deficit_percent"`
	Offset             *Figure `toml:"offset_tonnes"`
	OffsetEntities     *Figure `toml:"offset_entities"`
	OffsetRegions      *Figure `toml:"offset_regions"`
	CompletionPercent  *Figure `toml:"completion_percent"`
	EntitiesIncomplete *Figure `toml:"entities_incomplete"`
	RegionsComplete    *Figure `toml:"regions_complete"`
}

// Trading is a calendar year of the market; prices are of the composite.
type Trading struct {
	Volume                 *Figure `toml:"volume_tonnes"`
	Listed                 *Figure `toml:"listed_tonnes"`
	Block                  *Figure `toml:"block_tonnes"`
	Turnover               *Figure `toml:"turnover_yuan"`
	FourthQuarterPercent   *Figure `toml:"fourth_quarter_percent"`
	EntitiesTrading        *Figure `toml:"entities_trading"`
	PreviousYearClose      *Figure `toml:"previous_year_close"`
	CloseChangePercent     *Figure `toml:"close_change_percent"`
	CloseLow               *Figure `toml:"close_low"`
	CloseHigh              *Figure `toml:"close_high"`
	FourthQuarterCloseLow  *Figure `toml:"fourth_quarter_close_low"`
	FourthQuarterCloseHigh *Figure `toml:"fourth_quarter_close_high"`
	// MeanSinceStart is the turnover since the market's start by its volume.
	MeanSinceStart *Figure `toml:"mean_since_start_yuan"`
	// FirstCloseAbove is the first day whose close is above a price.
	FirstCloseAbove *Close  `toml:"first_close_above"`
	Peak            *Close  `toml:"peak"`
	Closes          []Close `toml:"closes"`
}

// Close is a price on a day.
type Close struct {
	Day  Date    `toml:"day"`
	Yuan *Figure `toml:"yuan"`
}

// Point is what had been traded by the end of a day.
type Point struct {
	Day    Date    `toml:"day"`
	Tonnes *Figure `toml:"tonnes"`
	Yuan   *Figure `toml:"yuan"`
}

// Bulletin is a published daily bulletin of the composite.
type Bulletin struct {
	Day          Date    `toml:"day"`
	Open         *Figure `toml:"open"`
	High         *Figure `toml:"high"`
	Low          *Figure `toml:"low"`
	Close        *Figure `toml:"close"`
	ListedTonnes *Figure `toml:"listed_tonnes"`
	ListedYuan   *Figure `toml:"listed_yuan"`
	BlockTonnes  *Figure `toml:"block_tonnes"`
	BlockYuan    *Figure `toml:"block_yuan"`
}

// Invented is what nobody published. Obligation and Trading give, under the
// same names, what the generator needs and the published part leaves open; they
// make no rows.
type Invented struct {
	Obligation Obligation `toml:"obligation"`
	Trading    Trading    `toml:"trading"`

	Vintages map[string]int   `toml:"vintages"`
	Weights  map[string]int64 `toml:"weights"`
	Path     []Close          `toml:"path"`

	ListedByMonth      []int64   `toml:"listed_by_month"`
	BlockByMonth       []int64   `toml:"block_by_month"`
	ListedLot          tx.Tonnes `toml:"listed_lot_tonnes"`
	BlockLot           tx.Tonnes `toml:"block_lot_tonnes"`
	PriceJitter        tx.Fen    `toml:"price_jitter_fen"`
	DailyVariation     tx.Fen    `toml:"daily_variation_fen"`
	BulletinInstrument string    `toml:"bulletin_instrument"`
	BiddingInstrument  string    `toml:"bidding_instrument"`

	// SinceStart is that of the published part, where nobody published it; BeforeYear the same at the
	// end of the year before. YearToDate are points that the generator needs.
	SinceStart map[string]*Figure `toml:"since_start_tonnes"`
	BeforeYear map[string]*Figure `toml:"before_year_tonnes"`
	YearToDate []Point            `toml:"year_to_date"`
	// Kept is what sellers still have at the year's end, for the next one.
	Kept map[string]*Figure `toml:"kept_tonnes"`

	OwnVintageIssued     Date `toml:"own_vintage_issued"`
	OwnVintageFinal      Date `toml:"own_vintage_final"`
	OwnVintageListedFrom Date `toml:"own_vintage_listed_from"`
	OwnVintageBlockFrom  Date `toml:"own_vintage_block_from"`
	SurrenderFrom        Date `toml:"surrender_from"`
	// NewSectorsFrom is the day on which the new sectors' accounts open; NewSectors their weights.
	NewSectorsFrom Date             `toml:"new_sectors_from"`
	NewSectors     map[string]int64 `toml:"new_sectors"`

	OpeningMoney      *Figure `toml:"opening_money_yuan"`
	WithdrawnPercent  int64   `toml:"withdrawn_percent"`
	LargestToSmallest int64   `toml:"largest_to_smallest_entity"`
	SM2KeyEvery       int     `toml:"sm2_key_every"`

	SiteLost Date `toml:"site_lost"`
	SiteBack Date `toml:"site_back"`

	Regions []Region `toml:"regions"`

	// BlockInstruments and OwnVintageDailyRise are accepted for files of release f66bc66, and have no effect: block
	// trades follow each instrument's volume, and the own vintage starts at the composite's price.
	BlockInstruments    []string `toml:"block_instruments"`
	OwnVintageDailyRise int64    `toml:"own_vintage_daily_rise_percent"`
}

// Region is a provincial department with a weight for the number of its
// entities.
type Region struct {
	ID     string `toml:"id"`
	Name   string `toml:"name"`
	Weight int64  `toml:"weight"`
}

// Date is a day in the form 2024-01-02; 0 is none.
type Date tx.Day

// UnmarshalText reads 2024-01-02.
func (d *Date) UnmarshalText(text []byte) error {
	day, err := parse.Day(string(text))
	*d = Date(day)
	return err
}

// Day is the business day.
func (d Date) Day() tx.Day { return tx.Day(d) }

//go:embed 2024.toml 2025.toml
var years embed.FS

// Years are those that the program has, in their order: each goes on where the one before ended.
var Years = []string{"2024", "2025"}

// WithEarlierYears puts the built-in years that the first one continues in front of a list of scenarios.
func WithEarlierYears(names []string) []string {
	if len(names) == 0 {
		return nil
	}
	return slices.Concat(Years[:max(0, slices.Index(Years, names[0]))], names)
}

// Default is the year 2024.
func Default() *File {
	f, err := Load(Years[0])
	if err != nil {
		panic(err)
	}
	return f
}

// Load reads one of Years, or the file at path. Its error names the file and the line or field.
func Load(path string) (*File, error) {
	var content []byte
	var err error
	if slices.Contains(Years, path) {
		content, err = years.ReadFile(path + ".toml")
	} else {
		content, err = textfile.ReadFile(path, limited.MaxSettingsBytes)
	}
	if err != nil {
		return nil, fmt.Errorf("scenario: %w", err)
	}
	f, err := Parse(content)
	if err != nil {
		return nil, fmt.Errorf("scenario: %s: %w", path, err)
	}
	return f, nil
}

// Parse reads a file and checks what each field says by itself; whether all of
// it can hold at once is found out by Generate.
func Parse(content []byte) (*File, error) {
	f := &File{}
	if line, key := tomlfile.ManyUnknown(content, f, 20); line > 0 {
		return nil, fmt.Errorf("line %d: there is no field %v", line, key)
	}
	decoder := toml.NewDecoder(bytes.NewReader(content))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(f); err != nil {
		var unknown *toml.StrictMissingError
		var wrong *toml.DecodeError
		switch {
		case errors.As(err, &unknown) && len(unknown.Errors) > 0:
			line, _ := unknown.Errors[0].Position()
			return nil, fmt.Errorf("line %d: there is no field %v", line, unknown.Errors[0].Key())
		case errors.As(err, &wrong):
			line, _ := wrong.Position()
			return nil, fmt.Errorf("line %d: %w%s", line, err, tomlfile.Hint(content, line))
		}
		return nil, err
	}
	return f, f.check()
}

// check names the first field that is missing or makes no sense.
func (f *File) check() error {
	i := &f.Invented
	o, t := f.obligation(), f.trading()
	year := f.Calendar.Year
	inYear := func(d Date) bool { return d.Day().Year() == tx.Year(year) }
	for _, c := range []struct {
		ok   bool
		what string
	}{
		{year >= 2000 && year <= 9000, "calendar.year: the trading year, for example 2024"},
		{len(f.Instruments) >= 2, "instruments: at least two vintages, the oldest first"},
		{o.Year == year-1 || o.Year == year, "obligation.year: the trading year or the one before"},
		{o.Entities == nil || o.Entities.small(), "obligation.entities: at least 1 and at most 100,000"},
		{o.Allocated != nil && o.Due != nil, "obligation: give allocated_tonnes and due_tonnes, in [invented.obligation] if they were not published"},
		{t.PreviousYearClose != nil, "trading.previous_year_close: the prices begin there; give it in [invented.trading] if it was not published"},
		{t.EntitiesTrading == nil || t.EntitiesTrading.small(), "trading.entities_trading: at least 2"},
		{t.Listed != nil && t.Block != nil, "trading: give listed_tonnes and block_tonnes, in [invented.trading] if they were not published"},
		{len(i.ListedByMonth) == 12 && len(i.BlockByMonth) == 12, "invented.listed_by_month, block_by_month: twelve weights"},
		{!slices.ContainsFunc(append(slices.Clone(i.ListedByMonth), i.BlockByMonth...), func(w int64) bool { return w < 0 || w > 1_000_000 }), "invented.listed_by_month, block_by_month: 0 to 1,000,000"},
		{i.ListedLot > 0 && i.BlockLot > 0, "invented.listed_lot_tonnes, block_lot_tonnes: more than 0"},
		{i.PriceJitter >= 0, "invented.price_jitter_fen: not negative"},
		{i.DailyVariation >= 0 && i.DailyVariation <= 100_000, "invented.daily_variation_fen: 0 to 100,000"},
		{len(f.Bulletins) == 0 || slices.Contains(f.Instruments, i.BulletinInstrument), "invented.bulletin_instrument: one of the instruments"},
		{len(f.Bidding) == 0 || slices.Contains(f.Instruments, i.BiddingInstrument), "invented.bidding_instrument: one of the instruments"},
		{inYear(i.OwnVintageIssued) && inYear(i.OwnVintageListedFrom) && inYear(i.OwnVintageBlockFrom), "invented.own_vintage_issued, own_vintage_listed_from, own_vintage_block_from: days of the year"},
		{i.OwnVintageIssued < i.OwnVintageListedFrom && i.OwnVintageListedFrom <= i.OwnVintageBlockFrom, "invented.own_vintage_issued: before own_vintage_listed_from, and that not after own_vintage_block_from"},
		{i.OwnVintageFinal == 0 || inYear(i.OwnVintageFinal) && i.OwnVintageFinal >= i.OwnVintageIssued, "invented.own_vintage_final: a day of the year, not before own_vintage_issued"},
		{i.SurrenderFrom == 0 || inYear(i.SurrenderFrom) && i.SurrenderFrom >= max(i.OwnVintageIssued, i.OwnVintageFinal), "invented.surrender_from: a day of the year, not before the own vintage is issued; leave it out where the obligation stays open"},
		{inYear(o.Deadline) && o.Deadline >= i.SurrenderFrom, "obligation.deadline: a day of the year, not before invented.surrender_from"},
		{f.NewSectors.Entities == nil || f.NewSectors.Entities.small() && inYear(i.NewSectorsFrom) && len(i.NewSectors) > 0, "invented.new_sectors_from, new_sectors: when they join, and a weight for each sector"},
		{i.WithdrawnPercent >= 0 && i.WithdrawnPercent <= 100, "invented.withdrawn_percent: 0 to 100"},
		{i.LargestToSmallest >= 1 && i.LargestToSmallest <= 1000, "invented.largest_to_smallest_entity: 1 to 1,000"},
		{i.SM2KeyEvery >= 0, "invented.sm2_key_every: 0 for no SM2 keys, or every how many entities"},
		{i.SiteLost == 0 || inYear(i.SiteLost) && inYear(i.SiteBack) && i.SiteLost < i.SiteBack, "invented.site_lost, site_back: two days of the year, in this order"},
	} {
		if !c.ok {
			return errors.New(c.what)
		}
	}
	return f.checkLists()
}

// small reports whether a figure is a plain count that a machine can play.
func (f *Figure) small() bool {
	v := f.value()
	return v.IsInt() && v.Sign() > 0 && v.Cmp(big.NewRat(100_000, 1)) <= 0
}

func (f *File) checkLists() error {
	for _, code := range f.Instruments {
		if f.Invented.Vintages[code] == 0 {
			return fmt.Errorf("invented.vintages: no year for %s", code)
		}
		if w, ok := f.Invented.Weights[code]; !ok || w < 0 || w > 10_000 {
			return fmt.Errorf("invented.weights: no weight from 0 to 10,000 for %s", code)
		}
	}
	for name, of := range map[string]map[string]*Figure{
		"since_start_tonnes": f.SinceStart, "invented.since_start_tonnes": f.Invented.SinceStart, "invented.before_year_tonnes": f.Invented.BeforeYear, "invented.kept_tonnes": f.Invented.Kept,
	} {
		for code := range of {
			if !slices.Contains(f.Instruments, code) {
				return fmt.Errorf("%s: %s is none of the instruments", name, code)
			}
		}
	}
	for sector, weight := range f.Invented.NewSectors {
		if newSectors[sector] == 0 || weight < 1 {
			return fmt.Errorf("invented.new_sectors: %s = %d: name a sector and a weight from 1 on", sector, weight)
		}
	}
	own := 0
	for _, code := range f.Instruments {
		if f.Invented.Vintages[code] == f.obligation().Year {
			own++
			if len(f.Bulletins) > 0 && code == f.Invented.BulletinInstrument {
				return fmt.Errorf("invented.bulletin_instrument: %s is of the obligation year itself; choose an older one", code)
			}
		}
	}
	if own != 1 {
		return fmt.Errorf("invented.vintages: one instrument must be of the obligation year %d", f.obligation().Year)
	}
	for _, r := range f.Invented.Regions {
		if r.ID == "" || r.Name == "" || r.Weight < 1 || r.Weight > 1_000_000 {
			return fmt.Errorf("invented.regions: %q needs an id, a name and a weight from 1 on", r.ID)
		}
	}
	for _, c := range slices.Concat(f.Trading.Closes, f.Invented.Path) {
		if c.Yuan == nil || c.Day == 0 {
			return fmt.Errorf("trading.closes, invented.path: give day and yuan (%s)", c.Day.Day())
		}
	}
	for _, b := range f.Bidding {
		if b.Day == 0 || b.Sessions == nil || !b.Sessions.small() || b.Tonnes == nil || b.Yuan == nil {
			return fmt.Errorf("bidding: give day, sessions, tonnes and yuan (%s)", b.Day.Day())
		}
	}
	for _, q := range f.Quarters {
		if q.Quarter < 1 || q.Quarter > 4 || q.VolumeChange == nil || q.TurnoverChange == nil {
			return fmt.Errorf("quarters: give quarter, volume_change_percent and turnover_change_percent (%d)", q.Quarter)
		}
	}
	for _, p := range slices.Concat(f.Cumulative, f.YearToDate, f.Invented.YearToDate) {
		if p.Day == 0 || p.Tonnes == nil || p.Yuan == nil {
			return fmt.Errorf("cumulative, year_to_date: give day, tonnes and yuan (%s)", p.Day.Day())
		}
	}
	for _, b := range f.Bulletins {
		if b.Day == 0 || slices.Contains([]*Figure{b.Open, b.High, b.Low, b.Close, b.ListedTonnes, b.ListedYuan, b.BlockTonnes, b.BlockYuan}, nil) {
			return fmt.Errorf("bulletins: %s lacks a field", b.Day.Day())
		}
	}
	return nil
}
