package extract

import (
	"reflect"
	"slices"
	"strings"

	"carbonledger/tx"
)

// audience says who may read an operation, apart from its sender and the readers of the whole log.
type audience struct {
	// public operations are in the event stream that needs no key.
	public bool
	// show returns what a party that the transaction touched may read of the operation: the operation itself, a
	// reduced copy, or nil.
	show func(l Ledger, op *tx.Operation, party string) (*tx.Operation, error)
}

// audiences has a row for every operation, by name. A module may add its rows in an init function of its own file.
// An operation without a row is shown to nobody else, and fails TestEveryOperationHasAnAudience.
var audiences = map[string]audience{
	// Markets, rules and validators.
	"SetParameter": everybody, "SetCalendar": everybody, "CreateInstrument": everybody, "SetClock": everybody,
	"OpenDay": everybody, "CloseDay": everybody, "Reconcile": everybody, "SuspendTrading": everybody,
	"AnnounceBidding": everybody, "ConcludeBidding": everybody, "CloseYear": everybody, "SetValidator": everybody,
	"RemoveValidator": everybody, "SetProtocolVersion": everybody, "RecordDrill": everybody, "Refound": everybody,
	"TakeStateRoot": everybody,
	// Public by law (Interim Regulations, Art. 12). An entity's extract still has only its own row of a table.
	"SetObligation": published(named("Entity")), "RecordVerification": published(named("Entity")),

	"BringForward": senderOnly, "BringForwardPage": {show: ownRows},

	"OpenAccount": named("Id"), "RecoverKeys": named("Party"), "ChangeAccount": named("Party"),
	"RestrictAccount": named("Party"), "CloseAccount": named("Party"), "MergeAccounts": named("From", "To"),
	"SetGroup": named("Party"), "PublishNotice": everybody,
	"AddKey": senderOnly, "RevokeKey": senderOnly, "SetPolicy": senderOnly, "StopRecovery": senderOnly,
	"Prepare": senderOnly, "Approve": senderOnly, "WithdrawPrepared": senderOnly,

	"Deposit": named("Party"), "Withdraw": named("Party"), "MoveHolding": senderOnly, "Transfer": named("To"),
	"TransferByLaw": named("From", "To"), "Freeze": named("Party"), "Pledge": named("Pledgee"),
	"Unfreeze": found(func(l Ledger, op *tx.Operation) (string, error) {
		return l.FreezeHolder(op.GetUnfreeze().Freeze)
	}),
	"ReleasePledge": found(func(l Ledger, op *tx.Operation) (string, error) {
		return l.Pledgor(op.GetReleasePledge().Registration)
	}),

	"RegisterOrder": found(func(_ Ledger, op *tx.Operation) (string, error) {
		body, _ := op.GetRegisterOrder().Order.Read()
		return body.Party, nil
	}),
	"RecordTrade":   named("Buy.Party", "Sell.Party"),
	"WithdrawOrder": senderOnly, "ApplyBidding": senderOnly, "StateTotals": senderOnly,

	"IssueAllowances": named("To", "Beneficiary"), "RecordDeduction": named("Entity"), "ForceSurrender": named("Entity"),
	"SurrenderOnBehalf": named("Beneficiary"), "DecideApplication": named("Applicant", "Beneficiary"),
	"Surrender": senderOnly, "Offset": senderOnly, "CancelVoluntarily": senderOnly, "ApplyCarryOver": senderOnly,
	"WithdrawApplication": senderOnly, "RepayReceivable": senderOnly,

	"RegisterReduction": named("To"), "TradeCCER": named("Seller", "Buyer"), "CancelCCER": senderOnly,
}

var (
	everybody  = published(audience{show: func(_ Ledger, op *tx.Operation, _ string) (*tx.Operation, error) { return op, nil }})
	senderOnly = named()
)

// Public reports whether anybody may read an accepted operation of this name.
func Public(operation string) bool { return audiences[operation].public }

func visible(l Ledger, op *tx.Operation, party string) (*tx.Operation, error) {
	a, known := audiences[op.Name()]
	if !known {
		return nil, nil
	}
	return a.show(l, op, party)
}

func published(a audience) audience {
	a.public = true
	return a
}

// named is the audience of the parties in these fields of the operation. A dot leads into a nested message.
func named(fields ...string) audience {
	return audience{show: func(_ Ledger, op *tx.Operation, party string) (*tx.Operation, error) {
		for _, path := range fields {
			v := reflect.ValueOf(op.Operation).Elem().Field(0).Elem()
			for name := range strings.SplitSeq(path, ".") {
				v = v.FieldByName(name)
			}
			if v.Interface().(string) == party {
				return op, nil
			}
		}
		return nil, nil
	}}
}

// found is the audience of the one party that find returns.
func found(find func(Ledger, *tx.Operation) (string, error)) audience {
	return audience{show: func(l Ledger, op *tx.Operation, party string) (*tx.Operation, error) {
		if concerned, err := find(l, op); err != nil || concerned != party {
			return nil, err
		}
		return op, nil
	}}
}

// rowOwners are the fields in which a row of an opening position names its parties.
var rowOwners = []string{"Party", "Entity", "Pledgor", "Pledgee", "Court"}

// ownRows reduces a page of an opening position to the rows that name the party.
func ownRows(_ Ledger, op *tx.Operation, party string) (*tx.Operation, error) {
	var page tx.OpeningPage
	if err := page.Unmarshal(op.GetBringForwardPage().Page); err != nil {
		return nil, err
	}
	tables := reflect.ValueOf(&page).Elem()
	for i := range tables.NumField() {
		rows, kept := tables.Field(i), reflect.Zero(tables.Field(i).Type())
		for k := range rows.Len() {
			row := rows.Index(k)
			if slices.ContainsFunc(rowOwners, func(name string) bool {
				owner := row.FieldByName(name)
				return owner.IsValid() && owner.String() == party
			}) {
				kept = reflect.Append(kept, row)
			}
		}
		rows.Set(kept)
	}
	own, err := page.Marshal()
	if err != nil || len(own) == 0 {
		return nil, err
	}
	return &tx.Operation{Operation: &tx.Operation_BringForwardPage{BringForwardPage: &tx.BringForwardPage{Page: own}}}, nil
}
