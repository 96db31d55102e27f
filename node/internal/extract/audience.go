package extract

import (
	"reflect"
	"slices"
	"strings"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Public reports whether anybody may read the operation once it is accepted.
func Public(op *tx.Operation) bool { return rule.For(op).Audience.Public }

// visible returns what a party that the transaction touched may read of an operation: the operation itself, a reduced
// copy, or nil. An operation whose row declares no audience is shown to nobody.
func visible(l Ledger, op *tx.Operation, party string) (*tx.Operation, error) {
	audience := rule.For(op).Audience
	switch {
	case audience == rule.Everybody:
		return op, nil
	case audience == rule.SenderOnly:
		return nil, nil
	case audience.Parties == "Page":
		return ownRows(op, party)
	}
	for path := range strings.FieldsSeq(audience.Parties) {
		named, err := partyAt(l, op, path)
		if err != nil {
			return nil, err
		}
		if named == party {
			return op, nil
		}
	}
	return nil, nil
}

// partyAt returns the party at one path of rule.Audience.Parties. It panics if the operation has no such field.
func partyAt(l Ledger, op *tx.Operation, path string) (string, error) {
	v := reflect.ValueOf(op.Operation).Elem().Field(0).Elem()
	for name := range strings.SplitSeq(path, ".") {
		switch x := v.Interface().(type) {
		case string:
			return documentOwners[path](l, x)
		case tx.SignedOrder:
			body, _ := x.Read()
			v = reflect.ValueOf(body)
		}
		v = v.FieldByName(name)
	}
	return v.Interface().(string), nil
}

// documentOwners resolve the paths that lead from a document's number into its record.
var documentOwners = map[string]func(Ledger, string) (string, error){
	"Freeze.Party":         Ledger.FreezeHolder,
	"Registration.Pledgor": Ledger.Pledgor,
}

// rowOwners are the fields in which a row of an opening position names its parties.
var rowOwners = []string{"Party", "Entity", "Pledgor", "Pledgee", "Court"}

// ownRows reduces a page of an opening position to the rows that name the party.
func ownRows(op *tx.Operation, party string) (*tx.Operation, error) {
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
