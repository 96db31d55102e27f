// Package choice has the words that flags and tables use for the ledger's kinds and
// states, such as "listed" for a listed trade.
package choice

import (
	"fmt"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/tx"

	"github.com/spf13/pflag"
)

// Of are the words of a flag, each with what it stands for, in the order in
// which they are shown.
type Of[T comparable] []choice[T]

type choice[T comparable] struct {
	word  string
	value T
}

// Parse reads the value of a flag.
func (all Of[T]) Parse(flag, s string) (T, error) {
	value, err := all.Find(s)
	if err != nil {
		err = fmt.Errorf("--%s %w", flag, err)
	}
	return value, err
}

// Find reads one of the words in any case, or its Chinese equivalent.
func (all Of[T]) Find(s string) (none T, err error) {
	key := parse.Key(s)
	for _, c := range all {
		if c.word == key || c.word == chinese[key] {
			return c.value, nil
		}
	}
	return none, fmt.Errorf("%s: use %s", parse.Quote(s), all)
}

// chinese has the English word for each Chinese one.
var chinese = map[string]string{
	"挂牌": "listed", "大宗": "block", "竞价": "bidding", "买入": "buy", "卖出": "sell",
	"预分配": "pre", "核定": "final", "最终分配": "final", "调整": "adjustment",
}

// Word of a value; its number where it has none.
func (all Of[T]) Word(value T) string {
	for _, c := range all {
		if c.value == value {
			return c.word
		}
	}
	return fmt.Sprint(value)
}

