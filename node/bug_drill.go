package node

import (
	"errors"
	"sync"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// drillAmount is the amount, 666.66 yuan, of the deposit that panics if Config.DrillBug is set.
const drillAmount tx.Fen = 666_66

// checkDrill returns an error if Config.DrillBug, which plants a panic, is set on a network without a script clock. The
// genesis document fixes the kind of clock, so no setting or transaction can enable the bug in production.
func (c *Config) checkDrill(f *tx.Founding) error {
	if c.DrillBug && !f.ScriptClock {
		return errors.New(`node: --drill-bug needs a practice network with a script clock: leave it out, or use "init --all 3 --clock script"`)
	}
	return nil
}

// prepareDrill makes deposits of drillAmount panic if Config.DrillBug is set. It fails on a network without a script
// clock.
func (n *Node) prepareDrill(f *tx.Founding) error {
	if err := n.config.checkDrill(f); err != nil || !n.config.DrillBug {
		return err
	}
	n.log.Warn("drill: a deposit of 666.66 yuan panics")
	plantBug()
	return nil
}

var plantBug = sync.OnceFunc(func() {
	deposit := rule.Named["Deposit"]
	run := deposit.Run
	deposit.Run = func(x *rule.Tx, o *tx.Operation) *tx.Rejection {
		if x.Chain.ScriptClock && o.GetDeposit().Amount == drillAmount {
			panic("the bug of --drill-bug")
		}
		return run(x, o)
	}
})
