package export

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"carbonledger/internal/fileref"
	"carbonledger/state"
	"carbonledger/tx"
)

func init() {
	titles["operations"] = "操作明细"
	maps.Copy(headings, map[string]string{
		"operations.position": "交易内序号", "operation": "操作", "operations.party": "提交账户", "operations.subject": "所涉账户",
		"operations.counterparty": "另一所涉账户", "operations.yuan": "金额（元）", "signers": "签名人（账户/人员）",
		"fields": "全部字段（JSON）", "sealed_bid": "加密申报状态",
		"opened_tonnes": "真实数量（吨）", "opened_price_yuan": "真实单价（元/吨）",
	})
}

// operation is an operation of a transaction, or one that an approval carried out.
type operation struct {
	RegistrationNumber ordinal    `parquet:"registration_number"`
	Time               tx.Instant `parquet:"time,timestamp(millisecond:utc)"`
	// Position is 1 for a transaction's first operation, and 1.2 for the second one that it carried out.
	Position     string   `parquet:"position,dict"`
	Operation    string   `parquet:"operation,dict"`
	Accepted     bool     `parquet:"accepted"`
	Party        string   `parquet:"party,dict"`
	Subject      string   `parquet:"subject,dict"`
	Counterparty string   `parquet:"counterparty,dict"`
	Year         *ordinal `parquet:"year,optional"`
	Instrument   string   `parquet:"instrument,dict"`
	// Tonnes and Yuan are empty in a rejected transaction and in the refusal of an application, so that a sum omits them.
	Tonnes       *tx.Tonnes `parquet:"tonnes,optional"`
	Yuan         *tx.Fen    `parquet:"yuan,decimal(2:18)"`
	Price        *tx.Fen    `parquet:"price_yuan,decimal(2:18)"`
	Document     string     `parquet:"document"`
	Reference    string     `parquet:"reference"`
	Files        string     `parquet:"files"`
	Signers      string     `parquet:"signers,dict"`
	Fields       string     `parquet:"fields"`
	SealedBid    string     `parquet:"sealed_bid,dict"`
	OpenedTonnes *tx.Tonnes `parquet:"opened_tonnes,optional"`
	OpenedPrice  *tx.Fen    `parquet:"opened_price_yuan,decimal(2:18)"`
}

func (e *export) operations() error {
	return writeTable(e, "operations", e.operationCount, func(take func(operation) error) error {
		return e.eachTransaction(func(t *logged) error { return e.operationsOf(t, take) })
	})
}

func (e *export) operationsOf(t *logged, take func(operation) error) error {
	// Who signed a prepared transaction did not sign the others that the same transaction approves.
	record, carried := *t.record, t.record.CarriedOut
	ownSigners, err := e.ownSigners(t)
	if err != nil {
		return err
	}
	var signers string
	for _, done := range t.done {
		if done.CarriesOut {
			record.CarriedOut, carried = carried[:1], carried[1:]
			signers, err = e.signers(&record)
			if err != nil {
				return err
			}
		} else if !strings.Contains(done.Number, ".") {
			signers = ownSigners
		}
		row, err := operationRow(record.Receipt, done, signers)
		if err == nil && row.Accepted && done.GetSealedBid() != nil {
			err = e.addOpening(&row, done.GetSealedBid())
		}
		if err != nil {
			return err
		}
		if err := take(row); err != nil {
			return err
		}
	}
	return nil
}

// addOpening adds what has become of a bid's envelope. Only an opened bid has its true terms.
func (e *export) addOpening(row *operation, bid *tx.SealedBid) error {
	r, _, err := e.v.Order(row.Party, bid.Reference)
	row.SealedBid = "sealed"
	if r.EndCause == tx.EndedAsVoid {
		row.SealedBid = "void"
	} else if !r.Sealed {
		row.SealedBid, row.OpenedTonnes, row.OpenedPrice = "opened", &r.Quantity, &r.LimitPrice
	}
	return err
}

// operationRow finds the columns by the names and types of the message's fields, so a new operation needs no code.
func operationRow(r *tx.Receipt, done tx.Done, signers string) (row operation, err error) {
	m := contentOf(done.Operation)
	row = operation{
		RegistrationNumber: ordinal(r.Index), Time: r.Time, Position: done.Number, Operation: done.Name(),
		Accepted: r.Reason == tx.Accepted, Party: r.Party, Reference: r.Reference, Instrument: firstText(m, "Instrument", "Batch"),
		Price: firstField[tx.Fen](m, "Price", "LimitPrice", "Reserve"), Document: firstText(m, "Document"), Signers: signers,
	}
	row.Subject, row.Counterparty = concerned(done.Operation, r.Party)
	year := firstField[tx.Year](m, "Year")
	if year != nil && *year != 0 {
		row.Year = new(ordinal(*year))
	}
	decision := done.GetDecideApplication()
	if row.Accepted && (decision == nil || decision.Approved) {
		row.Tonnes = firstField[tx.Tonnes](m, "Tonnes", "Quantity")
		row.Yuan = firstField[tx.Fen](m, "Amount", "Money", "Fine")
	}
	var files []string
	for _, f := range fileref.Named(r.Party, done.Operation, nil) {
		files = append(files, strings.TrimPrefix(f.Name+" "+f.SHA256, " "))
	}
	row.Files = strings.Join(files, "; ")
	row.Fields, err = fieldsJSON(messageOf(done.Operation))
	return row, err
}

// contentOf is an operation's message, or the body of the signed order in it.
func contentOf(o *tx.Operation) reflect.Value {
	m := messageOf(o)
	for _, field := range m.Fields() {
		order, signed := field.Interface().(tx.SignedOrder)
		if signed {
			body, _ := order.Read()
			return reflect.ValueOf(body)
		}
	}
	return m
}

// accountFields are, by operation, the fields that its rule declares to name accounts. A beneficiary comes first.
var accountFields = sync.OnceValue(func() map[string][]string {
	all := map[string][]string{}
	for _, r := range state.Rules() {
		fields := strings.Fields(strings.ReplaceAll(r.Audience.Parties, "Order.", "")) // see contentOf
		if slices.Contains(fields, "Beneficiary") {
			slices.Reverse(fields)
		}
		all[r.Operation] = fields
	}
	return all
})

// concerned returns the accounts that an operation names. If it names none, it is about its sender.
func concerned(o *tx.Operation, sender string) (subject, counterparty string) {
	m := contentOf(o)
	for _, field := range accountFields()[o.Name()] {
		id := firstText(m, field)
		if subject == "" {
			subject = id
		} else if id != subject {
			counterparty = id
		}
	}
	return cmp.Or(subject, sender), counterparty
}
