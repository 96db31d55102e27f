package trading

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// biddingRules computes periods and limits from the parameters of one day.
type biddingRules struct {
	v          *core.Visit
	parameters map[string]string
	years      map[tx.Year]*api.GetCalendarResponse
}

const (
	// biddingNewSlotDays is how many working days after a missed slot the ledger accepts a new one.
	biddingNewSlotDays = 10
	biddingLongestWait = 250
)

// biddingRulesOn has today's parameters, with the changes that are planned up to a later day.
func biddingRulesOn(v *core.Visit, day tx.Day) *biddingRules {
	return &biddingRules{v, domain.ParametersOn(v, max(day, v.Head.Day)), map[tx.Year]*api.GetCalendarResponse{}}
}

func (c *biddingRules) days(parameter string) int {
	return min(domain.ParameterNumber[int](c.parameters[parameter]), biddingLongestWait)
}

func (c *biddingRules) working(day tx.Day) bool {
	if _, known := c.years[day.Year()]; !known {
		out, err := c.v.Client.GetCalendar(c.v.Ctx, &api.GetCalendarRequest{Year: day.Year()})
		c.v.FailUnlessMissing(err)
		c.years[day.Year()] = out
	}
	year := c.years[day.Year()].GetCalendar()
	return !rule.Weekend(day) && !slices.Contains(year.Closed, day) || slices.Contains(year.Working, day)
}

// after returns the nth working day after a day.
func (c *biddingRules) after(day tx.Day, n int) tx.Day {
	for n > 0 {
		day = day.Next()
		if c.working(day) {
			n--
		}
	}
	return day
}

// firstAnnouncement is the first day on which an outside exchange can announce a session.
func (c *biddingRules) firstAnnouncement(applied tx.Day) tx.Day {
	return firstBusinessDay(c.v, c.after(applied, c.days("bidding.notice")))
}

// firstSlot is the first day for which a session can be scheduled today.
func (c *biddingRules) firstSlot(applied tx.Day) tx.Day {
	return firstBusinessDay(c.v, max(c.after(applied, c.days("bidding.notice")), c.after(c.v.Head.Day, c.days("bidding.fund"))))
}

// firstAmended is the first day for which terms can be changed today.
func (c *biddingRules) firstAmended() tx.Day {
	return firstBusinessDay(c.v, c.after(c.v.Head.Day, min(c.days("bidding.notice"), c.days("bidding.amend"))))
}

// lastFunding is the day at whose end the ledger locks the allowances of a session.
func (c *biddingRules) lastFunding(day tx.Day) tx.Day {
	for n := max(1, c.days("bidding.fund")); n > 0; day = (day.Start() - 1).Day() {
		if c.working(day) {
			n--
		}
	}
	return day
}

func (c *biddingRules) lastNewSlot(s *biddingSale) tx.Day { return c.after(s.Day, biddingNewSlotDays) }
