//go:build upgrade && unix

package upgrade

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	gogoproto "github.com/cosmos/gogoproto/proto"

	"carbonledger/state"
	"carbonledger/tx"
)

// probe is an operation that uses a name which the earlier release lacks.
type probe struct {
	name, party string
	operation   tx.Operation
	// want is the answer of this build. Only refusals of parameters and policies are recorded.
	want tx.Reason
}

// probes covers the version table and the tables of rules and parameters, so that later additions join by themselves.
func (n *network) probes() (all []probe) {
	for _, name := range slices.Sorted(maps.Keys(tx.Additions())) {
		if tx.Additions()[name] <= oldVersion {
			continue
		}
		operations := n.operationsWith(name)
		if len(operations) == 0 {
			n.T.Fatalf("no operation can be made with %s", name)
		}
		for _, o := range operations {
			prepared := tx.Operation{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: []tx.Operation{o}}}}
			all = append(all,
				probe{name, "registry", o, tx.OperationNotInVersion}, probe{"prepared " + name, "registry", prepared, tx.OperationNotInVersion})
		}
	}
	parameter := func(name, value string) probe {
		o := &tx.SetParameter{Name: name, Value: value, From: 2024_02_01}
		return probe{name, "ministry", tx.Operation{Operation: &tx.Operation_SetParameter{SetParameter: o}}, tx.UnknownParameter}
	}
	// No release has this name, so every release has something to refuse in the same way.
	all = append(all, parameter("no.such.parameter", "1"))
	for _, r := range state.Rules() {
		if r.Since > oldVersion {
			policy := tx.Operation{Operation: &tx.Operation_SetPolicy{SetPolicy: &tx.SetPolicy{Operation: r.Operation, Persons: 2}}}
			all = append(all, parameter("persons."+r.Operation, "2"), probe{"policy for " + r.Operation, "registry", policy, tx.BadPolicy})
		}
	}
	placeholders := strings.NewReplacer("YEAR", "2025", "INSTRUMENT", "CEA22", "DAY", "2025-03-31")
	for _, p := range state.Parameters() {
		if p.Since > oldVersion {
			all = append(all, parameter(placeholders.Replace(p.Name), p.Default))
		}
	}
	return all
}

// operationsWith returns operations that use a name of the version table.
func (n *network) operationsWith(name string) (all []tx.Operation) {
	for _, r := range state.Rules() {
		o, message := tx.NewOperation(r.Operation)
		if r.Operation != "Prepare" && n.fill(message, name) || r.Operation == name {
			if offer := o.GetOfferBlock(); offer != nil {
				offer.To = "" // an offer that also answers another one does not decode
			}
			if trade := o.GetRecordCCERTrade(); trade != nil {
				trade.Method = tx.Listed // no trade method has the number 1
			}
			all = append(all, o)
		}
	}
	return all
}

// fill gives the fields of a message values that decode, and reports whether it could use the name.
func (n *network) fill(message reflect.Value, name string) (used bool) {
	key := n.Keys("registry")[0]
	switch m := message.Addr().Interface().(type) {
	case *tx.PublicKey:
		*m = key.Public()
		return false
	case *tx.ProvenKey:
		proven, err := tx.ProveKey(n.Founding.Hash, "registry", key)
		n.must(err)
		*m = proven
		return false
	case *tx.SignedOrder:
		var body tx.OrderBody
		used = n.fill(reflect.ValueOf(&body).Elem(), name)
		body.Kind, body.Day = tx.Listed, 2024_01_02 // 1 is neither a trade method nor a day
		order, err := tx.NewOrder(n.Founding.Hash, &body, key)
		n.must(err)
		if name == "SignedOrder.cosignatures" {
			n.must(order.Cosign(n.Founding.Hash, n.Keys("registry")[1]))
			used = true
		}
		*m = order
		return used
	}
	for i := range message.NumField() {
		field, tag := message.Field(i), message.Type().Field(i).Tag.Get("protobuf")
		used = used || name == message.Type().Name()+"."+tagOption(tag, "name")
		for field.Kind() == reflect.Slice {
			field.Set(reflect.MakeSlice(field.Type(), 1, 1))
			field = field.Index(0)
		}
		if field.Kind() == reflect.Pointer {
			field.Set(reflect.New(field.Type().Elem()))
			field = field.Elem()
		}
		switch {
		case field.Kind() == reflect.Struct:
			used = n.fill(field, name) || used
		case field.Kind() == reflect.String:
			field.SetString("registry") // also the party that its keys are proven for
		case field.Kind() == reflect.Bool:
			field.SetBool(true)
		case field.CanUint():
			field.SetUint(1)
		default:
			field.SetInt(1)
			enum, value, _ := strings.Cut(name, ".")
			if fullName := tagOption(tag, "enum"); strings.HasSuffix(fullName, "."+enum) {
				field.SetInt(int64(gogoproto.EnumValueMap(fullName)[value]))
				used = true
			}
		}
	}
	return used
}

func tagOption(tag, key string) string {
	_, value, _ := strings.Cut(tag, ","+key+"=")
	value, _, _ = strings.Cut(value, ",")
	return value
}