// String is "a, b or c".
func (all Of[T]) String() string {
	var words []string
	for _, c := range all {
		words = append(words, c.word)
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

var (
	TradeKinds   = Of[tx.TradeKind]{{"listed", tx.Listed}, {"block", tx.BlockTrade}, {"bidding", tx.Bidding}}
	Sides        = Of[tx.Side]{{"buy", tx.Buy}, {"sell", tx.Sell}}
	Stages       = Of[tx.Stage]{{"pre", tx.PreAllocation}, {"final", tx.FinalAllocation}, {"adjustment", tx.Adjustment}}
	Restrictions = Of[tx.Restriction]{{"none", tx.Unrestricted}, {"trading", tx.NoTrading}, {"use", tx.NoUse}}
	SubBalances  = Of[tx.SubBalance]{{"registry", tx.RegistryAvailable}, {"trading", tx.TradingAvailable}}
	BiddingModes = Of[tx.BiddingMode]{{"uniform", tx.UniformPrice}, {"pay-as-bid", tx.PayAsBid}}
	CancelKinds  = Of[tx.CancellationKind]{
		{"national-offset", tx.NationalOffset}, {"local-offset", tx.LocalOffset}, {"event", tx.EventNeutrality},
		{"corporate", tx.CorporateOffset}, {"voluntary", tx.VoluntaryBenefit}, {"compensation", tx.Compensation}, {"abroad", tx.TransferAbroad},
	}
	TransferKinds = Of[tx.TransferKind]{
		{"succession", tx.Succession}, {"division", tx.Division}, {"judicial", tx.Judicial}, {"release", tx.Release}, {"correction", tx.Correction},
	}
	ApplicationKinds = Of[tx.ApplicationKind]{
		{"surrender", tx.SurrenderApplication}, {"on-behalf", tx.OnBehalfApplication}, {"cancellation", tx.CancellationApplication}, {"carry-over", tx.CarryOverApplication}, {"offset", tx.OffsetApplication},
	}
	ApplicationStates = Of[tx.ApplicationState]{
		{"submitted", tx.ApplicationSubmitted}, {"approved", tx.ApplicationApproved}, {"refused", tx.ApplicationRefused}, {"withdrawn", tx.ApplicationWithdrawn},
		{"reversed", tx.ApplicationReversed},
	}
	OrderStates    = Of[tx.OrderState]{{"open", tx.OrderOpen}, {"filled", tx.OrderFilled}, {"withdrawn", tx.OrderWithdrawn}, {"lapsed", tx.OrderLapsed}}
	TradeStates    = Of[tx.TradeState]{{"recorded", tx.TradeRecorded}, {"settled", tx.TradeSettled}, {"exception", tx.TradeException}}
	PreparedStates = Of[tx.PreparedState]{{"waiting", tx.PreparedWaiting}, {"done", tx.PreparedCarriedOut}, {"withdrawn", tx.PreparedWithdrawn}}
	Standings      = Of[tx.Standing]{
		{"covered", tx.StandingCovered}, {"late", tx.StandingLate}, {"applied", tx.StandingApplied}, {"short", tx.StandingShort},
		{"partly-applied", tx.StandingPartlyApplied}, {"not-applied", tx.StandingNotApplied},
	}
	RiskClasses = Of[tx.RiskClass]{{"none", tx.RiskNone}, {"low", tx.RiskLow}, {"medium", tx.RiskMedium}, {"high", tx.RiskHigh}}
)

var endCauses = Of[tx.EndCause]{
	{"restriction", tx.EndedByRestriction}, {"debt", tx.EndedByDebt}, {"freeze", tx.EndedByFreeze}, {"closing", tx.EndedByClosing},
	{"cancellation", tx.EndedByCancellation}, {"withdrawal", tx.EndedByWithdrawal}, {"lapse", tx.EndedByLapse},
	{"removal", tx.EndedByRemoval}, {"void", tx.EndedAsVoid},
}

// FileTurns are those whom a CCER file can wait for.
var FileTurns = Of[tx.FileTurn]{{"public", tx.PublicsTurn}, {"owner", tx.OwnersTurn}, {"body", tx.BodysTurn}, {"registry", tx.RegistrysTurn}}

var DrillKinds = Of[tx.DrillKind]{{"restore", tx.RestoreDrill}, {"site", tx.SiteDrill}, {"refound", tx.RefoundDrill}}

// NoticeKinds are the subjects of notices.
var NoticeKinds = Of[tx.NoticeKind]{
	{"general", tx.GeneralNotice}, {"rule", tx.RuleNotice}, {"trading", tx.TradingNotice}, {"incident", tx.IncidentNotice},
}

// Word of any of the ledger's kinds and states; "" for what is none.
func Word(value any) string {
	for _, all := range []interface{ wordOf(any) string }{
		TradeKinds, Sides, Stages, Restrictions, SubBalances, BiddingModes, CancelKinds, TransferKinds, ApplicationKinds, ApplicationStates,
		OrderStates, TradeStates, PreparedStates, RiskClasses, Standings, DrillKinds, NoticeKinds, endCauses,
	} {
		if word := all.wordOf(value); word != "" {
			return word
		}
	}
	return ""
}

func (all Of[T]) wordOf(value any) string {
	if v, ok := value.(T); ok {
		return all.Word(v)
	}
	return ""
}

// Flag reads one of the words for what is in to, which a command may ask for; nil where there
// are no words.
func Flag(to any) pflag.Value {
	switch to := to.(type) {
	case *tx.Restriction:
		return flag[tx.Restriction]{Restrictions, to}
	case *tx.SubBalance:
		return flag[tx.SubBalance]{SubBalances, to}
	case *tx.CancellationKind:
		return flag[tx.CancellationKind]{CancelKinds, to}
	case *tx.TransferKind:
		return flag[tx.TransferKind]{TransferKinds, to}
	case *tx.TradeKind:
		return flag[tx.TradeKind]{TradeKinds, to}
	case *tx.Stage:
		return flag[tx.Stage]{Stages, to}
	case *tx.BiddingMode:
		return flag[tx.BiddingMode]{BiddingModes, to}
	case *tx.NoticeKind:
		return flag[tx.NoticeKind]{NoticeKinds, to}
	}
	return nil
}

type flag[T comparable] struct {
	all Of[T]
	to  *T
}

// Words are what may be typed.
func (f flag[T]) Words() string { return f.all.String() }

func (f flag[T]) Type() string { return "string" }

func (f flag[T]) String() string {
	var none T
	if f.to == nil || *f.to == none {
		return ""
	}
	return f.all.Word(*f.to)
}

func (f flag[T]) Set(s string) error {
	value, err := f.all.Find(s)
	if err != nil {
		return fmt.Errorf("use %s", f.all)
	}
	*f.to = value
	return nil
}
