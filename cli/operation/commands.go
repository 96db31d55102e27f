// Package operation asks the ledger for operations. Most commands follow from the rows of the
// table of rules (declared.go); by hand, in a file for each subject, are those that do more than
// fill in a message. All of them show a sentence, sign, send, and wait for the receipt: sign.go
// and send.go.
package operation

import (
	"fmt"
	"strings"

	"carbonledger/cli/access"

	"github.com/spf13/cobra"
)

// Commands are the commands that ask the ledger for an operation.
func Commands(g *access.Flags) []*cobra.Command { return CommandsFor(g, "") }

// CommandsFor is a faster Commands, in which only the top-level command with this name is sure to be complete.
// With an empty name, all are.
func CommandsFor(g *access.Flags, name string) []*cobra.Command {
	wanted := func(line string) bool {
		first, _, _ := strings.Cut(line, " ")
		return name == "" || first == name
	}
	group := func(use, short string, all ...*cobra.Command) *cobra.Command {
		cmd := &cobra.Command{Use: use, Short: short}
		cmd.AddCommand(all...)
		return cmd
	}
	return addTables(wanted, addDeclared(g, wanted, []*cobra.Command{
		group("account", "Open, change, restrict, merge and close accounts",
			newAccountOpenCommand(g), newAccountChangeCommand(g)),
		group("key", "Add, change, limit, revoke and recover keys of a party", newKeyAddCommand(g), newKeyRevokeCommand(g), newKeyRecoverCommand(g),
			newKeyLimitCommand(g), newKeyRightsCommand(g)),
		group("policy", "Require several signers for an operation"),
		newApproveCommand(g),
		group("prepared", "Withdraw prepared transactions"),
		newIssueCommand(g),
		group("receivable", "Return allowances that were issued in excess"),
		group("holding", "Move units between registry and trading holding"),
		group("day", "Open, close, state and reconcile trading days", newDayCommand(g, true), newDayCommand(g, false), newDayStateCommand(g), newDayReconcileCommand(g)),
		group("order", "Place, take, sign, register and withdraw orders",
			newOrderPlaceCommand(g), newOrderTakeCommand(g), newOrderSignCommand(g), newOrderCosignCommand(g), newOrderRegisterCommand(g),
			newWithdrawAllCommand(g)),
		group("bulk", "Make and accept block offers", newBulkOfferCommand(g), newBulkAcceptCommand(g)),
		group("bidding", "Apply for, run and bid in one-way bidding sessions"),
		group("auction", "Announce, amend and cancel auctions of new allowances"),
		group("payment", "Correct deposits and withdrawals"),
		group("trade", "Record matched trades", newTradeRecordCommand(g)),
		group("trading", "Suspend and resume trading", newTradingCommand(g, true), newTradingCommand(g, false)),
		group("verification", "Record verified emissions", newVerificationRecordCommand(g)),
		group("obligation", "Set and correct obligations"),
		group("allocation", "Cut allocations for false data"),
		group("instrument", "Create and amend the instruments of vintages"),
		group("calendar", "Set holidays and working weekends"),
		group("application", "Decide, withdraw and reverse applications", newApplicationDecideCommand(g)),
		group("deduction", "Deduct a shortfall from the next allocation"),
		group("year", "Close obligation years"),
		group("ccer", "The voluntary market: projects, credits, trades and retirement"),
		group("offset", "Cover obligations with CCER"),
		group("carryover", "Carry old vintages over"),
		newTransferByLawCommand(g),
		group("pledge", "Create and release pledges"),
		group("parameter", "Set parameters of the market"),
		group("clock", "Confirm a jump of the validators' clocks, or set a script clock"),
		group("validator", "Admit, change and remove validators", newValidatorSetCommand(g), newValidatorRemoveCommand(g), newSetLogKeyCommand(g)),
		group("protocol", "Move to a newer protocol version", newProtocolSetCommand(g)),
		group("opening", "Import the opening position from an earlier system", newOpeningCheckCommand(g), newBringForwardCommand(g), newOpeningPageCommand(g)),
	}))
}

const AsRegistry = " --genesis genesis.toml --party registry --key registry.key"

// pairOf cuts PARTY/NAME.
func pairOf(flag, s string) (party, name string, err error) {
	party, name, ok := strings.Cut(s, "/")
	if !ok || party == "" || name == "" {
		return "", "", fmt.Errorf("%s %q: use PARTY/NUMBER, such as plant/B-17", flag, s)
	}
	return party, name, nil
}

// asParty ends an example.
func asParty(party string) string {
	return " --genesis genesis.toml --party " + party + " --key " + party + ".key"
}
